/** In assist, the failover of `make test-e2e` passes only if Sluice has caused it. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_IPCONFIG, HOST_CIDRS, PRIMARY_IFADDR } from '../../../core/annotations.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { nodeObject, readiness } from '../../../dev/cluster/objects.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { HealthAgent } from '../../../dev/emulators/health-agent.ts';
import { NodePort } from '../../../dev/emulators/node-port.ts';
import { makeUp, powerBy, type Up } from './site.ts';

const nodes = ['n1', 'n2', 'n3'];

const platforms = {
  'without a cloud': [],
  // With its default for clouds, Sluice would race OVN-Kubernetes.
  'on a cloud': ['PLATFORM_TYPE=AWS', 'SLUICE_PROBE_TIMEOUT=1'],
};

for (const [platform, settings] of Object.entries(platforms))
  describe(`the failover of make test-e2e in assist, ${platform}`, () => {
    let up: Up;
    const agent = new HealthAgent();
    const ports = new Map<string, NodePort>();

    before(async () => {
      const port = await freePort();
      const probes = ['PROBES=on', `PROBE_PORT=${port}`, `SLUICE_PROBE_HOST_PORT=${port}`];
      up = await makeUp(['WAY=assist', 'SAMPLE=0', ...probes, ...settings]);
      await agent.start();
      for (const [index, name] of nodes.entries()) {
        // Both probes go to this address on loopback. The egress IP is on a second network.
        const host = `127.64.${index + 1}.2`;
        const annotations = {
          [PRIMARY_IFADDR]: JSON.stringify({ ipv4: `${host}/16` }),
          [HOST_CIDRS]: JSON.stringify([`${host}/16`, `10.0.0.${index + 1}/16`]),
          [EGRESS_IPCONFIG]: JSON.stringify([{ ifaddr: { ipv4: '10.0.0.0/16' }, capacity: {} }]),
        };
        ports.set(name, await NodePort.open(host, port, agent));
        await up.suite.api.apply(nodeObject(name, index + 1, { annotations }));
        await report(name, true);
      }
    });
    after(async () => {
      for (const port of ports.values()) port.close();
      await agent.stop();
      await up?.stop();
    });

    const report = (node: string, isReady: boolean) =>
      up.suite.api.patch(`${NODES}/${node}/status`, { status: readiness(isReady) });

    /** The node falls silent at once, and is NotReady only after `beforeNotReady`. */
    function wordsWith(atStop: () => void, beforeNotReady: (node: string) => Promise<unknown>) {
      const power = powerBy(up.suite.folder, async (verb, node) => {
        if (verb === 'start') ports.get(node)!.revive();
        else {
          atStop();
          ports.get(node)!.silence();
          await beforeNotReady(node);
        }
        await report(node, verb === 'start');
      });
      const egress = { nodes, addresses: ['10.0.1.200'], power };
      return ['test-e2e', up.suite.profile({ 'egressip.yaml': egress })];
    }

    async function untilMovedFrom(node: string) {
      await eventually(`the address leaves ${node}`, async () => {
        const [{ status }] = (await up.suite.api.get(EGRESSIPS)).items;
        return status.items?.some((item: { node: string }) => item.node !== node);
      });
      // A real node stays Ready for much longer.
      await sleep(3_000);
    }

    it('passes for a node that loses power', async () => {
      const words = wordsWith(() => undefined, untilMovedFrom);
      await up.suite.assertPasses(
        words,
        2,
        /no cudnbgpconfig|no echo server|OVN-Kubernetes chooses/,
      );
    });

    it('is not run with a frozen assigner, even if that wakes before NotReady', async () => {
      const freeze = () => up.signal('assigner', 'SIGSTOP');
      const words = wordsWith(freeze, async (node) => {
        await untilMovedFrom(node).finally(() => up.signal('assigner', 'SIGCONT'));
        await sleep(3_000);
      });
      const { said } = await up.suite.run(words);
      assert.match(
        said,
        /^not run .* that stops\n +OVN-Kubernetes moved .* Check that power.stop/m,
      );
      assert.match(said, /^1 passed, 0 failed/m);
    });
  });
