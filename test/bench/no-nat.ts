/** What the copies that keep NAT off each node cost a new routing in a large cluster. */
import assert from 'node:assert/strict';
import { NO_NAT } from '../../core/annotations.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { NoNatSite } from '../contract/no-nat-site.ts';
import type { Row } from './row.ts';

const NODES = 500;
/** The site begins with these nodes. */
const FIRST_NODES = 3;
const MAX_READY_S = 120;
const MAX_WAIT_MS = 600_000;
/** One event for each node would be many more. */
const MAX_EVENTS = 100;

export const benchNoNat = async (): Promise<readonly Row[]> => [
  ...(await measure('with the copies for no NAT', {})),
  ...(await measure('without them', { [NO_NAT]: 'false' })),
];

/** The first routing has the copies created, and the second one has them rewritten. */
async function measure(variant: string, labels: object): Promise<readonly Row[]> {
  const site = await NoNatSite.open();
  const { system } = site;
  const events = async (): Promise<number> => {
    const counts = await system.untilIdle(3_000);
    return ['WATCHER', 'BGP', 'PUBLISHER'].reduce((sum, name) => sum + (counts[name] ?? 0), 0);
  };
  try {
    for (let index = FIRST_NODES; index < NODES; index++) await site.addNode(`n${index}`, labels);
    await system.create(config(['a', 'b']));
    await system.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    const rows: Row[] = [];
    for (const [index, name] of ['first', 'second'].entries()) {
      await system.create(namespace(name, name));
      const before = await events();
      const startedMs = performance.now();
      await system.create(routing(name, name, `10.10${index}.0.0/16`));
      const isReady = (): boolean => system.phase('cudnbgproutings', name) === 'Ready';
      await system.until(`${name} is Ready`, isReady, MAX_WAIT_MS);
      const value = (performance.now() - startedMs) / 1_000;
      assert.equal(site.nat(name).length, NO_NAT in labels ? NODES - FIRST_NODES : 0);
      const title = `BGP: the ${name} routing on ${NODES} nodes, ${variant}`;
      rows.push(
        { name: `${title}: Ready`, value, unit: 's', limit: MAX_READY_S },
        { name: `${title}: events`, value: (await events()) - before, unit: '', limit: MAX_EVENTS },
      );
    }
    return rows;
  } finally {
    await site.stop();
  }
}
