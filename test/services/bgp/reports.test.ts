/** When a report of frr-k8s must be newer than the change of its session. */
import assert from 'node:assert/strict';
import { Reports } from '../../../core/routing/reports.ts';

const peer = '10.0.0.1';
const bfdProfile = 'fast';

/**
 * Each second has one step: new settings of the neighbor, or the BFD state in a report of an
 * established session. Returns the second from which the session counts.
 */
function confirmedAfter(...steps: readonly (object | string)[]): number {
  const reports = new Reports();
  for (const [index, step] of [{}, 'N/A', ...steps].entries()) {
    const moment = { sequence: index + 1, atMs: (index - 1) * 1_000 };
    if (typeof step === 'string') {
      const session = { name: 'session', uid: '', node: 'a', peer, vrf: '' };
      reports.observeSession({ ...session, bgpStatus: 'Established', bfdStatus: step }, moment);
      continue;
    }
    const spec = { bgp: { routers: [{ asn: 65_001, neighbors: [{ address: peer, ...step }] }] } };
    const object = { name: 'zone', generation: index + 1, spec: JSON.stringify(spec) };
    reports.observeSettings(object, moment, false);
  }
  return reports.confirmedMs('zone', peer, 'session') / 1_000;
}

describe('a report that shows a switch of BFD', () => {
  it('confirms the session without a flap, in both directions', () => {
    assert.equal(confirmedAfter({ bfdProfile }), 181);
    assert.equal(confirmedAfter({ bfdProfile }, 'Up'), 2);
    assert.equal(confirmedAfter({ bfdProfile }, 'Up', {}, 'N/A'), 4);
  });

  it('confirms nothing if it may be due to an earlier change', () => {
    assert.equal(confirmedAfter({ bfdProfile }, { bfdProfile, asn: 1 }, 'Up'), 182);
    assert.equal(confirmedAfter({ bfdProfile }, { asn: 1 }, 'Up'), 182);
    assert.equal(confirmedAfter({ bfdProfile }, {}, { bfdProfile, asn: 1 }, 'Up'), 183);
  });
});
