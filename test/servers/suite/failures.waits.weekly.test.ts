/** Each scenario of `make test-e2e` fails while the component behind it is stopped or broken. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as sdk from '@aws-sdk/client-ec2';
import { openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { CONFIGS, EGRESSIPS, FRR_CONFIGURATIONS, SESSIONS } from '../../../core/kinds.ts';
import { keepPolling } from '../../../dev/controlplane/wait.ts';
import { bgpPart } from '../../e2e/suite/bgp.ts';
import { cleanUp } from '../../e2e/suite/clean-up.ts';
import { Cluster } from '../../e2e/suite/cluster.ts';
import { egressPart } from '../../e2e/suite/egress.ts';
import { inspect } from '../../e2e/suite/inspect.ts';
import { readProfile } from '../../e2e/suite/profile.ts';
import { CannotRun } from '../../e2e/suite/scenario.ts';
import { steps } from '../../hooks.ts';
import { makeUp, ON_AWS, type Up } from './site.ts';

let up: Up;
let cluster: Cluster;
const limitsMs = { short: 0, long: 0 };
const scenarios = new Map<string, () => Promise<unknown>>();

/** The scenarios run in this process, so that a component can stop between two of them. */
function onCluster(settings: string[], profileOf: () => string) {
  const { env } = process;
  const saved = { ...env };
  before(async () => {
    up = await makeUp(settings);
    await up.deleteSample();
    await up.labelRouters('worker-1', 'worker-2');
    Object.assign(env, up.suite.env);
    const config = await kubeconfig();
    cluster = new Cluster(openCluster(config), new AbortController().signal, limitsMs);
    const profile = readProfile(profileOf(), settings.includes('AWS=emulator'));
    const site = await inspect(cluster, config.context, profile);
    for (const part of [await bgpPart(site), await egressPart(site)])
      for (const { title, run } of part.scenarios) scenarios.set(title, run);
  });
  after(async () => {
    for (const name of Object.keys(up.suite.env)) delete env[name];
    Object.assign(env, saved);
    await cluster?.api.close();
    await up?.stop();
  });
  steps();
}

function within(ms: number, title: string) {
  Object.assign(limitsMs, { short: ms, long: ms });
  return (scenarios.get(title) ?? assert.fail(title))();
}
const passes = (title: string) => within(240_000, title);
const fails = (title: string, found: RegExp, ms = 6_000) =>
  assert.rejects(within(ms, title), ({ message }) => {
    assert.match(message, /^Expected .*, but /);
    assert.match(message, found);
    return true;
  });

async function clean(power?: ReturnType<Up['power']>) {
  Object.assign(limitsMs, { short: 120_000, long: 240_000 });
  assert.deepEqual(await cleanUp(cluster, power), []);
}

const READY = 'the config and the routing become Ready';
const items = async (path: string) => (await up.suite.api.get(path)).items;

describe('a scenario of BGP routing fails', () => {
  onCluster(['WAY=assist'], () => 'routers');

  it('to become Ready without bgp', async () => {
    await up.frozen('bgp', () => fails(READY, /Ready .* no status/));
    await clean();
    await passes(READY);
    await passes('each router has its sessions');
  });

  it('for a session that is down, whatever the config says', async () => {
    const [{ metadata }] = await items(SESSIONS);
    const report = (bgpStatus: string) =>
      up.suite.api.patch(`${SESSIONS}/${metadata.name}/status`, { status: { bgpStatus } });
    await report('Active');
    await fails('each router has its sessions', /worker-\d to 203.0.113.1 Active/);
    await report('Established');
  });

  it('to advertise without OVN-Kubernetes', () =>
    up.frozen('stand-ins', async () => {
      await up.suite.api.call(
        'DELETE',
        `${FRR_CONFIGURATIONS}?labelSelector=k8s.ovn.org/route-advertisements`,
      );
      await fails('each router advertises the subnets', /worker-1 without 10.100.0.0\/16/);
    }));

  it('to get FRRConfigurations back without the publisher', async () => {
    await up.frozen('publisher', () =>
      fails('deleted FRRConfigurations return', /no new cudn-bgp/),
    );
    await passes('each router has its sessions');
    await passes('each router advertises the subnets');
  });

  it('to get pods back without their DaemonSet', async () => {
    await sleep(10_000);
    const title = "the sessions return after a restart of FRR's pods";
    await up.frozen('stand-ins', () => fails(title, /none on worker-1/));
  });

  it('for a config that lacks its finalizer, and to remove all without the publisher', () =>
    up.frozen('publisher', async () => {
      await up.suite.api.patch(`${CONFIGS}/cluster`, { metadata: { finalizers: null } });
      await fails('the config cannot go before its routing', /no config/);
      await fails('all is gone after the routing', /CUDNBgpRouting e2e/);
    }));
});

