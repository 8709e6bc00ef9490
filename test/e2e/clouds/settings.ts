/** What the tests of this folder take from the command line of `make`. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';

/** The files in the folder CRDS; none without that setting. */
export function crdFilesOf({ CRDS: folder }: NodeJS.ProcessEnv): readonly string[] {
  if (!folder) return [];
  const files = globSync(`${folder}/*.yaml`);
  assert.ok(files.length > 0, `CRDS=${folder} has no YAML file`);
  return files;
}
