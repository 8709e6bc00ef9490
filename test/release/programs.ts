/** Builds the command line as a single file for the tests of a suite. */
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { buildProgram, bundleCommandLine } from '../../tools/release/programs.ts';
import { platformOf } from '../../tools/release/runtimes.ts';

/** The result builds the program for a platform, and returns its path. */
export function programBuilder() {
  let folder = '';

  before(() => {
    folder = temporaryFolder();
    bundleCommandLine(join(folder, 'sluice.mjs'));
  });

  after(() => removeFolder(folder));

  return (platform: string): string => {
    const program = join(folder, `sluice-${platform}`);
    buildProgram(platformOf(platform), join(folder, 'sluice.mjs'), program);
    return program;
  };
}
