/** Bugs that the simulator found, as small tests. */
import assert from 'node:assert/strict';
import type { ManagedObject } from '../../core/events/bgp.ts';
import type { EgressIP, Fact } from '../../core/events/fact.ts';
import type { KubeObject } from '../../core/ports.ts';
import { managedOf } from '../../core/routing/managed-object.ts';
import { publisher } from '../../services/publisher/service.ts';
import {
  BgpObjectTarget,
  type DesiredObject,
} from '../../services/publisher/targets/bgp-object/target.ts';
import { BgpObjects } from '../../services/publisher/targets/bgp-object/state.ts';
import { objectStep } from '../../services/publisher/targets/bgp-object/step.ts';
import { ObjectCache } from '../../services/watcher/objects/cache.ts';
import {
  egressIPKind,
  routingKinds,
  type WatchedKind,
} from '../../services/watcher/objects/kinds.ts';
import type { Checker } from './checker.ts';
import { replayed } from './checkers/log.ts';
import { planOf } from './plan.ts';
import { simulate } from './simulate.ts';

const network: KubeObject = {
  metadata: { name: 'cluster-udn-green', uid: 'first', resourceVersion: '1' },
  spec: {},
};

const wanted: DesiredObject = {
  ...{ sequence: 1, atMs: 0, content: '' },
  decision: {
    ...{ kind: 'ObjectDecided', object: 'ClusterUserDefinedNetwork', desired: 'present' },
    ...{ name: 'cluster-udn-green', uid: '', labels: {}, removedLabels: [], spec: '{}' },
    ...{ owner: '', condition: '', because: '' },
  },
};

describe('an object that is created and deleted before the watcher reports it', () => {
  it('is reported as deleted', () => {
    const kind = routingKinds.find(({ plural }) => plural === 'clusteruserdefinednetworks');
    assert.ok(kind !== undefined);
    const cache = new ObjectCache(kind as WatchedKind<ManagedObject>);
    cache.replace([]);
    cache.upsert(network);
    assert.deepEqual(cache.delete('cluster-udn-green', 'first'), ['cluster-udn-green']);
    assert.equal(cache.change('cluster-udn-green', undefined)?.summary, 'is gone');
    assert.equal(cache.change('cluster-udn-green', undefined), undefined);
  });

  it('is created again when needed, even if its deletion is never reported', () => {
    const managed = new BgpObjectTarget('ClusterUserDefinedNetwork', 'cluster-udn-green');
    managed.observed = managedOf('ClusterUserDefinedNetwork', network);
    managed.createdUid = 'first';
    managed.deletedUid = 'first';
    const routing = new BgpObjects();
    routing.served.set('clusteruserdefinednetworks', true);
    managed.desired = wanted;
    assert.equal(objectStep(routing, managed)?.verb, 'create');
    managed.observedUid = 'first';
    assert.equal(objectStep(routing, managed), undefined);
  });

  it('is deleted although the decision arrives before the fact (seed 6)', () => {
    const state = publisher().initialState();
    const { decision } = wanted;
    const absent = { ...decision, desired: 'absent', uid: 'first' } as const;
    const summary = { stream: 'bgp', sequence: 1, atMs: 0, causes: [], summary: '' } as const;
    publisher().apply(state, { ...summary, event: absent });
    publisher().decide(state);
    const observed = managedOf('ClusterUserDefinedNetwork', network);
    const event = { kind: 'ObjectObserved', observed } as const;
    publisher().apply(state, { ...summary, stream: 'watcher', event });
    const managed = state.bgpObjects.of('ClusterUserDefinedNetwork', 'cluster-udn-green');
    assert.equal(objectStep(state.bgpObjects, managed)?.verb, 'delete');
  });

  it('is created again for its network (seed 87)', async function () {
    this.timeout(120_000);
    assert.equal((await simulate(planOf(87))).failure, undefined);
  });
});

