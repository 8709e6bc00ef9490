/** The conditions of an EgressIP, for `kubectl wait` and GitOps tools. */
import assert from 'node:assert/strict';
import type { Refusal, RefusalReason } from '../../../core/events/decision.ts';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const crd = { crdConditions: true };

async function opened(options: Parameters<typeof openBench>[1] = crd): Promise<EgressBench> {
  const bench = await openBench(['web'], options);
  bench.model.ask('web', ['10.0.0.1', '10.0.0.2']);
  await bench.rest();
  bench.writes();
  return bench;
}

const both = [item('10.0.0.1', 'n1'), item('10.0.0.2', 'n2')];

const refusal = (address: string, reason: RefusalReason): Refusal => ({
  ...{ address, reason, node: '', egressIP: '', previous: '' },
});

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string;
}

function conditions(bench: EgressBench): readonly Condition[] {
  return bench.model.get('egressips', 'web').status.conditions ?? [];
}

const texts = (bench: EgressBench): readonly string[] =>
  conditions(bench).map(
    ({ type, status, reason, message }) => `${type} ${status} ${reason}: ${message}`,
  );

describe('the conditions of an EgressIP', () => {
  it('are written together with the addresses', async () => {
    const bench = await opened();
    await bench.assign('web', both);
    assert.deepEqual(bench.writes(), ['PATCH web']);
    assert.deepEqual(texts(bench), [
      'Assigned True Assigned: 2 of 2 addresses assigned',
      'Ready True Assigned: 2 of 2 addresses assigned',
    ]);
  });

  it('say which address is not assigned, and why', async () => {
    const bench = await opened();
    await bench.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    const [text] = texts(bench);
    const why = '10.0.0.2: needs another node';
    assert.equal(text, `Assigned False NeedsAnotherNode: 1 of 2 addresses assigned; ${why}`);
  });

  it('are written although no address ever had a node', async () => {
    const bench = await opened();
    const reason = 'NoMatchingNode';
    await bench.refuse('web', [], refusal('10.0.0.1', reason), refusal('10.0.0.2', reason));
    assert.match(texts(bench)[0] ?? '', /^Assigned False NoMatchingNode: 0 of 2 addresses/);
    assert.match(texts(bench)[0] ?? '', /; 10\.0\.0\.1, 10\.0\.0\.2: no node matches the/);
  });

  it('keep the time of their last transition when an address moves', async () => {
    const bench = await opened();
    await bench.assign('web', both);
    const before = conditions(bench)[0]?.lastTransitionTime;
    await bench.pass(60_000);
    await bench.assign('web', [item('10.0.0.1', 'n3'), item('10.0.0.2', 'n2')]);
    assert.equal(conditions(bench)[0]?.lastTransitionTime, before);
    await bench.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NoAvailableNode'));
    assert.notEqual(conditions(bench)[0]?.lastTransitionTime, before);
  });

  it('cause no write when nothing has changed, not even after a restart', async () => {
    const bench = await opened();
    await bench.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    bench.writes();
    await bench.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    await bench.restart();
    await bench.pass(120_000);
    assert.deepEqual(bench.writes(), []);
  });

  it('are not written where the CRD has none', async () => {
    const bench = await opened({});
    await bench.refuse('web', [], refusal('10.0.0.1', 'NoMatchingNode'));
    assert.deepEqual(bench.writes(), ['PATCH web'], 'the mark');
    await bench.assign('web', both);
    assert.deepEqual([bench.writes(), conditions(bench)], [['PATCH web'], []]);
  });

  it('are given up after one write when the API server drops them', async () => {
    const bench = await opened();
    bench.model.keepsConditions = false;
    await bench.refuse('web', [], refusal('10.0.0.1', 'NoMatchingNode'));
    bench.writes();
    await bench.pass(300_000);
    assert.deepEqual(bench.writes(), []);
    assert.equal(bench.state.keepsConditions, false);
  });

  it('are restored when somebody changes them, but not endlessly', async () => {
    const bench = await opened();
    await bench.assign('web', both);
    bench.writes();
    for (let times = 0; times < 200; times++) {
      bench.model.edit('egressips', 'web', ({ status }) => {
        status.conditions = [{ type: 'Assigned', status: 'False', reason: 'Mine', message: '' }];
      });
      await bench.rest();
      if (times === 0) assert.match(texts(bench)[0] ?? '', /^Assigned True/);
      await bench.sleep(100);
    }
    assert.ok(bench.writes().length < 70);
  });

  it('are kept up to date beside those of another controller, which stay as they are', async () => {
    const bench = await opened();
    await bench.assign('web', both);
    const other = { type: 'TrafficConflict', status: 'False', reason: 'None', extra: 'theirs' };
    bench.model.edit('egressips', 'web', ({ status }) => void status.conditions.push(other));
    await bench.rest();
    bench.writes();
    await bench.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    const [theirs, ...own] = conditions(bench);
    assert.deepEqual(theirs, other);
    assert.deepEqual(
      own.map(({ type, status }) => `${type} ${status}`),
      ['Assigned False', 'Ready False'],
    );
    assert.deepEqual(bench.items(), both.slice(0, 1));
    bench.writes();
    await bench.pass(120_000);
    assert.deepEqual(bench.writes(), []);
  });

  it('never delay the addresses: a refused write of conditions is retried by itself', async () => {
    const bench = await opened();
    await bench.assign('web', both);
    bench.writes();
    const isConditions = ({ body }: { body: unknown }): boolean =>
      JSON.stringify(body).includes('conditions') && !JSON.stringify(body).includes('items');
    bench.fault = (request) =>
      isConditions(request)
        ? { status: 403, body: {}, message: 'frozen', retryAfterMs: 0 }
        : undefined;
    await bench.refuse('web', both, refusal('10.0.0.1/24', 'InvalidAddress'));
    await bench.pass(120_000);
    assert.ok(bench.writes().length < 20);
    await bench.assign('web', [item('10.0.0.1', 'n3'), item('10.0.0.2', 'n2')]);
    assert.equal(bench.items()?.[0]?.node, 'n3');
  });
});
