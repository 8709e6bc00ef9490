/** The scenarios of BGP routing: one config and one routing, from their creation to their end. */
import { CLUSTER_UDN, PRIMARY_UDN } from '../../../core/annotations.ts';
import { property, textOf } from '../../../core/json.ts';
import {
  ADVERTISEMENTS,
  CUDNS,
  kinds,
  NAMESPACES,
  OPERATOR_NETWORKS,
} from '../../../core/kinds.ts';
import { conditionsOf } from '../../../core/kube-object.ts';
import { list } from '../../../core/sentences.ts';
import { type Cloud, cloudOf } from './aws.ts';
import { deleteOwn } from './clean-up.ts';
import { type Cluster, hasLabels, isOwn, type Manifest, nameOf } from './cluster.ts';
import { unfitnessOf } from './fitness.ts';
import * as frr from './frr.ts';
import { type Bgp, CONFIG_FILE, EGRESS_FILE, Refusal, ROUTING_FILE, wrong } from './profile.ts';
import { leftOut, needs, type Part, type Scenario, type Site } from './scenario.ts';

const TITLE: string = 'BGP routing';
const NAMESPACE: string = 'sluice-e2e-routed';
/** A config that nothing holds would be gone within this time. */
const HELD_MS: number = 10_000;

const pathOf = ({ kind, metadata }: Manifest): string =>
  `${kinds[kind].collection}/${metadata.name}`;

/** It only reads. Throws Refusal if the profile does not fit the cluster. */
export async function bgpPart(site: Site): Promise<Part> {
  const { cluster, profile, sluice } = site;
  const { bgp } = profile;
  if (bgp === undefined) return leftOut(TITLE, `the profile has no ${CONFIG_FILE}`);
  if (!sluice.hasBgp) return leftOut(TITLE, 'BGP routing is switched off in Sluice');
  if (sluice.way.isShadow) return leftOut(TITLE, 'Sluice runs in shadow mode');
  await requireValid(site, bgp);
  await requireNoOtherAdvertisements(site);
  const { config, routing } = bgp;
  const { routerNodeSelector, aws } = config.spec;
  const nodes = site.nodes.filter((node) => hasLabels(node, routerNodeSelector));
  const unfit = nodes.map((node) => unfitnessOf(site, node)).find(Boolean);
  const problem = nodes.length === 0 ? 'no node has these labels' : unfit;
  if (problem !== undefined) throw wrong(profile, CONFIG_FILE, 'spec.routerNodeSelector', problem);
  const cloud = aws && (await cloudOf(site, config, nodes));
  const routers = cloud?.routers ?? nodes.map((node) => routerOf(site, bgp, node));
  const restarted = (await frr.unshared(cluster, routers)).map(({ node }) => nameOf(node));
  const isOpenShift = (await cluster.get(`${OPERATOR_NETWORKS}/cluster`)) !== undefined;
  const { name, subnets } = routing.spec.network;
  const neighbors = [...new Set(routers.flatMap((router) => router.neighbors))];
  return {
    title: TITLE,
    actions: [
      `create a ${config.kind}, the network ${name} and the namespace ${NAMESPACE}`,
      `advertise ${subnets.join(', ')} from ${named(nodes.map(nameOf))} to ${named(neighbors)}`,
      `delete Sluice's FRRConfigurations, and the pods of FRR on ${named(restarted)}`,
      ...(cloud?.actions ?? []),
    ],
    lasting: [...(isOpenShift ? [OPENSHIFT_SETTINGS] : []), ...(cloud?.lasting ?? [])],
    scenarios: scenariosOf(cluster, bgp, routers, cloud),
  };
}

const named = (names: readonly string[]): string => list(names, 10) || 'no node';

const OPENSHIFT_SETTINGS: string =
  'FRR and route advertisements stay enabled in Network.operator.openshift.io/cluster. ' +
  'Enabling them may restart the networking pods';

