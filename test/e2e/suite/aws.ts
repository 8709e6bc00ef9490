/** The scenarios at EC2, which is asked with the credentials of whoever runs the suite. */
import * as sdk from '@aws-sdk/client-ec2';
import { transportOf } from '../../../adapters/aws/transport.ts';
import { property, textOf } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { list } from '../../../core/sentences.ts';
import { changeNode } from './changes.ts';
import { ownObjects } from './clean-up.ts';
import { hasLabels, nameOf } from './cluster.ts';
import { type Router, unshared } from './frr.ts';
import { type Config, CONFIG_FILE, Refusal, wrong } from './profile.ts';
import { needs, type Part, type Scenario, type Site } from './scenario.ts';

/** EC2 limits the calls of an account, and aws-sync needs its share. */
const POLL_MS: number = 2_000;

export interface Cloud extends Pick<Part, 'actions' | 'lasting'> {
  readonly routers: readonly Router[];
  scenarios(untilSessions: () => Promise<void>): readonly Scenario[];
  /** They follow the deletion of the config. */
  readonly lastScenarios: readonly Scenario[];
}

interface Machine extends Router {
  /** These are of its primary interface. */
  readonly address: string;
  readonly interfaceId: string;
  readonly endpoints: readonly string[];
  /** Its source/destination check was on before the run. */
  readonly wasChecked: boolean;
}

const instanceOf = ({ spec }: KubeObject): string =>
  textOf(property(spec, 'providerID')).split('/').at(-1) ?? '';

class Ec2 {
  readonly client: sdk.EC2Client;
  readonly #servers: readonly string[];

  constructor(region: string, servers: readonly string[]) {
    const requestHandler = transportOf({ requestTimeout: 30_000, connectionTimeout: 10_000 });
    this.client = new sdk.EC2Client({ region, requestHandler });
    this.#servers = servers;
  }

