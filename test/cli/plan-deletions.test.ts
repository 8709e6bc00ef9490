/** What `plan` says of a dump when a file repeats BGP objects, or deletes an EgressIP. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { ask } from './direct/ask.ts';

const BGP = readFileSync('examples/bgp-bare-metal.yaml', 'utf8');

const node = `apiVersion: v1
kind: Node
metadata:
  name: worker-1
  labels: { k8s.ovn.org/egress-assignable: "" }
  annotations:
    k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"203.0.113.11/24"}'
    k8s.ovn.org/host-cidrs: '["203.0.113.11/24"]'
    k8s.ovn.org/node-subnets: '{"default":["10.128.0.0/23"]}'
status: { conditions: [{ type: Ready, status: "True" }] }
`;

const egressIP = (name: string, address: string, more = '') => `apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata: { name: ${name} }
spec:
  egressIPs: [${address}]
  namespaceSelector: { matchLabels: { tenant: ${name} } }
${more}`;

const web = egressIP(
  'web',
  '203.0.113.100',
  'status: { items: [{ node: worker-1, egressIP: 203.0.113.100 }] }\n',
);

describe('a plan for a dump', () => {
  let folder = '';
  before(() => void (folder = temporaryFolder()));
  after(() => removeFolder(folder));

  function fileOf(name: string, ...documents: readonly string[]): string {
    writeFileSync(join(folder, name), documents.join('---\n'));
    return join(folder, name);
  }
  const plan = (...words: readonly string[]) =>
    ask(['plan', '--from', fileOf('dump.yaml', node, web, BGP), ...words]);
  const gate = async (...documents: readonly string[]) =>
    (await plan('--fail-on', 'problem', '-f', fileOf('change.yaml', ...documents))).code;

  it('judges the EgressIPs beside an unchanged BGP file', async () => {
    assert.equal(await gate(BGP, egressIP('api', '203.0.113.101')), 0);
    assert.equal(await gate(BGP, egressIP('api', '203.0.113.100')), 2);
  });

  it('still cannot judge a changed one', async () => {
    assert.equal(await gate(BGP.replace('65001', '65002')), 69);
    assert.equal(await gate(BGP.replace('    livenessDetection: bfd\n', '')), 69);
  });

  it('warns of the deletion of an EgressIP that has not released its pods', async () => {
    const { code, out } = await plan('--delete', 'egressip/web', '--fail-on', 'problem');
    assert.deepEqual([code, /nodes would remember the deleted web/.test(out)], [0, true]);
    assert.equal((await plan('--delete', 'egressip/web', '--fail-on', 'warning')).code, 2);
  });
});