async function requireValid({ cluster, profile }: Site, { config, routing }: Bgp): Promise<void> {
  const files = { [CONFIG_FILE]: config, [ROUTING_FILE]: routing };
  for (const [file, manifest] of Object.entries(files)) {
    const { status, message } = await cluster.post(manifest, '&dryRun=All');
    // With 409, a killed run has left an object of this name.
    if (status !== 201 && status !== 409) throw wrong(profile, file, '', message);
  }
  const { name } = routing.spec.network;
  const namespaces = (await cluster.list(NAMESPACES)).filter((one) => !isOwn(one));
  const user = namespaces.find((one) => hasLabels(one, { [CLUSTER_UDN]: name }));
  if (user !== undefined)
    throw wrong(profile, ROUTING_FILE, 'spec.network.name', `namespace ${nameOf(user)} uses it`);
}

/** Any RouteAdvertisements may select the suite's network, or the sessions of the profile. */
async function requireNoOtherAdvertisements({ cluster, context }: Site): Promise<void> {
  const others = (await cluster.list(ADVERTISEMENTS)).filter((one) => !frr.isOfSluice(one));
  if (others.length === 0) return;
  throw new Refusal(
    `${context} has the RouteAdvertisements ${named(others.map(nameOf))}, which Sluice did not ` +
      'make. Routes could then reach other neighbors than intended. ' +
      `Remove them, or use a profile that has only ${EGRESS_FILE}`,
  );
}

function routerOf({ profile }: Site, { config }: Bgp, node: frr.Router['node']): frr.Router {
  const { availabilityZones, peerGroups = availabilityZones ?? [] } = config.spec.bgp;
  const groups = peerGroups.filter(({ nodeSelector }) => hasLabels(node, nodeSelector));
  const neighbors = groups.flatMap((group) => group.neighbors.map(({ address }) => address));
  if (neighbors.length > 0) return { node, neighbors };
  throw wrong(profile, CONFIG_FILE, 'spec.bgp', `no group of neighbors selects ${nameOf(node)}`);
}

