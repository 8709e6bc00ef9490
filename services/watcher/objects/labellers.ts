/** Which client has set each label of a namespace: a label is enough to get a trusted address. */
import type { Namespace } from '../../../core/events/selection.ts';
import { same } from '../../../core/json.ts';
import { managerOf } from '../../../core/kube-object.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { namespaceLabelsOf } from './project.ts';

/** The API server sets it, but names the creator of the namespace for it. */
const NAME_LABEL: string = 'kubernetes.io/metadata.name';

/** Each key is repeated beside its client, and the event must fit on the log. */
const MAX_LABELLED: number = 100;

export function withLabellers(object: KubeObject): Namespace {
  const namespace = namespaceLabelsOf(object);
  const known = Object.keys(namespace.labels)
    .filter((key) => key !== NAME_LABEL)
    .slice(0, MAX_LABELLED)
    .map((key) => [key, managerOf(object, ['metadata', 'labels', key])] as const)
    .filter(([, client]) => client !== '');
  if (known.length === 0) return namespace;
  return { ...namespace, labellers: { byKey: Object.fromEntries(known) } };
}

/** Only new labels count as a change, so an upgrade or a label's new owner writes no event. */
export function recallLabellers(before: Namespace | undefined, now: Namespace): Namespace {
  const rest = (namespace: Namespace): Namespace => ({ ...namespace, labellers: undefined });
  return before !== undefined && same(rest(before), rest(now)) ? before : now;
}
