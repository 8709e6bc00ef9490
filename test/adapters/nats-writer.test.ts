/** A writer that got no answer finds out how much of its batch NATS has stored. */
import assert from 'node:assert/strict';
import { type Connection, type Headers, Unanswered } from '../../adapters/nats/connection.ts';
import { appendEvents } from '../../adapters/nats/writer.ts';
import { StaleWriter } from '../../core/ports.ts';
import { forever, gone } from './nats-words.ts';

const names = ['a', 'b', 'c'];

/** NATS stores a batch message by message, and answers questions about the stream meanwhile. */
class Stream {
  readonly stored: Headers[] = [{ 'ce-id': 'earlier', 'ce-subject': 'first' }];
  /** These messages are stored before the next write is examined. */
  committing: Headers[] = [];
  /** It gets the first batch, which is never answered. */
  #onFirst: ((batch: Headers[]) => void) | undefined;
  readonly #staged: Headers[] = [];

  append(onFirst: (batch: Headers[]) => void) {
    this.#onFirst = onFirst;
    const connection = {
      ready: async () => {},
      maxPayload: () => 1_048_576,
      unique: () => crypto.randomUUID(),
      publish: (_subject: string, _data: Uint8Array, headers: Headers) =>
        this.#staged.push(headers),
      request: async (subject: string, data: Uint8Array, headers: Headers) => {
        const answer = subject.startsWith('$JS') ? this.#read(subject, data) : this.#write(headers);
        return { data: Buffer.from(JSON.stringify(answer)) };
      },
    } as unknown as Connection;
    const place = { prefix: 'sluice', replicas: 1, makes: false } as const;
    const writer = { connection, place, signal: forever, onRefusal: () => {} };
    const events = names.map((name) => gone(name));
    return appendEvents({ ...writer, service: 'watcher' }, events, 1);
  }

  get names() {
    return [...this.stored, ...this.committing].map((headers) => headers['ce-subject']);
  }

  #read(subject: string, data: Uint8Array) {
    const { length } = this.stored;
    if (subject.includes('STREAM.INFO')) return { state: { last_seq: length, messages: length } };
    const { seq } = JSON.parse(Buffer.from(data).toString());
    return { message: { seq, hdrs: btoa(`ce-id: ${this.stored[seq - 1]?.['ce-id']}`) } };
  }

  #write(last: Headers) {
    const batch = [...this.#staged.splice(0), last];
    if (this.#onFirst !== undefined) {
      this.#onFirst(batch);
      this.#onFirst = undefined;
      throw new Unanswered('the connection broke');
    }
    this.stored.push(...this.committing.splice(0));
    if (batch[0]?.['Nats-Expected-Last-Sequence'] !== String(this.stored.length))
      return { error: { code: 400, err_code: 10071, description: 'wrong last sequence' } };
    return { seq: this.stored.push(...batch) };
  }
}

for (let count = 0; count <= names.length; count++)
  describe(`an unanswered append with ${count} of ${names.length} messages in the stream`, () => {
    for (const fate of ['stores', 'has lost'])
      it(`ends with each event once if NATS ${fate} the rest`, async () => {
        const stream = new Stream();
        const sequences = await stream.append((batch) => {
          stream.stored.push(...batch.slice(0, count));
          if (fate === 'stores') stream.committing = batch.slice(count);
        });
        assert.deepEqual(sequences, [2, 3, 4]);
        assert.deepEqual(stream.names, ['first', ...names]);
      });

    it('adds nothing behind the message of another writer', async () => {
      const stream = new Stream();
      const other = { 'ce-id': `other.${count}`, 'ce-subject': 'other' };
      const appended = stream.append((batch) =>
        stream.stored.push(...batch.slice(0, count), other),
      );
      await assert.rejects(appended, StaleWriter);
      assert.equal(stream.names.at(-1), 'other');
    });
  });
