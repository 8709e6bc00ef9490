/** Reads complete Kubernetes objects, as kubectl takes and prints them. */
import { z } from 'zod';
import type { JsonObject } from '../../core/json.ts';
import { textsOf } from '../../core/kube-object.ts';
import { problemOf } from '../../simulation/admission.ts';
import { nameForm } from '../../simulation/api-server.ts';
import { claimNamed } from '../shared/object-name.ts';
import { mapping, mustBe, recordOf } from './forms.ts';
import type { Names } from './names.ts';
import type { Place } from './place.ts';
import type { Reference, ScriptAction } from './script.ts';

/** The API server does not take a number or a flag for a text. */
const quoted = z.string(mustBe('a text in quotes'));
const texts = recordOf(quoted.nullable().transform((value) => value ?? ''));
const list = <T>(item: z.ZodType<T>): z.ZodType<T[]> => z.array(item, mustBe('a list'));
const open = <Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$loose> =>
  z.looseObject(shape, mustBe('a mapping'));

/** Only the structure: an invalid operator or value is allowed, to see what happens. */
export const labelSelector: z.ZodType<JsonObject> = mapping({
  matchLabels: texts.nullish(),
  matchExpressions: list(
    mapping({
      key: quoted.optional(),
      operator: quoted.optional(),
      values: list(quoted).nullish(),
    }),
  ).nullish(),
});

/** Beyond what the reader checks: a status, which is taken as the cluster's own. */
const manifest = open({
  metadata: open({ labels: texts.nullish(), annotations: texts.nullish() }),
  status: open({ conditions: list(open({ status: quoted.optional() })).nullish() }).nullish(),
});

/** An object, or a list as `kubectl get nodes,egressips -o yaml` prints it. */
export function readObjects(place: Place, names: Names): readonly ScriptAction[] {
  return place.objects(names.reader).map(([{ kind, name }, inside]) => {
    const { status, ...rest } = inside.read(manifest);
    // Sluice writes conditions and no items for an EgressIP that never had a node.
    const items = kind === 'EgressIP' && { items: status?.['items'] ?? [] };
    const object = status ? { ...rest, status: { ...status, ...items } } : rest;
    if (kind === 'EgressIPClaim')
      names.defined('namespace', claimNamed(name).namespace, (message) => inside.fail(message));
    const on = names.define(kind.toLowerCase() as Lowercase<typeof kind>, name);
    return applyAction(on, object, inside);
  });
}

export function applyAction(on: Reference, object: JsonObject, place: Place): ScriptAction {
  if (on.kind !== 'egressipclaim' && !nameForm.test(on.name))
    place.failKey(`"${on.name}" is not a valid name; use lowercase letters, digits, - and .`);
  const problem = problemOf(on.collection, object);
  if (problem !== undefined) return place.fail(`${on.kind} ${on.name} is invalid: ${problem}`);
  if (on.kind !== 'namespace') return { do: 'apply', on, object };
  // The API server sets the label with the name.
  const metadata = object['metadata'] as JsonObject;
  const labels = { ...textsOf(metadata['labels']), 'kubernetes.io/metadata.name': on.name };
  return { do: 'apply', on, object: { ...object, metadata: { ...metadata, labels } } };
}
