/** The gate fails exactly if the next tool removes a field that another one has written. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { property } from '../../../core/json.ts';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { pathOf } from '../../../dev/controlplane/api.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { toolAtHand } from '../../../dev/controlplane/tools.ts';
import type { Manifest } from '../advice/site.ts';
import { type Apply, appliersOn } from './appliers.ts';
import { FLUX_POLICY, FLUX_RECONCILE, installFlux } from './flux.ts';
import { namespaceObject, tenantEgressIP } from './tenants.ts';

let plane: ControlPlane;
let subjects: number = 0;

const { written, kubectl, byHand, withKubectl, withHelm, withFlux, plansWithoutLog } = appliersOn(
  () => plane,
);

/** An object with a field that traffic depends on, and its file without that field. */
interface Subject {
  readonly name: string;
  readonly full: Manifest;
  readonly bare: Manifest;
  readonly field: readonly string[];
  /** The gate's exit code if the field goes. */
  readonly code: number;
}

type MakeSubject = (name: string, address: string) => Promise<Subject>;

async function assign(egressIP: Manifest, node: string): Promise<void> {
  const items = [{ egressIP: egressIP.spec.egressIPs[0], node }];
  await plane.api.patch(pathOf(egressIP), { status: { items } });
}

async function addEgressIP(egressIP: Manifest, node: string = 'main'): Promise<void> {
  await plane.api.apply(egressIP);
  await assign(egressIP, node);
}

const withSpec = (object: Manifest, spec: object): Manifest => ({
  ...object,
  spec: { ...object.spec, ...spec },
});

const readyNode = (name: string, number: number, labels: Record<string, string>): Manifest => ({
  ...nodeObject(name, number, { labels }),
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
});

const namespaceLabel =
  (key: string): MakeSubject =>
  async (name, address) => {
    const namespaceSelector = { matchLabels: { [key]: name } };
    await addEgressIP(withSpec(tenantEgressIP(name, address, name), { namespaceSelector }));
    const bare = namespaceObject(name, { cost: 'a' });
    const full = namespaceObject(name, { cost: 'a', [key]: name });
    return { name, full, bare, field: ['metadata', 'labels', key], code: 2 };
  };

const kinds = {
  'the label of a namespace': namespaceLabel('tenant'),
  'the label of a node': async (name, address) => {
    const egressNodeSelector = { matchLabels: { pool: name } };
    await addEgressIP(withSpec(tenantEgressIP(name, address, name), { egressNodeSelector }), name);
    const bare = readyNode(name, 10 + subjects, {});
    const full = readyNode(name, 10 + subjects, { pool: name });
    return { name, full, bare, field: ['metadata', 'labels', 'pool'], code: 2 };
  },
  'the key of a selector': async (name, address) => {
    await plane.api.apply(namespaceObject(name, { tenant: name }));
    const full = tenantEgressIP(name, address, name);
    const bare = withSpec(full, { namespaceSelector: { matchLabels: {} } });
    return { name, full, bare, field: ['spec', 'namespaceSelector', 'matchLabels'], code: 2 };
  },
  'a field of hand-written BGP': async (name) => {
    const bare = {
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'RouteAdvertisements',
      metadata: { name },
      spec: {
        advertisements: ['PodNetwork'],
        networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }],
        nodeSelector: {},
        frrConfigurationSelector: {},
      },
    };
    const full = withSpec(bare, { targetVRF: 'auto' });
    return { name, full, bare, field: ['spec', 'targetVRF'], code: 3 };
  },
} satisfies Record<string, MakeSubject>;

/** How the object came to have the field. */
type Past = (subject: Subject) => Promise<unknown>;

const whole =
  (apply: Apply): Past =>
  ({ name, full }) =>
    apply([full], name);

/** A client adds the field after `apply` has made the object. */
const patched =
  (apply: Apply, manager: string = 'kubectl-patch'): Past =>
  async ({ name, full, bare, field }) => {
    await apply([bare], name);
    const value = property(full, ...field);
    const patch = field.reduceRight((inner, key) => ({ [key]: inner }), value);
    await plane.api.patch(`${pathOf(full)}?fieldManager=${manager}`, patch);
  };

