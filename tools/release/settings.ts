/** The settings of `make dist`. */
import { type Platform, platformOf, platforms } from './runtimes.ts';

export interface Settings {
  readonly wanted: readonly Platform[];
  readonly withImage: boolean;
  /** The platforms of the image. That of this machine is last, so that it keeps the tag. */
  readonly images: readonly string[];
}

/** Reads PLATFORMS='linux-x64 macos-arm64' (without it, all) and IMAGE=off. */
export function settingsOf(env: NodeJS.ProcessEnv): Settings {
  const wanted = env['PLATFORMS'] ? env['PLATFORMS'].split(/[\s,]+/).map(platformOf) : platforms;
  // A Mac with arm64 also gets the image for arm64.
  const images = new Set(wanted.map(({ name }) => name.replace(/^\w+/, 'linux')));
  const isOwn = (name: string): number => Number(name.endsWith(process.arch));
  const sorted = [...images].sort((a, b) => isOwn(a) - isOwn(b));
  return { wanted, withImage: env['IMAGE'] !== 'off', images: sorted };
}
