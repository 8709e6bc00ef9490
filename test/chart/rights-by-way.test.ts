/** The chart grants the publisher exactly the writes that core/ways.ts gives its way. */
import assert from 'node:assert/strict';
import { type Way, wayNames, wayOf, type Written } from '../../core/ways.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { asArgs, chart, helm3, objectsIn, Rendered } from '../../dev/controlplane/helm.ts';

const needed: Readonly<Record<Written, readonly string[]>> = {
  statuses: ['egressips', 'egressips/status'],
  cloud: ['cloudprivateipconfigs'],
  labels: ['nodes'],
  routing: [
    ...['cudnbgpconfigs', 'cudnbgproutings', 'bgpcloudconfigurations', 'bgproutings'].flatMap(
      (plural) => [plural, `${plural}/status`],
    ),
    'clusteruserdefinednetworks',
    'frrconfigurations',
    'machines',
    'networks',
    'routeadvertisements',
  ],
};

/** In shadow mode, too, it writes its own ConfigMap: it deletes the record of a takeover. */
const expectedOf = ({ writes, isShadow }: Way): readonly string[] =>
  ['configmaps', ...(isShadow ? [] : ['events']), ...writes.flatMap((what) => needed[what])].sort();

interface Role {
  readonly rules: readonly { readonly resources: string[]; readonly verbs: string[] }[];
}

interface Binding {
  readonly subjects?: readonly { readonly name: string }[];
  readonly roleRef: { readonly kind: string; readonly name: string };
}

/** The resources that the roles bound to this account let it change. */
function writableBy(rendered: Rendered, account: string): readonly string[] {
  const all = rendered.all as readonly (ApiObject & Role & Binding)[];
  const roles = all
    .filter(({ subjects = [] }) => subjects.some(({ name }) => name === account))
    .flatMap(({ roleRef, metadata }) =>
      all.filter(
        ({ kind, metadata: { name, namespace } }) =>
          kind === roleRef.kind &&
          name === roleRef.name &&
          (kind === 'ClusterRole' || namespace === metadata.namespace),
      ),
    );
  const resources = roles
    .flatMap(({ rules }) => rules)
    .filter(({ verbs }) => verbs.some((verb) => !['get', 'list', 'watch'].includes(verb)))
    .flatMap((rule) => rule.resources);
  return [...new Set(resources)].sort();
}

describe('the rights of the chart', function () {
  this.timeout(60_000);
  for (const name of wayNames)
    for (const mode of ['enforce', 'shadow'] as const)
      it(`are those of the way ${name} in the mode ${mode}`, async () => {
        const helm = await helm3();
        const values = {
          'config.SLUICE_TAKE_OVER': name,
          'config.SLUICE_MODE': mode,
          'config.SLUICE_MACHINE_API': 'openshift',
        };
        const args = ['template', 'sluice', chart, '--kube-version', '1.36.0', ...asArgs(values)];
        const { status, out, err } = await helm.run(args);
        assert.equal(status, 0, err);
        const { withoutHooks } = new Rendered(objectsIn(out));
        const way = wayOf(name, mode);
        assert.deepEqual(writableBy(withoutHooks, 'sluice-publisher'), expectedOf(way));
        for (const other of ['watcher', 'assigner', 'bgp', 'aws-sync'])
          assert.deepEqual(writableBy(withoutHooks, `sluice-${other}`), [], other);
      });
});
