/** Runs `make test-e2e` as a person does, and judges what it leaves in the cluster. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringifyYaml } from '../../../adapters/yaml.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { kinds, NODES } from '../../../core/kinds.ts';
import { readiness } from '../../../dev/cluster/objects.ts';
import { type Api, openApi } from '../../../dev/controlplane/api.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

/** With two routers in one subnet, no scenario waits ten minutes for the last one. */
export const ON_AWS = ['WAY=assist', 'AWS=emulator', 'AWS_TOPOLOGY={"zones":1}'];

export const manifests = join(repository, 'test', 'e2e', 'manifests');

/** A `make` within a `make` would inherit its settings. */
const outsideMake = (env: NodeJS.ProcessEnv) => ({
  ...process.env,
  MAKEFLAGS: '',
  MAKELEVEL: '',
  ...env,
});

export interface Run {
  readonly child: ChildProcess;
  readonly ended: Promise<{ code: number | null; said: string; folder: string }>;
  untilSaid(pattern: RegExp): Promise<unknown>;
  /** Signals its process group, as a terminal does. */
  signal(name: NodeJS.Signals): void;
}

export class Suite {
  readonly api: Api;
  readonly env: NodeJS.ProcessEnv;
  readonly folder = temporaryFolder();

  constructor(api: Api, env: NodeJS.ProcessEnv) {
    this.api = api;
    this.env = env;
  }

  end() {
    removeFolder(this.folder);
  }

  async context() {
    return (await kubeconfig(this.env['KUBECONFIG'])).context;
  }

  /** Returns the path of a new profile: a shipped one, if named, with these files. */
  profile(files: Record<string, object | string>, base?: string): string {
    const folder = mkdtempSync(join(this.folder, 'profile-'));
    if (base !== undefined) cpSync(join(manifests, base), folder, { recursive: true });
    for (const [file, content] of Object.entries(files))
      writeFileSync(
        join(folder, file),
        typeof content === 'string' ? content : stringifyYaml(content),
      );
    return folder;
  }

  /** `before` are the words of a program that runs make. */
  async start(
    words: readonly string[],
    env: NodeJS.ProcessEnv = {},
    before?: readonly string[],
  ): Promise<Run> {
    const RESULTS = mkdtempSync(join(this.folder, 'results-'));
    const all = outsideMake({ ...this.env, RESULTS, CONTEXT: await this.context(), ...env });
    const [file = '', ...rest] = before
      ? [...before, `make -s ${words.join(' ')}`]
      : ['make', '-s', ...words];
    const child = spawn(file, rest, { cwd: repository, env: all, detached: true });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (said += part));
    const ended = once(child, 'close').then(([code]) => {
      const [folder = ''] = globSync(join(RESULTS, '*'));
      if (process.env['VERBOSE']) console.log(said);
      return { code, said, folder };
    });
    return {
      child,
      ended,
      untilSaid: (pattern) =>
        eventually(`it says ${pattern}`, { withinMs: 400_000, detail: () => `\n${said}` }, () =>
          pattern.test(said),
        ),
      signal: (name) => void process.kill(-child.pid!, name),
    };
  }

  async run(words: readonly string[], env: NodeJS.ProcessEnv = {}) {
    return (await this.start(words, env)).ended;
  }

  /** It passes, leaves the cluster as it was, and leaves out only the scenarios that match. */
  async assertPasses(words: readonly string[], passed: number, notRun: RegExp) {
    const before = await this.state();
    const { code, said, folder } = await this.run(words);
    assert.equal(code, 0, said);
    assert.equal(said.match(/^passed /gm)?.length, passed, said);
    for (const [, why = ''] of said.matchAll(/^not run .*\n +(.*)$/gm)) assert.match(why, notRun);
    assert.deepEqual(await this.state(), before);
    assert.ok(!existsSync(join(folder, 'support-bundle.tar.gz')));
    return { said, read: (file: string) => readFileSync(join(folder, file), 'utf8') };
  }

  /** The names of all objects that a run could make, and what it could change on nodes. */
  async state() {
    const names: string[] = [];
    const { Event: _, Pod: __, ...others } = kinds;
    for (const [kind, { collection }] of Object.entries(others))
      for (const { metadata } of (await this.api.call('GET', collection)).body?.items ?? [])
        names.push(`${kind} ${metadata.name}`);
    const nodes = (await this.api.get(NODES)).items.map(({ metadata }: Node) => {
      const own = Object.entries(metadata.annotations ?? {}).filter(([key]) => /sluice/.test(key));
      return [metadata.labels, own];
    });
    return { names, nodes };
  }
}

