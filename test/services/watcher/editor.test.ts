/** The log says who changed a node or an EgressIP, where Kubernetes knows. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { ObjectCache } from '../../../services/watcher/objects/cache.ts';
import { egressIPKind, nodeKindWith } from '../../../services/watcher/objects/kinds.ts';

interface Edit {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: object;
  readonly manager?: string;
  readonly fields?: object;
}

const objectOf = ({
  labels = {},
  annotations = {},
  spec = {},
  manager = '',
  fields = {},
}: Edit): KubeObject => ({
  metadata: {
    ...{ name: 'one', uid: 'u', resourceVersion: '1', labels, annotations },
    ...(manager !== '' && { managedFields: [{ manager, fieldsV1: fields }] }),
  },
  spec,
});

/** The sentence on the log for the change from `before` to `after`. */
function sentence(cache: ObjectCache<{ name: string; uid: string }>, before: Edit, after: Edit) {
  cache.replace([objectOf(before)]);
  const known = cache.change('one', undefined);
  cache.upsert(objectOf(after));
  return cache.change('one', known?.event)?.summary;
}

const node = () => new ObjectCache(nodeKindWith([])) as unknown as ObjectCache<never>;
const egressIP = () => new ObjectCache(egressIPKind) as unknown as ObjectCache<never>;

describe('a change on the log', () => {
  const labelled = { 'f:metadata': { 'f:labels': { 'f:pool': {} } } };

  it('names who set a label', () => {
    const after = { labels: { pool: 'lan' }, manager: 'kubectl-label', fields: labelled };
    assert.equal(sentence(node(), {}, after), 'got label pool=lan (by kubectl-label)');
  });

  it('calls an annotation without a value empty', () => {
    const key = 'sluice.dev/removed-egress-assignable';
    assert.equal(sentence(node(), {}, { annotations: { [key]: '' } }), `got annotation ${key}`);
  });

  it('names who edited a selector', () => {
    const egressNodeSelector = { matchLabels: { pool: 'dmz' } };
    const fields = { 'f:spec': { 'f:egressNodeSelector': {} } };
    const after = { spec: { egressNodeSelector }, manager: 'argocd-controller', fields };
    const text = 'egressNodeSelector is pool=dmz (by argocd-controller)';
    assert.equal(sentence(egressIP(), {}, after), text);
  });

  it('lists the fields of the spec that changed, and none for a new object', () => {
    const cache = egressIP();
    cache.replace([objectOf({})]);
    let reported: Fact | undefined;
    const changesBy = (edit: Edit): readonly string[] | undefined => {
      cache.upsert(objectOf(edit));
      reported = cache.change('one', reported)?.event;
      assert.ok(reported?.kind === 'EgressIPObserved');
      return reported.specChanges;
    };
    const [egressIPs, egressNodeSelector] = [['10.0.0.1'], { matchLabels: { pool: 'dmz' } }];
    assert.equal(changesBy({}), undefined);
    assert.deepEqual(changesBy({ spec: { egressIPs } }), ['egressIPs']);
    assert.deepEqual(changesBy({ spec: { egressNodeSelector } }), [
      'egressIPs',
      'egressNodeSelector',
    ]);
  });

  it('names nobody where Kubernetes does not know: a removed label has no owner', () => {
    const before = { labels: { pool: 'lan' } };
    const after = { manager: 'kubelet', fields: { 'f:metadata': { 'f:annotations': {} } } };
    assert.equal(sentence(node(), before, after), 'lost label pool=lan');
  });
});
