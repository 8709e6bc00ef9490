/** Large objects work, and oversized ones are truncated and reported. */
import assert from 'node:assert/strict';
import { encode } from '../../adapters/nats/envelope.ts';
import { asciiLine } from '../../adapters/nats/writer.ts';
import type { Event } from '../../core/events/event.ts';
import type { KubeObject } from '../../core/ports.ts';
import { egressIP, node, seen, where } from '../facts.ts';
import { Bench } from './assigner/bench.ts';
import { addresses, nodesOfTwoNetworks } from './assigner/two-networks.ts';
import { CLAIMS, EGRESSIPS, listed, NODES, noProbes, Watched } from './watcher/bench.ts';

/** The largest message that NATS accepts by default. */
const MAX_PAYLOAD = 1_048_576;
/** The summary is a header, where non-ASCII letters need six bytes. */
const SENTENCE = 8_000;
const range = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

describe('an EgressIP with 500 addresses', () => {
  it('gets a node for each of them, and few Events', () => {
    const bench = new Bench();
    bench.observe(nodesOfTwoNetworks(5_000));
    const [decision] = bench.observe([
      egressIP('big', addresses(500), { nodeSelector: where({}) }),
    ]);
    assert.equal(Object.keys(bench.placements('big')).length, 500);
    assert.ok(decision?.kind === 'EgressIPDecided');
    assert.deepEqual(
      decision.kubeEvents.map(({ reason }) => reason),
      ['Assigned'],
    );
    assert.match(decision.kubeEvents[0]?.note ?? '', /10\.0\.100\.0 is on n\d+; .*; and 497 more$/);
  });
});

/** A wild object, and whose size it is: texts, lists, letters. */
type Wild = readonly [what: string, collection: string, object: KubeObject];

const metadata = (name: string, more: object = {}): KubeObject['metadata'] => ({
  name,
  uid: `uid-${name}`,
  resourceVersion: '1',
  ...more,
});
const wildEgressIP = (what: string, spec: object, more: object = {}, status?: object): Wild => [
  `an EgressIP with ${what}`,
  EGRESSIPS,
  { metadata: metadata('wild', more), spec, status },
];
const wildNode = (what: string, more: object): Wild => [
  `a Node with ${what}`,
  NODES,
  { metadata: metadata('wild-node', more), spec: {}, status: {} },
];

function* wildObjects(): Generator<Wild> {
  for (const letter of ['a', 'é', '😀', '\u202e'])
    for (const size of [64, 1_000, 11_000, 400_000]) {
      const text = letter.repeat(size);
      const many = range(size / 4).map((at) => `${letter}${at}`);
      const labels = Object.fromEntries(many.map((key) => [key, key]));
      const letters = `${size} letters ${letter}`;
      const content = `${many.length} values ${letter}`;
      const selected = (matchExpressions: object[]): object => ({
        egressIPs: ['10.0.0.9'],
        egressNodeSelector: { matchExpressions },
      });
      yield wildEgressIP(`an address of ${letters}`, { egressIPs: [text] });
      yield wildEgressIP(`addresses: ${content}`, { egressIPs: many });
      yield wildEgressIP(`a key of ${letters}`, selected([{ key: text, operator: 'Exists' }]));
      yield wildEgressIP(`an operator of ${letters}`, selected([{ key: 'a', operator: text }]));
      yield wildEgressIP(
        `values: ${content}`,
        selected([{ key: 'a', operator: 'In', values: many }]),
      );
      yield wildEgressIP(
        `requirements: ${content}`,
        selected(many.map((key) => ({ key, operator: 'Exists' }))),
      );
      yield wildEgressIP(`labels: ${content}`, {
        egressIPs: ['10.0.0.9'],
        egressNodeSelector: { matchLabels: labels },
      });
      for (const key of ['sluice.dev/prefer', 'sluice.dev/rebalance', 'k8s.ovn.org/egressip-mark'])
        yield wildEgressIP(`${key} of ${letters}`, {}, { annotations: { [key]: text } });
      yield wildEgressIP(
        `a status of ${content}`,
        {},
        {},
        {
          items: many.map((egressIP) => ({ egressIP, node: text.slice(0, 300) })),
        },
      );
      yield wildNode(`labels: ${content}`, { labels });
      for (const key of ['host-cidrs', 'node-subnets', 'node-primary-ifaddr'])
        yield wildNode(`${key} of ${letters}`, { annotations: { [`k8s.ovn.org/${key}`]: text } });
      const message = [{ type: 'Assigned', status: 'False', message: text }];
      yield [
        `a CloudPrivateIPConfig with a message of ${letters}`,
        CLAIMS,
        { metadata: metadata('10.0.0.9'), spec: { node: text }, status: { conditions: message } },
      ];
    }
}

