/** The software bill of materials (CycloneDX) of the image and the command line. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { repository } from '../../dev/controlplane/go-module.ts';
import type { Bundled } from '../notices/packages.ts';
import { platforms } from './runtimes.ts';

interface Component {
  readonly 'bom-ref': string;
  name: string;
  readonly [field: string]: unknown;
}

interface Bill {
  serialNumber?: string;
  readonly metadata: { timestamp?: string; readonly component: Component };
  components: Component[];
  dependencies: { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/**
 * What npm knows of the packages, and each version of Node. Without time and serial number, so
 * that the same release has the same bill.
 */
export function billOfMaterials(bundled: readonly Bundled[]): string {
  const args = ['sbom', '--sbom-format=cyclonedx', '--sbom-type=application'];
  const text = execFileSync('npm', [...args, '--package-lock-only'], {
    cwd: repository,
    encoding: 'utf8',
    maxBuffer: 64e6,
  });
  const bill = JSON.parse(text) as Bill;
  keepCompiledIn(bill, bundled);
  delete bill.serialNumber;
  delete bill.metadata.timestamp;
  bill.metadata.component.name = 'sluice';
  bill.components.push(...nodeComponents());
  return `${JSON.stringify(bill, undefined, 2)}\n`;
}

/** To npm all packages are for development, since the bundle needs none installed. */
function keepCompiledIn(bill: Bill, bundled: readonly Bundled[]): void {
  const needs = new Map(bill.dependencies.map(({ ref, dependsOn }) => [ref, dependsOn]));
  const root = bill.metadata.component['bom-ref'];
  const isListed = (ref: string): boolean =>
    manifest.compiledIn.some((name) => ref.startsWith(`${name}@`));
  needs.set(root, needs.get(root)?.filter(isListed) ?? []);
  // A package may use another one that is installed, without depending on it.
  const kept = new Set([root, ...bundled.map(({ name, version }) => `${name}@${version}`)]);
  for (const ref of kept) for (const next of needs.get(ref) ?? []) kept.add(next);
  bill.dependencies = [...kept].map((ref) => ({ ref, dependsOn: needs.get(ref) ?? [] }));
  bill.components = bill.components
    .filter((component) => kept.has(component['bom-ref']))
    .map((component) => ({ ...component, scope: 'required', properties: [] }));
}

function imageNode(): string {
  const dockerfile = readFileSync(join(repository, 'Dockerfile'), 'utf8');
  const [, version] = /^ARG NODE_IMAGE=node:([\d.]+)-/m.exec(dockerfile) ?? [];
  if (version === undefined) throw new Error('the Dockerfile names no version of Node');
  return version;
}

/** A version may serve the image and several programs. */
function nodeComponents(): readonly Component[] {
  const users = [{ name: 'the image', version: imageNode() }, ...platforms];
  return [...Map.groupBy(users, ({ version }) => version)].map(([version, own]) => ({
    'bom-ref': `node@${version}`,
    type: 'application',
    name: 'node',
    version,
    description: `Node.js, for ${own.map(({ name }) => name).join(', ')}`,
    purl: `pkg:github/nodejs/node@v${version}`,
  }));
}
