/** Shadow mode and the metrics of BGP routing. */
import assert from 'node:assert/strict';
import { allDifferences } from '../../../services/publisher/report/difference.ts';
import { publisherMetrics } from '../../../services/publisher/report/metrics.ts';
import { type PublisherHarness, routingHarness } from './harness.ts';
import {
  condition,
  config,
  configDecided,
  decided,
  frr,
  frrIn,
  frrSpec,
  LABELS,
  withConfig,
} from './bgp-decisions.ts';
import { answer } from './harness.ts';
import { wayOf } from '../../../core/ways.ts';

/** cudn-bgp-a is missing, cudn-bgp-b differs, and `old` should not exist. */
async function shadowed(way = wayOf('ask', 'shadow')): Promise<PublisherHarness> {
  const bench = routingHarness(way);
  const uid = config(bench);
  const spec = structuredClone(frrSpec);
  spec.bgp.routers[0].asn = 1;
  const metadata = { name: 'cudn-bgp-b', labels: { ...LABELS, 'sluice.dev/advertised': 'no' } };
  const different = bench.model.put('frrconfigurations', { metadata, spec }).metadata.uid;
  const old = bench.model.put('frrconfigurations', { metadata: { name: 'old' }, spec }).metadata;
  await bench.rest();
  return await bench.append(
    'bgp',
    configDecided(uid, 'Ready', [condition('FRRConfigurationApplied')]),
    frr(),
    decided('FRRConfiguration', 'cudn-bgp-b', { uid: different }),
    decided('FRRConfiguration', 'old', { uid: old.uid, desired: 'absent' }),
  );
}

describe('BGP routing in shadow mode', () => {
  it('is not written, and the log has once what would have been written', async () => {
    const bench = await shadowed();
    assert.deepEqual([bench.writes(), bench.model.events], [[], []]);
    const summaries = bench.outcomes().map(({ summary }) => summary);
    assert.deepEqual(summaries.toSorted(), [
      'would have created: zone a wants it',
      'would have deleted: zone a wants it',
      'would have updated (spec.bgp.routers[0].asn, label sluice.dev/advertised): zone a wants it',
      'would write finalizer and status: Ready',
    ]);
    await bench.restart();
    await bench.restart({ order: (log) => log.toReversed() });
    assert.deepEqual([bench.writes(), bench.outcomes()], [[], []]);
  });

  it('is written with never', async () => {
    const bench = await shadowed(wayOf('never'));
    assert.ok(bench.writes().length >= 4, bench.writes().join());
    assert.ok(frrIn(bench));
  });

  it('has a list of differences between the cluster and Sluice', async () => {
    const bench = await shadowed();
    const rows = (): readonly string[] =>
      allDifferences(bench.state).map(({ kind, name, what, cluster, sluice }) =>
        [`${kind}/${name}`, what, cluster || '-', sluice || '-'].join(' | '),
      );
    const missing = 'frrconfiguration/cudn-bgp-a | object | - | made';
    assert.deepEqual(rows(), [
      'cudnbgpconfig/cluster | finalizer | - | set',
      'cudnbgpconfig/cluster | phase | - | Ready',
      'cudnbgpconfig/cluster | FRRConfigurationApplied | - | True (Applied)',
      missing,
      'frrconfiguration/cudn-bgp-b | spec.bgp.routers[0].asn | 1 | 65001',
      'frrconfiguration/cudn-bgp-b | label sluice.dev/advertised | no | true',
      'frrconfiguration/old | object | there | -',
    ]);
    const metadata = { name: 'cudn-bgp-a', labels: LABELS };
    const { uid } = bench.model.put('frrconfigurations', { metadata, spec: frrSpec }).metadata;
    await bench.append('bgp', frr({ uid }));
    assert.equal(rows().length, 6);
    assert.ok(!rows().includes(missing));
  });
});

describe('the metrics of the publisher', () => {
  it('count writes, failures and restorations of BGP routing by kind', async () => {
    const bench = withConfig();
    await bench.append('bgp', frr());
    const changeAsn = ({ spec }: { spec: typeof frrSpec }) => (spec.bgp.routers[0].asn = 1);
    bench.model.edit('frrconfigurations', 'cudn-bgp-a', changeAsn);
    await bench.rest();
    bench.model.fault = () => answer(403, {}, 'denied');
    await bench.append('bgp', decided('FRRConfiguration', 'cudn-bgp-b'));
    const all = [...publisherMetrics(bench.state)].filter(({ name }) =>
      name.startsWith('routing_'),
    );
    assert.deepEqual(
      all.map(({ name, labels, value }) => [name, ...Object.values(labels ?? {}), value].join(' ')),
      [
        'routing_writes_total FRRConfiguration create 1',
        'routing_writes_total FRRConfiguration update 1',
        'routing_write_failures_total FRRConfiguration denied 1',
        'routing_drift_restored_total FRRConfiguration update 1',
      ],
    );
  });
});
