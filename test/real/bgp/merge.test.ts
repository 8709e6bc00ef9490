/** A property test: Sluice and the real webhook of frr-k8s give each pair the same verdict. */
import assert from 'node:assert/strict';
import { conflictsOf } from '../../../core/routing/frr-merge.ts';
import { readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { frrConfiguration, frrConfigurations } from '../../../dev/emulators/frrk8s/objects.ts';
import { applyFrrCrds } from '../../../dev/labs/bgp/crds.ts';
import { startWebhook, type Webhook } from '../../../dev/labs/bgp/webhook.ts';
import { type Draw, draw } from '../../simulator/draw.ts';
import { describeRealBgp } from './describe.ts';

/** Each stored object meets this many candidates, which makes 1,000 pairs. */
const STORED = 100;
const CANDIDATES = 10;
const soon = { everyMs: 10 };
const ROUTE = '10.7.0.0/16';

const timers = (holdTime: string, keepaliveTime: string) => ({ holdTime, keepaliveTime });
const preferring = (localPref: number) => ({
  toAdvertise: { allowed: { mode: 'all' }, withLocalPref: [{ prefixes: [ROUTE], localPref }] },
});

/** Each row has the choices for one part, with several spellings of the same value. */
const ofNeighbors: readonly (readonly object[])[] = [
  [{ asn: 64_512 }, { asn: 64_513 }, { dynamicASN: 'external' }],
  [{}, { port: 179 }, { port: 1_179 }, { port: 0 }],
  [{}, { sourceaddress: '' }, { sourceaddress: 'lo' }],
  [
    {},
    { passwordSecret: {} },
    { passwordSecret: { name: 'a' } },
    { passwordSecret: { name: 'b' } },
    { password: 'one' },
    { password: 'two' },
  ],
  [
    {},
    timers('3m0s', '1m'),
    timers('180500ms', '60s'),
    timers('180s', '30s'),
    timers('1.5m', '30s'),
    timers('90s', '30s'),
    timers('0', '0s'),
  ],
  [{}, { connectTime: '60s' }, { connectTime: '1m0s' }, { connectTime: '10s' }],
  [{}, { localASN: 65_100 }, { localASN: 65_101 }],
  [{}, { ebgpMultiHop: false }, { ebgpMultiHop: true }],
  [{}, { dualStackAddressFamily: true }, { disableMP: true }],
  [{}, { enableGracefulRestart: true }, { toReceive: { allowed: { mode: 'all' } } }],
];
const ofProfiles: readonly (readonly object[])[] = [
  [{}, { receiveInterval: 300 }, { transmitInterval: 100 }, { detectMultiplier: 3 }],
  [{}, { echoInterval: 50 }, { minimumTtl: 254 }],
  [{}, { echoMode: false }, { echoMode: true }, { passiveMode: false }, { passiveMode: true }],
];

/** With the same seed, two specs differ only in the choices that `deviation` makes anew. */
function specOf(seed: number, deviation?: Draw): object {
  const usual = draw(seed);
  const one = <T>(choices: readonly T[]): T => {
    const choice = usual.one(choices);
    return deviation?.chance(0.04) ? deviation.one(choices) : choice;
  };
  const partsOf = (rows: typeof ofNeighbors): object => Object.assign({}, ...rows.map(one));
  const profile = { name: one(['fast', 'slow']), ...partsOf(ofProfiles) };
  const neighbor = (peer: object) => ({
    ...peer,
    ...partsOf(ofNeighbors),
    ...one([{}, { bfdProfile: profile.name }]),
  });
  const first = neighbor({
    address: one(['10.0.0.1', '10.0.0.2']),
    ...one([{}, preferring(100), preferring(200)]),
  });
  const second = neighbor(
    one([{ address: 'fd00::1' }, { address: 'fd00:0::1' }, { interface: 'eth1' }]),
  );
  const router = (vrfs: readonly string[]) => ({
    vrf: one(vrfs),
    asn: one([65_001, 65_002]),
    id: one(['', '10.0.0.8', '10.0.0.9']),
  });
  const routers = [
    { ...router(['', 'default', 'red']), prefixes: [ROUTE], neighbors: [first, second] },
    router(['blue', 'green']),
  ];
  return { bgp: { bfdProfiles: [profile], routers } };
}

describeRealBgp('the comparison of FRRConfigurations', function (ground) {
  let plane: ControlPlane;
  let webhook: Webhook;
  before(async () => {
    plane = await startControlPlane({ nats: false, crd: 'none' });
    await applyFrrCrds(plane.api, ground().source, 'released');
    await plane.api.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'worker-1' } });
    webhook = await startWebhook(ground(), plane);
  });
  after(async () => {
    await webhook?.stop();
    await plane?.stop();
  });

  const offer = (spec: object) =>
    plane.api.call('POST', `${frrConfigurations}?dryRun=All`, frrConfiguration('candidate', spec));

  /** A router in a VRF of its own shows when the cache of the webhook has this version. */
  async function store(seed: number): Promise<object> {
    const { bgp } = specOf(seed) as { bgp: { routers: [] } };
    const marker = { vrf: `seed${seed}`, asn: 1 };
    const spec = { bgp: { ...bgp, routers: [...bgp.routers, marker] } };
    const stored = await plane.api.apply({ ...frrConfiguration('stored', spec) });
    await eventually('the webhook has the object', soon, async () => {
      return (await offer({ bgp: { routers: [{ ...marker, asn: 2 }] } })).status === 403;
    });
    return stored.spec;
  }

  it('agrees with the real webhook on 1,000 random pairs', async () => {
    let refusals = 0;
    for (let seed = 1; seed <= STORED; seed++) {
      const stored = readFrrSpec(await store(seed));
      const deviation = draw(seed, 'deviation');
      for (let index = 0; index < CANDIDATES; index++) {
        const candidate = specOf(seed, deviation);
        const conflicts = conflictsOf(readFrrSpec(candidate), stored);
        // A conflict with a condition is one that only older releases of frr-k8s refuse.
        const isRefused = conflicts.some((one) => one.isRefused && one.unless === undefined);
        const { status, body } = await offer(candidate);
        const detail = JSON.stringify({ seed, index, conflicts, answer: body.message });
        assert.equal(status, isRefused ? 403 : 201, detail);
        if (isRefused) refusals++;
      }
    }
    console.log(`      ${refusals} refused`);
    assert.ok(refusals > 300 && refusals < 700, `${refusals} pairs were refused`);
  });
});
