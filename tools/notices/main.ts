/** Adds to a bundle its notices, and manifests for scanners: `main.ts FOLDER METAFILE`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundledIn, NOTICES, noticesOf } from './packages.ts';

const [folder = '', metafile = ''] = process.argv.slice(2);
const bundled = bundledIn(metafile);
writeFileSync(join(folder, NOTICES), noticesOf(bundled, process.env['NODE_LICENCE']));

function writeManifest(path: string, value: object): void {
  const file = join(folder, 'third-party', path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(value, undefined, 2)}\n`);
}

// Scanners read the manifests of installed packages in an image, and the lock file in a folder.
for (const { path, ...manifest } of bundled) writeManifest(join(path, 'package.json'), manifest);
const locked = bundled.map(({ path, version, license }) => [path, { version, license }]);
writeManifest('package-lock.json', { lockfileVersion: 3, packages: Object.fromEntries(locked) });
