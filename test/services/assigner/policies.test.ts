/** The policies of EgressIPs and Nodes: preferred nodes, drain, rebalance. */
import assert from 'node:assert/strict';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { Draft } from '../../../cli/plan/draft.ts';
import { applyObjects } from '../../../cli/plan/apply.ts';
import { parseFiles } from '../../../cli/plan/file.ts';
import type { Decision } from '../../../core/events/decision.ts';
import type { DrainReason } from '../../../core/node-annotations.ts';
import { egressIP, node, seen, where } from '../../facts.ts';
import { Bench } from './bench.ts';

const PREFER = 'sluice.dev/prefer';
const REBALANCE = 'sluice.dev/rebalance';
const any = where({});

function drained(name: string, host: number, value = 'true') {
  const plain = node(name, host);
  return seen({
    ...plain,
    annotations: { ...plain.annotations, 'sluice.dev/drain': value },
  });
}

/** `count` EgressIPs with one address each, all on `a`, the only node. */
function withAssigned(count: number, annotations: Record<string, string> = {}): Bench {
  const bench = new Bench();
  bench.observe([seen(node('a', 1))]);
  for (let index = 0; index < count; index++)
    bench.observe([
      egressIP(`e${index}`, [`10.0.0.${100 + index}`], { nodeSelector: any, annotations }),
    ]);
  return bench;
}

function loads(bench: Bench): Record<string, number> {
  const loads: Record<string, number> = {};
  for (const { placements } of bench.decided.values())
    for (const { node: host } of placements) loads[host] = (loads[host] ?? 0) + 1;
  return loads;
}

describe('preferred nodes', () => {});

describe('a draining node', () => {
  it('stays drained in a plan that changes it by a file without the reason', () => {
    const after = (drained: DrainReason, file: string): DrainReason | undefined => {
      const event = seen(node('a', 1, { drainReason: drained }));
      const at = { stream: 'watcher', sequence: 1, atMs: 0, causes: [], summary: '' } as const;
      const snapshot = new Snapshot({ excluded: undefined });
      snapshot.add({ ...at, event });
      const draft = new Draft(snapshot);
      const text = `{apiVersion: v1, ${file.slice(1)}`;
      applyObjects(draft, parseFiles([{ file: 'node.yaml', text }]).objects, { nowMs: 0 });
      return draft.knownNode('a')?.drainReason;
    };
    const labels = '{kind: Node, metadata: {name: a, labels: {zone: b}}}';
    assert.equal(after('cordon', labels), 'cordon');
    assert.equal(after('', labels), '');
    const drain = '{kind: Node, metadata: {name: a, annotations: {sluice.dev/drain: "true"}}}';
    assert.equal(after('', drain), 'annotation');
  });
});

describe('rebalancing', () => {
  it('moves addresses until the loads differ by one at most, and then stops', () => {
    const bench = withAssigned(7, { [REBALANCE]: '100/min' });
    bench.observe([seen(node('b', 2)), seen(node('c', 3))]);
    assert.deepEqual(
      Object.values(loads(bench)).sort((a, b) => a - b),
      [2, 2, 3],
    );
    assert.deepEqual(bench.observe([]), []);
  });

  it('does not move an address from a preferred node to another one', () => {
    const bench = new Bench();
    bench.observe([seen(node('a', 1, { labels: { fast: 'yes' } }))]);
    for (let index = 0; index < 4; index++)
      bench.observe([
        egressIP(`e${index}`, [`10.0.0.${100 + index}`], {
          nodeSelector: any,
          annotations: { [PREFER]: 'fast=yes', [REBALANCE]: '100/min' },
        }),
      ]);
    assert.deepEqual(bench.observe([seen(node('b', 2))]), []);
  });
});

