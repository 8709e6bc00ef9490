/** Where a plan concerns an `egressNodeSelector` that is ignored, or that assist cannot steer. */
import { ADD_LINE_TO_FILE, adviceOnLine } from '../../core/avoid-advice.ts';
import type { Fact } from '../../core/events/fact.ts';
import { isDefaultSelector } from '../../core/selector.ts';
import { BUILT_IN, list } from '../../core/sentences.ts';
import { lacksLine } from '../../services/assigner/assist/unsteerable.ts';
import { missingLine } from '../problems/avoid-line.ts';
import type { Kind, Problem } from '../problems/problem.ts';
import type { Snapshot } from '../snapshot.ts';
import { failoverIn, isWithoutSluice } from '../status.ts';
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
  const remedy = 'see which releases and ways obey it (docs/guide/node-selector.md)';
  return [{ kind, object: `egressip/${egressIPs[0]}`, egressIPs, cause, remedy }];
}

/**
 * The selectors without the line on `AVOID` that the change concerns: it writes them, gives them a
 * second node, moves their addresses, or drains their nodes. Such a drain cannot end.
 */
export function missingLines(
  present: Snapshot,
  future: Snapshot,
  facts: readonly Fact[],
  { addresses }: Plan,
): readonly Problem[] {
  if (isWithoutSluice(present)) return [];
  const [before, after] = [lackingIn(present), lackingIn(future)];
  const inFiles = new Set(
    facts.flatMap((fact) => (fact.kind === 'EgressIPObserved' ? fact.egressIP.name : [])),
  );
  const stuck = onDrainedNodes(future, facts).intersection(after);
  const moved = new Set(addresses.map(({ egressIP }) => egressIP));
  const concerned = stuck
    .union(after.difference(before))
    .union(after.intersection(inFiles))
    .union(before.intersection(moved).difference(inFiles));
  return [...concerned].sort().flatMap((name) => {
    const observed = future.assigner.egressIPs.get(name)?.observed;
    if (observed === undefined) return [];
    const problem = missingLine(
      name,
      inFiles.has(name) ? ADD_LINE_TO_FILE : adviceOnLine(observed),
    );
    return stuck.has(name) ? { ...problem, kind: { ...problem.kind, isUnsafe: true } } : problem;
  });
}

function lackingIn({ assigner }: Snapshot): ReadonlySet<string> {
  const lacking = assigner.egressIPs.values().filter((one) => lacksLine(assigner, one));
  return new Set(lacking.map(({ name }) => name));
}

/** The EgressIPs that would stay on a changed node that is drained. */
function onDrainedNodes({ assigner }: Snapshot, facts: readonly Fact[]): ReadonlySet<string> {
  const changed = facts.flatMap((fact) => (fact.kind === 'NodeObserved' ? fact.node.name : []));
  const drained = changed.map((name) => assigner.nodes.get(name)).filter((node) => node?.draining);
  const staying = drained.flatMap((node) => [...(node?.assigned.values() ?? [])]);
  return new Set(staying.map(({ name }) => name));
}
