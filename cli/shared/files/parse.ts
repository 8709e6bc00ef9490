/** The objects of some kinds in the files that a command was given. */
import { parseYamlDocuments, placeText, YamlError } from '../../../adapters/yaml.ts';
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
  try {
    const objects = inputs.flatMap(({ file, text }) => {
      const documents = parseYamlDocuments(text, { file, rules: 'kubectl' });
      const own = documents.flatMap((one) => reader.read(one));
      for (const other of reader.others.splice(0)) others.push({ ...other, file });
      return own;
    });
    const [first] = inputs;
    if (first === undefined || objects.length + reader.skipped > 0)
      return { objects, others, notes: reader.notes, hasGaps: reader.hasRepeatedKeys };
    throw new Failure(exit.usage, `no objects in ${inputs.length > 1 ? 'the files' : first.file}`);
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    throw new Failure(exit.usage, printable(`${placeText(error.position)}: ${error.message}`));
  }
}
