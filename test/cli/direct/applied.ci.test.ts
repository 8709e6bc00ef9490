/** From a dump, `plan` knows which fields the next apply removes, or says that it does not. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_APPLIED } from '../../../core/annotations.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { advertisements } from './fabric.ts';
import { frrObject, node, objectOf, said } from './hand-written.ts';

const writer = (manager: string, operation: string, fieldsV1: object) => ({
  manager,
  operation,
  fieldsV1,
});
const labels = (...keys: string[]) => ({
  'f:metadata': {
    'f:labels': Object.fromEntries(keys.map((key) => [key === '.' ? key : `f:${key}`, {}])),
  },
});
const byHand = writer('kubectl-label', 'Update', labels('team'));
const release = { 'meta.helm.sh/release-name': 'web' };
const stored = (metadata: object) => ({ [LAST_APPLIED]: JSON.stringify({ metadata }) });

const namespace = (managedFields?: object[], annotations = {}, more = {}) =>
  objectOf(
    'v1',
    'Namespace',
    'web',
    {},
    { labels: { team: 'web', cost: 'a', ...more }, annotations, managedFields },
  );

const egressIP = (matchLabels: object, metadata = {}) =>
  objectOf(
    'k8s.ovn.org/v1',
    'EgressIP',
    'web',
    {
      spec: { egressIPs: ['192.0.2.50'], namespaceSelector: { matchLabels } },
      status: { items: [{ egressIP: '192.0.2.50', node: 'n1' }] },
    },
    metadata,
  );

const gate = (objects: readonly object[], file: object) => gateOn([node(1), ...objects], file);

async function gateOn(objects: readonly object[], file: object) {
  const folder = temporaryFolder();
  try {
    writeFileSync(join(folder, 'file.json'), JSON.stringify(file));
    const line = `plan --fail-on problem -f ${folder}`;
    const { code, out, err } = await said(objects, line);
    return { code, text: out + err };
  } finally {
    removeFolder(folder);
  }
}

describe('a namespace whose file omits the selected label', () => {
  const file = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'web' } };
  const cases: Record<string, readonly ['goes' | 'stays' | 'is unknown' | 'is unread', object]> = {
    'Flux has applied it': [
      'goes',
      namespace([writer('kustomize-controller', 'Apply', labels('team'))]),
    ],
    'the helm-controller of Flux has written it': [
      'goes',
      namespace([writer('helm-controller', 'Update', labels('.', 'team'))], release),
    ],
    'Helm 4 has applied it': [
      'goes',
      namespace([writer('helm', 'Apply', labels('team'))], release),
    ],
    'Argo CD has stored it in the annotation': [
      'goes',
      namespace(
        [writer('argocd-controller', 'Update', labels('.', 'team'))],
        stored({ labels: { team: 'web' } }),
      ),
    ],
    'Helm has added it after kubectl': [
      'goes',
      namespace([writer('helm', 'Update', labels('team'))], { ...release, ...stored({}) }),
    ],
    'it was set by hand beside the labels of Helm': [
      'stays',
      namespace([writer('helm', 'Update', labels('.', 'cost')), byHand], release),
    ],
    'it was set by hand beside the labels that a controller applies': [
      'stays',
      namespace([writer('pod-security', 'Apply', labels('cost')), byHand], stored({})),
    ],
    'nothing was ever applied': ['stays', namespace([byHand])],
    'the dump has no managedFields': ['is unread', namespace()],
    'the managedFields have no content': [
      'is unread',
      namespace([{ manager: 'kustomize-controller', operation: 'Apply' }]),
    ],
    'the dump has only an annotation, and Flux may adopt the namespace': [
      'is unread',
      namespace(undefined, stored({}), { 'app.kubernetes.io/part-of': 'flux' }),
    ],
    'Argo CD is told to replace the namespace': [
      'goes',
      namespace([byHand], { 'argocd.argoproj.io/sync-options': 'Prune=false, Replace=true' }),
    ],
    'Flux has taken the namespace from Argo CD, and removed the annotation': [
      'stays',
      namespace([
        writer('argocd-controller', 'Update', labels('.', 'team')),
        writer('kustomize-controller', 'Apply', labels('cost')),
      ]),
    ],
    'the dump has only an annotation from before Helm': [
      'is unread',
      namespace(undefined, { ...release, ...stored({}) }),
    ],
    'Helm 3 has adopted the namespace': [
      'is unknown',
      namespace([writer('kubectl-create', 'Update', labels('.', 'team'))], release),
    ],
  };
  for (const [title, [result, live]] of Object.entries(cases))
    it(`${result} if ${title}`, async () => {
      const { code, text } = await gate([live, egressIP({ team: 'web' })], file);
      assert.equal(code, result === 'stays' ? 0 : 2, text);
      assert.equal(/^web +lose/m.test(text), result === 'goes', text);
      assert.equal(/keeps the label team\./.test(text), result.startsWith('is '), text);
      assert.equal(/--show-managed-fields/.test(text), result === 'is unread', text);
    });

  it('stays if Flux adds it to each file', async () => {
    const key = 'kustomize.toolkit.fluxcd.io/name';
    const flux = writer('kustomize-controller', 'Apply', labels(key));
    const live = namespace([flux], {}, { [key]: 'web' });
    const { code, text } = await gate([live, egressIP({ [key]: 'web' })], file);
    assert.equal(code, 0, text);
  });
});

describe('a selector that is applied on the server', () => {
  const flux = (spec: object) => writer('kustomize-controller', 'Apply', { 'f:spec': spec });

  it('is replaced, also after an edit by hand', async () => {
    const edit = writer('kubectl-edit', 'Update', { 'f:spec': { 'f:namespaceSelector': {} } });
    const live = egressIP({ team: 'web' }, { managedFields: [flux({ 'f:egressIPs': {} }), edit] });
    const { code, text } = await gate([namespace(), live], egressIP({}));
    assert.match(text, /web would select every namespace/);
    assert.equal(code, 2);
  });

  it('counts in hand-written BGP, unlike a field that someone else has added', async () => {
    const nodeSelector = { matchLabels: { rack: 'a' } };
    const { spec, metadata } = Object(advertisements({ nodeSelector }));
    const managedFields = [
      flux(Object.fromEntries(Object.keys(spec).map((key) => [`f:${key}`, {}]))),
    ];
    const live = {
      ...advertisements({ nodeSelector, targetVRF: 'auto' }),
      metadata: { ...metadata, managedFields },
    };
    const cluster = [namespace(), egressIP({ team: 'web' }), live];
    assert.equal((await gate(cluster, advertisements({ nodeSelector }))).code, 0);
    assert.equal((await gate(cluster, advertisements({ nodeSelector: {} }))).code, 3);
  });
});

describe('an unchanged FRRConfiguration', () => {
  const routers = [{ asn: 65001 }];
  const file = frrObject('FRRConfiguration', 'uplink', { spec: { bgp: { routers } } });
  const cluster = [namespace(), egressIP({ team: 'web' })];

  it('passes although another client has added a field inside its spec.bgp', async () => {
    const fields = { 'f:spec': { 'f:bgp': { 'f:routers': {} } } };
    const managedFields = [writer('kustomize-controller', 'Apply', fields)];
    const spec = { bgp: { routers, bfdProfiles: [{ name: 'fast' }] } };
    const live = { ...file, spec, metadata: { ...Object(file).metadata, managedFields } };
    const { code, text } = await gate([...cluster, advertisements(), live], file);
    assert.equal(code, 0, text);
  });

  it('passes if the dump has no RouteAdvertisements, unlike a changed one', async () => {
    const changed = { ...file, spec: { bgp: { routers: [{ asn: 65002 }] } } };
    assert.equal((await gate([...cluster, file], file)).code, 0);
    assert.equal((await gate([...cluster, file], changed)).code, 3);
    assert.equal((await gate(cluster, file)).code, 3);
  });
});

describe('a file that tells Flux to skip it', () => {
  const settings = [
    { 'kustomize.toolkit.fluxcd.io/reconcile': 'disabled' },
    { 'kustomize.toolkit.fluxcd.io/ssa': 'Ignore' },
    { 'kustomize.toolkit.fluxcd.io/ssa': 'IfNotPresent' },
  ];
  const byFlux = writer('kustomize-controller', 'Apply', { 'f:spec': { 'f:egressIPs': {} } });
  const byKubectl = writer('kubectl-create', 'Update', { 'f:spec': { '.': {} } });
  const withMetadata = (object: object, more: object) => ({
    ...object,
    metadata: { ...Object(object).metadata, ...more },
  });

  const subjects = {
    'egressip/web': {
      live: egressIP({ team: 'web' }),
      harmful: egressIP({ team: 'nobody' }),
      code: 2,
    },
    'namespace/web': {
      live: namespace(),
      harmful: namespace(undefined, {}, { team: 'nobody' }),
      code: 2,
    },
    'node/n1': {
      live: node(1),
      harmful: withMetadata(node(1), { labels: { 'k8s.ovn.org/egress-assignable': null } }),
      code: 2,
    },
    'routeadvertisements/out': {
      live: advertisements(),
      harmful: advertisements({ targetVRF: 'auto' }),
      code: 3,
    },
  };

  for (const [title, { live, harmful, code }] of Object.entries(subjects)) {
    const planned = (inCluster: object, inFile: object) => {
      const others = [node(1), namespace(), egressIP({ team: 'web' })].filter(
        (one) => Object(one).kind !== Object(live).kind,
      );
      const file = withMetadata(harmful, { managedFields: undefined, ...inFile });
      return gateOn([...others, withMetadata(live, inCluster)], file);
    };

    for (const annotations of settings) {
      const [key = '', value] = Object.entries(annotations).flat();
      const fromGit = { annotations, uid: undefined };

      it(`is judged as an export, and without Flux: ${title}, ${value}`, async () => {
        for (const said of [
          await planned({ managedFields: [byFlux] }, { annotations }),
          await planned({ managedFields: [byKubectl] }, fromGit),
        ])
          assert.equal(said.code, code, said.text);
      });

      // A repair by hand disables Flux. With a policy, kubectl or a restore has made the object.
      it(`is judged only in a repair if the object has it too: ${title}, ${value}`, async () => {
        const byHand = writer('kubectl-annotate', 'Update', {
          'f:metadata': { 'f:annotations': { [`f:${key}`]: {} } },
        });
        const inCluster = {
          annotations: { ...Object(live).metadata.annotations, ...annotations },
          managedFields: [byFlux, byHand],
        };
        const said = await planned(inCluster, fromGit);
        assert.equal(said.code, value === 'disabled' ? code : 0, said.text);
      });

      it(`is named as not judged if only Flux gets it: ${title}, ${value}`, async () => {
        const said = await planned({ managedFields: [byFlux] }, fromGit);
        assert.equal(said.code, 0, said.text);
        assert.match(said.text, new RegExp(`^WARNING +not judged: ${title}\\. Flux skips`, 'm'));
      });
    }
  }

  it('may omit a label of a Node that was set by hand, whichever tool gets it', async () => {
    const byHand = writer('kubectl-label', 'Update', labels('k8s.ovn.org/egress-assignable'));
    const live = withMetadata(node(1), { managedFields: [byFlux, byHand] });
    for (const uid of [undefined, 'Node-n1']) {
      const metadata = { name: 'n1', uid, annotations: settings[2] };
      const cluster = [live, namespace(), egressIP({ team: 'web' })];
      const { code, text } = await gateOn(cluster, { apiVersion: 'v1', kind: 'Node', metadata });
      assert.equal(code, 0, text);
    }
  });
});
