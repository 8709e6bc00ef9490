/** `commonLabels` and `commonAnnotations`, in a cluster that admits no object without them. */
import assert from 'node:assert/strict';
import { claimObject, rangeObject, untilClaim } from '../../dev/cluster/claim-objects.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../dev/cluster/bgp-system.ts';
import { assignable, egressIPs, nodeObject } from '../../dev/cluster/objects.ts';
import { helm3, type Values } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { steps } from '../hooks.ts';
import { bundle, type Installed, openInstalled, trial } from './installed.ts';

const NATS = '/apis/apps/v1/namespaces/sluice/statefulsets/sluice-nats';
const APPLY = 'application/apply-patch+yaml';
const PUBLISHER = 'system:serviceaccount:sluice:sluice-publisher';
const common = {
  labels: { 'example.com/owner': 'network' },
  annotations: { 'example.com/note': 'costs "$(HOME)", ask Zoë' },
};
const values = {
  'claims.enabled': true,
  'nats.storage.persistent': true,
  commonLabels: { ...common.labels, 'k8s.ovn.org/team': 'network' },
  commonAnnotations: common.annotations,
};

const admission = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'owner' } };
const everyKind = { apiGroups: ['*'], apiVersions: ['*'], resources: ['*'] };
const rule = {
  ...admission,
  kind: 'ValidatingAdmissionPolicy',
  spec: {
    matchConstraints: { resourceRules: [{ ...everyKind, operations: ['CREATE'] }] },
    matchConditions: [{ name: 'who', expression: `request.userInfo.username == '${PUBLISHER}'` }],
    validations: [
      { expression: "'example.com/owner' in object.metadata.?labels.orValue({})" },
      { expression: "'example.com/note' in object.metadata.?annotations.orValue({})" },
    ],
  },
};
const binding = {
  ...admission,
  kind: 'ValidatingAdmissionPolicyBinding',
  spec: { policyName: 'owner', validationActions: ['Deny'] },
};

describe('where each new object needs a label and an annotation', function () {
  steps();
  let installed: Installed;
  let system: BgpSystem;
  let programs = '';

  before(async () => {
    programs = temporaryFolder();
    const bundling = bundle(programs);
    installed = await openInstalled({ platform: 'all' });
    system = new BgpSystem(installed.plane);
    const { api } = installed.plane;
    for (const object of [rule, binding]) await api.apply(object);
    const { status, err } = await installed.upgrade(values);
    assert.equal(status, 0, err);
    await Promise.all([system.startDoubles(undefined, true, true), bundling]);
    await Promise.all([untilPoliciesApply(api), installed.startNats()]);
    await installed.startComponents(programs);
    await installed.ready();
  });

  after(async () => {
    await installed?.removePods();
    await system?.stop();
    removeFolder(programs);
  });

  it('a claim gets its address, and its Events are recorded', async () => {
    const { api } = installed.plane;
    const labels = { [assignable]: '', 'kubernetes.io/hostname': 'egress-1' };
    await api.apply(nodeObject('egress-1', 201, { labels }));
    await api.apply(rangeObject('dmz', ['10.0.8.1-9']));
    const claim = claimObject('default', 'web', { range: 'dmz' });
    await api.apply(claim);
    assert.deepEqual(await untilClaim(api, claim), ['10.0.8.1']);
    const { metadata } = await api.get(`${egressIPs}/claim.default.web`);
    assert.partialDeepStrictEqual(metadata, common);
    await eventually('an Event about it is recorded', async () => {
      const about = 'fieldSelector=involvedObject.name%3Dclaim.default.web';
      return (await api.get(`/api/v1/events?${about}`)).items.length > 0;
    });
  });

  it('a routing becomes Ready', async () => {
    await system.create(namespace('app-prod', 'prod'));
    await system.create(config());
    await system.create(routing('cudn1', 'prod', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'cudn1', 'Ready');
    for (const plural of ['clusteruserdefinednetworks', 'routeadvertisements'] as const) {
      const [name = ''] = system.names(plural);
      assert.partialDeepStrictEqual(system.get(plural, name).metadata, common);
    }
  });

  /** Applies the StatefulSet as Argo CD does, which cannot look at the cluster. */
  async function handOver(given: Values): Promise<void> {
    const all = await (await helm3()).objects({ ...trial, ...given });
    const set = all.one('StatefulSet', 'sluice-nats');
    const path = `${NATS}?dryRun=All&fieldManager=argocd-controller&force=true`;
    const { status, body } = await installed.plane.api.call('PATCH', path, set, APPLY);
    assert.equal(status, 200, body?.message);
  }

  it('the release can be handed to a tool that only renders it', () => handOver(values));

  it('volumes with both, as of 0.16.0, block neither an upgrade nor a handover', async () => {
    const { api } = installed.plane;
    const own = {
      'nats.storage.labels': common.labels,
      'nats.storage.annotations': common.annotations,
    };
    await api.delete(NATS);
    for (const more of [own, { commonLabels: { a: 'b' } }]) {
      const { status, err } = await installed.upgrade({ ...values, ...more });
      assert.equal(status, 0, err);
    }
    const { metadata, spec } = await api.get(NATS);
    assert.equal(metadata.labels.a, 'b');
    assert.partialDeepStrictEqual(spec.volumeClaimTemplates[0].metadata, common);
    await handOver({ ...values, ...own });
  });
});
