/** The settings of `make dist`. */
import { type Platform, platformOf, platforms } from './runtimes.ts';

export interface Settings {
  readonly wanted: readonly Platform[];
  readonly withImage: boolean;
}

/** Reads PLATFORMS='linux-x64 macos-arm64' (without it, all) and IMAGE=off. */
export function settingsOf(env: NodeJS.ProcessEnv): Settings {
  const wanted = env['PLATFORMS'] ? env['PLATFORMS'].split(/[\s,]+/).map(platformOf) : platforms;
  return { wanted, withImage: env['IMAGE'] !== 'off' };
}
