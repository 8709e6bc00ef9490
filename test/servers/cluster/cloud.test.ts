/** Egress IPs on a simulated cloud whose calls take time, with a real API server. */
import assert from 'node:assert/strict';
import { type RunningCloud, startCloud } from '../../../dev/controlplane/cloud-controller.ts';
import { applyCloudCrds, setPlatform } from '../../../dev/controlplane/crd.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import {
  assertConfirmedFirst,
  type CloudPrivateIPConfig,
  cloudPrivateIPConfigs,
} from './cloud-history.ts';
import { egressIPs } from '../../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { Watched } from '../../../dev/cluster/watched.ts';
import { fixture } from '../../fixture.ts';
import { afterEachTest } from '../../hooks.ts';

/** How long each call to the cloud takes, in milliseconds. */
const DELAY_MS = 150;

/** Sluice, a simulated cloud and its CloudPrivateIPConfigs. */
class CloudSystem {
  readonly system: System;
  readonly configs: Watched<CloudPrivateIPConfig>;
  readonly running: RunningCloud;
  /** CloudPrivateIPConfigs that the test deleted itself. */
  readonly byHand = new Set<string>();
  #checked = { entered: 0, released: 0, byHand: 0 };

  constructor(system: System, seen: Watched<CloudPrivateIPConfig>, running: RunningCloud) {
    this.system = system;
    this.configs = seen;
    this.running = running;
  }

  /** A node of the cloud network 10.0.0.0/16. */
  async node(name: string, pool: string): Promise<void> {
    const ifaddr = { ipv4: '10.0.0.0/16', ipv6: 'fd00:1::/64' };
    const config = [{ interface: 'eni-0', ifaddr, capacity: {} }];
    const key = 'cloud.network.openshift.io/egress-ipconfig';
    const annotations = { [key]: JSON.stringify(config) };
    await this.system.node(name, { labels: { pool }, annotations, ipv6: 'fd00:1::9/64' });
  }

  /** `one True`: on node one, confirmed. */
  stateOf(name: string): string {
    const config = this.configs.objects.get(name);
    if (config === undefined) return 'none';
    const deleting = config.metadata.deletionTimestamp === undefined ? '' : ', deleting';
    return `${config.spec.node} ${config.status?.conditions[0]?.status ?? 'new'}${deleting}`;
  }

  async untilState(name: string, wanted: string | RegExp): Promise<void> {
    const detail = (): string => `: it is ${this.stateOf(name)}`;
    await eventually(`${name} is ${wanted}`, { detail }, () => {
      const found = this.stateOf(name);
      return typeof wanted === 'string' ? found === wanted : wanted.test(found);
    });
  }

  async clear(): Promise<void> {
    const { cloud } = this.running;
    for (const map of [cloud.limits, cloud.assignFailures, cloud.releaseFailures]) map.clear();
    await this.system.clear();
    const gone = (): boolean => this.configs.objects.size === 0 && cloud.addresses.size === 0;
    await eventually('the cloud is empty', gone);
  }

