/** The settings of `make dist` and `make publish`. */
import { version } from '../../adapters/version.ts';
import { type Platform, platformOf, platforms } from './runtimes.ts';

export interface Settings {
  readonly wanted: readonly Platform[];
  readonly withImage: boolean;
  /** The platforms of the image. That of this machine is last, so that it keeps the tag. */
  readonly images: readonly string[];
  /** Where the release will be published: a host and an owner. */
  readonly registry: string | undefined;
}

/** Reads PLATFORMS='linux-x64 macos-arm64' (without it, all), IMAGE=off, PUBLISH_TO= and TAG=. */
export function settingsOf(env: NodeJS.ProcessEnv): Settings {
  if (env['TAG'] && env['TAG'] !== `v${version}`)
    throw new Error(`the tag ${env['TAG']} does not name this version, which is v${version}`);
  // An owner's name may have capitals, but that of an image may not.
  const registry = env['PUBLISH_TO']?.toLowerCase() || undefined;
  if (registry !== undefined && !/^[\w.:-]+(\/[\w.-]+)*$/.test(registry))
    throw new Error(`PUBLISH_TO=${registry} does not have the form HOST/OWNER`);
  const wanted = env['PLATFORMS'] ? env['PLATFORMS'].split(/[\s,]+/).map(platformOf) : platforms;
  // A Mac with arm64 also gets the image for arm64.
  const images = new Set(wanted.map(({ name }) => name.replace(/^\w+/, 'linux')));
  const isOwn = (name: string): number => Number(name.endsWith(process.arch));
  const sorted = [...images].sort((a, b) => isOwn(a) - isOwn(b));
  return { wanted, withImage: env['IMAGE'] !== 'off', images: sorted, registry };
}
