/** The metrics of the publisher, with the names of upstream beside its own (rule E18). */
import assert from 'node:assert/strict';
import type { Refusal } from '../../../core/events/decision.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { wayOf } from '../../../core/ways.ts';
import { metricsOf } from '../../../runtime/metrics.ts';
import { initialStats } from '../../../runtime/stats.ts';
import { publisherMetrics } from '../../../services/publisher/report/metrics.ts';
import { decided, type EgressBench, item, openBench } from './egress-bench.ts';

/** Fails unless the page for Prometheus has all of these lines. */
async function assertPage({ state }: EgressBench, ...lines: readonly string[]): Promise<void> {
  const metrics = metricsOf({ ...initialStats(), metrics: () => publisherMetrics(state) });
  const page = (await metrics.page()).text.split('\n');
  for (const line of lines) assert.ok(page.includes(line), line);
}

const unwritten = (sinceMs: number): string =>
  `sluice_unwritten_since_seconds{kind="egressip"} ${sinceMs / 1000}`;

const denied = ({ method }: KubeRequest): number => (method === 'PATCH' ? 403 : 0);

describe('the metrics of the publisher', () => {
  it('have the names that dashboards of upstream use', async () => {
    const bench = await openBench(['web', 'other']);
    bench.place('web', [item('10.0.0.1', 'n1'), item('10.0.0.2', 'n2')]);
    bench.place('web', [item('10.0.0.1', 'n2')]);
    const seen = { kind: 'ReachabilityObserved', name: 'n1', uid: 'uid-n1', because: '' } as const;
    for (const reachable of [true, false, false]) bench.receive('watcher', { ...seen, reachable });
    await assertPage(
      bench,
      'ovnkube_clustermanager_num_egress_ips 1',
      'ovnkube_clustermanager_egress_ips_rebalance_total 2',
      'ovnkube_clustermanager_egress_ips_node_unreachable_total 1',
    );
  });

  it('count writes by their result, and measure how long they took', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n1')], [], ({ method }) =>
      method === 'PATCH' ? 500 : 0,
    );
    await bench.pass(1_000);
    await assertPage(
      bench,
      'sluice_writes_total{result="failed"} 1',
      'sluice_writes_total{result="done"} 1',
      'sluice_write_seconds_bucket{le="0.005"} 2',
      'sluice_write_seconds_count 2',
      'sluice_conflicting_writes_total 0',
    );
  });

  it('show since when a decision is not written, and 0 once it is', async () => {
    const bench = await openBench(['web']);
    const startedMs = bench.nowMs;
    await bench.assign('web', [item('10.0.0.1', 'n1')], [], denied);
    await bench.sleep(100);
    await assertPage(bench, unwritten(startedMs));
    await bench.pass(30_000);
    await assertPage(bench, unwritten(0));
  });

  it('do not count the decision about a deleted EgressIP as unwritten', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n1')], [], denied);
    const uid = bench.model.egressIP('web')?.uid ?? '';
    bench.model.remove('egressips', 'web');
    await bench.rest();
    bench.receive('assigner', {
      kind: 'EgressIPForgotten',
      name: 'web',
      uid,
      mark: 0,
      markSerial: 0,
    });
    await bench.restart();
    await assertPage(bench, unwritten(0));
  });

  it('do not count a decision as unwritten while only its Event is missing', async () => {
    const bench = await openBench(['web']);
    const note = 'Not all egress IPs for EgressIP: web could be assigned';
    const warning: KubeEvent = { reason: 'UnassignedRequest', type: 'Warning', note };
    await bench.assign('web', [item('10.0.0.1', 'n1')], [warning], ({ method }) =>
      method === 'GET' ? 0 : 403,
    );
    await bench.restart({ arrives: () => true });
    assert.equal(bench.pending.length, 2);
    await bench.serve(bench.pending.findIndex(({ request }) => request.path.includes('/events')));
    await bench.serve(0);
    await bench.rest();
    await assertPage(bench, unwritten(0));
  });

  for (const way of [wayOf('ask', 'shadow'), wayOf('never')])
    it(`do not count EgressIPs as unwritten with ${way.name}`, async () => {
      const bench = await openBench(['web'], { way });
      bench.place('web', [item('10.0.0.1', 'n1')]);
      // Written before the mode was changed.
      bench.receive('publisher', {
        kind: 'EgressIPPublished',
        name: 'web',
        uid: 'uid-1',
        recordedDecision: 0,
        items: [],
        wrote: '',
        shadow: false,
        conflictingWriter: '',
        failing: 'denied',
        failure: 'frozen',
        retryAtMs: 1,
      });
      await bench.rest();
      await assertPage(bench, unwritten(0));
    });

  it('count the unassigned addresses by reason', async () => {
    const bench = await openBench(['web']);
    const uid = bench.model.egressIP('web')?.uid ?? '';
    const reason = 'NoAvailableNode';
    const refusal: Refusal = { address: '10.0.0.1', node: '', egressIP: '', previous: '', reason };
    const decision = decided('web', uid, [], false);
    assert.ok(decision.kind === 'EgressIPDecided');
    bench.receive('assigner', { ...decision, refusals: [refusal] });
    await assertPage(bench, `sluice_unassigned_addresses{reason="${reason}"} 1`);
    bench.place('web', [item('10.0.0.1', 'n1')]);
    await assertPage(bench, `sluice_unassigned_addresses{reason="${reason}"} 0`);
  });

  it('name the node of each address, or why it has none, for 1,000 addresses', async () => {
    const bench = await openBench(['web', 'other']);
    const uid = bench.model.egressIP('web')?.uid ?? '';
    const reason = 'NoAvailableNode';
    const refusal: Refusal = { address: '10.0.0.1', node: '', egressIP: '', previous: '', reason };
    const decision = decided('web', uid, [], false);
    assert.ok(decision.kind === 'EgressIPDecided');
    bench.receive('assigner', { ...decision, refusals: [refusal] });
    await bench.assign('other', [item('10.0.0.2', 'n1')]);
    await assertPage(
      bench,
      `sluice_address_info{egressip="web",address="10.0.0.1",node="",reason="${reason}"} 1`,
      'sluice_address_info{egressip="other",address="10.0.0.2",node="n1",reason=""} 1',
      'sluice_address_info_omitted 0',
    );
    const addresses = Array.from({ length: 1200 }, (_, n) => `10.1.${n >> 8}.${n & 255}`);
    const refusals = addresses.map((address) => ({ ...refusal, address }));
    bench.receive('assigner', { ...decision, refusals });
    const info = [...publisherMetrics(bench.state)].filter(({ name }) => name === 'address_info');
    assert.equal(info.length, 1000);
    await assertPage(bench, 'sluice_address_info_omitted 201');
  });
});
