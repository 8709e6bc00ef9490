/** What the demo shows while its servers are built: a node dies in the simulated cluster. */
import { subjectOf } from '../../core/events/subject.ts';
import { listOf, type JsonObject, property, textOf } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { egressServices, usualSettings } from '../../simulation/services.ts';
import { Simulation } from '../../simulation/simulation.ts';
import { egressIPObject, nodeObject } from '../cluster/objects.ts';
import { heading, note } from './screen.ts';

const name = 'shop';
const pool = { tier: 'production' };
/** Simulated time for each step; more than a failover takes. */
const STEP_MS = 10_000;

/** Throws if the address does not move. */
export async function simulatedPart(): Promise<void> {
  heading('While the servers are built: a node dies in a simulated cluster');
  note('The watcher, the assigner and the publisher are the real ones, in this process.');
  note('The API server, the nodes and the clock are simulated, as in `sluice rehearse`.');
  const simulation = new Simulation({ services: egressServices(usualSettings) });
  simulation.log.onStored = ({ stream, event, summary }) => {
    if (event.kind === 'EgressIPDecided') note(`${subjectOf('sluice', stream, event)}  ${summary}`);
  };
  try {
    await play(simulation);
  } finally {
    await simulation.end();
  }
}

async function play(simulation: Simulation): Promise<void> {
  const { cluster, prober } = simulation;
  for (const number of [1, 2]) {
    const node = nodeObject(`worker-${number}`, number, { labels: pool });
    cluster.set(NODES, node.metadata.name, node as JsonObject);
  }
  simulation.start();
  console.log('\n▸ a tenant creates an EgressIP with the egressNodeSelector tier=production');
  cluster.set(EGRESSIPS, name, egressIPObject(name, ['10.0.1.10'], pool) as JsonObject);
  const first = await nextHost(simulation, '');
  console.log(`\n▸ ${first} loses power, and no longer answers probes`);
  prober.setReachable(first, false);
  await nextHost(simulation, first);
}

/** Lets time pass, and returns the node in the status. Throws if it is none, or still `from`. */
async function nextHost(simulation: Simulation, from: string): Promise<string> {
  await simulation.advance(STEP_MS);
  const [item] = listOf(property(simulation.cluster.get(EGRESSIPS, name), 'status', 'items'));
  const host = textOf(property(item, 'node'));
  if (host === '' || host === from) throw new Error(`the address of ${name} has no new node`);
  note(`The status of the EgressIP now names ${host}.`);
  return host;
}
