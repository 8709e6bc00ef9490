/** `make publish`: pushes the images and the chart of `make dist` to a registry. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { version } from '../../adapters/version.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { settingsOf } from './settings.ts';

const folder = join(repository, 'dist');
const chart = `sluice-${version}.tgz`;
const podman = process.env['BUILDER'] || 'podman';

try {
  const { registry } = settingsOf(process.env);
  if (registry === undefined) throw new Error('name the target: PUBLISH_TO=HOST/OWNER');
  checkFiles(registry);
  // The image goes first, so that no published chart names a missing one.
  pushImages(`${registry}/sluice:${version}`);
  run('helm', 'push', chart, `oci://${registry}/charts`);
  console.log(`Published ${registry}/sluice:${version} and oci://${registry}/charts/sluice.`);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd: folder, encoding: 'utf8', stdio: 'pipe' });
}

function checkFiles(registry: string): void {
  const remedy = `run make dist PUBLISH_TO=${registry}`;
  if (!existsSync(join(folder, 'SHA256SUMS'))) throw new Error(`dist/ has no release; ${remedy}`);
  run('sha256sum', '--check', 'SHA256SUMS');
  if (!run('helm', 'show', 'values', chart).includes(`repository: "${registry}/sluice"`))
    throw new Error(`the chart in dist/ does not name the image in this registry; ${remedy}`);
}

/** All architectures get one tag. */
function pushImages(tag: string): void {
  const archives = globSync(`sluice-${version}-image*.tar.gz`, { cwd: folder });
  if (archives.length === 0) throw new Error('dist/ has no image; run make dist without IMAGE=off');
  const list = `localhost/sluice-release:${process.pid}`;
  run(podman, 'manifest', 'create', list);
  const scratch = mkdtempSync(join(tmpdir(), 'sluice-publish-'));
  try {
    for (const archive of archives) {
      // podman 4.3 takes no compressed archive here.
      const unpacked = join(scratch, basename(archive, '.gz'));
      writeFileSync(unpacked, gunzipSync(readFileSync(join(folder, archive))));
      run(podman, 'manifest', 'add', list, `docker-archive:${unpacked}`);
    }
    run(podman, 'manifest', 'push', '--all', list, `docker://${tag}`);
  } finally {
    rmSync(scratch, { recursive: true });
    run(podman, 'manifest', 'rm', list);
  }
}
