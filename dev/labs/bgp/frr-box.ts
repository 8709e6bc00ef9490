/** A box with FRR. */
import { join } from 'node:path';
import { type Box, startBox } from '../box.ts';
import type { Ground } from './ground.ts';

export interface FrrSpec {
  readonly name: string;
  /** Its files: `etc` is FRR's configuration, `reloader` what frr-k8s shares with its reloader. */
  readonly folder: string;
  /** Options of bgpd: `-p 0` = it does not listen. */
  readonly bgpd?: string;
  /** Paths of programs that run in the box, where each is `/run/programs/<name>`. */
  readonly programs?: readonly string[];
}

const script = join(import.meta.dirname, 'frr.sh');

/** Starts a box; resolves when its FRR runs, in less than a second. */
export function startFrrBox(ground: Ground, spec: FrrSpec): Promise<Box> {
  const { name, folder, bgpd = '', programs = [] } = spec;
  return startBox(ground, {
    name,
    folder,
    script: [script, folder, ground.frrRoot, bgpd, ...programs],
  });
}
