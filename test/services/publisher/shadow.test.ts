/** Shadow mode: Sluice runs beside another controller, writes nothing, and reports differences. */
import assert from 'node:assert/strict';
import { EGRESSIP_MARK } from '../../../core/annotations.ts';
import { wayOf } from '../../../core/ways.ts';
import { allDifferences } from '../../../services/publisher/report/difference.ts';
import { publisherMetrics } from '../../../services/publisher/report/metrics.ts';
import { item, openScene, type Scene } from './scene.ts';

const reports = ({ events }: Scene): readonly string[] =>
  events.map(({ event, summary }) => {
    assert.ok(event.kind === 'EgressIPPublished' && event.shadow);
    return `${event.name}: ${summary}`;
  });

const differences = ({ state }: Scene): number =>
  [...publisherMetrics(state)].find(({ name }) => name === 'shadow_differences')?.value ?? -1;

/** `kind/name | what | cluster | Sluice` */
const rows = ({ state }: Pick<Scene, 'state'>): readonly string[] =>
  allDifferences(state).map(({ kind, name, what, cluster, sluice }) =>
    [`${kind}/${name}`, what, cluster || '-', sluice || '-'].join(' | '),
  );

describe('the publisher in shadow mode', () => {
  for (const way of [wayOf('ask', 'shadow'), wayOf('never')])
    it(`writes no EgressIP with ${way.name}, and reports once what it would write`, async () => {
      const scene = await openScene(['web'], { way });
      await scene.assign('web', [item('10.0.0.1', 'n1')]);
      assert.deepEqual(reports(scene), ['web: would write status and mark: 10.0.0.1 on n1']);
      assert.equal(differences(scene), 2);
      scene.model.setItems('web', [item('10.0.0.1', 'n2')]);
      await scene.rest();
      assert.equal(scene.events.length, 1, 'once for a decision');
      assert.deepEqual([scene.model.writes, scene.pending], [[], []]);
    });

  it('records no Events, not even after the mode has changed', async () => {
    const scene = await openScene(['web'], { way: wayOf('ask', 'shadow') });
    await scene.assign('web', [], [{ reason: 'NoAvailableNode', type: 'Warning', note: 'a' }]);
    assert.deepEqual(scene.recorded(), []);
    assert.equal(reports(scene).at(-1), 'web: would record NoAvailableNode');
    const { event } = scene.events.at(-1) ?? {};
    assert.ok(event?.kind === 'EgressIPPublished' && event.recordedDecision > 0);
  });

  it('reports nothing without a difference, and nothing again after a restart', async () => {
    const scene = await openScene(['web'], { way: wayOf('ask', 'shadow') });
    scene.model.setItems('web', [item('10.0.0.1', 'n1')]);
    scene.model.edit('egressips', 'web', ({ metadata }) => {
      metadata.annotations = { [EGRESSIP_MARK]: '50000' };
    });
    await scene.assign('web', [item('10.0.0.1', 'n1')]);
    assert.deepEqual(scene.events, []);
    await scene.assign('web', [item('10.0.0.1', 'n2')]);
    await scene.restart();
    assert.equal(scene.events.length, 1);
  });

  it('lists for each address what the cluster has and what Sluice would write', async () => {
    const scene = await openScene(['web'], { way: wayOf('ask', 'shadow') });
    scene.model.setItems('web', [item('10.0.0.1', 'n1'), item('10.0.0.2', 'n2')]);
    await scene.assign('web', [item('10.0.0.1', 'n2')]);
    assert.deepEqual(rows(scene), [
      'egressip/web | 10.0.0.1 | n1 | n2',
      'egressip/web | 10.0.0.2 | n2 | -',
      'egressip/web | mark | - | 50000',
    ]);
  });

  it('lists the CloudPrivateIPConfigs that Sluice would create', async () => {
    const scene = await openScene(['web'], { way: wayOf('ask', 'shadow'), cloud: true });
    await scene.assign('web', [item('10.0.0.1', 'n2')]);
    const claim = 'cloudprivateipconfig/10.0.0.1 | 10.0.0.1 | - | n2 (web)';
    assert.equal(rows(scene).at(-1), claim);
    assert.deepEqual(scene.model.writes, []);
  });
});
