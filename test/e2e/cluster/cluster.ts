/** Access to a running cluster. All that is known of it is in its folder, for any process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ApiAnswer, ApiObject } from '../../../dev/controlplane/api.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { below, type Cgroup, joining } from './cgroups.ts';
import { apiServer, type Node, nodesOf, type Shape } from './layout.ts';
import { programFolders } from './programs.ts';
import { output } from './shell.ts';

export interface Description extends Shape {
  readonly cgroup: Cgroup;
  /** Of the administrator. */
  readonly token: string;
}

/** The machine with the switch, the API server and DNS. The nodes are its descendants. */
export const hub = 'hub';

export class Cluster {
  readonly folder: string;
  readonly description: Description;
  readonly nodes: readonly Node[];
  /** Has neither the proxy nor the kubeconfig of the caller. */
  readonly env: NodeJS.ProcessEnv;

  constructor(folder: string) {
    this.folder = folder;
    this.description = JSON.parse(readFileSync(this.path('cluster.json'), 'utf8')) as Description;
    this.nodes = nodesOf(this.description);
    this.env = {
      PATH: [this.path('bin'), dirname(process.execPath), ...programFolders].join(':'),
      HOME: folder,
      TERM: process.env['TERM'],
      KUBECONFIG: this.path('admin.kubeconfig'),
    };
  }

  get workers(): string[] {
    return this.nodes.filter(({ isWorker }) => isWorker).map(({ name }) => name);
  }

  node(name: string): Node {
    const node = this.nodes.find((one) => one.name === name);
    if (node !== undefined) return node;
    throw new Error(`unknown node "${name}"; use ${this.nodes.map((one) => one.name).join(', ')}`);
  }

  path(...parts: string[]): string {
    return join(this.folder, ...parts);
  }

  /** Writes a text, or anything else as JSON; returns the path. */
  write(name: string, content: unknown): string {
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    writeFileSync(this.path(name), text, { mode: 0o600 });
    return this.path(name);
  }

  cgroupOf(machine: string): Cgroup {
    return below(this.description.cgroup, machine);
  }

  /** Process 1 of a machine, with the id that the caller sees; undefined while it is off. */
  initOf(machine: string): number | undefined {
    const members = textOf(join(this.cgroupOf(machine)[0] ?? '', 'cgroup.procs')).split('\n');
    const isInit = (pid: string): boolean =>
      /^Name:\ttini$[\s\S]*^NSpid:.*\t1$/m.test(textOf(`/proc/${pid}/status`));
    return Number(members.find(isInit)) || undefined;
  }

  /** The words before a command that runs on a machine. */
  on(machine: string): string[] {
    const init = this.initOf(machine);
    if (init === undefined) throw new Error(`${machine} is off`);
    const enter = ['nsenter', `--target=${init}`, '--all', 'env', `--chdir=${repository}`];
    return [...joining(this.cgroupOf(machine)), ...enter];
  }

  run(command: readonly string[], input = '', machine: string = hub): Promise<string> {
    return output([...this.on(machine), ...command], { env: this.env, input });
  }

  /** Runs lines as the administrator would type them at the top of the work tree. */
  shell(lines: string): Promise<string> {
    return this.run(['bash', '-eo', 'pipefail', '-c', lines]);
  }

  /** Starts a command that may outlive this process. It writes to `log/NAME.log`. */
  launch(name: string, command: readonly string[], stdin?: 'pipe'): ChildProcess {
    const log = openSync(this.path('log', `${name}.log`), 'a');
    const [file = '', ...args] = command;
    const options = { env: this.env, detached: true };
    const child = spawn(file, args, { ...options, stdio: [stdin ?? 'ignore', log, log] });
    closeSync(log);
    child.unref();
    return child;
  }

  /** Starts a server, which ends with its machine. */
  serve(machine: string, command: readonly string[]): void {
    this.launch(`${machine}-${basename(command[0] ?? '')}`, [...this.on(machine), ...command]);
  }

  /** A command that reads a path of the API server. It starts faster than kubectl. */
  request(path: string): string[] {
    const login = ['--cacert', this.path('tls.crt'), '--oauth2-bearer', this.description.token];
    return ['curl', '-sSN', '--fail-with-body', ...login, `${apiServer}${path}`];
  }

  async get(path: string): Promise<ApiAnswer['body']> {
    return JSON.parse(await this.run([...this.request(path), '--max-time', '30']));
  }

  async apply(items: readonly ApiObject[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await this.run(['kubectl', 'apply', '--server-side', '--validate=false', '-f', '-'], list);
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if (existsSync(file) && (error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    return '';
  }
}

/** Waits until `look` neither throws nor returns false or undefined. */
export function until<T>(
  what: string,
  look: () => Promise<T | undefined | false> | T | undefined | false,
  withinMs = 240_000,
): Promise<T> {
  let last = '';
  return eventually(what, { withinMs, everyMs: 1_000, detail: () => last }, async () => {
    try {
      last = '';
      return await look();
    } catch (error) {
      last = `: ${String(error)}`;
      return undefined;
    }
  });
}