const annotated = (object: Manifest, annotations: object): Manifest => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...annotations } },
});

const withPolicy = (policy: string) => (object: Manifest) =>
  annotated(object, { [FLUX_POLICY]: policy });

const merging: Apply = (objects, name) => withFlux(objects.map(withPolicy('Merge')), name);

/** A missing object is created first. Each call changes it, so that the manager has an entry. */
const replacing =
  (manager: string): Apply =>
  async (objects, name) => {
    const [object] = objects;
    const { status } = await plane.api.call('GET', pathOf(object));
    if (status === 404) await byHand(objects, name);
    const file = written('replaced.yaml', [annotated(object, { revision: String(status) })]);
    await kubectl('replace', `--field-manager=${manager}`, '-f', file);
  };

interface Case {
  readonly past: Past;
  readonly next: Apply;
  /** What the file has beside the object. */
  readonly edit?: (bare: Manifest) => Manifest;
  /** What the gate reads in place of the object. */
  readonly input?: (file: Manifest) => Manifest;
  readonly goes: boolean;
  /** The gate cannot know that `next` is the next tool. */
  readonly isDoubt?: boolean;
}

async function assertAgrees(make: MakeSubject, given: Case): Promise<void> {
  const { past, next, edit = (bare) => bare, input = (file) => file } = given;
  subjects += 1;
  const subject = await make(`s${subjects}`, `10.0.1.${subjects}`);
  const { name, full, field, code } = subject;
  await past(subject);
  if (full.kind === 'EgressIP') await assign(full, 'main');
  const file = edit(subject.bare);
  const gate = { flags: ['--fail-on', 'problem'], kinds: 'routeadvertisements' };
  const plans = await plansWithoutLog([input(file)], gate);

  await next([file], name);

  const live = await plane.api.get(pathOf(full));
  // The next case must not meet an EgressIP that selects every namespace, or more BGP.
  if (full.kind !== 'Namespace') await plane.api.delete(pathOf(full));
  await plane.api.call('DELETE', pathOf(tenantEgressIP(name, '', name)));
  const isGone = !isDeepStrictEqual(property(live, ...field), property(full, ...field));
  assert.equal(isGone, given.goes, 'what the cluster did');
  for (const plan of plans) {
    const notes = String(plan.notes);
    assert.equal(plan.code, isGone ? code : 0, JSON.stringify(plan));
    assert.equal(/whether Flux adopts/.test(notes), given.isDoubt === true && code === 2, notes);
    assert.doesNotMatch(notes, /--show-managed-fields|kubeconfig/);
  }
}

function itAgrees(title: string, given: Case, only?: keyof typeof kinds): void {
  for (const [kind, make] of Object.entries(kinds))
    if (only === undefined || only === kind)
      it(`${kind} ${given.goes ? 'goes' : 'stays'} ${title}`, () => assertAgrees(make, given));
}

const LABEL = 'the label of a namespace';

/** Argo CD applies the namespace of such an Application on the server. */
const withArgo: Apply = withKubectl('--server-side', '--field-manager=argocd-controller');

function asBuiltByFlux({ metadata: { name, labels } }: Manifest): Manifest {
  return namespaceObject(name, { ...labels, 'kustomize.toolkit.fluxcd.io/name': name });
}

function applicationOf({ metadata: { name, labels } }: Manifest): Manifest {
  const syncOptions = ['CreateNamespace=true'];
  const syncPolicy = { syncOptions, managedNamespaceMetadata: { labels } };
  const spec = { destination: { namespace: name }, syncPolicy };
  return { apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { name }, spec };
}

