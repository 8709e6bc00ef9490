/** Where a plan concerns an `egressNodeSelector` that the built-in controller may ignore. */
import type { Fact } from '../../core/events/fact.ts';
import { isDefaultSelector } from '../../core/selector.ts';
import { BUILT_IN, list } from '../../core/sentences.ts';
import type { Kind, Problem } from '../problems/problem.ts';
import type { Snapshot } from '../snapshot.ts';
import { failoverIn } from '../status.ts';
import type { Plan } from './addresses.ts';

const kind: Kind = {
  reason: 'NodeSelectorMayBeIgnored',
  severity: 'warning',
  topic: 'SELECTORS',
  headline: () => 'node selectors may be ignored',
};

export function ignoredSelectors(
  snapshot: Snapshot,
  facts: readonly Fact[],
  { addresses }: Plan,
): readonly Problem[] {
  if (failoverIn(snapshot) === 'sluice') return [];
  const { egressIPs: known, reading } = snapshot.assigner;
  const concerned = new Map(
    addresses
      .filter(({ what }) => what !== 'released')
      .map(({ egressIP }) => [egressIP, known.get(egressIP)?.observed]),
  );
  for (const fact of facts)
    if (fact.kind === 'EgressIPObserved') concerned.set(fact.egressIP.name, fact.egressIP);
  const egressIPs = [...concerned].flatMap(([name, egressIP]) => {
    if (egressIP?.nodeSelector === undefined || isDefaultSelector(egressIP.nodeSelector)) return [];
    // No release reads the selector in Sluice's annotation.
    return reading === 'obeyed' && egressIP.selectorSource === undefined ? [] : name;
  });
  if (egressIPs.length === 0) return [];
  const ignores = reading === undefined ? 'may ignore' : 'ignores';
  const cause =
    `${BUILT_IN} ${ignores} the egressNodeSelector of ${list(egressIPs)}, ` +
    'so any node with the egress label may be chosen';
  const remedy = 'use pools or a takeover if the selector must hold (docs/guide/node-selector.md)';
  return [{ kind, object: `egressip/${egressIPs[0]}`, egressIPs, cause, remedy }];
}
