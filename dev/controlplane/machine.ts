/** Says before any download or build why this machine cannot run the servers, and what helps. */
import { spawnSync } from 'node:child_process';
import { moduleFolder } from './go-module.ts';
import { freePort } from './port.ts';
import { isDownloadable, missingTools } from './tools.ts';

/** A node of the demo has this address. Linux answers on all of 127.0.0.0/8; macOS does not. */
const NODE_ADDRESS = '127.64.1.2';

/** Why a run with the named tools cannot work here, or undefined. */
export async function machineObstacle(names: readonly string[]): Promise<string | undefined> {
  return (await loopbackObstacle()) ?? goObstacle(names);
}

async function loopbackObstacle(): Promise<string | undefined> {
  try {
    await freePort(NODE_ADDRESS);
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall !== 'listen') throw error;
    return (
      `Simulated nodes need addresses such as ${NODE_ADDRESS}, which this machine refuses.\n` +
      'Use Linux, for example in a container or a virtual machine.'
    );
  }
}

function goObstacle(names: readonly string[]): string | undefined {
  const toBuild = missingTools(names).filter((tool) => !isDownloadable(tool));
  for (const tool of toBuild) {
    // This command fails if Go is too old for the module and cannot fetch a newer toolchain.
    const go = spawnSync('go', ['list', '-m'], { cwd: moduleFolder(tool), encoding: 'utf8' });
    if (go.status === 0) continue;
    const why = go.error === undefined ? go.stderr.trim() : 'there is no go on PATH';
    return (
      `${toBuild.map(({ name }) => name).join(', ')} cannot be built: ${why}\n` +
      'Install Go 1.27 or later, or set KUBEBUILDER_ASSETS to a folder that has these programs.\n' +
      '`make quick` runs the tests that need no server, and needs no Go.'
    );
  }
  return undefined;
}
