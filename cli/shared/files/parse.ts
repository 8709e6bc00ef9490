/** The objects of some kinds in the files that a command was given. */
import {
  parseYamlDocuments,
  placeText,
  type YamlDocument,
  YamlError,
} from '../../../adapters/yaml.ts';
import { property } from '../../../core/json.ts';
import { printable } from '../../../core/sentences.ts';
import { exit, Failure } from '../failure.ts';
import type { Input } from './input.ts';
import { type KindName, type Manifest, ObjectReader, type OtherObject } from './objects.ts';

export interface Parsed<Kind extends KindName> {
  readonly objects: readonly Manifest<Kind>[];
  /** The objects of other kinds. */
  readonly others: readonly (OtherObject & { readonly file: string })[];
  readonly notes: readonly string[];
  /** A part of the files was left out, which a note names. Other kinds do not count. */
  readonly hasGaps: boolean;
}

/** Throws Failure 64 with the file, line and column, or if the files have no object at all. */
export function parseObjects<Kind extends KindName>(
  wanted: readonly Kind[],
  inputs: readonly Input[],
): Parsed<Kind> {
  const reader = new ObjectReader(wanted);
  const others: Parsed<Kind>['others'][number][] = [];
  const objects = inputs.flatMap((input) => {
    const own = objectsIn(input, reader);
    for (const other of reader.others.splice(0)) others.push({ ...other, file: input.file });
    return own;
  });
  const [first] = inputs;
  if (first === undefined || objects.length + reader.skipped > 0)
    return { objects, others, notes: reader.notes, hasGaps: reader.hasRepeatedKeys };
  throw new Failure(exit.usage, `no objects in ${inputs.length > 1 ? 'the files' : first.file}`);
}

const RENDER_ADVICE: string =
  'If the file is a part of a chart or a kustomization, render that first ' +
  'with helm template or kubectl kustomize';

function objectsIn<Kind extends KindName>(
  { file, text }: Input,
  reader: ObjectReader<Kind>,
): readonly Manifest<Kind>[] {
  let documents: readonly YamlDocument[] = [];
  try {
    documents = parseYamlDocuments(text, { file, rules: 'kubectl' });
    return documents.flatMap((one) => reader.read(one));
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    const problem = printable(`${placeText(error.position)}: ${error.message}`);
    // Values and JSON patches have no kind, and a template has actions.
    const lacksKind = documents.some(({ value }) => property(value, 'kind') === undefined);
    const isUnrendered = lacksKind || text.includes('{{');
    const hasHint = problem.endsWith('?');
    throw new Failure(exit.usage, problem, isUnrendered && !hasHint ? RENDER_ADVICE : '');
  }
}
