/** Reads the files of `sluice plan`. */
import { parseYamlDocuments, placeText, YamlError } from '../../adapters/yaml.ts';
import { printable } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Input } from '../shared/files/input.ts';
import { type Manifest, ObjectReader } from '../shared/files/objects.ts';

const planned = [
  'Node',
  'EgressIP',
  'CUDNBgpConfig',
  'CUDNBgpRouting',
  'BGPCloudConfiguration',
  'BGPRouting',
  'Namespace',
] as const;

export type Planned = Manifest<(typeof planned)[number]>;

export interface Files {
  readonly objects: readonly Planned[];
  readonly notes: readonly string[];
}

/** Throws Failure 64 with the file, line and column, or if the files have no object at all. */
export function parseFiles(inputs: readonly Input[]): Files {
  const reader = new ObjectReader(planned);
  try {
    const objects = inputs.flatMap(({ file, text }) =>
      parseYamlDocuments(text, { file, rules: 'kubectl' }).flatMap((one) => reader.read(one)),
    );
    const [first] = inputs;
    if (first === undefined || objects.length + reader.skipped > 0)
      return { objects, notes: reader.notes };
    throw new Failure(exit.usage, `no objects in ${inputs.length > 1 ? 'the files' : first.file}`);
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    throw new Failure(exit.usage, printable(`${placeText(error.position)}: ${error.message}`));
  }
}
