/** The watcher reports each deletion once, whatever it has reported of the object before. */
import assert from 'node:assert/strict';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import type { EgressIP, Fact } from '../../../core/events/fact.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { ObjectCache } from '../../../services/watcher/objects/cache.ts';
import {
  egressIPKind,
  routingKinds,
  type WatchedKind,
} from '../../../services/watcher/objects/kinds.ts';

const network: KubeObject = {
  metadata: { name: 'cluster-udn-green', uid: 'first', resourceVersion: '1' },
  spec: {},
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
});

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
