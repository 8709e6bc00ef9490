/** The message of the same refusal differs each time; a status must not. */
import assert from 'node:assert/strict';
import { stableWords } from '../../../services/publisher/reconcile/answer.ts';

describe('the message of a refused write', () => {
  it('is the same for any order of the invalid fields', () => {
    const asn = 'spec.routers[0].asn: Invalid value: "": must be an integer, at most 7';
    const port = 'spec.port: Required value';
    const list = 'spec.list[1]: Too many: 9: must have at most 8 items';
    const refusal = (...fields: string[]): string =>
      stableWords(`Thing "a" is invalid: [${fields.join(', ')}]`);
    assert.equal(refusal(asn, port, list), refusal(list, asn, port));
    assert.match(refusal(asn, port, list), /must be an integer, at most 7/);
  });

  it('leaves out the object that a strict patch would have made', () => {
    const reason = 'strict decoding error: unknown field "spec.egressNodeSelector"';
    const object = JSON.stringify(JSON.stringify({ managedFields: 'x'.repeat(2_000) }));
    assert.equal(stableWords(`"" is invalid: patch: Invalid value: ${object}: ${reason}`), reason);
  });

  it('contains no time, request id or client port', () => {
    const words = 'dial tcp 10.0.0.1:34567->10.0.0.2:443: refused at 2026-01-05T10:00:00Z';
    assert.equal(stableWords(words), 'dial tcp 10.0.0.2:443: refused at (time)');
  });
});
