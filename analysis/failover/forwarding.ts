/** Whether the nodes forward the packets of the addresses in their secondary host networks. */
import type { EgressIP, Fact, Node } from '../../core/events/fact.ts';
import type { KubeObject } from '../../core/ports.ts';
import { type Finding, warning } from '../check.ts';
import { Snapshot, supposed } from '../snapshot.ts';
import { onSecondaryNetworks, settingWarnings } from '../why/host-settings.ts';

export const FORWARDING: string = 'IP forwarding';

/** The objects that can show that forwarding is off. */
interface ForwardingSettings {
  readonly networks: readonly KubeObject[];
  readonly nodenetworkstates: readonly KubeObject[];
}

function snapshotOf(
  egressIPs: readonly EgressIP[],
  nodes: readonly Node[],
  settings?: ForwardingSettings,
): Snapshot {
  const objects = new Map(Object.entries({ nodes: [], ...settings }));
  const knowledge = { known: new Set(['nodes', 'egressips']), objects };
  const facts = [
    ...nodes.map((node): Fact => ({ kind: 'NodeObserved', node })),
    ...egressIPs.map((egressIP): Fact => ({ kind: 'EgressIPObserved', egressIP })),
  ];
  const events = facts.map((fact) => ({ ...supposed(fact), knowledge }));
  return new Snapshot({ excluded: undefined }, events);
}

export const needsForwarding = (egressIPs: readonly EgressIP[], nodes: readonly Node[]): boolean =>
  onSecondaryNetworks(snapshotOf(egressIPs, nodes)).length > 0;

export function forwardingFindings(
  egressIPs: readonly EgressIP[],
  nodes: readonly Node[],
  settings: ForwardingSettings,
): readonly Finding[] {
  const warnings = settingWarnings(snapshotOf(egressIPs, nodes, settings));
  const [first, ...others] = warnings.filter(({ reason }) => reason === 'ForwardingOff');
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : `; sluice status --direct lists ${others.length} more`;
  return [warning(FORWARDING, first.message + more, String(first.advice))];
}
