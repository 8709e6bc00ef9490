/** What the publisher checks before its first write. */
import assert from 'node:assert/strict';
import type { KubeAnswer } from '../../../core/ports.ts';
import {
  builtInOf,
  evidence,
  evidencePaths,
  objectionsOf,
} from '../../../services/publisher/report/objections.ts';
import {
  infrastructurePath,
  poolsPaths,
  poolsRefusals,
  takeOverRefusals,
} from '../../../services/publisher/report/refusals.ts';

const nowMs = Date.parse('2026-12-17T12:00:00Z');
const answer = (status: number, body?: unknown): KubeAnswer => {
  return { status, body, message: '', retryAfterMs: 0 };
};
const [upstream, openshift] = evidence.managers;
assert.ok(upstream && openshift);

const crd = (properties: object, spec: object = {}): unknown => ({
  spec: {
    versions: [
      {
        served: true,
        schema: { openAPIV3Schema: { properties: { spec: { properties, ...spec } } } },
      },
    ],
  },
});

interface Rollout {
  readonly replicas?: number;
  readonly running?: number;
  readonly updated?: number;
}

const deployment = (container: object, { replicas = 2, ...rollout }: Rollout = {}): unknown => {
  const { running = replicas, updated = running } = rollout;
  return {
    metadata: { generation: 4 },
    spec: { replicas, template: { spec: { containers: [{ name: 'proxy' }, container] } } },
    status: { replicas: running, updatedReplicas: updated, observedGeneration: 4 },
  };
};
const variable = (value: string): object => ({ env: [{ name: 'OVN_EGRESSIP_ENABLE', value }] });
const script = (flag: string): object => ({ command: ['bash', '-c', `ovnkube ${flag} \\\n --x`] });
/** As on OpenShift: the control plane reads a file of a ConfigMap. */
const configured = (
  flag: string,
  file: string,
  name = 'ovnkube-config',
): Record<string, unknown> => {
  const container = {
    ...script(`--config-file=/run/ovnkube-config/ovnkube.conf ${flag}`),
    volumeMounts: [{ name: 'config', mountPath: '/run/ovnkube-config/' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'config', configMap: { name } }] };
  const configMaps = `/api/v1/namespaces/${openshift.namespace}/configmaps`;
  return {
    [openshift.deployment]: { spec: { template: { spec: pod } } },
    [`${configMaps}/ovnkube-config`]: { data: { 'ovnkube.conf': 'enable-egress-ip=true' } },
    [`${configMaps}/${name}`]: { data: { 'ovnkube.conf': `[ovnkubernetesfeature]\n${file}\n` } },
  };
};
const lease = (renewTime: string): unknown => ({ spec: { renewTime } });

const objections = (found: Readonly<Record<string, unknown>>, status = 200): readonly string[] => {
  const answers = evidencePaths.map((path) => {
    return [path, path in found ? answer(status, found[path]) : answer(404)] as const;
  });
  return objectionsOf(new Map(answers), nowMs).map(({ text }) => text);
};

