/** When a report of frr-k8s must be newer than the change of its session. */
import assert from 'node:assert/strict';
import { readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { Reports } from '../../../core/routing/reports.ts';

const peer = '10.0.0.1';

/**
 * The session has the ASN 1 and is reported. Then each second has one step, where a number is the
 * ASN that the node gets. Returns the second from which the session counts.
 */
function confirmedAfter(...steps: readonly (number | 'leaves' | 'report' | 'deleted')[]): number {
  const reports = new Reports();
  const session = { name: 'session', uid: '', node: 'a', peer, vrf: '', bfdStatus: '' };
  for (const [index, step] of [1, 'report', ...steps].entries()) {
    const moment = { sequence: index + 1, atMs: (index - 1) * 1_000 };
    const routers = step === 'leaves' ? [] : [{ asn: step, neighbors: [{ address: peer }] }];
    if (step === 'report') reports.observeSession({ ...session, bgpStatus: 'Established' }, moment);
    else if (step === 'deleted') reports.forgetSession('session');
    else reports.observeNeighbors('a', readFrrSpec({ bgp: { routers } }).neighbors, moment, true);
  }
  return reports.confirmedMs('a', peer, 'session') / 1_000;
}

describe('the report of an established session', () => {
  it('counts at once if the earlier one was deleted before the node joined', () => {
    assert.equal(confirmedAfter('leaves', 'deleted', 2, 'report'), 4);
  });

  it('counts after three minutes if it may be about the session before', () => {
    assert.equal(confirmedAfter(2, 'report'), 181);
    assert.equal(confirmedAfter('leaves', 1), 182);
  });

  it('counts after three minutes if FRR may not have noticed that the node had left', () => {
    assert.equal(confirmedAfter('deleted', 'leaves', 2, 'report'), 183);
  });

  it('still counts when another object gives the node the same session', () => {
    assert.equal(confirmedAfter(1), 0);
  });
});
