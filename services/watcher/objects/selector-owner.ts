/** Which tool applies the `egressNodeSelector` of an EgressIP from a file. */
import type { SelectorOwner } from '../../../core/events/fact.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import type { KubeObject } from '../../../core/ports.ts';

interface Tool {
  readonly name: SelectorOwner;
  /** The labels and annotations by which it marks its objects. */
  readonly keys: readonly string[];
  readonly manager: RegExp;
}

/** Flux and Argo CD come first, because they also install charts. */
const tools: readonly Tool[] = [
  {
    name: 'Flux',
    keys: ['kustomize.toolkit.fluxcd.io/name', 'helm.toolkit.fluxcd.io/name'],
    manager: /^(kustomize|helm)-controller$/,
  },
  {
    name: 'Argo CD',
    keys: ['argocd.argoproj.io/tracking-id', 'argocd.argoproj.io/instance'],
    manager: /^argocd-/,
  },
  { name: 'Helm', keys: ['meta.helm.sh/release-name'], manager: /^helm$/ },
];

export function selectorOwnerOf({ metadata }: KubeObject): SelectorOwner | undefined {
  const writers = listOf(property(metadata, 'managedFields')).filter(
    (entry) => property(entry, 'fieldsV1', 'f:spec', 'f:egressNodeSelector') !== undefined,
  );
  const hasKey = (key: string): boolean =>
    (property(metadata, 'labels', key) ?? property(metadata, 'annotations', key)) !== undefined;
  const hasWritten = (manager: RegExp): boolean =>
    writers.some((entry) => manager.test(textOf(property(entry, 'manager'))));
  const tool = tools.find(({ keys, manager }) => keys.some(hasKey) || hasWritten(manager));
  if (tool !== undefined) return tool.name;
  const isApplied = writers.some((entry) => property(entry, 'operation') === 'Apply');
  return isApplied ? 'server-side apply' : undefined;
}