interface Node {
  readonly metadata: { readonly labels?: object; readonly annotations?: object };
}

/** Commands for a profile that let this process act, also from another network namespace. */
export function powerBy(folder: string, act: (verb: string, node: string) => Promise<unknown>) {
  const file = join(mkdtempSync(join(folder, 'power-')), 'request');
  const serve = async () => {
    while (existsSync(folder)) {
      await sleep(20, undefined, { ref: false });
      if (!existsSync(file)) continue;
      const [verb = '', node = ''] = readFileSync(file, 'utf8').trim().split(' ');
      await act(verb, node).finally(() => rmSync(file));
    }
  };
  void serve();
  const command = (verb: string) =>
    `echo ${verb} "$NODE" >${file}.new; mv ${file}.new ${file}; ` +
    `while [ -e ${file} ]; do sleep 0.05; done # password=hunter2`;
  return { stop: command('stop'), start: command('start') };
}

/** `make up` with the sample's nodes. Its EgressIPs stay until `deleteSample`. */
export async function makeUp(settings: readonly string[]) {
  const words = ['-s', 'up', 'SAMPLE=1', 'PROBES=off', 'PLAY=frr-k8s,ovn-kubernetes', ...settings];
  const options = { cwd: repository, env: outsideMake({}), detached: true };
  // It also ends when this process is killed.
  const child = spawn('setpriv', ['--pdeathsig', 'TERM', 'make', ...words], options);
  const closed = once(child, 'close');
  let said = '';
  child.stderr.on('data', (part) => (said += part));
  const env: Record<string, string> = {};
  for await (const line of createInterface({ input: child.stdout })) {
    const [, name, value = ''] = /^export (\w+)='(.*)'$/.exec(line) ?? [];
    if (name === undefined) break;
    env[name] = value;
  }
  child.stdout.resume();
  assert.ok(env['SERVER'], said);
  const { server, ca = '' } = await kubeconfig(env['KUBECONFIG']);
  const suite = new Suite(openApi({ server, token: env['TOKEN']!, ca: () => ca }), env);
  const pidOf = (name: string) => Number(env[`PID_${name.toUpperCase().replace('-', '_')}`]);
  // The stand-ins run in the process of `make up` itself.
  const [, parent] = /PPid:\s+(\d+)/.exec(
    readFileSync(`/proc/${pidOf('watcher')}/status`, 'utf8'),
  )!;
  const signal = (component: string, name: NodeJS.Signals) =>
    void process.kill(component === 'stand-ins' ? Number(parent) : pidOf(component), name);
  return {
    suite,
    async deleteSample() {
      for (const { metadata } of (await suite.api.get(kinds.EgressIP.collection)).items)
        await suite.api.delete(`${kinds.EgressIP.collection}/${metadata.name}`);
    },
    async labelRouters(...names: string[]) {
      const metadata = { labels: { bgp_router: 'true' } };
      for (const name of names) await suite.api.patch(`${NODES}/${name}`, { metadata });
    },
    /** Commands for a profile. Here a stopped node is only reported as NotReady. */
    power: () =>
      powerBy(suite.folder, (verb, node) =>
        suite.api.patch(`${NODES}/${node}/status`, { status: readiness(verb === 'start') }),
      ),
    signal,
    /** The process does nothing until the work has ended. */
    frozen<T>(component: string, work: () => Promise<T>): Promise<T> {
      signal(component, 'SIGSTOP');
      return work().finally(() => signal(component, 'SIGCONT'));
    },
    async stop() {
      process.kill(-child.pid!, 'SIGINT');
      await closed;
      suite.end();
      suite.api.close();
      assert.doesNotMatch(said, /^forbidden: /m);
    },
  };
}

export type Up = Awaited<ReturnType<typeof makeUp>>;
