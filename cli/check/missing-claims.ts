/** The EgressIPs that a new installation would delete, because their claims are gone (ADR 78). */
import { type Finding, unread } from '../../analysis/check.ts';
import { claimKey, claimLabels, egressIPNameOf, ownerOf } from '../../core/events/claims.ts';
import { property, textOf } from '../../core/json.ts';
import { CLAIMS, EGRESSIPS } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import { list } from '../../core/sentences.ts';
import { shellWord } from '../../core/shell.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

const CHECK: string = 'former claims';
/** A longer command would be hard to read. The next check names the other EgressIPs. */
const MAX_NAMED: number = 20;

export async function missingClaimFindings(get: Get): Promise<readonly Finding[]> {
  const egressIPs = await listAll(get, EGRESSIPS, ({ metadata }) =>
    ownerOf(metadata.name, textsOf(property(metadata, 'labels'))),
  );
  if (egressIPs.failure !== undefined) return [unread(CHECK, egressIPs.failure)];
  const owners = egressIPs.items.filter((owner) => owner !== undefined);
  if (owners.length === 0) return [];

  const claims = await listAll(get, CLAIMS, ({ metadata }) =>
    claimKey({ namespace: textOf(property(metadata, 'namespace')), name: metadata.name }),
  );
  if (claims.failure !== undefined) return [unread(CHECK, claims.failure)];
  const existing = new Set(claims.items);
  const names = owners.filter((owner) => !existing.has(claimKey(owner))).map(egressIPNameOf);
  if (names.length === 0) return [];

  const words = names.slice(0, MAX_NAMED).map(shellWord).join(' ');
  return [
    {
      check: CHECK,
      state: 'warning',
      detail:
        'with claims.enabled, Sluice would delete these EgressIPs, ' +
        `because their claims are missing: ${list(names, MAX_NAMED)}`,
      advice:
        'to keep them, first apply their ranges and claims again, or make them ordinary ' +
        `EgressIPs: kubectl label egressip ${words} ${claimLabels.name}-`,
    },
  ];
}
