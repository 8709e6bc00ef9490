/** What the suite reads before it asks: whether this is a test cluster, and what it runs. */
import { readFileSync } from 'node:fs';
import { property, textOf } from '../../../core/json.ts';
import { kinds, NODES } from '../../../core/kinds.ts';
import { list } from '../../../core/sentences.ts';
import { recordOf, unchanged } from './changes.ts';
import { ownKinds, ownObjects } from './clean-up.ts';
import { type Cluster, isOwn, nameOf } from './cluster.ts';
import { type Profile, Refusal } from './profile.ts';
import type { Site } from './scenario.ts';
import { readInstallation } from './sluice.ts';

/** Throws Refusal for a cluster that has egress IPs or BGP routing of its own. */
export async function inspect(cluster: Cluster, context: string, profile: Profile): Promise<Site> {
  const foreign: string[] = [];
  for (const kind of ownKinds) {
    const others = (await cluster.list(kinds[kind].collection)).filter((one) => !isOwn(one));
    const inTheWay =
      kind === 'Namespace' ? others.filter((one) => nameOf(one).startsWith('sluice-e2e-')) : others;
    foreign.push(...inTheWay.map((one) => `${kind} ${nameOf(one)}`));
  }
  if (foreign.length > 0)
    throw new Refusal(
      `${context} has ${list(foreign, 5)}, which the suite did not make. ` +
        'It is only for test clusters',
    );
  const nodes = (await cluster.list(NODES)).map(unchanged);
  const sluice = await readInstallation(context, cluster.signal);
  return { cluster, context, profile, sluice, nodes };
}

/** What a killed run has left. */
export async function leftoversOf({ cluster, nodes }: Site): Promise<readonly string[]> {
  const changed = nodes.filter(recordOf).map((node) => `the changes of ${nameOf(node)}`);
  return [...(await ownObjects(cluster)).values(), ...changed];
}

/** The versions and the platform. It leaves out the context, whose name may have that of a user. */
export async function factsOf({ cluster, sluice, nodes }: Site): Promise<Record<string, string>> {
  const own: unknown = JSON.parse(
    readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
  );
  const kubernetes = await cluster.get('/version');
  const openShift = await cluster.get('/apis/config.openshift.io/v1/clusterversions/version');
  const systems = new Set(
    nodes.map(({ status }) => textOf(property(status, 'nodeInfo', 'osImage'))),
  );
  return {
    begun: new Date().toISOString(),
    suite: textOf(property(own, 'version')),
    components: sluice.versions.join(', '),
    way: sluice.way.beside ?? (sluice.way.name === 'never' ? 'bgp-only' : 'takeover'),
    platform: sluice.platform,
    Kubernetes: textOf(property(kubernetes, 'gitVersion')),
    OpenShift: textOf(property(openShift, 'status', 'desired', 'version')) || 'no',
    nodes: [nodes.length, ...systems].filter(Boolean).join(', '),
  };
}
