/** `make dist`: everything of a release in the folder `dist/`, with checksums and a list. */
import { createHash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { version } from '../../adapters/version.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeIgnoredCrds } from '../chart/crds.ts';
import { type Bundled, NOTICES, noticesOf } from '../notices/packages.ts';
import { billOfMaterials } from './bill.ts';
import { buildImage, containerEngine, saveImage } from './image.ts';
import { buildProgram, bundleCommandLine } from './programs.ts';
import { nodeLicence, type Platform } from './runtimes.ts';
import { settingsOf } from './settings.ts';

const target = join(repository, 'dist');
const scratch = mkdtempSync(join(tmpdir(), 'sluice-dist-'));

try {
  const { wanted, withImage, images, registry } = settingsOf(process.env);
  // Fails before the long part.
  const engine = withImage ? containerEngine() : undefined;
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target);
  step('the chart', () => packChart(registry));
  const bundle = join(scratch, 'sluice.mjs');
  const bundled = step('the code of the command line', () => bundleCommandLine(bundle));
  step('the bill of materials', () => {
    writeFileSync(join(target, `sluice-${version}.cdx.json`), billOfMaterials(bundled));
  });
  for (const platform of wanted)
    step(`the command line for ${platform.name}`, () => packProgram(platform, bundle, bundled));
  if (engine !== undefined)
    for (const platform of images)
      step(`the image for ${platform}, with ${engine}`, () => packImage(engine, platform));
  list();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

function step<Result>(what: string, act: () => Result): Result {
  const startMs = Date.now();
  process.stderr.write(`${what} … `);
  const result = act();
  process.stderr.write(`${((Date.now() - startMs) / 1000).toFixed(1)} s\n`);
  return result;
}

/** Packs the entries of a folder; the same files give the same archive. */
function pack(folder: string, archive: string): void {
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u+rw,go+r,go-w'];
  const order = ['--sort=name', '--mtime=@0', '--format=gnu'];
  const file = join(target, archive);
  const args = [...order, ...owner, '--use-compress-program=gzip -n', '-cf', file, '-C', folder];
  execFileSync('tar', [...args, ...readdirSync(folder).sort()]);
}

function packChart(registry: string | undefined): void {
  const folder = join(scratch, 'chart');
  cpSync(join(repository, 'helm'), folder, { recursive: true });
  removeIgnoredCrds(join(folder, 'sluice'));
  if (registry !== undefined) {
    const file = join(folder, 'sluice', 'values.yaml');
    const values = readFileSync(file, 'utf8');
    writeFileSync(file, values.replace('repository: ""', `repository: "${registry}/sluice"`));
  }
  pack(folder, `sluice-${version}.tgz`);
}

/** An archive for each architecture, because not every docker can load one with two. */
function packImage(engine: string, platform: string): void {
  const image = `sluice:${version}`;
  const name = `sluice-${version}-image${platform === 'linux-x64' ? '' : '-arm64'}.tar`;
  buildImage(engine, image, [], [platform]);
  saveImage(engine, image, join(scratch, name));
  execFileSync('gzip', ['-n', join(scratch, name)]);
  copyFileSync(join(scratch, `${name}.gz`), join(target, `${name}.gz`));
}

/** `kubectl sluice` runs the program under its second name. */
function packProgram(platform: Platform, bundle: string, bundled: readonly Bundled[]): void {
  const folder = join(scratch, platform.name);
  mkdirSync(folder);
  const windows = platform.name.startsWith('windows');
  buildProgram(platform, bundle, join(folder, windows ? 'sluice.exe' : 'sluice'));
  // On Windows, only administrators may unpack a symbolic link.
  if (windows) linkSync(join(folder, 'sluice.exe'), join(folder, 'kubectl-sluice.exe'));
  else symlinkSync('sluice', join(folder, 'kubectl-sluice'));
  writeFileSync(join(folder, NOTICES), noticesOf(bundled, nodeLicence()));
  pack(folder, `sluice-${version}-${platform.name}.tar.gz`);
  rmSync(folder, { recursive: true });
}

/** Writes the checksums, and prints what was made. */
function list(): void {
  const files = readdirSync(target).sort();
  const sums = files.map((file) => {
    const sum = createHash('sha256')
      .update(readFileSync(join(target, file)))
      .digest('hex');
    return `${sum}  ${file}\n`;
  });
  writeFileSync(join(target, 'SHA256SUMS'), sums.join(''));
  console.log('\nIn dist/:');
  for (const file of [...files, 'SHA256SUMS']) {
    const megabytes = (statSync(join(target, file)).size / 1e6).toFixed(1);
    console.log(`  ${megabytes.padStart(6)} MB  ${file}`);
  }
}
