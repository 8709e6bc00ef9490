/** An address leaves a node on which the cloud refuses it. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { configObserved, egressIP, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';
import { cloudNode } from './capacity.ts';

const ADDRESS = '10.0.0.101';

const refused = (node: string, sinceMs: number): Fact =>
  configObserved(ADDRESS, { owner: 'web', node, statusNode: node, assigned: 'False', sinceMs });

describe('two refusals of the cloud that are read together', () => {
  it('move the address when the later one counts, without another report', () => {
    const bench = new Bench('off', 'AWS');
    bench.observe(['a', 'b', 'c'].map((name) => seen(cloudNode(name, { ip: 2 }))));
    bench.observe([egressIP('web', [ADDRESS], { nodeSelector: where({}) })]);
    bench.advance(2_000);
    bench.observe([refused('c', bench.nowMs - 1_000), refused('a', bench.nowMs)]);
    assert.equal(bench.assigned.get(ADDRESS), 'a');
    bench.advance(30_000);
    assert.equal(bench.assigned.get(ADDRESS), 'b');
  });
});