function scenariosOf(
  cluster: Cluster,
  { config, routing }: Bgp,
  routers: readonly frr.Router[],
  cloud: Cloud | undefined,
): readonly Scenario[] {
  const { name: network, subnets } = routing.spec.network;
  let isUp = false;
  const later = ({ title, run }: Scenario): Scenario => ({
    title,
    run: () => {
      needs(isUp, 'the config and the routing have not become Ready');
      return run();
    },
  });
  const untilSessions = (pods?: ReadonlyMap<string, frr.FrrPod>): Promise<void> => {
    const look = async (): Promise<string> => {
      const states = [...(await frr.sessionStates(cluster, routers, pods))];
      const down = states.filter(([, state]) => state !== 'Established');
      return list(down.map((session) => session.join(' ')));
    };
    return cluster.until('each session Established', look, 'long');
  };
  const untilAdvertised = (): Promise<void> => {
    const look = async (): Promise<string> =>
      list(await frr.unadvertised(cluster, routers, subnets));
    return cluster.until(`each router advertising ${subnets.join(', ')}`, look, 'long');
  };

  async function becomeReady(): Promise<void> {
    await cluster.create(config);
    await untilReady(cluster, config);
    const labels = { [CLUSTER_UDN]: network, [PRIMARY_UDN]: '' };
    await cluster.create({ kind: 'Namespace', metadata: { name: NAMESPACE, labels } });
    await cluster.create(routing);
    await untilReady(cluster, routing);
    isUp = true;
  }

  async function deleteConfigurations(): Promise<void> {
    const own = (await frr.frrConfigurations(cluster)).filter(frr.isOfSluice);
    if (own.length === 0) throw new Error("Expected Sluice's FRRConfigurations, but found none");
    for (const one of own) await cluster.delete(frr.frrPathOf(one));
    await cluster.until('each FRRConfiguration again', async () => {
      const now = await frr.frrConfigurations(cluster);
      const isBack = ({ metadata }: (typeof own)[number]): boolean =>
        now.some((one) => nameOf(one) === metadata.name && one.metadata.uid !== metadata.uid);
      return list(own.filter((one) => !isBack(one)).map((one) => `no new ${nameOf(one)}`));
    });
    await untilSessions();
    await untilAdvertised();
  }

  async function restartFrr(): Promise<string> {
    const names = (await frr.unshared(cluster, routers)).map(({ node }) => nameOf(node));
    needs(names.length > 0, 'a foreign FRRConfiguration selects each router');
    const before = await frr.frrPods(cluster);
    const lacking = names.filter((name) => !before.has(name));
    if (lacking.length > 0) throw new Error(`Expected a pod of FRR, but ${list(lacking)} had none`);
    for (const [node, { path }] of before) if (names.includes(node)) await cluster.delete(path);
    let now = before;
    const look = async (): Promise<string> => {
      now = await frr.frrPods(cluster);
      const isNew = (name: string): boolean =>
        now.get(name)?.ready === true && now.get(name)?.uid !== before.get(name)?.uid;
      return list(names.filter((name) => !isNew(name)).map((name) => `none on ${name}`));
    };
    await cluster.until('a new Ready pod of FRR on each router', look, 'long');
    await untilSessions(now);
    await untilAdvertised();
    return `on ${names.length} of ${routers.length} routers`;
  }

  async function deleteConfigFirst(): Promise<void> {
    await cluster.delete(pathOf(config));
    const look = async (): Promise<string> => {
      if ((await cluster.get(pathOf(config))) === undefined) return 'no config';
      const own = (await frr.frrConfigurations(cluster)).filter(frr.isOfSluice);
      return own.length === 0 ? 'no FRRConfiguration' : '';
    };
    await cluster.stays('the config at work while its routing exists', look, HELD_MS);
  }

  async function deleteAll(): Promise<void> {
    const alone = await frr.unshared(cluster, routers);
    await deleteOwn(cluster, ['Namespace', routing.kind, config.kind]);
    const look = async (): Promise<string> => {
      const networks = [...(await cluster.list(CUDNS)), ...(await cluster.list(ADVERTISEMENTS))];
      const configurations = await frr.frrConfigurations(cluster);
      const left = [
        ...networks.filter(frr.isOfSluice),
        ...configurations.filter((one) => !frr.isForeign(one)),
      ];
      const sessions = [...(await frr.sessionStates(cluster, alone))];
      const up = sessions.filter(([, state]) => state === 'Established');
      return list([...left.map(nameOf), ...up.map((session) => session.join(' '))]);
    };
    await cluster.until('no network, FRRConfiguration or session', look, 'long');
  }

  const steps: readonly Scenario[] = [
    { title: 'each router has its sessions', run: untilSessions },
    { title: 'each router advertises the subnets', run: untilAdvertised },
    ...(cloud?.scenarios(untilSessions) ?? []),
    { title: 'deleted FRRConfigurations return', run: deleteConfigurations },
    { title: "the sessions return after a restart of FRR's pods", run: restartFrr },
    { title: 'the config cannot go before its routing', run: deleteConfigFirst },
    { title: 'all is gone after the routing', run: deleteAll },
    ...(cloud?.lastScenarios ?? []),
  ];
  return [
    { title: 'the config and the routing become Ready', run: becomeReady },
    ...steps.map(later),
  ];
}

function untilReady(cluster: Cluster, manifest: Manifest): Promise<void> {
  const look = async (): Promise<string> => {
    const status = (await cluster.get(pathOf(manifest)))?.status;
    const phase = textOf(property(status, 'phase'));
    const unmet = conditionsOf(status).filter((one) => one.status === 'False' && one.message);
    const reasons = new Set(unmet.map(({ message }) => message));
    return phase === 'Ready' ? '' : [phase ? `it ${phase}` : 'no status', ...reasons].join('; ');
  };
  return cluster.until(`the ${manifest.kind} Ready`, look, 'long');
}
