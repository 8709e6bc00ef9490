/** `make up` as a process, with a shell beside it, as a person has it in a second terminal. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { AVOID_LINE } from '../../../core/avoid.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { type Ran, run } from '../../../dev/controlplane/helm.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { sluiceProgram } from '../../../dev/controlplane/services.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

/** Prints two lines, then waits until the test closes its input. */
const RUN = 'RUN=echo "$KUBECONFIG"; echo "$NATS_URL"; cat';

/** Begins a script that stops at its first failure, and has the `sluice` of the checkout. */
export const SHELL = `set -e; sluice() { '${process.execPath}' '${sluiceProgram}' "$@"; }`;

const withLine = JSON.stringify({
  spec: { egressNodeSelector: { matchExpressions: [AVOID_LINE] } },
});

/** In assist, a drain moves the sample's address of the shop only with this line. */
export const ADD_AVOID_LINE = `kubectl patch egressip shop --type=merge -p '${withLine}'`;

export class UpSession {
  /** What `make up` has printed to stderr so far. */
  errors = '';
  readonly #make: ChildProcess;
  readonly #closed: Promise<unknown>;
  #env: NodeJS.ProcessEnv = {};

  /** Resolves when all components are ready. */
  static async open(...settings: readonly string[]): Promise<UpSession> {
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const session = new UpSession([`PROBE_PORT=${await freePort()}`, ...settings]);
    const lines: string[] = [];
    for await (const line of createInterface({ input: session.#make.stdout! }))
      if (lines.push(line) === 2) break;
    const [KUBECONFIG, NATS_URL] = lines;
    if (NATS_URL === undefined) assert.fail(`exit ${await session.end()}: ${session.errors}`);
    const PATH = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
    session.#env = { KUBECONFIG, NATS_URL, PATH };
    session.#make.stdout?.resume();
    return session;
  }

  private constructor(settings: readonly string[]) {
    this.#make = spawn('make', ['--no-print-directory', 'up', ...settings, RUN], {
      cwd: repository,
    });
    this.#make.stderr?.setEncoding('utf8').on('data', (text: string) => (this.errors += text));
    this.#closed = once(this.#make, 'close');
  }

  /** Runs a command in `examples/`, and returns its output. Fails if the command does. */
  async sh(command: string): Promise<string> {
    const options = { env: this.#env, cwd: `${repository}/examples` };
    const { status, out, err } = await run('sh', ['-c', command], options);
    if (status === 0) return out;
    assert.fail(`${command}: ${out}${err}\n${this.errors}\n${(await this.#status()).out}`);
  }

  /** Waits until `sluice status` exits with 0, and returns its output. */
  async untilHealthy(): Promise<string> {
    let last: Ran | undefined;
    const detail = (): string => `\n${last?.out}${last?.err}${this.errors}`;
    await eventually('sluice status exits with 0', { detail }, async () => {
      last = await this.#status();
      return last.status === 0;
    });
    return last?.out ?? '';
  }

  /** Lets RUN end with 0, and returns the exit code of make. May be called twice. */
  async end(): Promise<number | null> {
    this.#make.stdin?.end();
    await this.#closed;
    return this.#make.exitCode;
  }

  #status(): Promise<Ran> {
    return run(process.execPath, [sluiceProgram, 'status'], { env: this.#env });
  }
}