describe('plan --fail-on and a field that the file omits', function () {
  before(async () => {
    plane = await startControlPlane({ nats: false, platform: 'all' });
    await plane.api.apply(readyNode('main', 1, { [assignable]: '' }));
    await addEgressIP(tenantEgressIP('other', '10.0.2.1', 'other'));
  });
  after(() => plane?.stop());

  describe('without Flux', () => {
    const next = withKubectl();
    itAgrees('in a first kubectl apply', { past: whole(byHand), next, goes: false }, LABEL);
    itAgrees('if it was set by hand', { past: patched(next), next, goes: false });

    const replace = replacing('kubectl-replace');
    itAgrees('in kubectl replace', { past: patched(replace), next: replace, goes: true });
    const argo = replacing('argocd-controller');
    itAgrees('if Argo CD replaces', { past: whole(argo), next: argo, goes: true }, LABEL);

    for (const helm of ['Helm 3', ...(toolAtHand('helm4') === undefined ? [] : ['Helm 4'])])
      it(`the label from --create-namespace stays: ${helm}`, () => {
        const past: Past = ({ name }) =>
          withHelm(helm, '--create-namespace', '--namespace', name)([], name);
        return assertAgrees(namespaceLabel('name'), { past, next, goes: false });
      });
  });

  describe('with Flux', () => {
    before(() => installFlux(plane));
    const next = withFlux;

    const adopts = { next, goes: true, isDoubt: true };
    itAgrees('if Flux adopts an object made by hand', { ...adopts, past: whole(byHand) });
    itAgrees('if Flux adopts it from kubectl apply', { ...adopts, past: patched(withKubectl()) });
    itAgrees('if Flux has applied it', { past: whole(withFlux), next, goes: true });
    itAgrees('if kubectl has set it beside Flux', { past: patched(withFlux), next, goes: true });

    const byController = patched(withFlux, 'tenant-operator');
    itAgrees('if a controller has set it', { past: byController, next, goes: false }, LABEL);

    const merges = { next, edit: withPolicy('Merge'), goes: false };
    itAgrees('with Merge', { ...merges, past: patched(merging) }, LABEL);
    itAgrees('with Merge', { ...merges, past: patched(merging) }, 'a field of hand-written BGP');
    itAgrees('if Flux adopts with Merge', { ...merges, past: whole(byHand) }, LABEL);
    const replaced = { ...merges, past: whole(byHand), goes: true };
    itAgrees('in spite of Merge', replaced, 'the key of a selector');
    itAgrees('if the file drops Merge', { past: patched(merging), next, goes: true }, LABEL);

    const protectedByHand: Past = async (subject) => {
      await patched(withFlux)(subject);
      await kubectl('label', 'namespace', subject.name, `${FLUX_POLICY}=merge`);
    };
    itAgrees('if Merge was set by hand', { past: protectedByHand, next, goes: false }, LABEL);

    const skips = { past: whole(withFlux), next, goes: false };
    for (const policy of ['IfNotPresent', 'Ignore'])
      itAgrees(`with ${policy}`, { ...skips, edit: withPolicy(policy) }, LABEL);
    const disabled = (bare: Manifest) => annotated(bare, { [FLUX_RECONCILE]: 'disabled' });
    itAgrees('if reconciling is disabled', { ...skips, edit: disabled }, LABEL);

    const fromArgo = { past: patched(withArgo), next, input: asBuiltByFlux, goes: true };
    itAgrees('if flux build shows that Flux adopts it from Argo CD', fromArgo, LABEL);

    it('advises no other source if the server has no managed fields', async () => {
      const { full, bare } = await kinds[LABEL]('cleared', '10.0.2.2');
      await plane.api.apply(full);
      await plane.api.patch(pathOf(full), { metadata: { managedFields: [{}] } });
      const [direct] = await plansWithoutLog([bare]);
      assert.equal(direct.code, 2);
      assert.match(String(direct.notes), /Write what must stay into the file(?!, or)/);
    });

    const helm = withHelm('Helm 3');
    itAgrees('beside Helm', { past: patched(helm), next: helm, goes: false }, LABEL);

    const managed = { next: withArgo, input: applicationOf };
    itAgrees('with its Application', { ...managed, past: whole(withArgo), goes: true }, LABEL);
    itAgrees('beside an Application', { ...managed, past: patched(withArgo), goes: false }, LABEL);
    itAgrees('if an Application adopts', { ...managed, past: whole(byHand), goes: false }, LABEL);
  });
});
