/** Shadow mode: Sluice runs beside another controller, writes nothing, and reports differences. */
import assert from 'node:assert/strict';
import { EGRESSIP_MARK } from '../../../core/annotations.ts';
import { wayOf } from '../../../core/ways.ts';
import { allDifferences } from '../../../services/publisher/report/difference.ts';
import { publisherMetrics } from '../../../services/publisher/report/metrics.ts';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const reports = ({ events }: EgressBench): readonly string[] =>
  events.map(({ event, summary }) => {
    assert.ok(event.kind === 'EgressIPPublished' && event.shadow);
    return `${event.name}: ${summary}`;
  });

const differences = ({ state }: EgressBench): number =>
  [...publisherMetrics(state)].find(({ name }) => name === 'shadow_differences')?.value ?? -1;

/** `kind/name | what | cluster | Sluice` */
const rows = ({ state }: Pick<EgressBench, 'state'>): readonly string[] =>
  allDifferences(state).map(({ kind, name, what, cluster, sluice }) =>
    [`${kind}/${name}`, what, cluster || '-', sluice || '-'].join(' | '),
  );

describe('the publisher in shadow mode', () => {
  for (const way of [wayOf('ask', 'shadow'), wayOf('never')])
    it(`writes no EgressIP with ${way.name}, and reports once what it would write`, async () => {
      const bench = await openBench(['web'], { way });
      await bench.assign('web', [item('10.0.0.1', 'n1')]);
      assert.deepEqual(reports(bench), ['web: would write status and mark: 10.0.0.1 on n1']);
      assert.equal(differences(bench), 2);
      bench.model.setItems('web', [item('10.0.0.1', 'n2')]);
      await bench.rest();
      assert.equal(bench.events.length, 1, 'once for a decision');
      assert.deepEqual([bench.model.writes, bench.pending], [[], []]);
    });

  it('records no Events, not even after the mode has changed', async () => {
    const bench = await openBench(['web'], { way: wayOf('ask', 'shadow') });
    await bench.assign('web', [], [{ reason: 'NoAvailableNode', type: 'Warning', note: 'a' }]);
    assert.deepEqual(bench.recorded(), []);
    assert.equal(reports(bench).at(-1), 'web: would record NoAvailableNode');
    const { event } = bench.events.at(-1) ?? {};
    assert.ok(event?.kind === 'EgressIPPublished' && event.recordedDecision > 0);
  });

  it('reports nothing without a difference, and nothing again after a restart', async () => {
    const bench = await openBench(['web'], { way: wayOf('ask', 'shadow') });
    bench.model.setItems('web', [item('10.0.0.1', 'n1')]);
    bench.model.edit('egressips', 'web', ({ metadata }) => {
      metadata.annotations = { [EGRESSIP_MARK]: '50000' };
    });
    await bench.assign('web', [item('10.0.0.1', 'n1')]);
    assert.deepEqual(bench.events, []);
    await bench.assign('web', [item('10.0.0.1', 'n2')]);
    await bench.restart();
    assert.equal(bench.events.length, 1);
  });

  it('lists for each address what the cluster has and what Sluice would write', async () => {
    const bench = await openBench(['web'], { way: wayOf('ask', 'shadow') });
    bench.model.setItems('web', [item('10.0.0.1', 'n1'), item('10.0.0.2', 'n2')]);
    await bench.assign('web', [item('10.0.0.1', 'n2')]);
    assert.deepEqual(rows(bench), [
      'egressip/web | 10.0.0.1 | n1 | n2',
      'egressip/web | 10.0.0.2 | n2 | -',
      'egressip/web | mark | - | 50000',
    ]);
  });

  it('lists the CloudPrivateIPConfigs that Sluice would create', async () => {
    const bench = await openBench(['web'], { way: wayOf('ask', 'shadow'), cloud: true });
    await bench.assign('web', [item('10.0.0.1', 'n2')]);
    const claim = 'cloudprivateipconfig/10.0.0.1 | 10.0.0.1 | - | n2 (web)';
    assert.equal(rows(bench).at(-1), claim);
    assert.deepEqual(bench.model.writes, []);
  });
});
