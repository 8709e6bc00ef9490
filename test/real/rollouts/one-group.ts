/** Two routers in one peer group, on real frr-k8s and FRR. No test may cost the last route. */
import assert from 'node:assert/strict';
import { PASSWORD_SECRET } from '../../../core/annotations.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { inOneGroup, openRoutedSite, type RoutedSite, slowPollMs } from '../bgp/routed-site.ts';

export function describeOneGroup(title: string, tests: (site: () => RoutedSite) => void): void {
  describeRealBgp(`${title}, with two real routers in one group`, function (ground) {
    this.timeout(900_000);
    steps();
    let site: RoutedSite;
    before(async () => {
      site = await openRoutedSite(ground(), { pollMs: slowPollMs, bgp: {}, nodes: inOneGroup });
    });
    after(() => site?.stop());
    afterEachTest(() => assert.equal(site.takeOutageMs(), 0, 'time without any route'));
    tests(() => site);
  });
}

/** Returns the stopped node and the message. Either node may have cover first, and so begin. */
export async function untilStopped(site: RoutedSite): Promise<{ node: string; message: string }> {
  const message = await site.untilCondition('RolloutStopped');
  const node = /FRRNodeState (worker-\d)/.exec(message)?.[1] ?? assert.fail(message);
  assert.equal(site.routes, node === 'worker-1' ? 'b' : 'a');
  return { node, message };
}

/** Null removes the annotation. */
export async function nameSecret({ system }: RoutedSite, name: string | null): Promise<void> {
  const metadata = { annotations: { [PASSWORD_SECRET]: name } };
  await system.api.patch(system.path('cudnbgpconfigs', 'cluster'), { metadata });
}
