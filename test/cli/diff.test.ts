/** `sluice diff`: what the cluster has, and what Sluice would write. */
import assert from 'node:assert/strict';
import { diff } from '../../cli/diff/diff.ts';
import type { Decision } from '../../core/events/decision.ts';
import type { Event, StoredEvent } from '../../core/events/event.ts';
import type { Item } from '../../core/events/fact.ts';
import { wayOf } from '../../core/ways.ts';
import { frr, routing, settled } from '../services/publisher/bgp-decisions.ts';
import { routingHarness } from '../services/publisher/harness.ts';
import { egressIP, synced } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const web: Item = { egressIP: '203.0.113.10', node: 'worker-1' };

function decided(node: string): Decision {
  const placements = [{ address: web.egressIP, node, previous: '' }];
  const level = { name: 'web', uid: 'uid-web', placements, refusals: [], mark: 0, markSerial: 0 };
  return { kind: 'EgressIPDecided', ...level, cloud: false, cooldowns: [], kubeEvents: [] };
}

const storedEvent = (stream: 'watcher' | 'assigner', event: Event): StoredEvent => ({
  stream,
  sequence: 1,
  atMs: 0,
  causes: [],
  summary: '',
  event,
});

async function run(
  node: string,
  output: 'table' | 'json' = 'table',
  name?: string,
): Promise<{ code: number; text: string }> {
  const log = logOf([
    storedEvent('watcher', egressIP('web', [web.egressIP], undefined, [web])),
    storedEvent('watcher', synced()),
    storedEvent('assigner', decided(node)),
  ]);
  const screen = screenAt(0);
  const code = await diff(log, { name, output }, screen);
  return { code, text: screen.text() };
}

describe('sluice diff', () => {
  it('shows what differs, address by address, and exits with 1', async () => {
    assert.deepEqual(await run('worker-2'), {
      code: 1,
      text:
        'OBJECT        WHAT          CLUSTER   SLUICE\n' +
        'egressip/web  203.0.113.10  worker-1  worker-2\n' +
        '1 difference on 1 object.\n',
    });
  });

  it('says when nothing differs, and exits with 0', async () => {
    const { code, text } = await run('worker-1');
    assert.deepEqual([code, text], [0, 'No differences.\n']);
    assert.equal((await run('worker-1', 'table', 'web')).code, 0);
  });

  it('writes JSON', async () => {
    const { code, text } = await run('worker-2', 'json', 'web');
    assert.equal(code, 1);
    const of = { kind: 'egressip', name: 'web', what: '203.0.113.10' };
    const differences = [{ ...of, cluster: 'worker-1', sluice: 'worker-2' }];
    assert.deepEqual(JSON.parse(text), { differences });
  });

  it('exits with 64 for an EgressIP that does not exist', async () => {
    await assert.rejects(run('worker-1', 'table', 'wbe'), { name: 'Failure', exitCode: 64 });
  });

  it('shows an object that Sluice would create as present, and as `made` in JSON', async () => {
    const bench = routingHarness(wayOf('ask', 'shadow'));
    bench.receive('bgp', frr());
    const shown = async (output: 'table' | 'json'): Promise<string> => {
      const screen = screenAt(0);
      await diff(logOf(bench.received), { name: undefined, output }, screen);
      return screen.text();
    };
    assert.match(await shown('table'), /^frrconfiguration\/cudn-bgp-a +object +\S+ +present$/m);
    assert.match(await shown('json'), /"sluice": "made"/);
  });

  it('shows what differs on one resource of BGP routing and on its objects', async () => {
    const bench = await settled();
    bench.model.edit(
      'frrconfigurations',
      'cudn-bgp-a',
      ({ spec }) => (spec.bgp.routers[0].asn = 1),
    );
    bench.model.edit('cudnbgpconfigs', 'cluster', ({ status }) => (status.phase = 'Pending'));
    routing(bench, 'prod');
    bench.deliver();
    const of = async (name: string): Promise<{ code: number; text: string }> => {
      const screen = screenAt(0);
      const code = await diff(logOf(bench.received), { name, output: 'table' }, screen);
      return { code, text: screen.text() };
    };
    const { code, text } = await of('cudnbgpconfig/cluster');
    assert.match(text, /^cudnbgpconfig\/cluster +phase +Pending +Ready$/m);
    assert.match(text, /^frrconfiguration\/cudn-bgp-a +spec\.bgp\.routers\[0\]\.asn +1 +65001$/m);
    assert.equal(code, 1);
    const other = await of('cudnbgprouting/prod');
    assert.equal(other.text, 'No differences on cudnbgprouting/prod.\n');
    assert.equal(other.code, 0);
    await assert.rejects(of('cudnbgprouting/prad'), /there is no cudnbgprouting\/prad.*"prod"\?$/);
    await assert.rejects(
      of('pod/prod'),
      /use the NAME of an EgressIP, bgpcc\/NAME or bgprouting\/NAME/,
    );
  });
});
