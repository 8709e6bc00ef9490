/** Refuses objects to which Sluice's rules do not apply, which would else look like faults. */
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../../core/annotations.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import { OPERATOR_NETWORKS } from '../../../core/kinds.ts';
import { assignedItems } from '../../../core/kube-object.ts';
import { cut } from '../../../core/limits.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { count, list } from '../../../core/sentences.ts';
import { exit, Failure } from '../failure.ts';
import { readyCondition } from './merge.ts';
import type { Objects } from './objects.ts';

/** As must-gather-clean writes an address, or as people mask one. */
const OBFUSCATED = /x-ipv[46]-\d+-x|\bx{1,4}[.:][x\d]|\d\.x{1,3}\b|redacted/i;
const MAX_STATUSES = 10;

const annotationOf = ({ metadata }: KubeObject, key: string): string =>
  textOf(property(metadata, 'annotations', key));

/** Throws Failure 69. One odd object among others is no reason. */
export async function requireSupported(
  objects: Objects,
  nodes: readonly KubeObject[],
  egressIPs: readonly KubeObject[],
): Promise<void> {
  const refusal = (problem: string, advice: string): Failure =>
    new Failure(
      exit.unavailable,
      [problem + statusesText(nodes, egressIPs), ...objects.notes.slice(0, 1)].join('; '),
      advice,
    );
  const ofNodes = nodes.map((node) => annotationOf(node, PRIMARY_IFADDR)).filter(Boolean);
  const assigned = egressIPs
    .flatMap(assignedItems)
    .map((item) => textOf(property(item, 'egressIP')));
  if (!objects.isLive && [ofNodes, assigned].some(isMostlyObfuscated))
    throw refusal(
      'the addresses are obfuscated, so their networks are unknown',
      'For causes and plans, ask the owner to run this command on the original files',
    );
  if (nodes.some((node) => annotationOf(node, HOST_CIDRS) !== '')) return;
  if (nodes.some((node) => annotationOf(node, 'k8s.ovn.org/host-addresses') !== ''))
    throw refusal(
      'this release of OVN-Kubernetes is too old for Sluice: its nodes have host-addresses ' +
        'in the place of host-cidrs, as in OpenShift 4.13',
      'For causes, see: kubectl get events -A --field-selector involvedObject.kind=EgressIP',
    );
  const network = await objects.get(`${OPERATOR_NETWORKS}/cluster`);
  const plugin = textOf(property(network, 'spec', 'defaultNetwork', 'type'));
  if (plugin === '' || plugin === 'OVNKubernetes') return;
  throw new Failure(
    exit.unavailable,
    `the cluster runs ${cut(plugin, 60)}, not OVN-Kubernetes`,
    plugin === 'OpenShiftSDN'
      ? 'For its egress IPs, see: oc get hostsubnets,netnamespaces'
      : 'Use the tools of that network plugin',
  );
}

const isMostlyObfuscated = (texts: readonly string[]): boolean =>
  texts.filter((text) => OBFUSCATED.test(text)).length > texts.length / 2;

/** What the statuses say needs no rule. Trouble comes first. */
function statusesText(nodes: readonly KubeObject[], egressIPs: readonly KubeObject[]): string {
  const ready = new Set(
    nodes
      .filter((node) => property(readyCondition(node), 'status') === 'True')
      .map(({ metadata }) => metadata.name),
  );
  const troubled: string[] = [];
  const placed: string[] = [];
  for (const egressIP of egressIPs) {
    const { name } = egressIP.metadata;
    const hosts = assignedItems(egressIP).map((item) => cut(textOf(property(item, 'node')), 253));
    const missing = listOf(property(egressIP.spec, 'egressIPs')).length - hosts.length;
    const down = hosts.filter((host) => !ready.has(host));
    if (missing > 0)
      troubled.push(`${name} has ${count(missing, 'address', 'addresses')} without a node`);
    else if (down.length > 0) troubled.push(`${name} is on ${list(down)} (not ready, or missing)`);
    else if (hosts.length > 0) placed.push(`${name} is on ${list(hosts)}`);
  }
  const all = [...troubled, ...placed];
  return all.length === 0 ? '' : `. By the statuses, ${list(all, MAX_STATUSES)}`;
}