describe('an invalid policy annotation', () => {
  const web = (annotations: Record<string, string>) =>
    egressIP('web', ['10.0.0.200'], { nodeSelector: any, annotations });
  const warned = (decisions: readonly Decision[]): string[] =>
    decisions.flatMap((one) =>
      one.kind === 'EgressIPDecided' || one.kind === 'NodeDecided'
        ? one.kubeEvents.filter(({ type }) => type === 'Warning').map(({ note }) => note)
        : [],
    );
  const rebalance = (value: string): string =>
    `sluice.dev/rebalance="${value}" is ignored; use a rate from 0/min to 9999/min`;

  it('is reported on the EgressIP with its value and the valid ones, once for each change', () => {
    const bench = withAssigned(0);
    assert.deepEqual(warned(bench.observe([web({ [REBALANCE]: 'fast' })])), [rebalance('fast')]);
    assert.deepEqual(
      bench.observe([web({ [REBALANCE]: 'fast' })]),
      [],
      'the same value is not reported again',
    );
    assert.deepEqual(warned(bench.observe([web({ [REBALANCE]: '5/h' })])), [rebalance('5/h')]);
    const both = warned(bench.observe([web({ [REBALANCE]: '5/h', [PREFER]: '((' })]));
    const prefer = 'sluice.dev/prefer="((" is ignored; use a label selector';
    assert.equal(both.length, 1);
    assert.ok(both[0]?.startsWith(prefer), both[0]);
    const repaired = bench.observe([web({ [REBALANCE]: '5/min', [PREFER]: 'fast=yes' })]);
    assert.deepEqual(repaired.length, 1, 'the log says that it is valid again');
    assert.deepEqual(warned(repaired), []);
    assert.deepEqual(warned(bench.observe([web({ [REBALANCE]: 'fast' })])), [rebalance('fast')]);
    assert.deepEqual(bench.placements('web'), { '10.0.0.200': 'a' }, 'nothing has moved');
  });

  it('is not reported again when the address moves, nor after a restart', () => {
    const bench = withAssigned(0);
    bench.observe([web({ [REBALANCE]: 'fast' })]);
    bench.observe([seen(node('b', 2))]);
    const moved = bench.observe([{ kind: 'NodeDeleted', name: 'a', uid: 'uid-a' }]);
    assert.deepEqual(bench.placements('web'), { '10.0.0.200': 'b' });
    assert.deepEqual(warned(moved), []);
    assert.deepEqual(bench.replay(), [], 'a restart decides nothing');
  });

  it('is reported again for a new object of the same name', () => {
    const bench = withAssigned(0);
    bench.observe([web({ [REBALANCE]: 'fast' })]);
    const again = { nodeSelector: any, annotations: { [REBALANCE]: 'fast' }, uid: 'another' };
    assert.deepEqual(warned(bench.observe([egressIP('web', ['10.0.0.200'], again)])), [
      rebalance('fast'),
    ]);
  });

  it('is shortened in the report', () => {
    const bench = withAssigned(0);
    const [note = ''] = warned(bench.observe([web({ [PREFER]: '('.repeat(200_000) })]));
    assert.ok(note.length < 200, `${note.length} characters`);
  });

  it('is reported on the Node, which is not drained', () => {
    const bench = withAssigned(2);
    bench.observe([seen(node('b', 2))]);
    assert.deepEqual(warned(bench.observe([drained('a', 1, 'yes please')])), [
      'sluice.dev/drain="yes please" is ignored; use true to drain the node',
    ]);
    assert.deepEqual(loads(bench), { a: 2 });
    assert.deepEqual(warned(bench.observe([drained('a', 1, 'false')])), []);
    assert.deepEqual(bench.observe([drained('a', 1, '')]), [], 'an empty value is valid');
  });

  it('is not reported if it is empty or 0/min', () => {
    const bench = withAssigned(0);
    const decisions = bench.observe([
      web({ [REBALANCE]: '', [PREFER]: '' }),
      web({ [REBALANCE]: '0/min' }),
    ]);
    assert.deepEqual(warned(decisions), []);
  });
});