describe('a scenario at EC2 fails without aws-sync', () => {
  onCluster(ON_AWS, () => 'aws');

  it('while it has made peers, and turned the checks off', async () => {
    await passes(READY);
    await passes('each router has its sessions');
    await up.frozen('aws-sync', async () => {
      await fails('the peers are removed', /rsp-\w+ available/);
      await fails('the source/destination checks are on again', /that of worker-1 off/);
      await fails('peers and checks follow the routers', /no peer for worker-2 .* available/);
      await fails('a check that is turned on is turned off again', /that of worker-2 on/);
      await fails('a deleted peer returns', /none for worker-2 at rse-/);
      await fails('EC2 has the peers', /none for worker-2 at rse-/);
      const ec2 = new sdk.EC2Client();
      const { Reservations = [] } = await ec2.send(new sdk.DescribeInstancesCommand({}));
      const { NetworkInterfaceId } = Reservations.flatMap(({ Instances = [] }) => Instances)
        .flatMap(({ NetworkInterfaces = [] }) => NetworkInterfaces)
        .find((one) => !one.SourceDestCheck)!;
      const SourceDestCheck = { Value: true };
      await ec2.send(
        new sdk.ModifyNetworkInterfaceAttributeCommand({ NetworkInterfaceId, SourceDestCheck }),
      );
      ec2.destroy();
      await fails('the source/destination checks are off', /that of worker-\d on/);
    });
  });
});

describe('a scenario at EC2 is not run', () => {
  onCluster(ON_AWS, () => 'aws');

  it('if a machine pool puts the router label back, and the next one passes', async () => {
    await passes(READY);
    await passes('EC2 has the peers');
    const done = new AbortController();
    const pool = keepPolling(200, done.signal, () => up.labelRouters('worker-1', 'worker-2'));
    try {
      await assert.rejects(within(60_000, 'peers and checks follow the routers'), (error) => {
        assert.ok(error instanceof CannotRun, String(error));
        assert.match(error.message, /machine pool .* label bgp_router back on worker-2/);
        return true;
      });
      await passes('a deleted peer returns');
    } finally {
      done.abort();
      await pool;
    }
  });
});

describe('a scenario of egress IPs fails without the assigner', () => {
  let power: ReturnType<Up['power']>;
  onCluster(['WAY=takeover'], () => {
    power = up.power();
    const nodes = ['worker-1', 'worker-2', 'worker-3'];
    const addresses = ['203.0.113.200', '2001:db8:113::200'];
    return up.suite.profile({ 'egressip.yaml': { nodes, addresses, power } });
  });
  afterEach(() => clean(power));

  for (const title of [
    'an address goes only to a node that its selector matches',
    'two EgressIPs keep to their own pools',
  ])
    it(title, () => up.frozen('assigner', () => fails(title, /on worker-2 .* no node/)));

  for (const [title, found] of Object.entries({
    'an IPv4 address gets a node, and leaves it in a drain': /it on worker-\d/,
    'an IPv6 address gets a node, and leaves it in a drain': /it on worker-\d/,
    'an address leaves a node that loses its label': /on worker-2 .* it on worker-1/,
    'a node that gets the label gets the next address': /113::200 on worker-2 .* no node/,
    'an address follows a new selector': /on worker-2 .* it on worker-1/,
    'a label and a selector that change together leave the address on one node': /it on worker-1/,
    'the address leaves a node that stops': /it on worker-\d/,
  }))
    it(`after the first placement: ${title}`, async () => {
      // The assigner stops between its decision and the moment in which the scenario can see it.
      const failing = fails(title, found, 15_000);
      await up.frozen('publisher', async () => {
        while ((await items(EGRESSIPS)).length === 0) await sleep(50);
        await sleep(2_000);
        up.signal('assigner', 'SIGSTOP');
      });
      await failing.finally(() => up.signal('assigner', 'SIGCONT'));
    });
});
