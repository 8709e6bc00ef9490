/** `make test-e2e` with real packets: its pods ask a server outside, through OVN. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openNamespaceController } from '../../../dev/emulators/namespace-controller.ts';
import { type NodeName, outside, workers } from '../../../dev/labs/egress/addresses.ts';
import { type LabSystem, openLabSystem } from '../../../dev/labs/egress/lab-system.ts';
import { steps } from '../../hooks.ts';
import { powerBy, Suite } from '../../servers/suite/site.ts';
import { describeRealEgress } from './describe.ts';
import { playJobs } from './jobs.ts';

const SERVER = `require('http').createServer(({ socket }, to) => to.end(socket.remoteAddress))
  .listen(8080, '::', () => console.log('ready'))`;

describeRealEgress('make test-e2e', function (ground) {
  steps();
  let sluice: LabSystem;
  let suite: Suite;
  let server: ChildProcess;
  let profile = '';
  const ends: (() => unknown)[] = [];

  before(async () => {
    sluice = await openLabSystem(ground());
    const { lab, system } = sluice;
    const { api, kubeconfig, natsUrl } = system.plane;
    suite = new Suite(api, { KUBECONFIG: kubeconfig, NATS_URL: natsUrl });
    const namespaces = await openNamespaceController(system.plane);
    ends.push(
      await playJobs(system, lab),
      () => namespaces.stop(),
      () => suite.end(),
    );
    const [file, ...words] = lab.within('outside', [process.execPath, '-e', SERVER]);
    const child = spawn(file, words, { detached: true });
    server = child;
    await once(child.stdout, 'data');
    const power = powerBy(suite.folder, async (verb, node) => {
      await (verb === 'stop' ? lab.cut(node as NodeName) : lab.repair(node as NodeName));
      // The lab has no controller for nodes. The real one is slower than the probes, too.
      setTimeout(() => void system.setReady(node, verb === 'start'), verb === 'stop' ? 10_000 : 0);
    });
    const addresses = ['172.18.0.200', 'fd00:18::200'];
    const echo = [`http://${outside.ipv4}:8080`, `http://[${outside.ipv6}]:8080`];
    profile = suite.profile({ 'egressip.yaml': { nodes: workers, addresses, echo, power } });
  });

  after(async () => {
    if (server?.pid !== undefined) process.kill(-server.pid, 'SIGKILL');
    for (const end of ends) await end();
    await sluice?.stop();
  });

  it('passes each scenario of egress IPs, and measures the gap of a cut cable', async () => {
    const { said } = await suite.assertPasses(['test-e2e', profile], 12, /no cudnbgpconfig.yaml/);
    const [, seconds] = /the echo server missed it for ([\d.]+) s/.exec(said) ?? [];
    assert.ok(Number(seconds) >= 0.5, said);
  });

  it('fails each scenario with the echo server if a firewall drops the addresses', async () => {
    const rules = 'ip saddr 172.18.0.200 drop; ip6 saddr fd00:18::200 drop;';
    const chain = `chain in { type filter hook input priority 0; ${rules} }`;
    const [file, ...words] = sluice.lab.within('outside', ['nft', `table inet wall { ${chain}; }`]);
    execFileSync(file, words);
    const { said } = await suite.run(['test-e2e', profile]);
    assert.equal(said.match(/^ +Expected the echo server to see \S+, but: /gm)?.length, 4, said);
    assert.match(said, /^8 passed, 4 failed/m);
  });
});
