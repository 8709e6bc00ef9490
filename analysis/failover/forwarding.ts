/** Whether the nodes forward the packets of the addresses in their secondary host networks. */
import type { EgressIP, Fact, Node } from '../../core/events/fact.ts';
import type { KubeObject } from '../../core/ports.ts';
import { type Finding, warning } from '../check.ts';
import { Snapshot, supposed } from '../snapshot.ts';
import { onSecondaryNetworks, settingWarnings } from '../why/host-settings.ts';

export const FORWARDING: string = 'IP forwarding';

/** The objects that can show that forwarding is off. */
export interface ForwardingSettings {
  readonly networks: readonly KubeObject[];
  readonly nodenetworkstates: readonly KubeObject[];
}

/** `read` is called only if an address needs forwarding. */
export async function forwardingFindings(
  egressIPs: readonly EgressIP[],
  nodes: readonly Node[],
  read: () => Promise<ForwardingSettings>,
): Promise<readonly Finding[]> {
  const objects = new Map<string, readonly KubeObject[]>([['nodes', []]]);
  const knowledge = { known: new Set(['nodes', 'egressips']), objects };
  const facts = [
    ...nodes.map((node): Fact => ({ kind: 'NodeObserved', node })),
    ...egressIPs.map((egressIP): Fact => ({ kind: 'EgressIPObserved', egressIP })),
  ];
  const events = facts.map((fact) => ({ ...supposed(fact), knowledge }));
  const snapshot = new Snapshot({ excluded: undefined }, events);
  if (onSecondaryNetworks(snapshot).length === 0) return [];
  const { networks, nodenetworkstates } = await read();
  objects.set('networks', networks).set('nodenetworkstates', nodenetworkstates);
  const [first, ...others] = settingWarnings(snapshot).filter(
    ({ reason }) => reason === 'ForwardingOff',
  );
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : `; sluice status --direct lists ${others.length} more`;
  return [warning(FORWARDING, first.message + more, first.advice)];
}
