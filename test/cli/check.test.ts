/** `sluice check`: what it finds in a cluster, line by line. */
import assert from 'node:assert/strict';
import { bgpFinding, clusterFindings, probeFinding } from '../../analysis/check.ts';
import type { KubeAnswer } from '../../core/ports.ts';

const publisher = 'system:serviceaccount:sluice:sluice-publisher';
const crd = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/egressips.k8s.ovn.org';
const policy =
  '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/' +
  'egressip-mark-annotation-validation';
const manager = '/apis/apps/v1/namespaces/ovn-kubernetes/deployments/ovnkube-control-plane';

const answer = (status: number, body: unknown, message = ''): KubeAnswer => {
  return { status, body, message, retryAfterMs: 0 };
};

const crdWith = (fields: object): KubeAnswer => {
  const openAPIV3Schema = { properties: { spec: { properties: fields } } };
  return answer(200, { spec: { versions: [{ served: true, schema: { openAPIV3Schema } }] } });
};

const node = { metadata: { annotations: { 'k8s.ovn.org/host-cidrs': '[]' } } };

const good: readonly (readonly [string, KubeAnswer])[] = [
  ['/version', answer(200, { gitVersion: 'v1.36.3' })],
  ['/api/v1/nodes?limit=500', answer(200, { items: [node] })],
  [crd, crdWith({ egressNodeSelector: {} })],
  [policy, answer(200, { expression: `user == '${publisher}'` })],
];

/** The states by check, after some answers are replaced. */
const statesWith = (...others: readonly (readonly [string, KubeAnswer])[]): string => {
  const found = clusterFindings(new Map([...good, ...others]), publisher, Date.now());
  const bad = found.filter(({ state }) => state !== 'ok');
  return bad.map(({ check, state }) => `${check}: ${state}`).join();
};

describe('sluice check', () => {
  it('finds nothing in a cluster that has everything', () => {
    assert.equal(statesWith(), '');
  });

  it('finds an old version, a CRD without the selector, and another controller', () => {
    const old = answer(200, { gitVersion: 'v1.29.1' });
    assert.equal(statesWith(['/version', old]), 'Kubernetes version: problem');
    assert.equal(statesWith([crd, crdWith({})]), 'CRD of EgressIP: problem');
    assert.equal(statesWith([crd, answer(404, {})]), 'CRD of EgressIP: problem');
    const running = answer(200, { spec: { replicas: 2 }, status: { replicas: 2 } });
    assert.equal(statesWith([manager, running]), 'other EgressIP controllers: problem');
  });

  it('finds a policy that stops the publisher, and nodes without OVN-Kubernetes', () => {
    const upstream = answer(200, { expression: 'ovnkube-cluster-manager' });
    assert.equal(statesWith([policy, upstream]), 'admission policy for marks: problem');
    assert.equal(statesWith([policy, answer(404, {})]), 'admission policy for marks: problem');
    const bare = answer(200, { items: [{ metadata: {} }] });
    assert.equal(statesWith(['/api/v1/nodes?limit=500', bare]), 'nodes of OVN-Kubernetes: problem');
  });

  it('does not call something fine that it may not read', () => {
    const refused = answer(403, {}, 'forbidden');
    assert.equal(statesWith([crd, refused]), 'CRD of EgressIP: unknown');
    assert.equal(statesWith([manager, refused]), 'other EgressIP controllers: unknown');
    assert.equal(statesWith([manager, answer(500, {})]), 'other EgressIP controllers: unknown');
  });

  it('names a CRD of BGP routing that is missing', () => {
    const served = answer(200, { resources: [{ name: 'cudnbgpconfigs' }] });
    const found = bgpFinding(new Map([['/apis/networking.openshift.io/v1alpha1', served]]));
    assert.deepEqual([found.state, found.detail], ['problem', 'not installed: cudnbgproutings']);
  });

  it('calls the health ports fine only if nodes answer', () => {
    const kind = 'ReachabilityObserved';
    const probed = { kind, name: 'worker-1', uid: '1', reachable: true, because: '' } as const;
    const isolated = { kind: 'ProberObserved', isolated: true, because: '' } as const;
    assert.equal(probeFinding([probed]).state, 'ok');
    assert.equal(probeFinding([]).state, 'unknown');
    assert.equal(probeFinding([{ ...probed, reachable: false }]).state, 'problem');
    assert.equal(probeFinding([probed, isolated]).state, 'problem');
    assert.match(probeFinding([{ ...probed, hostSilent: true }]).advice, /host port of worker-1/);
  });
});
