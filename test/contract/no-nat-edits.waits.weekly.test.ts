/** The pods of a routed network keep their address while an edit reaches the routers (ADR 86). */
import assert from 'node:assert/strict';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { whichManager } from '../../dev/ovnkube/choice.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { NoNatSite } from './no-nat-site.ts';

const ZONES = ['a', 'b'];
/** The second router waits for the reports of the first one. */
const ROLLOUT_MS = 420_000;

/** Returns the nodes that had NAT until both routers advertise with `text` in their settings. */
async function natDuringEdit(bgp: object, text: string) {
  const site = await NoNatSite.open();
  const { system } = site;
  try {
    for (const object of [
      config(ZONES),
      namespace('app', 'net'),
      routing('net', 'net', '10.100.0.0/16'),
    ])
      await system.create(object);
    await system.untilPhase('cudnbgproutings', 'net', 'Ready');
    return await site.natDuring('net', async () => {
      await system.create(config(ZONES, bgp));
      const patience = { withinMs: ROLLOUT_MS, detail: () => system.snapshot() };
      await eventually(
        'both routers have the edit',
        patience,
        () => site.advertisers(text) === 'a1,b1',
      );
      await site.untilNat('net');
      const phases = system.watched
        .get('cudnbgpconfigs')
        ?.history.map(({ object }) => object.status?.phase);
      assert.ok(!phases?.includes('Degraded'), 'the webhook has refused nothing');
    });
  } finally {
    await site.stop();
  }
}

describe(`pods beside ${whichManager}`, function () {
  this.timeout(TIMEOUT_MS + ROLLOUT_MS);

  it('keep their address through a new hold time, and through a new local ASN', async () => {
    // Both mostly wait, so they run side by side.
    const [holdTime, asn] = await Promise.all([
      natDuringEdit({ holdTime: '12s' }, '"12s"'),
      natDuringEdit({ localASN: 65_002 }, '65002'),
    ]);
    assert.deepEqual([holdTime, asn], [[], []]);
  });
});