  async endpoints(): Promise<readonly sdk.RouteServerEndpoint[]> {
    const all: sdk.RouteServerEndpoint[] = [];
    for await (const page of sdk.paginateDescribeRouteServerEndpoints({ client: this.client }, {}))
      all.push(...(page.RouteServerEndpoints ?? []));
    return all.filter((one) => this.#isAsked(one) && one.State === 'available');
  }

  async peers(): Promise<readonly sdk.RouteServerPeer[]> {
    const all: sdk.RouteServerPeer[] = [];
    for await (const page of sdk.paginateDescribeRouteServerPeers({ client: this.client }, {}))
      all.push(...(page.RouteServerPeers ?? []));
    return all.filter((one) => this.#isAsked(one) && one.State !== 'deleted');
  }

  /** By the name of the node, the primary interface of its instance. */
  async interfaces(
    nodes: readonly KubeObject[],
  ): Promise<ReadonlyMap<string, sdk.InstanceNetworkInterface | undefined>> {
    const command = new sdk.DescribeInstancesCommand({ InstanceIds: nodes.map(instanceOf) });
    const { Reservations = [] } = await this.client.send(command);
    const instances = Reservations.flatMap(({ Instances = [] }) => Instances);
    const primaryOf = (node: KubeObject): sdk.InstanceNetworkInterface | undefined =>
      instances
        .find(({ InstanceId }) => InstanceId === instanceOf(node))
        ?.NetworkInterfaces?.find(({ Attachment }) => Attachment?.DeviceIndex === 0);
    return new Map(nodes.map((node) => [nameOf(node), primaryOf(node)]));
  }

  async setCheck({ interfaceId }: Machine, Value: boolean): Promise<void> {
    const input = { NetworkInterfaceId: interfaceId, SourceDestCheck: { Value } };
    await this.client.send(new sdk.ModifyNetworkInterfaceAttributeCommand(input));
  }

  #isAsked({ RouteServerId = '' }: { readonly RouteServerId?: string | undefined }): boolean {
    return this.#servers.includes(RouteServerId);
  }
}

async function machinesOf(site: Site, ec2: Ec2, nodes: readonly KubeObject[]): Promise<Machine[]> {
  const refusal = (field: string, problem: string): Refusal =>
    wrong(site.profile, CONFIG_FILE, field, problem);
  const unknown = nodes.find((node) => !instanceOf(node).startsWith('i-'));
  if (unknown) throw refusal('spec.routerNodeSelector', `${nameOf(unknown)} is no instance of EC2`);
  const [endpoints, interfaces, peers] = await Promise.all([
    ec2.endpoints(),
    ec2.interfaces(nodes),
    ec2.peers(),
  ]).catch((error: Error) => {
    throw refusal('spec.aws', `cannot read EC2 with your credentials: ${error.message}`);
  });
  const wasKilled = (await ownObjects(site.cluster)).size > 0;
  return nodes.map((node) => {
    const primary = interfaces.get(nameOf(node));
    const near = endpoints.filter(({ SubnetId }) => SubnetId === primary?.SubnetId);
    if (near.length === 0)
      throw refusal('spec.aws.routeServerIDs', `no endpoint is in the subnet of ${nameOf(node)}`);
    const address = primary?.PrivateIpAddress ?? '';
    // Sluice may adopt such a peer, and would then delete it at the end.
    const isLeftOver = ({ Tags = [] }: sdk.RouteServerPeer): boolean =>
      wasKilled && Tags.some(({ Key }) => Key === 'managed-by');
    const foreign = peers.find((peer) => peer.PeerAddress === address && !isLeftOver(peer));
    if (foreign !== undefined)
      throw new Refusal(
        `${nameOf(node)} has ${foreign.RouteServerPeerId}, a peer that the suite did not make`,
      );
    return {
      node,
      address,
      interfaceId: primary?.NetworkInterfaceId ?? '',
      neighbors: near.map(({ EniAddress = '' }) => EniAddress),
      endpoints: near.map(({ RouteServerEndpointId = '' }) => RouteServerEndpointId),
      wasChecked: primary?.SourceDestCheck === true,
    };
  });
}

/** It only reads. Throws Refusal if the profile does not fit the account. */
export async function cloudOf(
  site: Site,
  { metadata, spec }: Config,
  nodes: readonly KubeObject[],
): Promise<Cloud> {
  const { cluster } = site;
  const { region = '', routeServerIDs = [], sourceDestCheckScope } = spec.aws ?? {};
  const ec2 = new Ec2(region, routeServerIDs);
  const routers = await machinesOf(site, ec2, nodes);
  const annotation = metadata.annotations?.['sluice.dev/restore-source-dest-check'];
  const restores = spec.aws?.restoreSourceDestCheck ?? annotation === 'true';
  const forwards = (node: KubeObject): boolean =>
    sourceDestCheckScope === 'AllNodes' ||
    (spec.forwardingNodeSelector !== undefined && hasLabels(node, spec.forwardingNodeSelector));
  const forwarding = site.nodes.filter((node) => nodes.includes(node) || forwards(node));
  // Other controllers act on the labels of Kubernetes, such as the role of a node.
  const label = Object.keys(spec.routerNodeSelector).find(
    (key) => !/(kubernetes|k8s|openshift)\.io\//.test(key),
  );

  const until = (expected: string, look: () => Promise<readonly string[]>): Promise<void> => {
    const slowly = async (): Promise<string> => list(await cluster.pause(POLL_MS).then(look));
    return cluster.until(expected, slowly, 'long');
  };
  const untilPeers = (except?: string): Promise<void> =>
    until('an available peer for each router at each endpoint of its subnet', async () => {
      const peers = (await ec2.peers()).filter((peer) => peer.RouteServerPeerId !== except);
      const usable = peers.filter(({ State }) => State === 'available');
      const found = new Set(usable.map((one) => `${one.PeerAddress} ${one.RouteServerEndpointId}`));
      return routers.flatMap(({ node, address, endpoints }) =>
        endpoints
          .filter((id) => !found.has(`${address} ${id}`))
          .map((id) => `none for ${nameOf(node)} at ${id}`),
      );
    });
  const peersOf = async (of: readonly Machine[]): Promise<readonly string[]> => {
    const addresses = of.map(({ address }) => address);
    const left = (await ec2.peers()).filter((one) => addresses.includes(one.PeerAddress ?? ''));
    return left.map(({ RouteServerPeerId, State }) => `${RouteServerPeerId} ${State}`);
  };
  const untilNoPeers = (of: readonly Machine[]): Promise<void> =>
    until(`no peer for ${list(of.map(({ node }) => nameOf(node)))}`, () => peersOf(of));
  const untilChecks = (of: readonly KubeObject[], isOn: boolean): Promise<void> =>
    until(`the source/destination checks ${isOn ? 'on' : 'off'}`, () => otherChecks(of, isOn));
  const otherChecks = async (
    of: readonly KubeObject[],
    isOn: boolean,
  ): Promise<readonly string[]> => {
    const others = [...(await ec2.interfaces(of))].filter(
      ([, one]) => one?.SourceDestCheck !== isOn,
    );
    return others.map(([name]) => `that of ${name} ${isOn ? 'off' : 'on'}`);
  };
  const disturbable = async (): Promise<Machine> => {
    const alone = (await unshared(cluster, routers)) as readonly Machine[];
    // Sluice keeps the peers of a subnet's last router for ten minutes.
    const hasMate = (one: Machine): boolean =>
      routers.some((other) => other !== one && other.endpoints[0] === one.endpoints[0]);
    const machine = alone.findLast(hasMate) ?? alone.at(-1);
    needs(machine, 'a foreign FRRConfiguration selects each router');
    return machine;
  };

  async function follow(): Promise<void> {
    needs(routers.length > 1, 'it needs a second router');
    needs(label, 'routerNodeSelector has no label that only you use');
    const machine = await disturbable();
    const { node } = machine;
    const name = nameOf(node);
    const checked = restores && machine.wasChecked && !forwards(node) ? [node] : [];
    let isLabelBack = false;
    const look = async (): Promise<readonly string[]> => {
      const now = await cluster.get(`${NODES}/${name}`);
      isLabelBack = now !== undefined && hasLabels(now, spec.routerNodeSelector);
      if (isLabelBack) return [];
      const peers = await peersOf([machine]);
      return peers.length > 0 || checked.length === 0 ? peers : otherChecks(checked, true);
    };
    await changeNode(cluster, name, { labels: { [label]: null } });
    try {
      await until(`no peer for ${name}${checked.length > 0 ? ' and its check on' : ''}`, look);
    } finally {
      await changeNode(cluster, name, { labels: spec.routerNodeSelector });
    }
    // Even a short loss of the label may have cost a peer, which the next scenario needs.
    await untilPeers();
    await untilChecks([node], false);
    needs(!isLabelBack, `a machine pool or another tool puts the label ${label} back on ${name}`);
  }

  async function deletePeer(): Promise<void> {
    const { address } = await disturbable();
    const { RouteServerPeerId } =
      (await ec2.peers()).find((one) => one.PeerAddress === address) ?? {};
    needs(RouteServerPeerId, 'the router has no peer');
    await ec2.client.send(new sdk.DeleteRouteServerPeerCommand({ RouteServerPeerId }));
    await untilPeers(RouteServerPeerId);
  }

  async function turnCheckOn(): Promise<void> {
    const machine = await disturbable();
    await untilChecks([machine.node], false);
    await ec2.setCheck(machine, true);
    try {
      // EC2 may show the old value for a while, which must not pass for the repair.
      await cluster.pause(5 * POLL_MS);
      await untilChecks([machine.node], false);
    } catch (error) {
      await ec2.setCheck(machine, false);
      throw error;
    }
  }

  async function checksReturn(): Promise<void> {
    const changed = routers.filter(({ wasChecked }) => wasChecked).map(({ node }) => node);
    needs(restores, 'the profile does not set restoreSourceDestCheck');
    needs(changed.length > 0, 'they were off before the run');
    await untilChecks(changed, true);
  }

  const checks = `the source/destination check of ${list(forwarding.map(nameOf), 10)}`;
  return {
    routers,
    actions: [
      `make peers at ${routeServerIDs.join(', ')} in ${region}, and turn off ${checks}`,
      'on one router, remove its label, delete a peer, and turn the check on, each for a while',
    ],
    lasting: restores ? [] : [`${checks} stays off`],
    scenarios: (untilSessions) => [
      { title: 'EC2 has the peers', run: untilPeers },
      { title: 'the source/destination checks are off', run: () => untilChecks(forwarding, false) },
      { title: 'peers and checks follow the routers', run: () => follow().then(untilSessions) },
      { title: 'a deleted peer returns', run: () => deletePeer().then(untilSessions) },
      { title: 'a check that is turned on is turned off again', run: turnCheckOn },
    ],
    lastScenarios: [
      { title: 'the peers are removed', run: () => untilNoPeers(routers) },
      { title: 'the source/destination checks are on again', run: checksReturn },
    ],
  };
}
