/** A wrong FRR_ROOT must not let the tests pass with the FRR of this machine. */
import assert from 'node:assert/strict';
import { frrRootOf } from '../../dev/labs/bgp/frr-root.ts';

describe('the setting FRR_ROOT', () => {
  it('is not set if make passes it on empty', () => assert.equal(frrRootOf({ FRR_ROOT: '' }), ''));

  for (const value of ['10.4.3', 'docs', 'Makefile'])
    it(`refuses ${value}, and names what is missing`, () => {
      assert.throws(() => frrRootOf({ FRR_ROOT: value }), /FRR_ROOT must .* usr\/lib\/frr\/bgpd/);
    });
});
