/** Two routers and two neighbors with real FRR. No test may cost a neighbor its route. */
import assert from 'node:assert/strict';
import { PASSWORD_SECRET } from '../../../core/annotations.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import {
  inOneGroup,
  openRoutedSite,
  patience,
  type RoutedSite,
  slowPollMs,
} from '../bgp/routed-site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';

export function describeOneGroup(title: string, tests: (site: () => RoutedSite) => void): void {
  describeRealBgp(`${title}, with two real routers in one group`, function (ground) {
    this.timeout(TIMEOUT_MS * 1.5);
    steps();
    let site: RoutedSite;
    before(async () => {
      site = await openRoutedSite(ground(), { pollMs: slowPollMs, bgp: {}, nodes: inOneGroup });
    });
    after(() => site?.stop());
    afterEachTest(async () => {
      assert.equal(site.takeOutageMs(), 0, 'time in which a neighbor had no route');
      for (const node of site.rig.nodes) await node.checkBgpd();
    });
    tests(() => site);
  });
}

interface Stop {
  readonly node: string;
  /** The letter of the node that has not changed. */
  readonly other: string;
  readonly message: string;
}

/** Either node may have cover first, and so begin. */
export async function untilStopped({ system, tables }: RoutedSite): Promise<Stop> {
  const condition = () => system.condition('cudnbgpconfigs', 'cluster', 'FRRConfigurationApplied');
  const isOver = (): boolean => condition().reason === 'RolloutStopped' || tables.hasOutage();
  await eventually('the rollout stops', patience, isOver);
  const { message } = condition();
  assert.ok(!tables.hasOutage(), `a neighbor has no route; the config says: ${message}`);
  const node = /FRRNodeState (worker-\d)/.exec(message)?.[1] ?? assert.fail(message);
  return { node, other: node === 'worker-1' ? 'b' : 'a', message };
}

/** Undoes a stopped edit. The router that has not changed must keep its first sessions. */
export async function untilUndone(site: RoutedSite, undo: () => Promise<void>): Promise<void> {
  const { node } = await untilStopped(site);
  await undo();
  await site.untilRoutes('ab');
  await site.untilSettled();
  const other = site.rig.nodes.find(({ name }) => name !== node) ?? assert.fail('no other node');
  for (const upstream of site.rig.upstreams)
    assert.equal((await upstream.session(other.address)).connections, 1, upstream.name);
}

/** Null removes the annotation. */
export async function nameSecret({ system }: RoutedSite, name: string | null): Promise<void> {
  const metadata = { annotations: { [PASSWORD_SECRET]: name } };
  await system.api.patch(system.path('cudnbgpconfigs', 'cluster'), { metadata });
}
