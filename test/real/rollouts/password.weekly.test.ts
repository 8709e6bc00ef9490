/** An administrator sets and rotates a password as the guide says. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { FRR_NAMESPACE } from '../../../dev/emulators/frrk8s/objects.ts';
import type { RoutedSite } from '../bgp/routed-site.ts';
import { describeOneGroup, nameSecret } from './one-group.ts';

/** Within this time FRR has reloaded, and has tried to connect twice. */
const ATTEMPTS_MS = 30_000;
const MAX_TURN_MS = 480_000;

async function changePassword(site: RoutedSite, name: string, password: string): Promise<void> {
  const { system, rig } = site;
  await system.create({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: FRR_NAMESPACE },
    type: 'kubernetes.io/basic-auth',
    immutable: true,
    stringData: { password },
  });
  await nameSecret(site, name);
  const left = new Set(rig.nodes.map((node) => node.name));
  const askedFor = (): string => {
    const { message } = system.condition('cudnbgpconfigs', 'cluster', 'FRRConfigurationApplied');
    return /the neighbors of (\S+) must now have the password/.exec(message)?.[1] ?? '';
  };
  while (left.size > 0) {
    await system.until('the next node is named', () => left.has(askedFor()), MAX_TURN_MS);
    const { address } = rig.node(askedFor());
    left.delete(askedFor());
    await sleep(ATTEMPTS_MS);
    for (const upstream of rig.upstreams) {
      assert.notEqual((await upstream.session(address)).state, 'Established');
      await upstream.setPassword(address, password);
    }
  }
  await site.untilSettled();
  await site.untilRoutes('ab');
}

describeOneGroup('a password', (site) => {
  it('is set, and a neighbor without it gets no session', async () => {
    await changePassword(site(), 'bgp-1', 'first-word');
    assert.deepEqual(await site().connections(), [2, 2, 2, 2]);
  });

  it('is rotated, and a neighbor with the old one gets no session', async () => {
    await changePassword(site(), 'bgp-2', 'second-word');
    assert.deepEqual(await site().connections(), [3, 3, 3, 3]);
  });
});
