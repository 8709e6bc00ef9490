/** The command line as a single file for each platform: Node with the bundled code of `cli/`. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { type Bundled, bundledIn } from '../notices/packages.ts';
import { nodeFor, type Platform, platformOf } from './runtimes.ts';
import { renewSignature } from './signature.ts';

/** Bundles `cli/` into one file. Lines stay short, because Node prints the line of an error. */
export function bundleCommandLine(file: string): readonly Bundled[] {
  const banner = [
    // CommonJS packages load Node's modules with `require`.
    "import { createRequire as requireOf } from 'node:module';",
    'const require = requireOf(process.execPath);',
    // In a single-file program, Node may leave `import.meta.url` undefined.
    "const programUrl = require('node:url').pathToFileURL(process.execPath).href;",
  ];
  const options = [
    ...['--bundle', '--platform=node', '--target=node26', '--format=esm', '--log-level=warning'],
    ...['--minify-whitespace', '--minify-syntax', '--line-limit=160', '--legal-comments=none'],
    `--metafile=${file}.json`,
    `--banner:js=${banner.join(' ')}`,
    '--define:import.meta.url=programUrl',
  ];
  const esbuild = join(repository, 'node_modules', '.bin', 'esbuild');
  execFileSync(esbuild, ['cli/sluice.ts', `--outfile=${file}`, ...options], { cwd: repository });
  return bundledIn(`${file}.json`);
}

/** Adds the bundled code to Node for a platform. */
export function buildProgram(platform: Platform, bundle: string, program: string): void {
  const folder = mkdtempSync(join(tmpdir(), 'sluice-program-'));
  try {
    const config = join(folder, 'config.json');
    const settings = {
      main: bundle,
      mainFormat: 'module',
      executable: nodeFor(platform),
      output: program,
      disableExperimentalSEAWarning: true,
      // NODE_OPTIONS is meant for other programs.
      execArgvExtension: 'none',
    };
    writeFileSync(config, JSON.stringify(settings));
    const here = platformOf(`${process.platform.replace('darwin', 'macos')}-${process.arch}`);
    // Node reads only code that its own version has packed.
    execFileSync(nodeFor({ ...here, version: platform.version }), ['--build-sea', config], {
      stdio: 'pipe',
    });
    renewSignature(program, platform.name);
    chmodSync(program, 0o755);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
