/** What the publisher concludes about a BGP object if facts about it are late or skipped. */
import assert from 'node:assert/strict';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import type { Fact } from '../../../core/events/fact.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { managedOf } from '../../../core/routing/managed-object.ts';
import { publisher } from '../../../services/publisher/service.ts';
import {
  BgpObjectTarget,
  type DesiredObject,
} from '../../../services/publisher/targets/bgp-object/target.ts';
import { BgpObjects } from '../../../services/publisher/targets/bgp-object/state.ts';
import { objectStep } from '../../../services/publisher/targets/bgp-object/step.ts';
import { ObjectCache } from '../../../services/watcher/objects/cache.ts';
import { routingKinds, type WatchedKind } from '../../../services/watcher/objects/kinds.ts';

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

  it('is deleted although the decision arrives before the fact', () => {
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
