/** A rehearsal on a cloud: what must never be seen there, and how it complains. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Guard } from '../../cli/rehearse/guard.ts';
import { parseScript } from '../../cli/rehearse/parse.ts';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { Stage } from '../../cli/rehearse/stage.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS } from '../../core/kinds.ts';

const settings = 'settings: { platform: AWS }\n---\n';
const node = 'nodes: { a: { address: 10.0.1.11/24, capacity: 1 } }\n---\n';
const spec = { egressIPs: ['10.0.1.100'], namespaceSelector: {} };
const status = { items: [{ egressIP: '10.0.1.100', node: 'a' }] };

function claim(owner: string, on: string, assigned: string): object {
  return {
    metadata: { annotations: { 'k8s.ovn.org/egressip-owner-ref': owner } },
    spec: { node: 'a' },
    status: { node: on, conditions: [{ type: 'Assigned', status: assigned }] },
  };
}

const stageOf = (text: string): Stage => new Stage(parseScript(text), () => undefined);

describe('a rehearsal on a cloud', () => {
  for (const [what, there] of [
    ['is under way', claim('web', 'a', 'Unknown')],
    ['is on another node', claim('web', 'b', 'True')],
    ['is for another EgressIP', claim('shop', 'a', 'True')],
  ] as const)
    it(`reports an address in a status whose CloudPrivateIPConfig ${what}`, () => {
      const stage = stageOf(settings + node);
      const guard = new Guard(stage);
      stage.simulation.cluster.set(CLOUD_PRIVATE_IP_CONFIGS, '10.0.1.100', { ...there });
      stage.simulation.cluster.set(EGRESSIPS, 'web', { spec, status });
      assert.match(guard.check().join(), /in the status of web on a, but the cloud has not conf/);
    });

  it('reports a request that is moved or deleted while a status has the address', () => {
    const stage = stageOf(settings + node);
    const guard = new Guard(stage);
    stage.simulation.cluster.set(CLOUD_PRIVATE_IP_CONFIGS, '10.0.1.100', {
      ...claim('web', 'a', 'True'),
    });
    stage.simulation.cluster.set(EGRESSIPS, 'web', { spec, status });
    assert.deepEqual(guard.check(), []);
    const request = { path: '', contentType: '' };
    const move = { ...request, method: 'PATCH', body: { spec: { node: 'b' } } } as const;
    const remove = { ...request, method: 'DELETE', body: undefined } as const;
    const owner = { ...request, method: 'PATCH', body: { metadata: {} } } as const;
    assert.match(
      guard.checkCloudRequest('10.0.1.100', move).join(),
      /removed from its node, but is still in/,
    );
    assert.match(guard.checkCloudRequest('10.0.1.100', remove).join(), /removed from its node/);
    assert.deepEqual(guard.checkCloudRequest('10.0.1.100', owner), []);
    assert.deepEqual(guard.checkCloudRequest('10.0.1.101', remove), []);
  });

  it('shows the actual state of an unexpected CloudPrivateIPConfig', async () => {
    const lines: string[] = [];
    const expected =
      'expect: { cloudPrivateIPConfigs: { 10.0.1.100: a, 10.0.1.101: { node: a, owner: web } } }\n';
    const web = 'egressips: { web: { addresses: [10.0.1.101], nodeSelector: {} } }\n---\n';
    await rehearse(`${settings}${node}${web}step: look\n${expected}`, {
      print: (line) => lines.push(line),
    });
    assert.ok(
      lines.some((line) =>
        line.startsWith('FAILED  CloudPrivateIPConfig of 10.0.1.100 on a; it does not'),
      ),
    );
    assert.ok(lines.includes('ok      CloudPrivateIPConfig of 10.0.1.101 on a'));
  });

  it('rejects cloud settings without a cloud, unknown settings and invalid addresses', async () => {
    const complaint = (text: string): Promise<unknown> =>
      rehearse(text, { print: () => undefined }).then(
        () => '',
        (error: unknown) => (error as Error).message,
      );
    assert.match(
      String(await complaint(`${node}step: x\ncloud: { delay: 1s }\n`)),
      /:4:1: the cluster is not on a cloud: set settings\.platform/,
    );
    assert.match(
      String(await complaint(`${settings}${node}step: x\ncloud: { delays: 1s }\n`)),
      /cloud has no "delays"; did you mean "delay"/,
    );
    assert.match(
      String(
        await complaint(`${settings}${node}step: x\nexpect: { cloudPrivateIPConfigs: { x: a } }\n`),
      ),
      /"x" is not a valid IP address/,
    );
  });

  it('passes the example that docs/reference/rehearsal.md links to', async () => {
    const text = readFileSync(
      new URL('../stories/cloud-refuses-a-node.yaml', import.meta.url),
      'utf8',
    );
    const lines: string[] = [];
    const tally = await rehearse(text, { print: (line) => lines.push(line) });
    assert.deepEqual(tally, { passed: 4, failed: 0 }, lines.join('\n'));
  });
});
