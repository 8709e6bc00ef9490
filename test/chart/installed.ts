/** The chart, installed by Helm into a real API server, and its pods started as processes. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ControlPlane,
  type ControlPlaneOptions,
  startControlPlane,
} from '../../dev/controlplane/controlplane.ts';
import { RARE_GC, repository } from '../../dev/controlplane/go-module.ts';
import { answers, bodyOf } from '../../dev/controlplane/http.ts';
import { temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { PoolsWebhook, WEBHOOK_NAME } from '../../dev/controlplane/pools-webhook.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import {
  asArgs,
  chart,
  type Helm,
  helm3,
  type Ran,
  run,
  type Values,
} from '../../dev/controlplane/helm.ts';
import {
  type NatsPorts,
  natsPorts,
  newNats,
  type Pod,
  podOf,
  type PodPlace,
  secretOf,
  startService,
} from './pods.ts';

export const namespace = 'sluice';

/**
 * One NATS server, because three would not test more, and no probes, because the nodes of these
 * tests have no health port.
 */
export const trial: Values = { 'nats.replicas': 1, 'config.SLUICE_PROBES': 'off' };

export class Installed {
  readonly plane: ControlPlane;
  readonly helm: Helm;
  readonly components = new Map<string, Pod>();
  readonly servers: Pod[] = [];
  /** Whether standbys start too. In `components` they are named like `watcher-2`. */
  runsAllReplicas = false;
  launcher: PodPlace['launcher'];
  /** It starts with the components if the chart has it, and runs until `removePods`. */
  webhook: PoolsWebhook | undefined;
  #natsPod = '';

  constructor(plane: ControlPlane, helm: Helm) {
    this.plane = plane;
    this.helm = helm;
  }

  /** `helm upgrade --install`; creates the namespace if it is missing. */
  upgrade(values: Values = {}, ...flags: readonly string[]): Promise<Ran> {
    const what = ['upgrade', '--install', 'sluice', chart, '-n', namespace, '--create-namespace'];
    const env = { KUBECONFIG: this.plane.kubeconfig };
    return this.helm.run([...what, ...flags, ...asArgs({ ...trial, ...values })], env);
  }

  get place(): PodPlace {
    return { plane: this.plane, namespace, here: {}, launcher: this.launcher };
  }

  /** Starts the nats-servers of the StatefulSet. */
  async startNats(): Promise<Pod> {
    const server = (await findTools(['nats-server'])).get('nats-server') ?? '';
    const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/sluice-nats`;
    const { replicas } = (await this.plane.api.get(path)).spec as { replicas: number };
    const pod = await podOf(this.place, 'statefulsets', 'sluice-nats');
    const ports: NatsPorts[] = [];
    while (ports.length < replicas) ports.push(await natsPorts());
    for (const ordinal of ports.keys())
      this.servers.push(await newNats(this.place, pod, server, ports, ordinal));
    await Promise.all(this.servers.map(({ child }) => child.start()));
    return this.nats;
  }

  /** Like the StatefulSet controller: replaces servers whose pod template has changed. */
  async rollNats(): Promise<void> {
    const pod = JSON.stringify(await podOf(this.place, 'statefulsets', 'sluice-nats'));
    if (this.servers.length > 0 && pod === this.#natsPod) return;
    this.#natsPod = pod;
    await Promise.all(this.servers.splice(0).map(({ child }) => child.stop()));
    await this.startNats();
  }

  /** The first server. */
  get nats(): Pod {
    const [first] = this.servers;
    if (first === undefined) throw new Error('NATS was not started');
    return first;
  }

  /** Starts every service that the chart deploys, from a folder of programs. */
  startComponents(programs: string): Promise<void> {
    return this.startPods({ '/sluice/bin/': `${join(programs, 'bin')}/` }, startService);
  }

  /** Starts a pod for each Deployment; `here` translates its paths to those of this machine. */
  async startPods(here: Readonly<Record<string, string>>, start: typeof startService) {
    const nats = this.servers.map(({ url }, ordinal): [string, string] => {
      const pod = `sluice-nats-${ordinal}.sluice-nats-headless`;
      return [`tls://${this.servers.length > 1 ? pod : 'sluice-nats'}.sluice.svc:4222`, url];
    });
    const place = { ...this.place, here: { ...here, ...Object.fromEntries(nats) } };
    const { items } = await this.plane.api.get(`/apis/apps/v1/namespaces/${namespace}/deployments`);
    const deployments = items as { metadata: { name: string }; spec: { replicas: number } }[];
    for (const { metadata, spec } of deployments) {
      if (metadata.name === WEBHOOK_NAME) {
        const program = `${here['/sluice/bin/']}pools-webhook.mjs`;
        this.webhook ??= await PoolsWebhook.start(this.plane, program);
        continue;
      }
      const service = metadata.name.replace(/^sluice-/, '');
      const pod = await podOf(place, 'deployments', metadata.name);
      for (let replica = 1; replica <= (this.runsAllReplicas ? spec.replicas : 1); replica++) {
        const name = replica === 1 ? service : `${service}-${replica}`;
        this.components.set(name, await start(place, name, pod));
      }
    }
    await Promise.all([...this.components.values()].map(({ child }) => child.start()));
  }

  /** Waits until every component is ready. */
  async ready(): Promise<void> {
    for (const [service, { child, url }] of this.components) {
      let why = '';
      const detail = (): string => `: ${why}\n${child.logTail(8)}`;
      await eventually(`${service} is ready`, { everyMs: 100, detail }, async () => {
        why = await bodyOf(`${url}/readyz`);
        return answers(`${url}/readyz`);
      });
    }
  }

  password(user: string): Promise<string> {
    return secretOf(this.plane.api, namespace, `sluice-nats-${user}`).then(
      ({ password }) => password ?? '',
    );
  }

  /** Before an upgrade: the next `startComponents` starts those that the chart has then. */
  async stopComponents(): Promise<void> {
    await Promise.all([...this.components.values()].map(({ child }) => child.stop()));
    this.components.clear();
  }

  /** Stops all pods, and removes their files with the event log. */
  async removePods(): Promise<void> {
    await this.stopComponents();
    await this.webhook?.stop();
    this.webhook = undefined;
    await Promise.all(this.servers.splice(0).map(({ child }) => child.stop()));
    rmSync(join(this.plane.folder, 'pods'), { recursive: true, force: true });
  }

  async stop(): Promise<void> {
    await this.removePods();
    await this.plane.stop();
  }
}

/** A control plane without NATS, and Helm. */
export async function openInstalled(options: ControlPlaneOptions = {}): Promise<Installed> {
  return new Installed(await startControlPlane({ ...options, nats: false }), await helm3());
}

let bundled: Promise<string> | undefined;

/** Fills the folder with the programs of the image, which each process builds only once. */
export async function bundle(folder: string): Promise<string> {
  bundled ??= buildPrograms(temporaryFolder());
  cpSync(await bundled, folder, { recursive: true });
  return folder;
}

/** Throws the message of the bundler if it fails. */
async function buildPrograms(folder: string): Promise<string> {
  const script = join(repository, 'tools', 'bundle.sh');
  const { status, err } = await run('sh', [script, folder], { env: RARE_GC });
  if (status !== 0) throw new Error(`the bundle cannot be made: ${err}`);
  return folder;
}
