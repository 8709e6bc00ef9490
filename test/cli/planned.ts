/** `sluice plan -f` with these objects, on a log. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClaimChange } from '../../analysis/plan.ts';
import type { ProblemRecord } from '../../analysis/problems.ts';
import { plan } from '../../cli/plan/plan.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { logOf, screenAt } from './stage.ts';

interface Planned {
  readonly code: number;
  readonly safe: boolean;
  readonly claims: readonly ClaimChange[] | undefined;
  readonly problems: readonly ProblemRecord[];
  /** `problem NoNode`, for each. */
  readonly reasons: readonly string[];
}

export async function planned(
  events: readonly StoredEvent[],
  nowMs: number,
  items: readonly object[],
  warnings: readonly string[] = [],
): Promise<Planned> {
  const folder = temporaryFolder();
  const file = join(folder, 'objects.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const screen = screenAt(nowMs);
  const none = { lose: [], label: [], unlabel: [], delete: [], settings: { excluded: undefined } };
  const terminal = { ...screen, warnings, err: () => {} };
  try {
    const code = await plan(logOf(events), { ...none, files: [file], output: 'json' }, terminal);
    const { safe, claims, problems } = JSON.parse(screen.text()) as Planned;
    return {
      code,
      safe,
      claims,
      problems,
      reasons: problems.map((one) => `${one.severity} ${one.reason}`),
    };
  } finally {
    removeFolder(folder);
  }
}

export const egressIPObject = (name: string, spec: object) => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name },
  spec: { egressNodeSelector: {}, ...spec },
});

export const configObject = (bgp: object, routerNodeSelector: object = { bgp_router: 'true' }) => ({
  apiVersion: 'networking.openshift.io/v1alpha1',
  kind: 'CUDNBgpConfig',
  metadata: { name: 'cluster' },
  spec: {
    bgp: { localASN: 65001, livenessDetection: 'bgp-keepalive', ...bgp },
    routerNodeSelector,
  },
});
