/** Edits of a running config, beside the webhook of frr-k8s and the copies of OVN-Kubernetes. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isTurnLabel } from '../../../core/routing/turn-labels.ts';
import { config, namespace, routing, zones } from '../../../dev/cluster/bgp-objects.ts';
import { type BgpSystem, openBgpSystem } from '../../../dev/cluster/bgp-system.ts';
import { steps } from '../../hooks.ts';
import { TIMEOUT_MS } from '../../seeds.ts';

/** Each of three turns takes up to three minutes, and the first one waits for its cover. */
const MAX_ROLLOUT_MS = 780_000;
const MISTYPED_ASN = 56_002;
/** A plain edit has the short turn, which does not wait for the end of the old sessions. */
const CHANGED = { localASN: 65_002 } as const;

describe('BGP routing', function () {
  this.timeout(TIMEOUT_MS + 2 * MAX_ROLLOUT_MS);
  steps();
  let system: BgpSystem;
  let sampler: NodeJS.Timeout | undefined;
  let fewestHops = Infinity;
  before(async () => {
    system = await openBgpSystem({ frr: { answers: ({ localAsn }) => localAsn !== MISTYPED_ASN } });
    await system.create(config());
    await system.create(namespace('app-prod', 'prod'));
    await system.create(routing('prod', 'prod', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'prod', 'Ready');
    await system.until('each zone has its copies', () => copies().length === zones.length);
    await untilAllRoute();
    sampler = setInterval(() => (fewestHops = Math.min(fewestHops, nextHops())), 20);
  });
  after(() => {
    clearInterval(sampler);
    return system?.stop();
  });

  /** How many nodes the router has for the network, whatever frr-k8s reports. */
  function nextHops(): number {
    const paths = system.frr.established().filter(({ prefixes }) => prefixes.length > 0);
    return new Set(paths.map(({ node }) => node)).size;
  }

  async function untilAllRoute(): Promise<void> {
    const endMs = Date.now() + MAX_ROLLOUT_MS;
    while (nextHops() < zones.length && Date.now() < endMs) await sleep(100);
    assert.equal(nextHops(), zones.length, system.snapshot());
  }

  const objects = (): readonly string[] => system.names('frrconfigurations');
  const copies = (): readonly string[] =>
    [...(system.watched.get('frrconfigurations')?.objects.keys() ?? [])].filter((name) =>
      name.startsWith('ovnk-generated-'),
    );
  const routers = (): readonly { asn: number; neighbors: { bfdProfile?: string }[] }[] =>
    objects().map((name) => system.get('frrconfigurations', name).spec.bgp.routers[0]);
  const isAtRest = (name: string): boolean =>
    !Object.keys(system.get('frrconfigurations', name)?.metadata.labels ?? {}).some(isTurnLabel);

  /** The messages that the config's condition has had with this reason, oldest first. */
  function messagesOf(wanted: string): readonly string[] {
    const history = system.watched.get('cudnbgpconfigs')?.history ?? [];
    const written: readonly Written[] = history.map(({ object }) => object);
    return written.flatMap(({ status }) =>
      (status?.conditions ?? [])
        .filter(({ type, reason }) => type === 'FRRConfigurationApplied' && reason === wanted)
        .map(({ message }) => message),
    );
  }

  interface Written {
    readonly status?: {
      readonly conditions?: readonly Record<'type' | 'reason' | 'message', string>[];
    };
  }

  async function edited(bgp: object, isDone: () => boolean): Promise<void> {
    const names = objects();
    let most = 0;
    const count = (): boolean => {
      most = Math.max(most, names.filter((name) => !isAtRest(name)).length);
      return false;
    };
    const stop = system.watched.get('frrconfigurations')?.onChange(count);
    await system.create(config(zones, bgp));
    await system.until(
      'the edit is applied',
      () => isDone() && names.every(isAtRest),
      MAX_ROLLOUT_MS,
    );
    stop?.();
    await system.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    await system.until('the copies are back', () => copies().length === zones.length);
    assert.deepEqual(objects(), names, 'the same objects');
    assert.equal(most, 1, 'one zone at a time');
    assert.equal(fewestHops, zones.length - 1, 'the router misses one zone at most');
    assert.notDeepEqual(messagesOf('ReplacingSessions'), []);
    assert.deepEqual(messagesOf('ApplyFailed'), []);
    assert.equal(system.phase('cudnbgproutings', 'prod'), 'Ready');
  }

  it('changes the local ASN one zone at a time, without a denial', async () => {
    await edited(CHANGED, () => routers().every(({ asn }) => asn === 65_002));
  });

  it('enables and disables BFD one zone at a time, without a denial', async () => {
    // A new hold time gives the other kind of turn.
    const on = { ...CHANGED, livenessDetection: 'bfd', holdTime: '60s' };
    const profiles = (): unknown[] =>
      routers().flatMap((one) => one.neighbors.map(({ bfdProfile }) => bfdProfile));
    await edited(on, () => profiles().every((name) => name === 'cudn-bgp'));
    await edited(CHANGED, () => profiles().every((name) => name === undefined));
  });

  it('adds and removes a zone without a write to the others', async () => {
    const before = system.get('frrconfigurations', objects()[0] ?? '').metadata.resourceVersion;
    await system.create(config(['a', 'b'], CHANGED));
    await system.until('zone c is gone', () => objects().length === 2);
    await system.create(config(['c', 'a', 'b'], CHANGED));
    await system.until('zone c is back', () => objects().length === 3);
    await system.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    const after = system.get('frrconfigurations', objects()[0] ?? '').metadata.resourceVersion;
    assert.equal(after, before);
  });

  it('gives a mistyped ASN to one zone only, and an undo restores it', async () => {
    await untilAllRoute();
    fewestHops = Infinity;
    const mistyped = (): number => routers().filter(({ asn }) => asn === MISTYPED_ASN).length;
    await system.create(config(zones, { ...CHANGED, localASN: MISTYPED_ASN }));
    await system.until('a zone has the wrong ASN', () => mistyped() > 0, MAX_ROLLOUT_MS);
    const isStopped = (): boolean => messagesOf('RolloutStopped').length > 0;
    await system.until('the rollout has stopped', isStopped, MAX_ROLLOUT_MS);
    assert.deepEqual([mistyped(), nextHops()], [1, zones.length - 1]);
    await system.create(config(zones, CHANGED));
    await untilAllRoute();
    assert.equal(fewestHops, zones.length - 1);
  });
});
