/** `sluice check` names the objects that the webhook of frr-k8s refuses beside Sluice's sources. */
import assert from 'node:assert/strict';
import { localAsnFindings } from '../../cli/check/local-asn.ts';

const HOSTNAME = 'kubernetes.io/hostname';
const node = (name: string, more = {}) => ({
  metadata: { name, labels: { [HOSTNAME]: name, ...more } },
});
const on = (host: string) => ({ matchLabels: { [HOSTNAME]: host } });

const configuration = (namespace: string, name: string, nodeSelector: object, asn?: number) => ({
  metadata: { namespace, name },
  spec: { nodeSelector, bgp: { routers: asn === undefined ? [] : [{ asn }] } },
});
const source = configuration(
  'kube-public',
  'cudn-bgp-no-nat-65001',
  { matchExpressions: [{ key: 'sluice.dev/no-nat', operator: 'NotIn', values: ['false'] }] },
  65_001,
);
const peer = (spec: object) => ({ metadata: { namespace: 'metallb', name: 'tor' }, spec });

async function findingIn(frrconfigurations: object[], bgppeers: object[] = []) {
  const nodes = [node('a1'), node('c1'), node('out', { 'sluice.dev/no-nat': 'false' })];
  const lists: Record<string, object[]> = { frrconfigurations, bgppeers, nodes };
  const [finding] = await localAsnFindings(async (path) => {
    const items = lists[/(\w+)\?/.exec(path)?.[1] ?? ''];
    return { status: 200, message: '', body: { items }, retryAfterMs: 0 };
  });
  return finding;
}

describe('the local ASN in sluice check', () => {
  it('is not judged without the sources, as before OVN-Kubernetes 1.5', async () => {
    assert.equal(await findingIn([], [peer({ myASN: 64_700 })]), undefined);
  });

  it('names a peer of MetalLB with another ASN, and its nodes', async () => {
    const finding = await findingIn([source], [peer({ myASN: 64_700 })]);
    assert.equal(finding?.state, 'warning');
    assert.match(finding.detail, /^BGPPeer metallb\/tor wants ASN 64700 on a1, c1, where/);
    assert.match(finding.advice, /sluice\.dev\/no-nat=false/);
  });

  it('leaves out the nodes on which MetalLB does not run', async () => {
    const speaker = configuration('frr', 'metallb-c1', on('c1'));
    const finding = await findingIn([source, speaker], [peer({ myASN: 64_700 })]);
    assert.match(finding?.detail ?? '', /wants ASN 64700 on c1, where/);
  });

  it('names an FRRConfiguration in a namespace that Sluice does not watch', async () => {
    const finding = await findingIn([source, configuration('lab', 'old', on('c1'), 64_700)]);
    assert.match(finding?.detail ?? '', /^FRRConfiguration lab\/old wants ASN 64700 on c1/);
  });

  it('is ok with the same ASN, another VRF, or a node that opts out', async () => {
    const specs = [
      { myASN: 65_001 },
      { myASN: 64_700, vrf: 'red' },
      { myASN: 64_700, nodeSelectors: [on('out')] },
    ];
    assert.equal((await findingIn([source], specs.map(peer)))?.state, 'ok');
  });
});
