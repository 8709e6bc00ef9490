/** Before an uninstall in pools or a takeover: are the egress IPs handed back? */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { builtInOf, evidencePaths } from '../../analysis/check.ts';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { list } from '../../core/sentences.ts';
import { listed } from './finalizers.ts';

/** On the publisher's Deployment, with the value `anyway`. */
const OVERRIDE = 'sluice.dev/uninstall';

export interface Uninstall {
  /** `pools` or `confirmed`. */
  readonly way: string;
  readonly namespace: string;
  /** The name of its Deployment. */
  readonly publisher: string;
  readonly release: string;
  readonly revision: string;
}

/** Why the release must stay, and what to do; '' = it may go. What cannot be read is a reason. */
export async function refusalOf(
  cluster: OpenCluster,
  uninstall: Uninstall,
  nowMs: number,
  signal: AbortSignal,
): Promise<string> {
  const reasons = await reasonsOf(cluster, uninstall, nowMs, signal).catch((error: unknown) => {
    if (!(error instanceof KubeFailure) && !signal.aborted) throw error;
    return [`the cluster cannot be read: ${String(error)}`];
  });
  if (reasons.length === 0) return '';
  const { way, namespace, publisher, release, revision } = uninstall;
  const section = `Handing back from ${way === 'pools' ? 'pools' : 'a takeover'}`;
  return `The uninstall is refused, because the egress IPs are not handed back:
${reasons.map((reason) => `  * ${reason}`).join('\n')}
Nothing was removed. Helm accepts no upgrade of the release until you run:
  helm rollback ${release} ${revision} -n ${namespace}
Follow "${section}" in docs/install/uninstall.md. Or run this, and uninstall again:
  kubectl -n ${namespace} annotate deploy/${publisher} ${OVERRIDE}=anyway
`;
}

async function reasonsOf(
  cluster: OpenCluster,
  { way, namespace, publisher }: Uninstall,
  nowMs: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const path = `/apis/apps/v1/namespaces/${namespace}/deployments/${publisher}`;
  const own = await cluster.get(path, signal);
  if (own.status !== 200 && own.status !== 404) return [`cannot read ${publisher}: ${own.message}`];
  if (property(own.body, 'metadata', 'annotations', OVERRIDE) === 'anyway') return [];
  const items = (await listed(cluster, EGRESSIPS, signal)).flatMap(({ status }) =>
    listOf(property(status, 'items')),
  );
  const hosts = new Set(items.map((item) => textOf(property(item, 'node'))).filter(Boolean));
  if (hosts.size === 0) return [];
  const unlabelled = (await cluster.list(NODES, signal))
    .filter(({ metadata }) => property(metadata, 'labels', EGRESS_ASSIGNABLE) === undefined)
    .map(({ metadata }) => metadata.name)
    .filter((name) => hosts.has(name));
  const read = async (at: string) => [at, await cluster.get(at, signal)] as const;
  const answers = new Map(await Promise.all(evidencePaths.map(read)));
  const unread = [...answers.values()].find(({ status }) => status !== 200 && status !== 404);
  if (unread !== undefined) return [`cannot read the built-in controller: ${unread.message}`];
  const builtIn = builtInOf(answers, nowMs);
  const isAssigning = way === 'pools' && Number(property(own.body, 'spec', 'replicas')) > 0;
  return [
    ...(builtIn === 'runs'
      ? []
      : [`the built-in controller is ${builtIn}, so nothing would fail over`]),
    ...(isAssigning ? [`${publisher} is not scaled to 0, so addresses would move`] : []),
    ...(unlabelled.length === 0
      ? []
      : [`addresses would leave ${list(unlabelled)}, for lack of the label ${EGRESS_ASSIGNABLE}`]),
  ];
}
