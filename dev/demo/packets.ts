/** A part of the demo: a pod talks to the outside, and the node of its egress IP dies. */
import type { Entrance } from '../labs/namespaces.ts';
import { type LabSystem, openLabSystem } from '../labs/egress/lab-system.ts';
import { heading, note, seconds } from './screen.ts';

const egressIP = '172.18.0.200';
const selector = { pool: 'dmz' };

/** Plays the part on a cluster of its own. */
export async function packetsPart(
  ground: Entrance,
  started: { stop(): Promise<void> }[],
): Promise<void> {
  heading('A pod talks to the outside, and its node dies');
  note('Five nodes with real OVN and Open vSwitch, in namespaces of this machine.');
  const sluice = await openLabSystem(ground);
  started.push(sluice);
  await play(sluice);
  started.splice(started.indexOf(sluice), 1);
  await sluice.stop();
}

async function play(sluice: LabSystem): Promise<void> {
  const { lab, system } = sluice;
  const seen = (): string => lab.traffic.sourceOf('blue');
  for (const node of ['worker-1', 'worker-2', 'worker-3']) await system.label(node, selector);
  console.log('\n▸ A pod sends packets to a host outside of the cluster.');
  note(`The host sees them come from ${seen()}, the address of the pod's node.`);
  console.log(`\n▸ An EgressIP gives the pod the address ${egressIP}.`);
  await sluice.give({ pod: 'blue', egressIP, selector });
  note(`Sluice assigns it to ${sluice.hostOf('blue')}. The host now sees ${seen()}.`);
  console.log(`\n▸ The cable of ${sluice.hostOf('blue')} is cut.`);
  const { from, to, outMs } = await sluice.moves('blue', (host) => lab.cut(host));
  note(`Sluice notices that ${from} is dead, and assigns ${egressIP} to ${to}.`);
  note(`The host sees ${seen()} again, after a gap of ${seconds(outMs)}.`);
}
