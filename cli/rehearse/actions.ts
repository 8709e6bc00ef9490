/** Reads what a step does. */
import { z } from 'zod';
import type { JsonObject } from '../../core/json.ts';
import { readCloud } from './cloud.ts';
import { readChecks } from './expectations.ts';
import { duration, recordOf, text } from './forms.ts';
import { applyAction, readObjects } from './manifests.ts';
import { type Names, servicesAt } from './names.ts';
import { answers, conditions, egressIPFrom, nodeFrom, textsOf } from './objects.ts';
import { failKey, type Place, type Readers } from './place.ts';
import type { Reference, ScriptAction } from './script.ts';

/** The verbs of a step. Reading one defines its objects in `names`. */
export const actionReaders = (names: Names): Readers<ScriptAction> => ({
  nodes: (place) => place.entries().flatMap(([name, node]) => nodeActions(name, node, names)),
  egressips: (place) =>
    place.entries().map(([name, inside]) => {
      const object = egressIPFrom(name, inside);
      return applyAction(names.define('egressip', name), object, inside);
    }),
  namespaces: (place) =>
    place.entries().map(([name, labels]) => {
      const metadata = { name, labels: labels.value === null ? {} : textsOf(labels, '') };
      return applyAction(names.define('namespace', name), { metadata }, labels);
    }),
  apply: (place) => place.items().flatMap((item) => readObjects(item, names)),
  label: (place) => metadataActions('label', place, names),
  annotate: (place) => metadataActions('annotate', place, names),
  ready: (place) =>
    place.entries().map(([name, ready]) => {
      const on = names.defined('node', name, failKey(ready));
      const body = { status: { conditions: ready.read(conditions) } };
      return patch(on, body, `condition Ready is ${String(ready.value)}`, ready);
    }),
  reachable: (place) =>
    place.entries().map(([name, reachable]) => {
      names.defined('node', name, failKey(reachable));
      return { do: 'answer', node: name, reachable: reachable.read(answers) };
    }),
  patch: (place) =>
    place.entries().map(([name, body]) => {
      const on = names.refer(name, 'egressip', failKey(body));
      return patch(
        on,
        body.read(recordOf(z.unknown())),
        `patch ${JSON.stringify(body.value)}`,
        body,
      );
    }),
  delete: (place) =>
    place.items().map((item) => {
      const on = names.refer(item.read(text), 'egressip', (message) => item.fail(message));
      return { do: 'delete', on, position: item.position };
    }),
  cloud: (place) =>
    readCloud(place).map((change) => ({ do: 'cloud', change, position: place.keyPosition })),
  advance: (place) => [
    { do: 'advance', ms: place.read(duration), summary: `${place.spelling} later` },
  ],
  stop: (place) => [{ do: 'stop', services: servicesAt(place) }],
  start: (place) => [{ do: 'start', services: servicesAt(place) }],
  restart: (place) => [{ do: 'restart', services: servicesAt(place) }],
  lose: (place) => [{ do: 'lose', services: servicesAt(place) }],
  expect: (place) => [{ do: 'expect', checks: readChecks(place, names) }],
});

function nodeActions(name: string, place: Place, names: Names): readonly ScriptAction[] {
  const object = nodeFrom(name, place, names.nodes);
  const put = applyAction(names.define('node', name), object, place);
  if (!place.has('reachable')) return [put];
  return [put, { do: 'answer', node: name, reachable: place.get('reachable').read(answers) }];
}

const patch = (on: Reference, body: JsonObject, summary: string, place: Place): ScriptAction => ({
  do: 'patch',
  on,
  body,
  summary,
  position: place.position,
});

/** `label: {worker-1: {tier: production, old: null}}`; null removes a key. */
function metadataActions(verb: 'label' | 'annotate', place: Place, names: Names): ScriptAction[] {
  const key = verb === 'label' ? 'labels' : 'annotations';
  return place.entries().map(([object, inside]) => {
    const on = names.refer(object, 'node', failKey(inside));
    const texts = textsOf(inside, null);
    const words = Object.entries(texts).map(([name, value]) =>
      value === null ? `${name}-` : `${name}=${value}`,
    );
    return patch(on, { metadata: { [key]: texts } }, `${verb} ${words.join(' ')}`, inside);
  });
}
