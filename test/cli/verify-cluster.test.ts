/**
 * `sluice verify` against the cluster: statuses that nobody decided, writes that nobody asked for.
 */
import assert from 'node:assert/strict';
import type { ListedKind } from '../../analysis/verify.ts';
import type { Cause, NewEvent } from '../../core/events/event.ts';
import type { EgressIP, Item } from '../../core/events/fact.ts';
import { noFailure } from '../../core/events/write-failure.ts';
import {
  egressIPKind,
  type ObservedObject,
  type WatchedKind,
} from '../../services/watcher/objects/kinds.ts';
import { decidingWorld, say, see, verifyLog } from '../worlds/verify.ts';
import type { World } from '../worlds/world.ts';
import { egressIP, node, probe, seen, synced, where } from './scene.ts';

const address = '203.0.113.100';
const on = (name: string): Item[] => [{ egressIP: address, node: name }];
const wanted = where({});

const listed =
  (...objects: readonly EgressIP[]) =>
  async (): Promise<readonly ListedKind[]> => [
    { kind: egressIPKind as WatchedKind<ObservedObject>, objects },
  ];

function published(items: readonly Item[], causes: readonly Cause[], shadow = false): NewEvent {
  const what = {
    recordedDecision: 0,
    wrote: 'status+mark',
    shadow,
    conflictingWriter: '',
    ...noFailure,
  };
  const event = { kind: 'EgressIPPublished', name: 'web', uid: 'uid-web', items, ...what } as const;
  return { event, causes, summary: 'wrote status' };
}

const decision = (sequence: number): Cause => ({ stream: 'assigner', sequence });

describe('sluice verify and the cluster', () => {
  let world: World;

  /** web is decided to be on a, and that is what the cluster has, with its mark. */
  beforeEach(async () => {
    world = decidingWorld();
    await see(world, synced('grpc'), seen(node('a', 1)), probe('a', true));
    await see(world, egressIP('web', [address], wanted));
    await say(world, 'publisher', published(on('a'), [decision(1)]));
    await see(world, { kind: 'EgressIPObserved', egressIP: inCluster(on('a')) });
    await world.advance(60_000);
  });

  afterEach(() => world.end());

  const inCluster = (items: readonly Item[]): EgressIP => ({
    name: 'web',
    uid: 'uid-web',
    createdMs: 0,
    addresses: [address],
    nodeSelector: wanted,
    items,
    annotations: { 'k8s.ovn.org/egressip-mark': '50000' },
  });

  it('finds nothing when every write and every status follows from a decision', async () => {
    const { code, text } = await verifyLog(world);
    assert.match(text, /^publisher +1 write compared with the decisions$/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });

  it('finds a status that was not decided', async () => {
    await see(world, { kind: 'EgressIPObserved', egressIP: inCluster(on('b')) });
    assert.equal((await verifyLog(world)).code, 0, 'it may be restored this very moment');
    await world.advance(11_000);
    const { code, text } = await verifyLog(world);
    assert.match(
      text,
      /^cluster +now +egressip\/web +status +203\.0\.113\.100: the cluster has b, expected a$/m,
    );
    assert.equal(code, 1);
  });

  it('finds a status on an object without a decision', async () => {
    const held = { ...inCluster(on('a')), name: 'held', uid: 'uid-held', addresses: ['10.9.9.9'] };
    await world.stop();
    await see(world, { kind: 'EgressIPObserved', egressIP: held });
    await world.advance(11_000);
    const { code, text } = await verifyLog(world);
    assert.match(text, /egressip\/held +status +has a status without a decision of Sluice$/m);
    assert.equal(code, 1);
  });

  it('reads the statuses from the cluster when it may, and says so', async () => {
    const cluster = listed(inCluster(on('z')));
    const { code, text } = await verifyLog(world, world.events, { cluster });
    assert.match(text, /203\.0\.113\.100: the cluster has z, expected a$/m);
    assert.match(text, /^cluster +1 EgressIP as they are in the cluster$/m);
    assert.equal(code, 1);
    const same = await verifyLog(world, world.events, { cluster: listed(inCluster(on('a'))) });
    assert.equal(same.code, 0, same.text);
  });

  it('ignores a difference that is only a few seconds old', async () => {
    await see(world, probe('a', false));
    const { code, text } = await verifyLog(world);
    assert.match(text, /; 1 write may still be in progress$/m);
    assert.equal(code, 0);
    await world.advance(11_000);
    const late = await verifyLog(world);
    assert.match(late.text, /the cluster has a, expected –$/m);
    assert.equal(late.code, 1);
  });

  it('leaves out objects in shadow mode', async () => {
    await say(world, 'publisher', published(on('a'), [decision(1)], true));
    await see(world, { kind: 'EgressIPObserved', egressIP: inCluster(on('b')) });
    const { code, text } = await verifyLog(world);
    assert.match(text, /1 skipped \(shadow mode\)$/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });

  it('finds a write that does not follow from its decision, or has none', async () => {
    await say(world, 'publisher', published(on('b'), [decision(1)]));
    await say(world, 'publisher', published(on('a'), []));
    const { code, text } = await verifyLog(world);
    assert.match(text, /^publisher 2 .* write +wrote 203\.0\.113\.100 on b, but assigner 1 did/m);
    assert.match(text, /^publisher 3 .* write +wrote 203\.0\.113\.100 on a, but it names no dec/m);
    assert.equal(code, 1);
  });
});
