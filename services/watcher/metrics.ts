/** The metrics of the watcher: how many nodes it probes, and what it found. */
import { mismatchReasons } from '../../core/events/mismatch.ts';
import { sharedMarks } from '../../core/annotations.ts';
import { isSelectorHidden } from '../../core/selector.ts';
import type { Metric } from '../../core/service.ts';
import { rolesOf } from '../../core/ways.ts';
import type { State } from './state.ts';

export function* watcherMetrics(state: State): Generator<Metric> {
  const gauge = (name: string, help: string, value: number): Metric => ({
    kind: 'gauge',
    name,
    help,
    value,
  });
  const nodes = [...state.probes.nodes.values()];
  const unreachable = nodes.filter(({ reachable }) => reachable === false).length;
  yield gauge('probed_nodes', 'Nodes whose health is probed.', nodes.length);
  yield gauge('unreachable_nodes', 'Probed nodes that count as unreachable.', unreachable);
  yield gauge(
    'prober_isolated',
    '1 while most probes fail together: the prober appears isolated, its results are ignored.',
    Number(state.probes.isolation.isolated),
  );
  const egressIPs = [...state.reported.values()].flatMap((fact) =>
    fact.kind === 'EgressIPObserved' ? fact.egressIP : [],
  );
  yield gauge(
    'egressip_duplicate_marks',
    'Packet marks that more than one EgressIP has. The cluster manager cannot start with one.',
    sharedMarks(egressIPs).length,
  );
  yield gauge(
    'egressip_selectors_hidden',
    'EgressIPs whose egressNodeSelector has vanished with the CRD. Sluice does not write them.',
    // With assist, no selector has an effect.
    rolesOf(state.settings.beside).chooses === 'built-in'
      ? 0
      : egressIPs.filter(isSelectorHidden).length,
  );
  const budgets = {
    claims: state.claims.budget.edits,
    'claim-labels': state.claims.budget.labels,
    'namespace-labels': state.selections.budget,
    'routed-namespaces': state.routedBudget,
  };
  for (const [budget, { usedRatio }] of Object.entries(budgets)) {
    const help = 'The used part of a budget on the log that all namespaces share.';
    yield { ...gauge('log_budget_used_ratio', help, usedRatio), labels: { budget } };
  }
  yield gauge(
    'delayed_namespaces',
    'Namespaces whose claims or labels wait, because the budget on the log is used up.',
    new Set(Object.values(budgets).flatMap(({ delayed }) => [...delayed])).size,
  );
  for (const reason of mismatchReasons) {
    const help = "Addresses for which a node's own list has differed from the status for 30 s.";
    const metric = gauge('node_address_mismatches', help, state.mismatches.count(reason));
    yield { ...metric, labels: { reason } };
  }
}
