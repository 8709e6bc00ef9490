/** 0.16.0 kept NAT off with other objects. No node has NAT on the way from them, or back. */
import assert from 'node:assert/strict';
import { DRAIN } from '../../core/annotations.ts';
import { config, namespace, routing } from '../../dev/cluster/bgp-objects.ts';
import { nodes } from '../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { frrConfigurations, within } from '../../dev/emulators/frrk8s/objects.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { hasRelease, unpackRelease } from '../released.ts';
import { NoNatSite } from './no-nat-site.ts';

const RELEASE = 'd9be7d3';
const OLD = 'cudn-bgp-no-nat';
const NODES = 8;

describe(`pods beside ${whichManager} keep their address`, () => {
  let folder = '';
  let checkout = '';
  let site: NoNatSite;
  steps();
  before(async function () {
    if (!(await hasRelease(RELEASE))) lacks(this, 'this clone lacks the released commits');
    folder = temporaryFolder();
    checkout = await unpackRelease(RELEASE, folder);
    site = await NoNatSite.open({ checkout });
    for (let index = 3; index < NODES; index++) await site.addNode(`n${index}`);
    const { system } = site;
    await system.create(config(['a', 'b']));
    await system.create(namespace('app', 'net'));
    await system.create(routing('net', 'net', '10.100.0.0/16'));
    await system.untilPhase('cudnbgproutings', 'net', 'Ready');
    await system.api.patch(`${nodes}/a1`, { metadata: { annotations: { [DRAIN]: 'true' } } });
    await eventually('a1 is drained', () => site.advertisers() === 'b1');
    await site.untilNat('net');
  });
  after(async () => {
    await site?.stop();
    if (folder !== '') removeFolder(folder);
  });

  const oldObjects = () => site.inKubePublic().filter((name) => !name.includes(`${OLD}-own`));
  /** The source, and a copy for each node. Older releases of OVN-Kubernetes need none. */
  const allOld = tested.servesEachNode ? NODES + 1 : 0;

  async function assertNoNatDuring(step: () => Promise<unknown>) {
    const routings = site.system.watched.get('cudnbgproutings')?.history ?? assert.fail();
    const { length } = routings;
    const seen = await site.natDuring('net', async () => {
      await step();
      await site.system.untilIdle();
    });
    const phases = routings.slice(length).map(({ object }) => object.status.phase);
    assert.deepEqual([seen, phases.filter((phase) => phase !== 'Ready')], [[], []]);
  }

  async function upgrade() {
    await site.system.services.stop();
    await site.system.startServices();
    await eventually('the old objects are gone', () => oldObjects().length === 0);
    await site.system.until('so is the old RouteAdvertisements', () => {
      return !site.system.names('routeadvertisements').includes(OLD);
    });
  }

  it('through an upgrade from 0.16.0, whose objects go', async () => {
    assert.equal(oldObjects().length, allOld);
    await assertNoNatDuring(upgrade);
  });

  it('through a rollback, and the step of the manual after it', async () => {
    await assertNoNatDuring(async () => {
      await site.system.services.stop();
      await site.system.startServices({ checkout });
      await eventually('its objects are back', () => oldObjects().length === allOld);
      await site.system.untilIdle();
      const path = within('kube-public', frrConfigurations);
      await site.system.api.delete(`${path}?labelSelector=sluice.dev/no-nat%3Dcopy`);
      await eventually('only they are left', () => site.inKubePublic().length === allOld);
    });
  });

  it('through a second upgrade with the same log', () => assertNoNatDuring(upgrade));
});
