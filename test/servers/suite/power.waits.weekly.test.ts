/** A failed power command costs `make test-e2e` one scenario, and leaves no machine off unsaid. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { readiness } from '../../../dev/cluster/objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { isReady, nameOf } from '../../e2e/suite/cluster.ts';
import { steps } from '../../hooks.ts';
import { makeUp, type Suite, type Up } from './site.ts';

const nodes = ['worker-1', 'worker-2', 'worker-3', 'worker-4'];

describe('make test-e2e with a power command that fails', () => {
  let up: Up;
  let suite: Suite;
  let untouched: unknown;
  before(async () => {
    up = await makeUp(['WAY=assist']);
    ({ suite } = up);
    await up.deleteSample();
    // The suite adds this label, so a clean-up that ends early shows on each node.
    const metadata = { labels: { 'k8s.ovn.org/egress-assignable': null } };
    for (const node of nodes) await suite.api.patch(`${NODES}/${node}`, { metadata });
    untouched = await suite.state();
  });
  after(() => up?.stop());
  steps();

  const wordsWith = (power?: object): string[] => [
    'test-e2e',
    suite.profile({ 'egressip.yaml': { nodes, addresses: ['203.0.113.200'], power } }),
  ];

  async function nodesOff(): Promise<string[]> {
    const { items } = await suite.api.get(NODES);
    return items.filter((node: never) => !isReady(node)).map(nameOf);
  }

  it('loses only the failover to a typo in power.stop', async () => {
    const { said } = await suite.run(wordsWith({ stop: 'exit 127', start: 'exit 1' }));
    assert.deepEqual(await suite.state(), untouched);
    assert.match(said, /^FAILED .* that stops\n.* 127 from power.stop$[^]*^1 passed, 1 failed/m);
    assert.doesNotMatch(said, /Waiting for 203/);
  });

  it('starts a machine that refuses three starts while it stops', async () => {
    const { stop, start } = up.power();
    const tries = join(suite.folder, 'tries');
    const refusing = `echo >>${tries}; [ $(wc -l <${tries}) -gt 3 ] || exit 1; ${start}`;
    const { code, said } = await suite.run(wordsWith({ stop, start: refusing }));
    assert.deepEqual([await nodesOff(), await suite.state(), code], [[], untouched, 0], said);
  });

  it('starts a machine that still looks Ready when Ctrl-C comes', async () => {
    const stopped = join(suite.folder, 'stopped');
    const halted = join(suite.folder, 'halted');
    const start = `[ -e ${halted} ] || exit 1; ${up.power().start}`;
    const run = await suite.start(wordsWith({ stop: `touch ${stopped}`, start }));
    await eventually('power.stop has run', () => existsSync(stopped));
    const [{ status }] = (await suite.api.get(EGRESSIPS)).items;
    run.signal('SIGINT');
    await eventually('the EgressIP is deleted', async () =>
      (await suite.state()).names.every((name) => !name.startsWith('EgressIP ')),
    );
    await suite.api.patch(`${NODES}/${status.items[0].node}/status`, { status: readiness(false) });
    writeFileSync(halted, '');
    const { said } = await run.ended;
    assert.deepEqual([await nodesOff(), await suite.state()], [[], untouched], said);
  });

  it('names the node that it cannot start, and restores its labels', async () => {
    const words = wordsWith({ stop: up.power().stop, start: 'exit 1' });
    const { said } = await suite.run([...words, 'TIMEOUT=15']);
    const [off] = await nodesOff();
    assert.match(said, new RegExp(`1 from power.start[^]*${off} is off.* Start it yourself`));
    const { metadata } = await suite.api.get(`${NODES}/${off}`);
    assert.equal(metadata.labels['k8s.ovn.org/egress-assignable'], undefined);
    const later = await suite.run(wordsWith());
    assert.match(later.said, new RegExp(`the profile has no power.start[^]*${off} is off`));
  });

  it('names that node too if a second Ctrl-C ends its attempts', async () => {
    const [off] = await nodesOff();
    const run = await suite.start(wordsWith({ stop: 'exit 1', start: 'echo refused; exit 1' }));
    await run.untilSaid(/^refused$/m);
    run.signal('SIGINT');
    await run.untilSaid(/Another Ctrl-C/);
    run.signal('SIGINT');
    const summary = readFileSync(join((await run.ended).folder, 'summary.txt'), 'utf8');
    assert.match(summary, new RegExp(`^FAILED .* leaves no node off\\n +${off} is off`, 'm'));
  });

  it('runs again after a start by hand, even with a short TIMEOUT and no commands', async () => {
    const [off] = await nodesOff();
    await suite.api.patch(`${NODES}/${off}/status`, { status: readiness(true) });
    const { code, said } = await suite.run([...wordsWith(), 'TIMEOUT=30']);
    assert.deepEqual([await suite.state(), code], [untouched, 0], said);
  });
});
