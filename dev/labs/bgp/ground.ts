/** Checks whether this machine has FRR, and the kernel namespaces to simulate nodes. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parseJson, property, textOf } from '../../../core/json.ts';
import { explainedForGo } from '../../controlplane/build.ts';
import { moduleFolder, toolSources } from '../../controlplane/go-module.ts';
import { findTools } from '../../controlplane/tools.ts';
import { type Entrance, entrance, missingCommands } from '../namespaces.ts';
import { frrRootOf } from './frr-root.ts';

/** A machine on which boxes can be made. */
export interface Ground extends Entrance {
  /** The root file system whose FRR the boxes run; '' for that of this machine. */
  readonly frrRoot: string;
  /** Paths of the programs of frr-k8s. */
  readonly controller: string;
  readonly frrStatus: string;
  readonly statuscleaner: string;
  /** The source of frr-k8s: its CRDs and its reloader. */
  readonly source: string;
}

const execute = promisify(execFile);

const packages: Readonly<Record<string, string>> = {
  '/usr/lib/frr/bgpd': 'frr',
  '/usr/lib/frr/frr-reload.py': 'frr-pythontools',
  '/usr/bin/vtysh': 'frr',
};
const commands = ['unshare', 'nsenter', 'setpriv', 'ip', 'bash', 'flock', 'python3'];

let looked: Promise<Ground | string> | undefined;

/** The programs and permissions, or the reason why something is missing. Builds frr-k8s. */
export function findGround(): Promise<Ground | string> {
  looked ??= look();
  return looked;
}

async function look(): Promise<Ground | string> {
  if (process.env['FRR'] === 'off') return 'FRR=off';
  const frrRoot = frrRootOf(process.env);
  const lacking = Object.keys(packages).filter((file) => !existsSync(file));
  if (frrRoot === '' && lacking.length > 0) {
    const wanted = [...new Set(lacking.map((file) => packages[file]))].join(' ');
    return `FRR is not installed; on Debian: apt-get install ${wanted}`;
  }
  const missing = missingCommands(commands);
  if (missing !== '') return missing;
  const entered = await entrance(join(import.meta.dirname, 'ground.sh'));
  if (typeof entered === 'string') return entered;
  const names = ['frr-k8s-controller', 'frr-status', 'statuscleaner'];
  const tools = await findTools(names);
  const [controller = '', frrStatus = '', statuscleaner = ''] = names.map((n) => tools.get(n));
  const source = await frrK8sSource();
  return { ...entered, frrRoot, controller, frrStatus, statuscleaner, source };
}

/** The folder of frr-k8s's source in the module cache of Go, fetched if it is missing. */
export async function frrK8sSource(): Promise<string> {
  const tool = toolSources.find(({ name }) => name === 'frr-k8s-controller');
  if (tool === undefined) throw new Error('frr-k8s-controller is no tool known here');
  const module = tool.package.split('/').slice(0, 3).join('/');
  const args = ['mod', 'download', '-json', module];
  const { stdout } = await execute('go', args, { cwd: moduleFolder(tool) }).catch(
    (error: FailedGo) => Promise.reject(downloadError(module, error)),
  );
  return (JSON.parse(stdout) as { Dir: string }).Dir;
}

type FailedGo = NodeJS.ErrnoException & { readonly stdout?: string };

/** With `-json`, Go prints its reason to stdout. */
function downloadError(module: string, error: FailedGo): Error {
  const reason = textOf(property(parseJson(error.stdout ?? ''), 'Error'));
  if (reason === '') return explainedForGo(error);
  return new Error(`Go cannot download ${module}: ${reason}`);
}
