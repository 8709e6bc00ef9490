/** Reads the files of `sluice plan`. */
import { list } from '../../core/sentences.ts';
import type { Input } from '../shared/files/input.ts';
import type { Manifest } from '../shared/files/objects.ts';
import { type Parsed, parseObjects } from '../shared/files/parse.ts';
import { managedNamespaceOf } from './managed-namespace.ts';

export const planned = [
  'Node',
  'EgressIP',
  'CUDNBgpConfig',
  'CUDNBgpRouting',
  'BGPCloudConfiguration',
  'BGPRouting',
  'Namespace',
  'EgressIPRange',
  'EgressIPClaim',
] as const;

export type Planned = Manifest<(typeof planned)[number]>;

/** `egressip/web`, as kubectl names it. */
export const titleOf = ({ kind, name }: { readonly kind: string; readonly name: string }): string =>
  `${kind.toLowerCase()}/${name}`;

export type Files = Parsed<Planned['kind']>;

export function parseFiles(inputs: readonly Input[]): Files {
  const files = parseObjects(planned, inputs);
  const namespaces = files.objects.filter(({ kind }) => kind === 'Namespace');
  const written = new Set(namespaces.map(({ name }) => name));
  // For Argo CD too, the manifest of a namespace overrides the Application.
  const managed = files.others
    .flatMap((other) => managedNamespaceOf(other) ?? [])
    .filter(({ manifest, problem }) => problem === undefined && !written.has(manifest.name))
    .map(({ manifest }) => manifest);
  if (managed.length === 0) return files;
  const names = managed.map(({ name }) => `namespace/${name}`);
  const note = `of an Application, only managedNamespaceMetadata is planned: ${list(names, 5)}`;
  // The namespaces come first, because a claim needs its namespace.
  return { ...files, objects: [...managed, ...files.objects], notes: [...files.notes, note] };
}
