/** The body of a message, and its compatibility. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { decode, encode, type EnvelopeContent } from '../../adapters/nats/envelope.ts';
import type { Event } from '../../core/events/event.ts';
import type { EgressIP, LabelSelector } from '../../core/events/fact.ts';
import { nasty, oneOfEach, plain } from './protobuf-samples.ts';

const web = { name: 'web', uid: '', createdMs: 0, addresses: [], items: [], annotations: {} };
const golden = new URL('../../proto/golden.json', import.meta.url);

/** What a body of each kind is made of, from the given values. */
function bodies(values: Parameters<typeof oneOfEach>[0]): EnvelopeContent[] {
  const cause = () => ({ stream: values.text() as 'watcher', sequence: values.whole() });
  return Object.values(oneOfEach(values)).map((event) => {
    return { event, causes: values.list(cause), summary: values.text(), atMs: values.whole() };
  });
}

describe('the body of a message', () => {
  it('is decoded as it was encoded, with any names, labels and numbers', () => {
    for (let seed = 1; seed <= 200; seed += 1) {
      for (const body of bodies(nasty(seed))) {
        assert.deepEqual(decode(encode(body)), body, `seed ${seed}, ${body.event.kind}`);
      }
    }
  });

  it('is compatible with the bytes of the first release', () => {
    const bytes = JSON.parse(readFileSync(golden, 'utf8')) as Record<string, string>;
    const samples = bodies(plain());
    assert.deepEqual(
      samples.map(({ event }) => event.kind),
      Object.keys(bytes),
    );
    for (const body of samples) {
      const written = Buffer.from(encode(body)).toString('hex');
      assert.equal(written, bytes[body.event.kind], body.event.kind);
      assert.deepEqual(decode(Buffer.from(written, 'hex')), body);
    }
  });

  it('distinguishes an absent selector from an empty one', () => {
    const back = (nodeSelector: { nodeSelector?: LabelSelector }): EgressIP => {
      const egressIP: EgressIP = { ...web, ...nodeSelector };
      const event: Event = { kind: 'EgressIPObserved', egressIP };
      const decoded = decode(encode({ event, causes: [], summary: '', atMs: 0 }))?.event;
      assert.ok(decoded?.kind === 'EgressIPObserved');
      return decoded.egressIP;
    };
    assert.equal('nodeSelector' in back({}), false);
    const empty = { matchLabels: {}, matchExpressions: [] };
    assert.deepEqual(back({ nodeSelector: empty }).nodeSelector, empty);
  });

  it('keeps the clients that have labelled a namespace', () => {
    const labellers = { byKey: { zone: 'kubectl-label' } };
    const namespace = { name: 'pay', uid: 'u', labels: { zone: 'pci' }, labellers };
    const event: Event = { kind: 'NamespaceLabelsObserved', namespace };
    assert.deepEqual(decode(encode({ event, causes: [], summary: '', atMs: 0 }))?.event, event);
  });

  it('is ignored if a newer version wrote an unknown kind of event', () => {
    const [known] = bodies(plain());
    assert.ok(known);
    // Field 900, length-delimited, empty: an arm of the future, beside fields that are known.
    const future = Buffer.from([0x12, 1, 0x78, 0xa2, 0x38, 0]);
    assert.equal(decode(future), undefined);
    // In an event that is known, the field is passed over.
    assert.deepEqual(decode(Buffer.concat([encode(known), Buffer.from([0xa2, 0x38, 0])])), known);
  });

  it('is ignored if its bytes are empty, truncated or of another format', () => {
    assert.equal(decode(new Uint8Array()), undefined);
    for (const body of bodies(plain())) {
      const bytes = encode({ ...body, summary: '', causes: [], atMs: 0 });
      assert.equal(decode(bytes.subarray(0, bytes.length - 1)), undefined, body.event.kind);
    }
    assert.equal(decode(Buffer.from('this is no envelope')), undefined);
    // An arm NodeObserved without the node in it.
    assert.equal(decode(Buffer.from([0x52, 0])), undefined);
  });

  it('is ignored if a text is not UTF-8, but may contain the replacement character', () => {
    const bytes = Buffer.from(encode({ ...bodies(plain())[0]!, summary: 'a\ufffdb' }));
    assert.equal(decode(bytes)?.summary, 'a\ufffdb');
    bytes[bytes.indexOf('\ufffd')] = 0xff;
    assert.equal(decode(bytes), undefined);
  });

  it('is decoded from a part of a buffer, and keeps no reference to it', () => {
    for (const body of bodies(plain())) {
      const bytes = encode(body);
      const packet = new Uint8Array(bytes.length + 20).fill(0xff);
      packet.set(bytes, 7);
      const decoded = decode(packet.subarray(7, 7 + bytes.length));
      packet.fill(0);
      assert.deepEqual(decoded, body);
    }
  });
});
