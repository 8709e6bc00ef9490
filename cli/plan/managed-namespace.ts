/** The namespace that Argo CD applies for an Application with `managedNamespaceMetadata`. */
import { ARGO_SYNC_OPTIONS } from '../../analysis/plan.ts';
import { isObject, listOf, property, textOf } from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import type { Manifest, OtherObject } from '../shared/files/objects.ts';
import { problemsOf } from '../shared/files/validate.ts';
import { objectOf } from './merge.ts';

export interface ManagedNamespace {
  readonly manifest: Manifest<'Namespace'>;
  /** Why the API server would refuse it. */
  readonly problem: string | undefined;
}

export function managedNamespaceOf({ kind, object }: OtherObject): ManagedNamespace | undefined {
  const policy = property(object, 'spec', 'syncPolicy');
  const options = listOf(property(policy, 'syncOptions'));
  const given = property(policy, 'managedNamespaceMetadata');
  const name = textOf(property(object, 'spec', 'destination', 'namespace'));
  if (kind !== 'Application' || !options.includes('CreateNamespace=true')) return undefined;
  if (!isObject(given) || name === '') return undefined;
  const mode = options.includes('Replace=true') ? 'Replace=true' : 'ServerSideApply=true';
  const annotations = { ...textsOf(given['annotations']), [ARGO_SYNC_OPTIONS]: mode };
  const metadata = { name, labels: objectOf(given['labels']), annotations };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata };
  return {
    manifest: { kind: 'Namespace', name, object: namespace, path: [] },
    problem: problemsOf('Namespace', namespace)[0]?.message,
  };
}
