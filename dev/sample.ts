/** Four workers that look real, with health servers: for `make up SAMPLE=1` and the examples. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseYamlDocuments } from '../adapters/yaml.ts';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR, type Labels } from '../core/annotations.ts';
import { HealthAgent } from './emulators/health-agent.ts';
import type { Machine } from './emulators/https.ts';
import { rangeObject } from './cluster/claim-objects.ts';
import { nodeObject, nodes } from './cluster/objects.ts';
import type { Api, ApiObject } from './controlplane/api.ts';
import { repository } from './controlplane/go-module.ts';
import { hasBuiltIn, type Way } from './up-settings.ts';

const pools = ['shop', 'shop', 'bank', 'bank'];

/** No kubelet corrects it. */
export const FAIL_A_NODE: string =
  'kubectl patch node worker-1 --subresource=status --type=merge ' +
  `-p '{"status":{"conditions":[{"type":"Ready","status":"False"}]}}'`;

export interface SampleOptions {
  /** Where health servers answer; undefined = there are none. */
  readonly probePort?: number | undefined;
  /** The instances of the nodes in an emulated cloud. */
  readonly machines?: readonly Machine[];
  readonly way?: Way;
}

export async function startSample(
  api: Api,
  { probePort, machines = [], way = 'ask' }: SampleOptions = {},
): Promise<{ stop(): Promise<void> }> {
  const agents: HealthAgent[] = [];
  for (const [index, pool] of pools.entries()) {
    const number = index + 1;
    const labels = { 'egress-pool': pool, ...(hasBuiltIn(way) && { [EGRESS_ASSIGNABLE]: '' }) };
    const { status, ...node } = sampleNode(number, labels, machines[index]);
    await api.apply(node as ApiObject);
    await api.patch(`${nodes}/worker-${number}/status`, { status });
    if (probePort === undefined) continue;
    const agent = new HealthAgent({ host: `127.64.${number}.2` });
    agent.port = probePort;
    agents.push(await agent.start());
  }
  const stop = async (): Promise<void> => {
    await Promise.all(agents.map((agent) => agent.stop()));
  };
  return { stop };
}

/** What `kubectl get nodes -o wide` shows of a real node, and what OVN-Kubernetes writes to it. */
function sampleNode(number: number, labels: Labels, machine: Machine | undefined): ApiObject {
  const name = `worker-${number}`;
  const own = { ipv4: `203.0.113.${10 + number}/24`, ipv6: `2001:db8:113::${10 + number}/64` };
  const address = machine?.address ?? `203.0.113.${10 + number}`;
  const node = nodeObject(name, number, {
    labels: {
      ...labels,
      'kubernetes.io/hostname': name,
      'kubernetes.io/os': 'linux',
      'node-role.kubernetes.io/worker': '',
      'topology.kubernetes.io/zone': machine?.zone ?? `zone-${number % 2 === 1 ? 'a' : 'b'}`,
    },
    annotations: {
      'k8s.ovn.org/node-primary-ifaddr': JSON.stringify(own),
      'k8s.ovn.org/host-cidrs': JSON.stringify(Object.values(own)),
    },
  });
  const status = {
    ...(node['status'] as object),
    addresses: [
      { type: 'InternalIP', address },
      { type: 'Hostname', address: name },
    ],
    nodeInfo: {
      architecture: 'amd64',
      bootID: '',
      containerRuntimeVersion: 'cri-o://1.33.1',
      kernelVersion: '6.12.0',
      kubeProxyVersion: '',
      kubeletVersion: 'v1.37.4',
      machineID: '',
      operatingSystem: 'linux',
      osImage: 'Sample (no real machine)',
      systemUUID: '',
    },
  };
  const spec = machine === undefined ? {} : { providerID: machine.providerID };
  return { ...node, spec, status };
}

/** Creates the objects of the first example. */
export async function createTenants(api: Api, way: Way): Promise<void> {
  const text = readFileSync(join(repository, 'examples', 'two-tenants.yaml'), 'utf8');
  for (const { value } of parseYamlDocuments(text)) {
    const object = value as ApiObject;
    const isAnnotated = way === 'pools' && object.kind === 'EgressIP';
    await api.apply(isAnnotated ? withAnnotation(object) : object);
  }
}

/** The way `pools` is for releases whose CRD has no selector, so an annotation carries it. */
function withAnnotation(egressIP: ApiObject): ApiObject {
  const { egressNodeSelector, ...spec } = egressIP['spec'] as {
    egressNodeSelector: { matchLabels: Labels };
  };
  const terms = Object.entries(egressNodeSelector.matchLabels).map((term) => term.join('='));
  const annotations = { [EGRESS_NODE_SELECTOR]: terms.join() };
  return { ...egressIP, metadata: { ...egressIP.metadata, annotations }, spec };
}

/** Creates the range `sample`, from which every namespace may claim. */
export async function createRange(api: Api): Promise<void> {
  const egressNodeSelector = { matchExpressions: [{ key: 'egress-pool', operator: 'Exists' }] };
  await api.apply(rangeObject('sample', ['203.0.113.50-203.0.113.69'], { egressNodeSelector }));
}

/** Sets the infrastructure name, which aws-sync writes into tags. */
export async function nameCluster(api: Api): Promise<void> {
  const apiVersion = 'config.openshift.io/v1';
  const metadata = { name: 'cluster' };
  const infrastructure = { apiVersion, kind: 'Infrastructure', metadata };
  const made = await api.call('POST', `/apis/${apiVersion}/infrastructures`, infrastructure);
  // Somebody has named it already.
  if (made.status === 409) return;
  const path = `/apis/${apiVersion}/infrastructures/cluster/status`;
  await api.patch(path, { status: { infrastructureName: 'emulated' } });
}