function checkSize(what: string, event: Event, summary: string): void {
  const size = encode({ event, summary, causes: [], atMs: 0 }).length;
  assert.ok(size < MAX_PAYLOAD, `${what}: ${event.kind} has ${size} bytes`);
  const header = asciiLine(summary).length;
  assert.ok(header < SENTENCE, `${what}: the sentence of ${event.kind} has ${header} bytes`);
}

describe('an oversized object', () => {
  it('fits on the log, and so do the decisions about it', () => {
    let count = 0;
    for (const [what, collection, object] of wildObjects()) {
      count++;
      const watched = new Watched(noProbes);
      const all = [NODES, EGRESSIPS, CLAIMS].map((one) =>
        listed(one, one === collection ? [object] : []),
      );
      watched.observe(...all);
      for (const [at, [, fact]] of watched.written.entries())
        checkSize(what, fact, watched.sentences[at] ?? '');
      const bench = new Bench();
      bench.observe([seen(node('a', 1))]);
      const decisions = bench.observe(watched.written.map(([, fact]) => fact));
      for (const [at, decision] of decisions.entries())
        checkSize(what, decision, bench.sentences.slice(-decisions.length)[at] ?? '');
    }
    console.log(`      ${count} objects`);
    assert.ok(count >= 200);
  });

  /** What the assigner reports on an object that the watcher saw. */
  function reported(collection: string, object: KubeObject): string {
    const watched = new Watched(noProbes);
    watched.observe(
      ...[NODES, EGRESSIPS].map((one) => listed(one, one === collection ? [object] : [])),
    );
    const decisions = new Bench().observe(watched.written.map(([, fact]) => fact));
    const kubeEvents = decisions.flatMap((one) => ('kubeEvents' in one ? one.kubeEvents : []));
    return kubeEvents.map(({ type, reason, note }) => `${type} ${reason} ${note}`).join('\n');
  }

  it('is reported with a Warning that says what is too large', () => {
    const metadata = { name: 'wild', uid: 'uid-wild', resourceVersion: '1' };
    const egressIPs = addresses(1_200);
    assert.match(
      reported(EGRESSIPS, { metadata, spec: { egressIPs } }),
      /Warning InvalidEgressIP EgressIP: wild is too large: 200 more than the 1000 allowed/,
    );
    const values = range(6_000).map((at) => `n${at}`);
    const matchExpressions = [{ key: 'pool', operator: 'In', values }];
    const spec = { egressIPs: ['10.0.0.9'], egressNodeSelector: { matchExpressions } };
    assert.match(
      reported(EGRESSIPS, { metadata, spec }),
      /Warning InvalidSelector .*it is too large: 1000 more than the 5000 allowed/,
    );
    const annotations = { 'k8s.ovn.org/host-cidrs': '"10.0.0.1/24",'.repeat(10_000) };
    const annotated = { ...metadata, annotations };
    assert.match(
      reported(NODES, { metadata: annotated }),
      /Warning InvalidNodeAnnotation k8s.ovn.org\/host-cidrs is too large/,
    );
  });
});
