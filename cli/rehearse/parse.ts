/** Reads a rehearsal: YAML documents, each an object or a step (docs/reference/rehearsal.md). */
import { parseYamlDocuments, YamlError } from '../../adapters/yaml.ts';
import type { Input } from '../shared/files/input.ts';
import { actionReaders } from './actions.ts';
import * as form from './forms.ts';
import { readObjects } from './manifests.ts';
import { Names } from './names.ts';
import { Place } from './place.ts';
import type { Script, ScriptAction, Step } from './script.ts';
import { readSettings } from './settings.ts';

/** Steps that only define objects. Before the first other step, they exist when Sluice starts. */
const describing = ['nodes', 'egressips', 'namespaces', 'apply'];

/** @throws YamlError with line and column of the first error. */
export function parseScript(given: string | readonly Input[], name = 'rehearsal'): Script {
  const inputs = typeof given === 'string' ? [{ file: name, text: given }] : given;
  const places = inputs
    .flatMap(({ file, text }) => parseYamlDocuments(text, { file, rules: 'mixed' }))
    .map((document) => new Place(document));
  if (places.length === 0) throw new YamlError('the file is empty', { line: 1, column: 1 });
  const names = new Names();
  const first = places[0];
  const settings = readSettings(first?.has('settings') === true ? first : undefined);
  const found: ScriptAction[] = [];
  const steps: Step[] = [];
  let objects: ScriptAction[] = [];
  const flush = (): void => {
    if (objects.length === 0) return;
    if (steps.length === 0) found.push(...objects);
    else steps.push({ title: '', actions: objects });
    objects = [];
  };
  for (const place of first?.has('settings') === true ? places.slice(1) : places) {
    if (place.has('kind') || place.has('apiVersion')) {
      objects.push(...readObjects(place, names));
      continue;
    }
    const step = readStep(place, names);
    const describes = place.entries().every(([key]) => describing.includes(key));
    if (describes && steps.length === 0) {
      objects.push(...step.actions);
      continue;
    }
    flush();
    steps.push(step);
  }
  flush();
  if (found.length + steps.length === 0 && first?.has('settings') !== true)
    first?.fail('there is no Node, no EgressIP and no step');
  const own = { ...settings.settings, claims: names.hasClaims };
  return { ...settings, settings: own, found, steps, notes: names.reader.notes };
}

function readStep(place: Place, names: Names): Step {
  const settings = place.entries().find(([key]) => key === 'settings')?.[1];
  settings?.failKey('settings belong in the first document');
  const title = place.has('step') ? place.get('step').read(form.text) : '';
  return { title, actions: place.readEach({ step: () => [], ...actionReaders(names) }, 'a step') };
}
