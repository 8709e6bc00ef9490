/** An address that the statuses of two EgressIPs have is a problem for both. */
import assert from 'node:assert/strict';
import { egressIP } from './aws-dump.ts';
import { node, said } from './hand-written.ts';

const ADDRESS: string = '192.0.2.50';

/** `billing` owns the address. `copy` is its node in the status of `reports`, or ''. */
const cluster = (copy: string): readonly object[] => [
  ...[1, 2, 3].map((index) => node(index)),
  egressIP('billing', { [ADDRESS]: 'n1', '192.0.2.51': 'n3' }),
  egressIP('reports', { [ADDRESS]: copy }),
];

describe('the owner of an address that another EgressIP requests', () => {
  for (const line of ['why billing', `why billing ${ADDRESS}`, 'status billing']) {
    for (const copy of ['n1', 'n2'])
      it(`learns from "${line}" that the other status has it on ${copy}`, async () => {
        const { code, out } = await said(cluster(copy), line);
        assert.equal(code, 1, out);
        assert.match(out, new RegExp(`also in the status of reports, on ${copy}`));
        assert.doesNotMatch(out, /without a node/);
      });

    it(`has no problem in "${line}" while the other has no node`, async () => {
      const { code, out } = await said(cluster(''), line);
      assert.equal(code, 3, out);
    });
  }

  it('does not leave the other one waiting for a write of Sluice', async () => {
    const { out } = await said(cluster('n2'), 'why reports');
    assert.match(out, /still has n2: OVN-Kubernetes has not changed the status\./);
  });

  it('has no problem with its other address', async () => {
    const { code, out } = await said(cluster('n2'), 'why billing 192.0.2.51');
    assert.equal(code, 3, out);
  });
});
