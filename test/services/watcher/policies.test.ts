/** What the watcher reports about draining nodes. */
import assert from 'node:assert/strict';
import type { KubeObject } from '../../../core/ports.ts';
import { listed, nodeObject, NODES, noProbes, put, Watched } from './bench.ts';

const OUT = 'node.kubernetes.io/out-of-service';
const MAINTENANCE = 'example.com/maintenance';

interface Spec {
  readonly unschedulable?: boolean;
  readonly taints?: readonly { readonly key: string; readonly effect: string }[];
}

const taint = (key: string, effect = 'NoSchedule') => ({ key, effect });

function nodeWith(spec: Spec, annotations: Record<string, string> = {}): KubeObject {
  const { metadata, ...rest } = nodeObject('a', 'u1', 1);
  const all = { ...(metadata as { annotations?: object }).annotations, ...annotations };
  return { ...rest, metadata: { ...metadata, annotations: all }, spec } as KubeObject;
}

/** A watcher that has seen an ordinary node. */
function watching(drainOn: readonly string[]): Watched {
  const bench = new Watched({ ...noProbes, drainOn });
  bench.observe(listed(NODES, [nodeWith({})]));
  bench.written = [];
  bench.sentences = [];
  return bench;
}

describe('the watcher', () => {
  it('reports a cordon, but no drain that is not in the settings', () => {
    const bench = watching([]);
    bench.observe(put(NODES, nodeWith({ unschedulable: true, taints: [taint(OUT)] })));
    bench.observe(put(NODES, nodeWith({})));
    assert.deepEqual(bench.sentences, ['node/a is cordoned', 'node/a is no longer cordoned']);
    const other = watching(['example.com/other']);
    other.observe(put(NODES, nodeWith({ unschedulable: true, taints: [taint(OUT)] })));
    assert.deepEqual(other.sentences, ['node/a is cordoned']);
  });

  it('reports that a node is drained, why, and when it no longer is', () => {
    const bench = watching(['cordon', OUT, MAINTENANCE]);
    for (const spec of [
      { unschedulable: true },
      { unschedulable: true, taints: [taint(OUT, 'NoExecute')] },
      { taints: [taint(OUT, 'NoExecute')] },
      { taints: [taint(MAINTENANCE, 'PreferNoSchedule')] },
      {},
    ])
      bench.observe(put(NODES, nodeWith(spec)));
    assert.deepEqual(bench.sentences, [
      'node/a is drained: cordoned',
      `node/a is drained: taint ${OUT}`,
      `node/a is drained: taint ${MAINTENANCE}`,
      'node/a is no longer drained',
    ]);
  });

  it('takes a deletion for a drain only where a cordon is one', () => {
    const { metadata, ...rest } = nodeWith({});
    const held = { ...rest, metadata: { ...metadata, deletionTimestamp: '2026-01-05T10:00:00Z' } };
    const reasons = [['cordon'], [MAINTENANCE], []].map((drainOn) => {
      const bench = watching(drainOn);
      bench.observe(put(NODES, held as KubeObject));
      const fact = bench.log.get('node/a');
      return fact?.kind === 'NodeObserved' ? (fact.node.drainReason ?? '') : assert.fail();
    });
    assert.deepEqual(reasons, ['deletion', '', '']);
  });

  it('reports the drain annotation in any case', () => {
    const bench = watching(['cordon']);
    const annotations = { 'sluice.dev/drain': 'true' };
    bench.observe(put(NODES, nodeWith({ unschedulable: true }, annotations)));
    bench.observe(put(NODES, nodeWith({ unschedulable: true })));
    assert.deepEqual(bench.sentences, [
      'node/a is cordoned, was drained',
      'node/a is drained: cordoned',
    ]);
  });

  it('applies a changed setting to existing nodes after a restart', () => {
    const bench = watching([]);
    const cordoned = nodeWith({ unschedulable: true });
    bench.observe(put(NODES, cordoned));
    bench.restart({ ...noProbes, drainOn: ['cordon'] }).observe(listed(NODES, [cordoned]));
    assert.deepEqual(bench.sentences, ['node/a is cordoned', 'node/a is drained: cordoned']);
    bench.restart({ ...noProbes, drainOn: ['cordon'] }).observe(listed(NODES, [cordoned]));
    assert.equal(bench.sentences.length, 2, 'a known fact is not repeated');
  });

  it('reports a new node that is already drained', () => {
    const bench = new Watched({ ...noProbes, drainOn: ['cordon'] });
    bench.observe(listed(NODES, [nodeWith({ unschedulable: true })]));
    assert.ok(bench.sentences.includes('node/a appeared, ready, drained: cordoned'));
  });
});