describe('bgp', function () {
  this.timeout(120_000);

  it('deletes an object that is reported after its config is gone (seed 1349)', async () => {
    assert.equal((await simulate(planOf(1349))).failure, undefined);
  });

  it('keeps the sessions of a zone for a time that a replay can repeat (seed 1476)', async () => {
    assert.equal((await simulate(planOf(1476))).failure, undefined);
  });
});

describe('aws-sync', () => {
  it('creates no second peer when a slow log delayed the first call (seed 203)', async () => {
    assert.equal((await simulate(planOf(203))).failure, undefined);
  }).timeout(120_000);
});

describe('a log that lost events', function () {
  this.timeout(300_000);

  for (const [seed, lost] of [
    [13, 'its own stream'],
    [40, 'one that it reads'],
  ] as const)
    it(`passes sluice verify after a service lost ${lost} (seed ${seed})`, async () => {
      assert.equal((await simulate(planOf(seed), undefined, [replayed()])).failure, undefined);
    });

  it('is not recorded as the current one by a checkpoint that was due (seed 500043)', async () => {
    assert.equal((await simulate(planOf(500_043))).failure, undefined);
  });

  it('is reset after it lost its end, and no address moves (seed 26)', async () => {
    const { failure, fired } = await simulate(planOf(26));
    assert.equal(failure, undefined);
    assert.equal(fired.get('sometimes an older log was reset'), 2);
  });

  it('fails sluice verify when a decision was altered', async () => {
    let exchanged = 0;
    const forger: Checker = {
      name: 'forger',
      onAppend: (_, { stored }) => {
        if (stored.event.kind !== 'EgressIPDecided' || exchanged++ > 0) return;
        Object.assign(stored.event, { mark: 50_999 });
      },
    };
    const { failure } = await simulate(planOf(2), undefined, [forger, replayed()]);
    assert.match(failure?.sentence ?? '', /^changed assigner \d+ egressip/);
  });
});

// An object that is gone, and a list of the past that shows it once more (seed 124).

const object: KubeObject = {
  metadata: { name: 'e1', uid: 'first', resourceVersion: '1' },
  spec: { egressIPs: ['10.0.0.1'] },
};

describe('a deleted object', () => {
  const gone: Fact = { kind: 'EgressIPDeleted', name: 'e1', uid: 'first' };
  const shown = (): ObjectCache<EgressIP> => {
    const cache = new ObjectCache(egressIPKind);
    cache.replace([object]);
    cache.delete('e1', 'first');
    return cache;
  };

  it('is reported once, although an old list contains it again', () => {
    assert.equal(shown().change('e1', gone), undefined);
  });

  it('is reported again when it was another object with the same name', () => {
    assert.equal(shown().change('e1', { ...gone, uid: 'other' })?.summary, 'is gone');
  });
});

describe('an object that loses the label of Sluice', () => {
  const labels = { 'app.kubernetes.io/managed-by': 'cudn-bgp-routing-operator' };

  /** The uid that a publisher owns when it has read only the last fact about these versions. */
  const ownedAfter = (...versions: readonly object[]): string => {
    const kind = routingKinds.find(({ plural }) => plural === 'clusteruserdefinednetworks');
    const cache = new ObjectCache(kind as WatchedKind<ManagedObject>);
    let event: Fact | undefined;
    for (const version of versions) {
      cache.replace([{ ...network, metadata: { ...network.metadata, ...version } }]);
      event = cache.change('cluster-udn-green', event)?.event;
    }
    assert.ok(event !== undefined);
    const service = publisher();
    const state = service.initialState();
    service.apply(state, {
      stream: 'watcher',
      sequence: 1,
      atMs: 0,
      causes: [],
      summary: '',
      event,
    });
    return state.bgpObjects.of('ClusterUserDefinedNetwork', 'cluster-udn-green').owned;
  };

  it('is still ours after a restart of the publisher', () => {
    assert.equal(ownedAfter({ labels }, {}, { generation: 2 }), 'first');
  });

  it('does not pass this on to another object of its name', () => {
    assert.equal(ownedAfter({ labels }, {}, { uid: 'second' }), '');
  });
});
