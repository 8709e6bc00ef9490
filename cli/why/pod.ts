/** Reads the pod that `sluice why` is asked about, with the rights of the caller. */
import type { Options } from '../../adapters/command-line.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import type { PodNetwork } from '../../analysis/why.ts';
import { familyOf } from '../../core/address.ts';
import type { Labels } from '../../core/annotations.ts';
import { property, textOf } from '../../core/json.ts';
import { NAMESPACES } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import { type Diversion, furtherNetworksOf, podNetworksOf } from '../../core/pod-networks.ts';
import { clusterOf } from '../shared/cluster.ts';
import { readingCluster } from '../shared/connection.ts';
import { namespaceAdvice } from '../shared/direct/advice.ts';
import { isDirect } from '../shared/direct/choice.ts';
import { exit, Failure } from '../shared/failure.ts';
import { parseObjectName } from '../shared/object-name.ts';
import type { Terminal } from '../shared/terminal.ts';

interface Attachment extends PodNetwork {
  /** `default`, `NAMESPACE/NAME`, or '' until the pod has a primary network. */
  readonly name: string;
  readonly addresses: readonly string[];
}

export interface Pod {
  readonly namespace: string;
  readonly name: string;
  readonly labels: Labels;
  readonly node: string;
  readonly network: Attachment;
  readonly hasFurtherNetworks: boolean;
  readonly diversions: readonly Diversion[];
  /** Why OVN-Kubernetes gives it no egress IP, whatever selects it; or ''. */
  readonly skipped:
    | ''
    | 'HostNetwork'
    | 'Finished'
    | 'NotScheduled'
    | 'HybridOverlay'
    | 'NoNodeSubnet';
}

const validName = /^[a-z0-9][a-z0-9.-]{0,252}$/;

/**
 * The pod, if the target is one, and the options for the log. After `pod/NAME`, `-n` is the
 * namespace of the pod, as for kubectl. Throws Failure.
 */
export async function podOf(
  target: string,
  options: Options,
  terminal: Terminal,
): Promise<{ readonly pod?: Pod; readonly options: Options }> {
  const { kind, name: path } = parseObjectName(target);
  if (kind !== 'pod') return { options };
  const parts = path.split('/');
  const isShort = parts.length === 1;
  const given = textOf(options['namespace']);
  const names = isShort && given !== '' ? [given, path] : parts;
  if (names.length > 2 || !names.every((one) => validName.test(one)))
    throw new Failure(
      exit.usage,
      `"${names.join('/')}" is not the name of a pod`,
      'Use pod/NAMESPACE/NAME, or pod/NAME -n NAMESPACE',
    );
  const [namespace, name = ''] = [names.at(-2), names.at(-1)];
  const pod =
    isDirect(options) && typeof options['from'] === 'object'
      ? await dumpedPod(namespace ?? 'default', name, options['from'], terminal)
      : await readPod(namespace, name, options, terminal.signal);
  return { pod, options: readingCluster(isShort ? { ...options, namespace: undefined } : options) };
}

async function dumpedPod(
  namespace: string,
  name: string,
  from: readonly string[],
  terminal: Terminal,
): Promise<Pod> {
  const { dumpedObjects } = await import('../shared/direct/dump.ts');
  const objects = await dumpedObjects(from, terminal, namespace);
  const object = await objects.get(`${NAMESPACES}/${namespace}/pods/${name}`);
  if (object !== undefined) return podIn(namespace, name, object);
  const advice = namespaceAdvice(namespace);
  throw new Failure(exit.unavailable, `pod ${namespace}/${name} is not in the files`, advice);
}

async function readPod(
  given: string | undefined,
  name: string,
  options: Options,
  signal: AbortSignal,
): Promise<Pod> {
  const config = await clusterOf(options).catch((error: unknown) => {
    if (!(error instanceof Failure)) throw error;
    const advice = 'Without the Kubernetes API: sluice why namespace/NAME';
    throw new Failure(error.exitCode, `cannot read pod ${name}: ${error.problem}`, advice);
  });
  const namespace = given ?? (config.namespace || 'default');
  const path = `${NAMESPACES}/${encodeURIComponent(namespace)}/pods/${name}`;
  const cluster = openCluster(config);
  const { status, body, message } = await cluster.get(path, signal);
  await cluster.close();
  if (status === 200) return podIn(namespace, name, body);
  const advice = `For all its pods: sluice why namespace/${namespace}`;
  throw status === 404
    ? new Failure(exit.notFine, `there is no pod "${name}" in namespace ${namespace}`, advice)
    : new Failure(exit.unavailable, `cannot read pod ${namespace}/${name}: ${message}`, advice);
}

export function podIn(namespace: string, name: string, object: unknown): Pod {
  const labels = textsOf(property(object, 'metadata', 'labels'));
  const node = textOf(property(object, 'spec', 'nodeName'));
  const network = networkOf(object);
  const { hasAny: hasFurtherNetworks, diversions } = furtherNetworksOf(object);
  const skipped = whySkipped(object);
  return { namespace, name, labels, node, network, hasFurtherNetworks, diversions, skipped };
}

function networkOf(pod: unknown): Attachment {
  const { primary, isUserDefined, statusAddresses } = podNetworksOf(pod);
  const reported = isUserDefined ? [] : statusAddresses;
  const addresses = [...new Set([...(primary?.addresses ?? []), ...reported])];
  const families = [...new Set(addresses.map(familyOf))];
  return { isUserDefined, families, name: primary?.name ?? '', addresses };
}

/** `PodNeedsSNAT` of OVN-Kubernetes. */
function whySkipped(pod: unknown): Pod['skipped'] {
  if (property(pod, 'spec', 'hostNetwork') === true) return 'HostNetwork';
  const phase = property(pod, 'status', 'phase');
  if (phase === 'Succeeded' || phase === 'Failed') return 'Finished';
  if (property(pod, 'spec', 'os', 'name') === 'windows') return 'HybridOverlay';
  return textOf(property(pod, 'spec', 'nodeName')) === '' ? 'NotScheduled' : '';
}
