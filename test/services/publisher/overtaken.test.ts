/** A status that the chart's policy refuses, because an edit of the spec has overtaken it. */
import assert from 'node:assert/strict';
import { property } from '../../../core/json.ts';
import { answer } from './harness.ts';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const refusal = answer(
  422,
  {},
  "ValidatingAdmissionPolicy 'sluice-publisher-egressip' denied request",
);

/** The policy refuses each status with 10.0.0.1. */
async function refused(edit: (bench: EgressBench) => void): Promise<EgressBench> {
  const bench = await openBench(['web']);
  bench.model.isWatched = false;
  edit(bench);
  bench.model.fault = ({ body }) =>
    JSON.stringify(property(body, 'status') ?? '').includes('10.0.0.1') ? refusal : undefined;
  await bench.assign('web', [item('10.0.0.1', 'n1')]);
  return bench;
}

describe('a status that a policy refuses', () => {
  it('is no failure if its address has left the spec, and the next one has the mark', async () => {
    const bench = await refused(({ model }) => model.ask('web', ['10.0.0.2']));
    assert.equal(bench.model.requests.length, 1);
    assert.deepEqual(bench.recorded(), []);
    const marks: string[] = [];
    bench.model.onWrite = () => marks.push(bench.model.mark('web'));
    await bench.assign('web', [item('10.0.0.2', 'n1')]);
    assert.deepEqual(bench.items(), [item('10.0.0.2', 'n1')]);
    assert.deepEqual(marks, ['50000']);
  });

  it('is reported if the spec still has its address', async () => {
    const bench = await refused(() => {});
    assert.equal(bench.recorded()[0]?.reason, 'WriteRefused');
  });
});
