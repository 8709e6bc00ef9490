/** Kubernetes Events on an EgressIP report what is true in the cluster, not what was decided. */
import assert from 'node:assert/strict';
import type { Transition } from '../../../core/events/decision.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const A = '10.0.0.1';
const normal = (reason: KubeEvent['reason'], note: string): KubeEvent => {
  return { reason, type: 'Normal', note };
};
const moved = (from: string, to: string): KubeEvent =>
  normal('Moved', `${A} moved from ${from} to ${to}: ${from} is not ready`);

const move = (from: string, to: string, address = A): Transition => {
  return { address, from, to, because: from === '' ? '' : `${from} is not ready` };
};

/** A policy denies all changes of EgressIPs. */
const frozen = ({ method, path }: KubeRequest): number =>
  method === 'PATCH' && path.includes('/egressips/') ? 403 : 0;

/** web has its address on n1, and the Event about it is recorded. */
async function placed(): Promise<EgressBench> {
  const bench = await openBench(['web']);
  await bench.assign('web', [item(A, 'n1')], [normal('Assigned', `${A} is on n1`)]);
  assert.deepEqual(notes(bench), [`${A} is on n1`]);
  return bench;
}

/** The notes of the Events since the last call. */
function notes(bench: EgressBench): readonly string[] {
  const all = bench.recorded().map(({ note }) => note);
  bench.model.events.length = 0;
  return all;
}

describe('the Event that an address moved', () => {
  it('is recorded when the status is written, not while the write is refused', async () => {
    const bench = await placed();
    await bench.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    const [refused, ...others] = notes(bench);
    assert.match(refused ?? '', /^10\.0\.0\.1 should be on n2, is still on n1: .*every 30 s$/);
    assert.deepEqual(others, []);
    await bench.pass(35_000);
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n2: n1 is not ready`]);
  });

  it('names the last written node if a move in between was refused', async () => {
    const bench = await placed();
    await bench.move('web', [move('n1', 'n2')], frozen);
    notes(bench);
    await bench.move('web', [move('n2', 'n3')]);
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n3: n1 is not ready`]);
  });

  it('names that node after a restart, too', async () => {
    const bench = await placed();
    await bench.move('web', [move('n1', 'n2')], frozen);
    await bench.move('web', [move('n2', 'n3')], frozen);
    notes(bench);
    await bench.restart();
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n3: n2 is not ready`]);
  });

  it('names that node, without the reason, if the decisions have only sentences', async () => {
    const bench = await placed();
    await bench.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    notes(bench);
    await bench.assign('web', [item(A, 'n3')], [moved('n2', 'n3')]);
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n3`]);
  });

  it('is not recorded if the decision was reversed before the address moved', async () => {
    const bench = await placed();
    await bench.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    notes(bench);
    await bench.assign('web', [item(A, 'n1')], [moved('n2', 'n1')]);
    await bench.pass(60_000);
    await bench.restart();
    await bench.pass(60_000);
    assert.deepEqual(notes(bench), []);
  });

  it('does not delay a Warning of the same decision', async () => {
    const bench = await placed();
    const note = '203.0.113.101 is not assigned: no node matches tier=production';
    const warning: KubeEvent = { reason: 'UnassignedRequest', type: 'Warning', note };
    await bench.assign('web', [item(A, 'n2')], [moved('n1', 'n2'), warning], frozen);
    assert.ok(notes(bench).includes(note));
    await bench.pass(35_000);
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n2: n1 is not ready`]);
  });

  it('is recorded after a restart if the status was written before it', async () => {
    const bench = await placed();
    bench.place('web', [item(A, 'n2')], [moved('n1', 'n2')]);
    await bench.decide();
    await bench.serve(0, 0, true);
    await bench.restart();
    assert.deepEqual(notes(bench), [`${A} moved from n1 to n2: n1 is not ready`]);
  });
});

describe('the one Event about six addresses', () => {
  const six = [1, 2, 3, 4, 5, 6].map((n) => `10.0.0.${n}`);
  const all = (from: string, to: string): readonly Transition[] =>
    six.map((address) => move(from, to, address));

  /** They are on n1, and their move to n2 was refused. */
  async function refused(): Promise<EgressBench> {
    const bench = await openBench([]);
    bench.model.ask('web', six);
    await bench.move('web', all('', 'n1'));
    notes(bench);
    await bench.move('web', all('n1', 'n2'), frozen);
    assert.deepEqual(
      bench.recorded().map(({ reason }) => reason),
      ['WriteRefused'],
    );
    notes(bench);
    return bench;
  }

  it('names no node that an address never was on', async () => {
    const bench = await refused();
    await bench.move('web', all('n2', 'n3'));
    const [note = '', ...others] = notes(bench);
    assert.match(note, /^10\.0\.0\.1 moved from n1 to n3.*10\.0\.0\.2 moved from n1 to n3/);
    assert.doesNotMatch(note, /(from|to) n2/);
    assert.deepEqual(others, []);
  });

  it('leaves out an address that is decided differently before it moves', async () => {
    const bench = await refused();
    const staying = six.slice(1).map((address) => item(address, 'n2'));
    await bench.move('web', [move('n2', 'n3')], undefined, staying);
    const [five = '', ...others] = notes(bench);
    assert.match(five, /^10\.0\.0\.2 moved from n1 to n2/);
    assert.deepEqual(others, [`${A} moved from n1 to n3: n1 is not ready`]);
  });
});

describe('the Events of an EgressIP', () => {
  it('are limited to the latest ones while a quota refuses them for days', async () => {
    const bench = await placed();
    const full = ({ path }: KubeRequest): number => (path.includes('/events') ? 403 : 0);
    for (let moves = 0; moves < 200; moves++) {
      const [from, to] = moves % 2 === 0 ? ['n1', 'n2'] : ['n2', 'n1'];
      await bench.assign('web', [item(A, to)], [moved(from, to)], full);
      await bench.sleep(600_000);
    }
    const waiting = bench.state.egressIPs.get('web')?.pendingEvents.length ?? 0;
    assert.ok(waiting <= 60, `${waiting} wait`);
    await bench.pass(60_000);
    assert.equal(notes(bench).at(-1), `${A} moved from n2 to n1: n2 is not ready`);
  });

  it('report a refused write once, and at most once more after a restart', async () => {
    const bench = await placed();
    bench.place('web', [item(A, 'n2')]);
    const refuse = async (ms: number): Promise<void> => {
      for (let passed = 0; passed < ms; passed += 10_000) {
        await bench.rest(frozen);
        await bench.sleep(10_000);
      }
    };
    await refuse(1_200_000);
    assert.equal(notes(bench).length, 1);
    await bench.restart({ arrives: () => false });
    await refuse(60_000);
    assert.ok(notes(bench).length <= 1);
  });
});
