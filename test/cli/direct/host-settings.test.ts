/** Settings of nodes that defeat an assigned egress IP get a warning, and others get none. */
import assert from 'node:assert/strict';
import { egressIP, withDump } from './aws-dump.ts';
import { node, objectOf, said, verdictOn, webNamespace } from './hand-written.ts';

const host = node(1, { cidrs: ['172.20.0.2/24'] });
const secondary = [host, egressIP('web', { '172.20.0.50': 'n1' })];
const onPrimary = egressIP('web', { '192.0.2.50': 'n1' });

const operator = (ipForwarding?: string): object =>
  objectOf('operator.openshift.io/v1', 'Network', 'cluster', {
    spec: { defaultNetwork: { ovnKubernetesConfig: { gatewayConfig: { ipForwarding } } } },
  });

function nmstate(route: object, ipv4: object = {}, others: readonly object[] = []): object {
  const address = [{ ip: '172.20.0.2', 'prefix-length': 24 }];
  const interfaces = [{ name: 'eth1', ipv4: { address, ...ipv4 } }, ...others];
  const usual = {
    destination: '0.0.0.0/0',
    'next-hop-interface': 'eth1',
    'next-hop-address': '172.20.0.1',
    'table-id': 254,
  };
  const currentState = { interfaces, routes: { running: [{ ...usual, ...route }] } };
  return objectOf('nmstate.io/v1beta1', 'NodeNetworkState', 'n1', { status: { currentState } });
}

const verdictWith = (...objects: object[]): Promise<string> =>
  verdictOn([...secondary, ...objects]);

describe('an egress IP in a secondary host network', () => {
  it('needs forwarding', async () => {
    assert.equal(await verdictWith(operator()), '3 ForwardingOff');
    assert.equal(await verdictWith(nmstate({}, { forwarding: false })), '3 ForwardingOff');
    assert.equal(await verdictWith(), '3');
    assert.equal(await verdictWith(operator('Global')), '3');
    assert.equal(await verdictWith(operator(), nmstate({}, { forwarding: true })), '3');
    assert.equal(await verdictOn([host, onPrimary, operator()]), '3');
  });

  it('is not told to forward IPv6 on one interface', async () => {
    const objects = [node(1, { cidrs: ['fd20::2/64'] }), egressIP('web', { 'fd20::50': 'n1' })];
    const { out } = await said([...objects, operator()], 'status');
    assert.match(out, /To do: set gatewayConfig.ipForwarding to Global/);
  });

  it('has the warning in each answer about it', async () => {
    const pod = objectOf('v1', 'Pod', 'a', { spec: { nodeName: 'n1' } }, { namespace: 'web' });
    const objects = [...secondary, operator('Restricted'), webNamespace, pod];
    for (const line of ['status', 'why web', 'why node/n1', 'why ns/web', 'why pod/web/a'])
      assert.match((await said(objects, line)).out, /ipForwarding of OpenShift is not/, line);
  });

  it('needs a gateway of its family, in the table of its interface', async () => {
    const useless = [
      { 'table-id': 100 },
      { 'next-hop-interface': 'br-ex' },
      { 'next-hop-address': '0.0.0.0' },
      { destination: '::/0', 'next-hop-address': 'fe80::1' },
    ];
    for (const route of useless) assert.equal(await verdictWith(nmstate(route)), '3 NoGateway');
    const vrf = { name: 'red', vrf: { port: ['eth1'], 'route-table-id': 100 } };
    assert.equal(await verdictWith(nmstate({ 'table-id': 100 }, {}, [vrf])), '3');
    assert.equal(await verdictWith(nmstate({ destination: '10.0.0.0/8' })), '3');
  });
});

describe('a plan for the first address in a secondary host network', () => {
  const gate = (objects: readonly object[], change: string) =>
    said([webNamespace, ...objects], `plan --fail-on warning -o json ${change}`);
  const moveTo = (address: string, objects: readonly object[]) =>
    withDump([egressIP('web', { [address]: '' })], (file) =>
      gate([host, onPrimary, ...objects], `-f ${file}`),
    );
  const verdictOf = ({ code, out }: { code: number; out: string }) =>
    [code, ...JSON.parse(out).problems.map(({ reason }: { reason: string }) => reason)].join(' ');

  it('has the warnings that status has afterwards', async () => {
    assert.equal(verdictOf(await moveTo('172.20.0.50', [operator()])), '2 ForwardingOff');
    const withoutGateway = nmstate({ 'table-id': 100 });
    assert.equal(verdictOf(await moveTo('172.20.0.50', [withoutGateway])), '2 NoGateway');
    assert.equal(verdictOf(await moveTo('172.20.0.50', [operator('Global'), nmstate({})])), '0');
  });

  it('has them if a label gives the address its node', async () => {
    const unlabelled = JSON.parse(JSON.stringify(host).replace('egress-assignable', 'other'));
    const objects = [unlabelled, egressIP('web', { '172.20.0.50': '' }), operator()];
    const answer = await gate(objects, '--label n1 k8s.ovn.org/egress-assignable=');
    assert.equal(verdictOf(answer), '2 ForwardingOff');
  });

  it('names the kinds that the files lack, but only if it needs them', async () => {
    const { err } = await moveTo('172.20.0.50', []);
    assert.match(err, /not checked: the settings of nodes, .* networks, nodenetworkstates/);
    const primary = await moveTo('192.0.2.51', []);
    assert.equal(verdictOf(primary), '0');
    assert.doesNotMatch(primary.err, /nodenetworkstates/);
  });
});

describe('a node that reports an egress IP as its own address', () => {
  it('is named, whichever node has the egress IP', async () => {
    const cidrs = ['192.0.2.50/32'];
    const own = await said([node(1, { cidrs }), onPrimary], 'why web');
    assert.match(own.out, /n1 reports 192.0.2.50 as its own/);
    const other = await said([host, node(2, { cidrs }), onPrimary], 'status');
    assert.match(other.out, /n2 reports 192.0.2.50 as its own/);
  });

  it('may list it after its first InternalIP', async () => {
    const internal = ['192.0.2.1', '192.0.2.50'];
    assert.equal(await verdictOn([node(1, { internal }), onPrimary]), '3');
    const swapped = node(1, { internal: internal.toReversed() });
    assert.equal(await verdictOn([swapped, onPrimary]), '3 ReportedAsNodeAddress');
  });
});
