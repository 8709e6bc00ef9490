/** `sluice check` warns of the releases of FRR on which BFD needs a hold time. */
import assert from 'node:assert/strict';
import { frrReleaseFindings } from '../../cli/check/frr-release.ts';

const BFD = ['neighbor 10.0.1.47 timers connect 10', 'neighbor 10.0.1.47 bfd'];
const TIMERS = 'neighbor 10.0.1.47 timers 30 90';

async function findingsFor(release: string, ...lines: string[]) {
  const runningConfig = [`frr version ${release}`, 'router bgp 65001', ...lines].join('\n');
  const items = [{ metadata: { name: 'worker-1' }, status: { runningConfig } }];
  return frrReleaseFindings(async () => ({ status: 200, message: '', body: { items } }) as never);
}

describe('the release of FRR in sluice check', () => {
  for (const release of ['10.4', '10.4.0', '10.4.3_git', '10.5.4'])
    it(`gets a warning for BFD without a hold time on ${release}`, async () => {
      const [finding] = await findingsFor(release, ...BFD);
      assert.equal(finding?.state, 'warning');
      assert.match(finding.detail, /on worker-1 keeps a dead neighbor .* 10\.0\.1\.47 have no/);
      assert.match(finding.advice, /sluice\.dev\/hold-time to 90s/);
    });

  for (const release of ['8.4.4', '10.3.1', '10.4.5', '10.4.10', '10.6.0', '10.40'])
    it(`gets none on ${release}`, async () => {
      assert.deepEqual(await findingsFor(release, ...BFD), []);
    });

  it('gets none with a hold time, or without BFD', async () => {
    assert.deepEqual(await findingsFor('10.4.3', ...BFD, TIMERS), []);
    assert.deepEqual(await findingsFor('10.4.3', 'neighbor 10.0.1.47 remote-as 64512'), []);
  });

  it('does not count the timers of the same address in another VRF', async () => {
    const findings = await findingsFor('10.4.3', ...BFD, 'router bgp 65001 vrf red', TIMERS);
    assert.equal(findings.length, 1);
  });

  it('is unknown without the right to read it, and absent without frr-k8s', async () => {
    const statesAfter = async (status: number) =>
      (await frrReleaseFindings(async () => ({ status, message: 'no' }) as never)).map(
        ({ state }) => state,
      );
    assert.deepEqual([await statesAfter(403), await statesAfter(404)], [['unknown'], []]);
  });
});
