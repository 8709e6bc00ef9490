/** Builds and saves the image with docker or podman. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';

/** BUILDER, or the first container engine that works here. */
export function containerEngine(): string {
  const engines = process.env['BUILDER'] ? [process.env['BUILDER']] : ['docker', 'podman'];
  const works = (engine: string): boolean => spawnSync(engine, ['info']).status === 0;
  const engine = engines.find(works);
  if (engine !== undefined) return engine;
  const names = engines.join(' nor ');
  throw new Error(`the image needs a container engine, and ${names} works here; or use IMAGE=off`);
}

/** `options` are those of the engine's `build`. Without `platforms`, it is for this machine. */
export function buildImage(
  engine: string,
  tag: string,
  options: readonly string[] = [],
  platforms: readonly string[] = [],
): void {
  const env = { ...process.env, BUILDER: engine, PLATFORMS: platforms.join() };
  const script = join(repository, 'tools', 'image.sh');
  const { status, stdout, stderr } = spawnSync('sh', [script, tag, ...options], {
    env,
    encoding: 'utf8',
    maxBuffer: 64e6,
  });
  if (status !== 0) throw new Error(`the image cannot be built:\n${stdout}${stderr}`);
}

export function saveImage(engine: string, tag: string, archive: string): void {
  execFileSync(engine, ['save', '--output', archive, tag], { stdio: 'pipe' });
}
