/** The end of `make test-e2e` while a cloud is slow to release an address. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_IPCONFIG } from '../../../core/annotations.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { makeUp, type Run, type Suite, type Up } from './site.ts';

const nodes = ['worker-1', 'worker-2'];
const addresses = ['10.0.1.200', '10.0.1.201'];

describe('make test-e2e after Ctrl-C', () => {
  let up: Up;
  let suite: Suite;
  let words: readonly string[];
  before(async () => {
    up = await makeUp(['WAY=takeover', 'PLATFORM_TYPE=AWS']);
    ({ suite } = up);
    await up.deleteSample();
    const config = JSON.stringify([{ ifaddr: { ipv4: '10.0.1.0/24' }, capacity: { ipv4: 14 } }]);
    const metadata = { annotations: { [EGRESS_IPCONFIG]: config } };
    for (const node of nodes) await suite.api.patch(`${NODES}/${node}`, { metadata });
    words = ['test-e2e', suite.profile({ 'egressip.yaml': { nodes, addresses } })];
  });
  after(() => up?.stop());

  const egressIPs = async () => (await suite.api.get(EGRESSIPS)).items;

  /** Returns in the second scenario that runs, where the address stays on its node for a while. */
  async function startAndPlace(): Promise<Run> {
    const run = await suite.start(words);
    await run.untilSaid(/^passed .* drain/m);
    await eventually('a new EgressIP is on worker-2', async () => {
      const [egressIP] = await egressIPs();
      const isNew = egressIP?.spec.egressNodeSelector.matchLabels['e2e.sluice.dev/pool'] === 'a2';
      return isNew && egressIP.status?.items?.[0]?.node === 'worker-2';
    });
    return run;
  }

  // The cloud's controller and that for namespaces are among the stand-ins.
  const interrupt = (run: Run, then: () => Promise<unknown>) =>
    up.frozen('stand-ins', async () => {
      run.signal('SIGINT');
      await eventually('no EgressIP is left', async () => !(await egressIPs())[0]);
      await then();
    });

  it('restores no label before the cloud has released the address', async () => {
    const before = await suite.state();
    const run = await startAndPlace();
    const labelled = (await suite.state()).nodes;
    let meanwhile: unknown;
    await interrupt(run, async () => {
      await sleep(3_000);
      meanwhile = (await suite.state()).nodes;
    });
    await run.ended;
    assert.deepEqual(meanwhile, labelled);
    assert.deepEqual(await suite.state(), before);
  });

  it('keeps the result after a second Ctrl-C, and the next run cleans up', async () => {
    const before = await suite.state();
    const run = await startAndPlace();
    await interrupt(run, () => {
      run.signal('SIGINT');
      return run.ended;
    });
    const { said, folder } = await run.ended;
    const read = (file: string) => readFileSync(join(folder, file), 'utf8');
    assert.match(read('summary.txt'), /^passed .* drain$[^]*^FAILED .* runs to its end$/m);
    assert.match(read('junit.xml'), /<failure message="it was interrupted, and the next run must/);
    assert.ok(said.includes(`The result is in ${folder}`), said);
    const next = await suite.run(words);
    assert.deepEqual([next.code, await suite.state()], [0, before], next.said);
  });
});