/** What the cluster has, and the objection against writing, if any. */
const cases: Readonly<Record<string, readonly [Readonly<Record<string, unknown>>, RegExp?]>> = {
  'an empty cluster': [{}],
  'a cluster manager that assigns egress IPs': [
    { [upstream.deployment]: deployment(variable('true')) },
    /^Deployment ovn-kubernetes\/ovnkube-control-plane also assigns egress IPs$/,
  ],
  'one on OpenShift': [
    { [openshift.deployment]: deployment(script('--enable-egress-ip=true')) },
    /^Deployment openshift-ovn-kubernetes\/ovnkube-control-plane also assigns/,
  ],
  'one that does not say it': [{ [upstream.deployment]: deployment({}) }, /assigns egress IPs/],
  'one whose egress IPs are switched off, with a fresh lease': [
    {
      [upstream.deployment]: deployment(variable('false')),
      [upstream.lease]: lease('2026-12-17T11:59:50Z'),
    },
  ],
  'one on OpenShift whose egress IPs are switched off': [
    { [openshift.deployment]: deployment(script('--enable-egress-ip=false')) },
  ],
  'one whose flag is off, while its file is on': [
    configured('--enable-egress-ip=false', 'enable-egress-ip=true'),
    /assigns/,
  ],
  'one whose file is off, while its flag is on': [
    configured('--enable-egress-ip', 'enable-egress-ip = false'),
    /assigns/,
  ],
  'one whose file has the setting without a value': [configured('', 'enable-egress-ip'), /assigns/],
  'one whose flag is off, and whose file is silent': [
    configured('--enable-egress-ip=false', '# enable-egress-ip=true\nenable-egress-qos=true'),
  ],
  'one with a file of its own that is off': [
    configured('', 'enable-egress-ip=false', 'ovnkube-control-plane-config'),
  ],
  'one with a file that the publisher cannot read': [
    configured('--enable-egress-ip=false', 'enable-egress-ip=false', 'other'),
    /assigns/,
  ],
  'one whose variable comes from elsewhere': [
    {
      [upstream.deployment]: deployment({ env: [{ name: 'OVN_EGRESSIP_ENABLE', valueFrom: {} }] }),
    },
    /assigns/,
  ],
  'one whose old pods still run': [
    { [upstream.deployment]: deployment(variable('false'), { updated: 1 }) },
    /is still being rolled out$/,
  ],
  'one without replicas': [
    { [upstream.deployment]: deployment(variable('true'), { replicas: 0 }) },
  ],
  'one whose last pod still runs': [
    { [upstream.deployment]: deployment(variable('true'), { replicas: 0, running: 1 }) },
    /assigns/,
  ],
  'the lease of one that runs elsewhere': [
    { [openshift.lease]: lease('2026-12-17T11:58:30Z') },
    /holds the Lease openshift-ovn-kubernetes\/ovn-kubernetes-master$/,
  ],
  'the lease of one that stopped an hour ago': [
    { [openshift.lease]: lease('2026-12-17T11:00:00Z') },
  ],
  'a lease without a time': [{ [openshift.lease]: { spec: {} } }],
  'a CRD with the selector': [{ [evidence.crd]: crd({ egressNodeSelector: {} }) }],
  'a CRD without the selector': [
    { [evidence.crd]: crd({ egressIPs: {} }) },
    /^the CRD of EgressIP has no egressNodeSelector/,
  ],
  'a CRD that keeps every field': [
    { [evidence.crd]: crd({}, { 'x-kubernetes-preserve-unknown-fields': true }) },
  ],
};

describe('before its first write, the publisher', () => {
  for (const [name, [found, objection]] of Object.entries(cases))
    it(`${objection === undefined ? 'accepts' : 'objects to'} ${name}`, () => {
      const all = objections(found);
      assert.equal(all.length, objection === undefined ? 0 : 1, all.join());
      if (objection !== undefined) assert.match(all[0] ?? '', objection);
    });

  it('tells an old CRD by its kind', () => {
    const found = objectionsOf(new Map([[evidence.crd, answer(200, crd({}))]]), nowMs);
    assert.deepEqual(
      found.map(({ kind }) => kind),
      ['old-crd'],
    );
  });

  it('objects if it may not read the evidence', () => {
    const [first = ''] = objections({ [upstream.deployment]: undefined }, 403);
    assert.match(first, /^not allowed to read \/apis\/apps/);
  });
});

describe('the publisher refuses', () => {
  const cluster = (status: object, paths: readonly string[] = []): Map<string, KubeAnswer> =>
    new Map([
      ...paths.map((path) => [path, answer(200, {})] as const),
      [infrastructurePath, answer(200, { status })],
    ]);

  it('a takeover with a hosted control plane', () => {
    assert.match(takeOverRefusals(cluster({ controlPlaneTopology: 'External' })).join(), /hosted/);
    assert.deepEqual(takeOverRefusals(cluster({ controlPlaneTopology: 'HighlyAvailable' })), []);
  });

  it('pools on a cloud, and without the policy or its binding', () => {
    const beta = poolsPaths.filter((path) => path.includes('/v1beta1/'));
    const metal = { platformStatus: { type: 'BareMetal' } };
    assert.deepEqual(poolsRefusals(cluster(metal, beta), ''), []);
    assert.match(poolsRefusals(cluster(metal, beta), 'GCP').join(), /^on GCP both/);
    assert.match(poolsRefusals(cluster({ platform: 'AWS' }, beta), '').join(), /^on AWS both/);
    assert.deepEqual(poolsRefusals(cluster(metal, beta.slice(0, 1)), ''), [
      'the MutatingAdmissionPolicyBinding sluice-keeps-status is missing',
    ]);
  });
});

describe('the cluster manager on OpenShift', () => {
  it("is down, whatever a tenant runs in a project with upstream's name", () => {
    const found = (body: object) => ({ status: 200, body, message: '', retryAfterMs: 0 });
    const renewed = (ms: number) =>
      found({ spec: { renewTime: new Date(ms).toISOString(), leaseDurationSeconds: 137 } });
    const all = new Map([
      [upstream?.lease ?? '', renewed(1e6)],
      [openshift?.lease ?? '', renewed(0)],
    ]);
    assert.equal(builtInOf(all, 1e6), 'runs');
    all.set(infrastructurePath, found({}));
    assert.deepEqual([builtInOf(all, 1e6), objectionsOf(all, 1e6)], ['down', []]);
  });
});
