/** A dump gets no answer that is better than its objects. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  BRIDGE_EGRESS_IPS,
  EGRESS_IPCONFIG,
  REMOVED_LABEL,
  ZONE,
} from '../../../core/annotations.ts';
import { assignable, egressIPObject, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { platformCrd, sluiceCrd } from '../../../dev/emulators/network-operator.ts';
import { ask } from './ask.ts';

const ADDRESS = '10.0.1.1';
const labels = { [assignable]: '' };
const spare = nodeObject('b', 2, { labels });
const status = { items: [{ egressIP: ADDRESS, node: 'a' }] };
const web = { ...egressIPObject('web', [ADDRESS]), status };

/** Asserts the exit code, and returns the output. */
async function answer(
  line: string,
  objects: readonly object[],
  expected: number,
  manifest?: object,
): Promise<string> {
  const folder = temporaryFolder();
  const fileWith = (name: string, content: object): string => {
    writeFileSync(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  };
  const words = [...line.split(' '), '--from', fileWith('dump.json', objects)];
  if (manifest !== undefined) words.push('-f', fileWith('manifest.json', manifest));
  const { code, out, err } = await ask(words).finally(() => removeFolder(folder));
  assert.equal(code, expected, out + err);
  return out;
}

function cloudNode(capacity: object, ipv6?: string): object {
  const config = { interface: 'eni-1', ifaddr: { ipv4: '10.0.0.0/16', ipv6 }, capacity };
  const annotations = { [EGRESS_IPCONFIG]: JSON.stringify([config]) };
  return { ...nodeObject('a', 1, { labels, annotations }), spec: { providerID: 'aws:///z/i-1' } };
}

const cloudConfig = (assigned: string, node: string, metadata: object = {}): object => ({
  apiVersion: 'cloud.network.openshift.io/v1',
  kind: 'CloudPrivateIPConfig',
  metadata: {
    name: ADDRESS,
    uid: 'c',
    annotations: { 'k8s.ovn.org/egressip-owner-ref': 'web' },
    ...metadata,
  },
  spec: { node },
  status: { node, conditions: [{ type: 'Assigned', status: assigned, message: 'over quota' }] },
});

describe('an address whose node could not get it again', () => {
  const unlabelled = nodeObject('a', 1, { labels: { [ZONE]: 'east' } });
  const holderWith = (annotations: Record<string, string>): object =>
    nodeObject('a', 1, { labels, annotations });
  const holders = {
    'has no label': unlabelled,
    'is not ready': nodeObject('a', 1, { labels, ready: false }),
    'has an invalid annotation': holderWith({ 'k8s.ovn.org/host-cidrs': '?' }),
    'is in another network': holderWith({
      'k8s.ovn.org/node-primary-ifaddr': '{"ipv4":"10.9.0.1/24"}',
      'k8s.ovn.org/host-cidrs': '["10.9.0.1/24"]',
    }),
  };
  for (const [fault, holder] of Object.entries(holders))
    it(`leaves with a node that ${fault}`, async () => {
      assert.match(await answer('plan --lose a', [holder, web], 2), /1 has no node/);
      assert.match(await answer('plan --lose a', [holder, spare, web], 3), /web +a +b +a is gone/);
    });

  it('counts against the headroom, and has a warning', async () => {
    const text = await answer('status', [unlabelled, web], 3);
    assert.match(text, /N\+1 not met: losing a /);
    assert.match(text, /losing east /);
    assert.match(text, /a does not match .*egress-assignable/);
  });

  it('is not harmed by another label, and stays when its own returns', async () => {
    for (const label of ['rack=1', `${assignable}=`])
      assert.match(
        await answer(`plan --label a ${label}`, [unlabelled, web], 3),
        /^Nothing moves, 0/,
      );
  });
});

describe('an address on a cloud', () => {
  const cluster = [cloudNode({ ipv4: 5 }), web];
  const configs = {
    'over quota': cloudConfig('False', 'a'),
    'the cloud has it on b': cloudConfig('True', 'b'),
    'has not confirmed it': cloudConfig('Unknown', 'a'),
    'is being deleted': cloudConfig('True', 'a', { deletionTimestamp: '2026-01-01T00:00:00Z' }),
    'has no CloudPrivateIPConfig': cloudConfig('True', 'a', { name: '10.0.1.2' }),
  };
  for (const [cause, config] of Object.entries(configs))
    it(`is not Placed: ${cause}`, async () => {
      for (const line of ['status', 'why web', 'why web -o json']) {
        const text = await answer(line, [...cluster, config], 1);
        assert.ok(text.includes(cause), text);
        assert.doesNotMatch(text, /\bPlaced|all assigned/);
      }
    });

  it('gets the cure for a request that has failed, if another node may host it', async () => {
    const full = cloudNode({ ipv4: 1 }) as { metadata: object };
    const other = { ...full, metadata: { ...full.metadata, name: 'b' } };
    const failed = [full, egressIPObject('web', [ADDRESS]), cloudConfig('False', 'a')];
    const cure = /only after: kubectl delete cloudprivateipconfig 10\.0\.1\.1$/m;
    assert.match(await answer('why web', [...failed, other], 1), cure);
    assert.doesNotMatch(await answer('why web', failed, 1), /kubectl delete/);
  });

  it('is Placed if the cloud agrees, and unchecked without that kind', async () => {
    const agreed = await answer('status -o json', [...cluster, cloudConfig('True', 'a')], 3);
    assert.match(agreed, /Placed/);
    assert.doesNotMatch(agreed, /addresses in the cloud/);
    assert.match(await answer('status -o json', cluster, 3), /"subject": "addresses in the cloud"/);
  });

  it('uses the capacity of its family', async () => {
    const nodes = (capacity: object, ipv6?: string): Promise<string> =>
      answer('nodes', [cloudNode(capacity, ipv6), web, cloudConfig('True', 'a')], 3);
    assert.match(await nodes({ ipv4: 1, ipv6: 9 }), / 1 of 1 /);
    assert.match(await nodes({ ipv4: 4 }), / 1 of 4 /);
    assert.match(await nodes({ ipv4: 1, ipv6: 9 }, 'fd00::/64'), / 1 of 1 IPv4, 0 of 9 IPv6 /);
    assert.match(await nodes({ ip: 6 }, 'fd00::/64'), / 1 of 6 /);
  });
});

describe('a node whose label Sluice has removed', () => {
  const cluster = (annotations: Record<string, string> = {}): readonly object[] => [
    nodeObject('a', 1, { labels }),
    nodeObject('b', 2, { annotations: { [REMOVED_LABEL]: '', ...annotations } }),
    web,
  ];

  it('has not recovered, and takes no address in a plan', async () => {
    const text = await answer('status', cluster(), 3);
    assert.match(text, /b is unreachable.*presumed/);
    assert.doesNotMatch(text, /can host addresses again|regain|N\+1 ok/);
    assert.match(await answer('plan --lose a', cluster(), 2), /1 has no node/);
  });

  it('is believed to hold the address that it lists', async () => {
    const holding = cluster({ [BRIDGE_EGRESS_IPS]: JSON.stringify([ADDRESS]) });
    assert.match(await answer('status -o json', holding, 1), /StillHeld/);
  });

  it('has not failed if it is drained', async () => {
    const text = await answer('status', cluster({ 'sluice.dev/drain': 'true' }), 3);
    assert.match(text, /b is drained/);
    assert.doesNotMatch(text, /unreachable/);
  });
});

describe('a plan with an egressNodeSelector', () => {
  const pool = { pool: 'pci' };
  const manifest = egressIPObject('pay', ['10.0.1.2'], pool);
  const cluster = [nodeObject('a', 1, { labels }), spare, web];

  it('says that OVN-Kubernetes may ignore it', async () => {
    assert.match(
      await answer('plan', cluster, 3, manifest),
      /may ignore the egressNodeSelector of pay/,
    );
    assert.doesNotMatch(await answer('plan --lose a', cluster, 3), /egressNodeSelector/);
  });

  it('goes by the CRD', async () => {
    const planWith = (crd: object): Promise<string> =>
      answer('plan', [...cluster, crd], 3, manifest);
    assert.match(await planWith(platformCrd('1.4')), / ignores the egressNodeSelector/);
    assert.match(await planWith(sluiceCrd()), /may ignore the egressNodeSelector/);
    assert.doesNotMatch(await planWith(platformCrd('1.5')), /ignore/);
  });

  it('goes by the field of the EgressIPs if the dump lacks the CRD', async () => {
    const pooled = { ...egressIPObject('web', [ADDRESS], pool), status };
    const objects = [nodeObject('a', 1, { labels: pool }), pooled];
    assert.doesNotMatch(await answer('plan', objects, 3, manifest), /ignore/);
  });
});
