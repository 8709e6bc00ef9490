/** `helm install --wait` for a user's chart with Sluice's kinds, while no publisher writes. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { config, routing } from '../../dev/cluster/bgp-objects.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { type Helm, helms, type Ran } from '../../dev/controlplane/helm.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';

const BETA: string = 'networking.openshift.io/v1beta1';
const peerGroups = [
  { nodeSelector: { rack: 'a' }, neighbors: [{ address: '10.0.0.1', remoteASN: 64_512 }] },
];
const objects: readonly ApiObject[] = [
  claimObject('default', 'web', { range: 'missing' }),
  rangeObject('dmz', ['10.0.0.1']),
  config(),
  routing('prod', 'prod', '10.100.0.0/16'),
  { ...routing('blue', 'blue', '10.101.0.0/16'), apiVersion: BETA, kind: 'BGPRouting' },
  {
    apiVersion: BETA,
    kind: 'BGPCloudConfiguration',
    metadata: { name: 'cluster' },
    spec: {
      platform: 'Manual',
      routerNodeSelector: { router: 'yes' },
      bgp: { localASN: 65_001, peerGroups },
    },
  },
];

describe("a chart with Sluice's kinds", () => {
  steps();
  let plane: ControlPlane;
  let helm: Helm;
  const folder = (): string => join(plane.folder, 'tenant');

  before(async function () {
    const found = (await helms()).find(({ name }) => name === 'Helm 4');
    if (found === undefined) return lacks(this, 'Helm 4 is not built: run `make tools`');
    helm = found;
    plane = await startControlPlane({ nats: false, platform: 'all' });
    mkdirSync(join(folder(), 'templates'), { recursive: true });
    writeFileSync(join(folder(), 'Chart.yaml'), 'apiVersion: v2\nname: tenant\nversion: 1.0.0\n');
    for (const object of objects)
      writeFileSync(join(folder(), 'templates', `${object.kind}.yaml`), JSON.stringify(object));
  });
  after(() => plane?.stop());

  const install = (timeout: string): Promise<Ran> =>
    helm.run(['upgrade', '--install', 'tenant', folder(), '--wait', '--timeout', timeout], {
      KUBECONFIG: plane.kubeconfig,
    });

  it('is not installed while an object has no status', async () => {
    const { status, err } = await install('10s');
    assert.equal(status, 1);
    for (const { kind } of objects) assert.match(err, new RegExp(`\\b${kind}\\b`));
  });

  it('is installed once each object is Ready', async () => {
    const lastTransitionTime: string = '2026-01-05T10:00:00Z';
    const ready = {
      type: 'Ready',
      status: 'True',
      reason: 'Ready',
      message: '',
      lastTransitionTime,
    };
    const status = { observedGeneration: 1, conditions: [ready] };
    for (const object of objects) await plane.api.patch(`${pathOf(object)}/status`, { status });
    const { status: code, err } = await install('3m');
    assert.equal(code, 0, err);
  });
});
