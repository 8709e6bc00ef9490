/** What the publisher logs about failed writes. */
import assert from 'node:assert/strict';
import type { RequestsDone } from '../../../services/publisher/reconcile/actions.ts';
import { FailureLog } from '../../../services/publisher/report/failures.ts';
import { EgressIPTarget } from '../../../services/publisher/targets/egressip/target.ts';

function failed(name: string, attempts: number, atMs: number): RequestsDone {
  return {
    kind: 'RequestsDone',
    action: {
      kind: 'Write',
      target: new EgressIPTarget(name),
      preconditions: [],
      readFirst: undefined,
      requests: [],
      failed: attempts,
      lane: 'write',
    },
    result: 'refused',
    failing: 'denied',
    message: 'change freeze',
    atMs,
    tookMs: 1,
    againMs: 200,
    version: '',
    otherWriter: '',
  };
}

describe('the log of the publisher', () => {
  it('names the object and the message of the API server when a write fails', () => {
    const sentence = new FailureLog().sentenceOn(failed('web', 0, 1_000));
    assert.equal(sentence, 'cannot write egressip/web (denied): change freeze');
  });

  it('reports an object that keeps failing from time to time, not at each attempt', () => {
    const log = new FailureLog();
    const lines = Array.from({ length: 100 }, (_, index) =>
      log.sentenceOn(failed('web', index, index * 30_000)),
    );
    assert.equal(lines.filter((line) => line !== undefined).length, 10);
  });

  it('has a few lines per minute when a thousand objects fail, and counts the others', () => {
    const log = new FailureLog();
    const lines = Array.from({ length: 1_000 }, (_, index) =>
      log.sentenceOn(failed(`e${index}`, 0, 1_000_000)),
    );
    assert.equal(lines.filter((line) => line !== undefined).length, 20);
    assert.match(log.sentenceOn(failed('last', 0, 1_060_000)) ?? '', /\(980 more failures were/);
  });
});