  /** The cloud had confirmed each address while a status listed it. Call it after `clear`. */
  assertAlwaysConfirmed(): void {
    const before = this.#checked;
    const counts = assertConfirmedFirst(this.system.egressIPs, this.configs, this.byHand);
    this.#checked = { ...counts, byHand: this.byHand.size };
    assert.ok(this.#checked.entered > before.entered, 'no address has entered a status');
    const isReleased = this.#checked.released > before.released || this.byHand.size > before.byHand;
    assert.ok(isReleased, 'no address was released');
  }

  async stop(): Promise<void> {
    this.configs.stop();
    await this.running.stop();
    await this.system.stop();
  }
}

async function openCloudSystem(env: NodeJS.ProcessEnv, platform: string): Promise<CloudSystem> {
  let running: RunningCloud | undefined;
  let seen: Watched<CloudPrivateIPConfig> | undefined;
  const before = async ({ api, plane }: System): Promise<void> => {
    await applyCloudCrds(api);
    if (platform !== '') await setPlatform(api, platform);
    seen = await new Watched<CloudPrivateIPConfig>(plane, cloudPrivateIPConfigs).start();
    running = await startCloud(plane.kubeconfig, { delayMs: DELAY_MS, retryMs: 20_000 });
  };
  const system = await openSystem({ env, before });
  assert.ok(running !== undefined && seen !== undefined);
  return new CloudSystem(system, seen, running);
}

describe('an egress IP on AWS', function () {
  let cloud: CloudSystem;
  let system: System;
  fixture(
    async () => {
      cloud = await openCloudSystem({ SLUICE_PLATFORM_TYPE: 'AWS' }, '');
      ({ system } = cloud);
    },
    () => cloud?.stop(),
  );
  afterEachTest(async () => {
    await cloud.clear();
    cloud.assertAlwaysConfirmed();
  });

  it('enters the status after the cloud assigned it, and is released with its object', async () => {
    await cloud.node('one', 'a');
    await cloud.node('two', 'a');
    await system.egressIP('web', ['10.0.1.1', 'fd00:1::101'], { pool: 'a' });
    await system.untilAssigned('web', /^10\.0\.1\.1 on one, fd00:1::101 on two$/);
    const six = 'fd00.0001.0000.0000.0000.0000.0000.0101';
    assert.deepEqual([...cloud.running.cloud.addresses.keys()].sort(), ['10.0.1.1', six]);
    await system.api.delete(`${egressIPs}/web`);
    await cloud.untilState('10.0.1.1', 'none');
    await cloud.untilState(six, 'none');
  });

  it('leaves the status before the cloud moves it', async () => {
    await cloud.node('one', 'b');
    await system.egressIP('web', ['10.0.1.2'], { pool: 'b' });
    await system.untilAssigned('web', '10.0.1.2 on one');
    const before = await system.untilIdle();
    await cloud.node('two', 'b');
    await system.untilWritten('watcher', before);
    await system.untilIdle();
    const { length } = system.egressIPs.history;
    await system.setReady('one', false);
    await system.untilAssigned('web', '10.0.1.2 on two');
    const after = system.egressIPs.history.slice(length).map(({ object }) => object.status?.items);
    assert.deepEqual(after, [[], [{ egressIP: '10.0.1.2', node: 'two' }]]);
    assert.deepEqual(cloud.running.cloud.calls.slice(-2), [
      'release 10.0.1.2 on one',
      'assign 10.0.1.2 on two',
    ]);
  });

  it('moves to another node after the cloud has failed to assign it for five seconds', async () => {
    await cloud.node('one', 'd');
    await cloud.node('two', 'd');
    cloud.running.cloud.assignFailures.set('one', 'quota');
    await system.egressIP('web', ['10.0.3.1'], { pool: 'd' });
    await cloud.untilState('10.0.3.1', 'one False');
    await system.untilAssigned('web', '10.0.3.1 on two');
    await system.untilEvent('web', 'Moved', /the cloud cannot assign it on one \(quota\)/);
  });

  it('is requested again when somebody deletes its CloudPrivateIPConfig', async () => {
    await cloud.node('one', 'f');
    await system.egressIP('web', ['10.0.5.1'], { pool: 'f' });
    await system.untilAssigned('web', '10.0.5.1 on one');
    await cloud.untilState('10.0.5.1', 'one True');
    const uidNow = (): string | undefined => cloud.configs.objects.get('10.0.5.1')?.metadata.uid;
    const uid = uidNow();
    cloud.byHand.add('10.0.5.1');
    // The status may be filled again before the request is answered.
    await Promise.all([
      system.untilAssigned('web', ''),
      system.api.delete(`${cloudPrivateIPConfigs}/10.0.5.1`),
    ]);
    await system.untilAssigned('web', '10.0.5.1 on one');
    await eventually('it is a new one', () => ![undefined, uid].includes(uidNow()));
  });

  it('arrives although all services are killed during its move', async () => {
    await cloud.node('one', 'g');
    await system.egressIP('web', ['10.0.6.1'], { pool: 'g' });
    await system.untilAssigned('web', '10.0.6.1 on one');
    await cloud.node('two', 'g');
    await system.untilIdle();
    await Promise.all([system.untilAssigned('web', ''), system.label('one', { pool: 'other' })]);
    await system.services.kill();
    await system.services.start();
    await system.untilAssigned('web', '10.0.6.1 on two');
    await system.assertIdle(await system.untilIdle());
  });
});

describe('an egress IP on OpenStack, read from Infrastructure/cluster,', function () {
  let cloud: CloudSystem;
  before(async () => {
    cloud = await openCloudSystem({}, 'OpenStack');
  });
  after(() => cloud?.stop());

  it('moves in one call where the cloud supports it', async () => {
    const { system, running } = cloud;
    running.cloud.behavior = { ...running.cloud.behavior, canMove: true };
    await cloud.node('one', 'a');
    await system.egressIP('web', ['10.0.1.1'], { pool: 'a' });
    await system.untilAssigned('web', '10.0.1.1 on one');
    await cloud.node('two', 'a');
    await system.label('one', { pool: 'b' });
    await system.untilAssigned('web', '10.0.1.1 on two');
    await cloud.untilState('10.0.1.1', 'two True');
    assert.deepEqual(running.cloud.calls, ['assign 10.0.1.1 on one', 'move 10.0.1.1 on two']);
    assertConfirmedFirst(system.egressIPs, cloud.configs, cloud.byHand);
  });
});
