/** The packages that esbuild has bundled, and the notices that their licences require. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const NOTICES: string = 'THIRD-PARTY-NOTICES.txt';

const repository = join(import.meta.dirname, '../..');
/** The page of `sluice ui` is bundled first, and is a text in the programs. */
const PAGE_INPUTS = join(repository, 'cli/ui/gen/inputs.json');

export interface Bundled {
  /** As in the lock file: `node_modules/a/node_modules/b`. */
  readonly path: string;
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly author?: string | { readonly name: string } | undefined;
}

const readJson = <Value>(file: string): Value => JSON.parse(readFileSync(file, 'utf8')) as Value;

/** Sorted by path. `metafile` is what esbuild has written about a bundle. */
export function bundledIn(metafile: string): readonly Bundled[] {
  const paths = [metafile, PAGE_INPUTS]
    .flatMap((file) => Object.keys(readJson<{ inputs: object }>(file).inputs))
    .flatMap((input) => /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(input)?.[0] ?? []);
  return [...new Set(paths)].sort().map((folder) => {
    const manifest = join(repository, folder, 'package.json');
    const { name, version, license, author } = readJson<Bundled>(manifest);
    return { path: folder.slice(0, -1), name, version, license, author };
  });
}

/** The licence files of a package, or else that section of its README; '' = it has neither. */
function ownText({ path }: Bundled): string {
  const folder = join(repository, path);
  const textOf = (pattern: RegExp): string =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && pattern.test(entry.name))
      .map(({ name }) => readFileSync(join(folder, name), 'utf8').trim())
      .join('\n\n');
  const files = textOf(/^((un)?licen[cs]e|copying|notice|copyrightnotice)/i);
  return files || (/^Copyright[^]*Permission is hereby[^]*/m.exec(textOf(/^readme/i))?.[0] ?? '');
}

/** Throws for a package whose terms are in none of the bundled ones. */
function licenceText(own: Bundled, all: readonly Bundled[]): string {
  const text = ownText(own);
  if (text !== '') return text;
  const like = all.find((other) => other.license === own.license && ownText(other) !== '');
  if (like === undefined) throw new Error(`${own.name} has no text for its licence ${own.license}`);
  const author = typeof own.author === 'string' ? own.author : own.author?.name;
  return (
    `This package by ${author ?? 'its authors'} has no licence file.\n` +
    `It declares ${own.license}, whose terms are printed here for ${like.name}.`
  );
}

const section = (title: string, text: string): string => `${'='.repeat(80)}\n${title}\n\n${text}\n`;

/** `nodeLicence` is the path of Node's licence file, where Node is shipped too. */
export function noticesOf(all: readonly Bundled[], nodeLicence?: string): string {
  const packages = all.map((own) =>
    section(`${own.name}@${own.version} (${own.license})`, licenceText(own, all)),
  );
  const node = nodeLicence ? [section('Node.js', readFileSync(nodeLicence, 'utf8'))] : [];
  return ['Sluice contains the following software.\n', ...new Set(packages), ...node].join('\n');
}
