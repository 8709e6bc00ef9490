/** How the cluster manager asks a cloud: rule 11 of docs/dev/built-in-controller.md. */
import assert from 'node:assert/strict';
import { CLOUD_PRIVATE_IP_CONFIGS } from '../../core/kinds.ts';
import { egressIPs } from '../../dev/cluster/objects.ts';
import { type RunningCloud, startCloud } from '../../dev/controlplane/cloud-controller.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { whichManager } from '../../dev/ovnkube/choice.ts';
import { steps } from '../hooks.ts';
import { EgressScene, labelled } from './egress-scene.ts';

const ADDRESS = '10.0.1.1';
const path = `${CLOUD_PRIVATE_IP_CONFIGS}/${ADDRESS}`;

describe(`the contract for clouds, with ${whichManager}`, function () {
  this.timeout(120_000);
  steps();
  let scene: EgressScene;
  let cloud: RunningCloud | undefined;
  let host = '';

  before(async () => {
    scene = await EgressScene.open({ probing: 'off', cloud: true });
    const config = [{ interface: 'eni-0', ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4: 4 } }];
    const annotations = { 'cloud.network.openshift.io/egress-ipconfig': JSON.stringify(config) };
    for (const name of ['a', 'b']) await scene.node(name, { labels: labelled, annotations });
    await scene.manager.restart();
  });
  after(async () => {
    await cloud?.stop();
    await scene?.stop();
  });

  /** The node that the CloudPrivateIPConfig asks for; '' = there is no such object. */
  const requested = async (): Promise<string> =>
    (await scene.api.call('GET', path)).body.spec?.node ?? '';

  const untilRequested = (isWanted: (node: string) => boolean): Promise<unknown> => {
    const waiting = { withinMs: 60_000, detail: () => scene.snapshot() };
    return eventually('the request is as expected', waiting, async () =>
      isWanted(await requested()),
    );
  };

  it('11: writes an address into the status only after the cloud has confirmed it', async () => {
    await scene.request('e', [ADDRESS]);
    await untilRequested((node) => node !== '');
    await scene.pause();
    assert.equal(scene.assignments('e'), '');
    host = await requested();
    cloud = await startCloud(scene.plane.kubeconfig);
    await scene.untilAssigned('e', `${ADDRESS} on ${host}`);
  });

  it('11: asks for another node when the first loses its label', async () => {
    await scene.setLabel(host, false);
    host = host === 'a' ? 'b' : 'a';
    await untilRequested((node) => node === host);
    await scene.untilAssigned('e', `${ADDRESS} on ${host}`);
  });

  it('11: undoes the request of another writer', async () => {
    await scene.api.patch(path, { spec: { node: host === 'a' ? 'b' : 'a' } });
    await untilRequested((node) => node === host);
    await scene.untilAssigned('e', `${ADDRESS} on ${host}`);
  });

  it('11: releases the address of a deleted EgressIP', async () => {
    await scene.api.delete(`${egressIPs}/e`);
    await untilRequested((node) => node === '');
  });

  it('10: gives no mark twice on a cloud', async () => {
    await scene.manager.restart();
    await scene.place('old', '10.0.1.2');
    await scene.manager.stop();
    await scene.request('new', ['10.0.1.3']);
    await scene.manager.launch();
    await scene.untilAssigned('new', / on /);
    assert.deepEqual([scene.markOf('old'), scene.markOf('new')], ['50000', '50001']);
  });
});
