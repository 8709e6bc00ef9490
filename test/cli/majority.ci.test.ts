/** The command line reads from a NATS server that has a majority, and names those that do not. */
import assert from 'node:assert/strict';
import { majorityOf } from '../../cli/shared/majority.ts';

const forever = new AbortController().signal;

/** A server that is not listed is silent. */
const among = (answers: Record<string, boolean | Error>) =>
  majorityOf(
    ['a', 'b', 'c'],
    async (server) => {
      const answer = answers[server] ?? (await new Promise<never>(() => {}));
      if (answer instanceof Error) throw answer;
      return answer;
    },
    forever,
  );

describe('the choice of a NATS server', () => {
  it('names one without a majority, and does not wait for a dead one', async () => {
    const { servers, warnings } = await among({ a: false, c: true });
    assert.deepEqual(servers, ['c']);
    assert.match(warnings.join(), /^NATS has no majority on a, which may be cut off/);
  });

  it('says so when no server has a majority', async () => {
    const { servers, warnings } = await among({ b: false });
    assert.deepEqual(servers, []);
    assert.match(warnings.join(), /no majority on b\. An election ends within 9 s/);
  });

  it('takes no answer for neither a yes nor a no', async () => {
    const refused = new Error('refused');
    const found = await among({ a: refused, b: refused, c: refused });
    assert.deepEqual(found, { servers: [], warnings: [] });
  });
});
