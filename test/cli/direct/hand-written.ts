/** The objects of a small cluster whose BGP and host networks were set up by hand. */
import type { ProblemRecord } from '../../../analysis/problems.ts';
import { FRR_NAMESPACE } from '../../../core/kinds.ts';
import { ask, type Said } from './ask.ts';
import { withDump } from './aws-dump.ts';

export const objectOf = (
  apiVersion: string,
  kind: string,
  name: string,
  rest: object = {},
  metadata: object = {},
): object => ({
  apiVersion,
  kind,
  metadata: { name, uid: `${kind}-${name}`, ...metadata },
  ...rest,
});

export const frrObject = (
  kind: string,
  name: string,
  rest: object,
  metadata: object = {},
): object =>
  objectOf('frrk8s.metallb.io/v1beta1', kind, name, rest, {
    namespace: FRR_NAMESPACE,
    ...metadata,
  });

interface NodeOptions {
  readonly ready?: string;
  readonly hostname?: string;
  readonly cidrs?: readonly string[];
  readonly internal?: readonly string[];
}

export function node(index: number, options: NodeOptions = {}): object {
  const { ready = 'True', hostname = `n${index}`, cidrs = [], internal = [] } = options;
  const ipv4 = `192.0.2.${index}/24`;
  const status = {
    conditions: [{ type: 'Ready', status: ready }],
    addresses: internal.map((address) => ({ type: 'InternalIP', address })),
  };
  const labels = { 'kubernetes.io/hostname': hostname, 'k8s.ovn.org/egress-assignable': '' };
  const annotations = {
    'k8s.ovn.org/host-cidrs': JSON.stringify([ipv4, ...cidrs]),
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4 }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.128.${index}.0/24`] }),
  };
  return objectOf('v1', 'Node', `n${index}`, { status }, { labels, annotations });
}

export const webNamespace: object = objectOf(
  'v1',
  'Namespace',
  'web',
  {},
  { labels: { team: 'web' } },
);

export const said = (objects: readonly object[], line: string): Promise<Said> =>
  withDump(objects, (path) => ask([...line.split(' '), '--from', path]));

/** The exit code of `status`, and its reasons: `1 CopyMissing`. */
export async function verdictOn(objects: readonly object[]): Promise<string> {
  const { code, out, err } = await said(objects, 'status -o json');
  if (out === '') return err;
  const problems: readonly ProblemRecord[] = JSON.parse(out).problems;
  return [code, ...problems.map(({ reason }) => reason)].join(' ');
}
