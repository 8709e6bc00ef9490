/** A conflicting writer of an EgressIP is reported, and reverted, but not endlessly. */
import assert from 'node:assert/strict';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const ours = [item('10.0.0.1', 'n1')];
const theirs = [item('10.0.0.1', 'n2')];

async function settled(): Promise<EgressBench> {
  const bench = await openBench(['web']);
  await bench.assign('web', ours);
  bench.writes();
  return bench;
}

/** Changes the status every 100 ms; returns when the publisher wrote. */
async function fight(bench: EgressBench, forMs: number): Promise<readonly number[]> {
  const writtenMs: number[] = [];
  for (let ms = 0; ms < forMs; ms += 100) {
    bench.model.setItems('web', theirs);
    await bench.rest();
    writtenMs.push(...bench.writes().map(() => bench.nowMs));
    await bench.sleep(100);
  }
  return writtenMs;
}

describe('another writer', () => {
  it('that changes the status or removes the mark once is reverted without a Warning', async () => {
    const bench = await settled();
    bench.model.setItems('web', theirs);
    await bench.rest();
    assert.deepEqual([bench.writes(), bench.items()], [['PATCH web'], ours]);
    assert.equal(bench.model.mark('web'), '50000');
    bench.model.edit('egressips', 'web', ({ metadata }) => (metadata.annotations = {}));
    await bench.rest();
    assert.equal(bench.model.mark('web'), '50000');
    assert.deepEqual(bench.recorded(), []);
  });

  it('that insists is named, causes few writes, and is reverted when it stops', async () => {
    const bench = await settled();
    const fields = { 'f:status': {} };
    bench.model.managedFields = [
      { manager: 'sluice', time: '2026-01-01T10:00:02Z', fieldsV1: fields },
      { manager: 'old-tool', time: '2026-01-01T10:00:00Z', fieldsV1: fields },
      { manager: 'helm', time: '2026-01-01T10:00:03Z', fieldsV1: { 'f:spec': {} } },
      { manager: 'ovnkube', time: '2026-01-01T10:00:01Z', fieldsV1: fields },
    ];
    const writtenMs = await fight(bench, 300_000);
    for (const fromMs of writtenMs) {
      const within = writtenMs.filter((ms) => ms >= fromMs && ms < fromMs + 10_000).length;
      assert.ok(within <= 60, `${within} writes within 10 s`);
    }
    assert.ok(writtenMs.length < 70, `${writtenMs.length} writes in 5 minutes`);
    const warnings = bench.recorded().filter(({ reason }) => reason === 'ConflictingWriter');
    assert.equal(warnings.length, 1);
    assert.match(warnings[0]?.note ?? '', /^ovnkube keeps changing the status,/);
    const writers = bench.events.map(
      ({ event }) => event.kind === 'EgressIPPublished' && event.conflictingWriter,
    );
    assert.ok(writers.includes('ovnkube'));
    const isReverted = (): boolean => bench.items()?.[0]?.node === 'n1';
    assert.ok((await bench.until(isReverted, 90_000)) < 90_000, 'reverted within 90 s');
  });

  it('that insists keeps no address that is not in the spec, even beside ours', async () => {
    const bench = await settled();
    await fight(bench, 20_000);
    bench.model.setItems('web', [...ours, item('192.0.2.9', 'n2')]);
    await bench.rest();
    assert.deepEqual(bench.items(), ours);
  });

  it('that writes what Sluice could not does not make the same outage news again', async () => {
    const bench = await openBench(['web']);
    bench.fault = () => ({ status: 0, body: undefined, message: 'no answer', retryAfterMs: 0 });
    await bench.assign('web', ours);
    await bench.pass(10_000);
    bench.model.setItems('web', ours);
    await bench.pass(60_000);
    assert.equal(bench.model.mark('web'), '');
    assert.equal(bench.summaries('could not write').length, 1);
  });

  it('does not delay a new decision', async () => {
    const bench = await settled();
    await fight(bench, 20_000);
    await bench.assign('web', [item('10.0.0.7', 'n1')]);
    assert.deepEqual(bench.items(), [item('10.0.0.7', 'n1')]);
  });

  it('is not reported because of a late fact', async () => {
    const bench = await settled();
    const late = { ...bench.model.get('egressips', 'web'), status: { items: [] } };
    for (let times = 0; times < 10; times++) {
      bench.model.report('egressips', 'web', late);
      await bench.rest();
    }
    assert.deepEqual(bench.recorded(), []);
  });
});

describe('a status that contains an address of another EgressIP', () => {
  it('is corrected at once, and within a second however often it is written', async () => {
    const bench = await openBench(['web']);
    bench.model.ask('web', ['10.0.0.1']);
    await bench.assign('web', ours);
    for (let times = 0; times < 200; times++) {
      bench.model.setItems('web', [item('10.0.0.2', 'n1')]);
      await (times < 50 ? bench.rest() : bench.pass(1_000));
      assert.deepEqual(bench.items(), ours, `after ${times} times`);
    }
  });
});
