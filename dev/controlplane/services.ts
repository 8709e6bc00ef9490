/** The services as processes, as in a cluster, which tests can kill, freeze and restart. */
import { mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { shellWord } from '../../core/shell.ts';
import { type Child, newChild } from './child.ts';
import type { ControlPlane } from './controlplane.ts';
import { repository } from './go-module.ts';
import type { Values } from './helm.ts';
import { answers, bodyOf } from './http.ts';
import { PoolsWebhook, WEBHOOK_VALUES } from './pools-webhook.ts';
import { freePort } from './port.ts';
import { installRights, kubeconfigOf, LOG_RECORD } from './rights.ts';
import { eventually, MAX_WAIT_MS } from './wait.ts';

export const sluiceProgram = join(repository, 'cli', 'sluice.ts');
/** How to run `sluice` from this checkout. */
const sluiceCommand = [process.execPath, sluiceProgram].map(shellWord).join(' ');
export const sluiceAlias = `alias sluice=${shellWord(sluiceCommand)}`;

/** All services; each subscribes only to earlier ones. */
export const serviceNames = ['watcher', 'assigner', 'aws-sync', 'bgp', 'publisher'] as const;
export type ServiceName = (typeof serviceNames)[number];

/** Heap for new objects (MB), as in the chart: more where many changes come at once. */
const heapOf = (name: ServiceName): readonly string[] =>
  name === 'bgp' || name === 'aws-sync'
    ? ['--max-semi-space-size=1']
    : ['--min-semi-space-size=8', '--max-semi-space-size=8'];

export interface ServicesOptions {
  /** Gets the chart's roles and admission policies for `env`; each service has its own account. */
  readonly plane?: ControlPlane;
  /** More values of the chart, for those roles and policies. */
  readonly values?: Values;
  /** Pools gets its webhook. The plane must have `mutatingPolicy: false`. */
  readonly poolsWebhook?: boolean;
  /** Where the logs go: a folder `log` is made in it. Default that of the plane. */
  readonly folder?: string;
  /** One login for all services, instead of the chart's accounts. No rights are installed then. */
  readonly kubeconfig?: string;
  /** Default that of the plane. */
  readonly natsUrl?: string;
  /** Whose components run; default this checkout. */
  readonly checkout?: string;
  /** How nodes are probed; default `off`. */
  readonly probes?: 'off' | 'tcp' | 'grpc';
  readonly probePort?: number;
  readonly logLevel?: string;
  /** Which services; default all. */
  readonly names?: readonly ServiceName[];
  /** More settings, such as `SLUICE_PROBE_TIMEOUT`. */
  readonly env?: NodeJS.ProcessEnv;
  /** Settings for aws-sync only: `AWS_…`. */
  readonly awsEnv?: NodeJS.ProcessEnv;
  /** What the command line of a service begins with, to run it in a namespace; default nothing. */
  readonly enter?: (name: ServiceName, healthPort: number) => Promise<readonly string[]>;
  /** Receives deaths and restarts. If set, a service that died is restarted after 1 s. */
  readonly supervisor?: (line: string) => void;
}

export interface ServiceProcess extends Child {
  readonly name: ServiceName;
  /** Where it answers `/readyz` and `/metrics`. */
  readonly healthUrl: string;
  /** Whether it has caught up. */
  isReady(): Promise<boolean>;
  /** `leader` only after it has caught up; '' until it is one of both. */
  role(): Promise<'leader' | 'standby' | ''>;
}

export interface Services {
  readonly all: readonly ServiceProcess[];
  /** With `poolsWebhook`. Of the methods here, only `stop` affects it, and for good. */
  readonly webhook?: PoolsWebhook;
  /** Throws when this service was not started. */
  service(name: ServiceName): ServiceProcess;
  /** Waits until every service has caught up; `waiting` receives a line every 2 s. */
  ready(withinMs?: number, waiting?: (line: string) => void): Promise<void>;
  /** SIGKILL to all at once. */
  kill(): Promise<void>;
  /** Starts all again after `kill` or `stop`; does not wait until they have caught up. */
  start(): Promise<void>;
  /** Kills and starts all; resolves when they have caught up. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts the services; resolves when each process answers on its health port. Await `ready` for the
 * moment when all have caught up.
 */
export async function startServices(options: ServicesOptions): Promise<Services> {
  if (options.poolsWebhook) return startWithWebhook(options);
  const all: ServiceProcess[] = [];
  for (const name of options.names ?? serviceNames)
    all.push(await newService(name, { ...options, ...(await placeOf(name, options)) }));
  let stopping = false;
  const stop = async (): Promise<void> => {
    stopping = true;
    await Promise.all(all.map((service) => service.stop()));
  };
  const { supervisor } = options;
  if (supervisor) for (const service of all) supervise(service, supervisor, () => stopping);
  try {
    await Promise.all(all.map((service) => service.start()));
  } catch (error) {
    await stop();
    throw error;
  }
  const kill = async (): Promise<void> => {
    await Promise.all(all.map((service) => service.kill()));
  };
  const start = async (): Promise<void> => {
    await Promise.all(all.map((service) => service.start()));
  };
  return {
    all,
    kill,
    start,
    stop,
    restart: async () => {
      await kill();
      await start();
      await allReady(all);
    },
    service: (name) => named(all, name),
    ready: (...how) => allReady(all, ...how),
  };
}

async function startWithWebhook(options: ServicesOptions): Promise<Services> {
  const { plane } = options;
  if (plane === undefined) throw new Error('the webhook needs a control plane');
  const values = { ...WEBHOOK_VALUES, ...options.values };
  const env = { SLUICE_TAKE_OVER: 'pools', SLUICE_LOG_RECORD: LOG_RECORD, ...options.env };
  await installRights(plane, env, values);
  const webhook = await PoolsWebhook.start(plane);
  try {
    const services = await startServices({ ...options, values, env, poolsWebhook: false });
    const stop = async (): Promise<void> => {
      await services.stop();
      await webhook.stop();
    };
    return { ...services, webhook, stop };
  } catch (error) {
    await webhook.stop();
    throw error;
  }
}

type Place = Required<Pick<ServicesOptions, 'folder' | 'kubeconfig' | 'natsUrl'>>;

async function placeOf(name: ServiceName, options: ServicesOptions): Promise<Place> {
  const { plane, folder = plane?.folder, natsUrl = plane?.natsUrl, kubeconfig } = options;
  if (folder === undefined || natsUrl === undefined) throw new Error('a control plane is needed');
  mkdirSync(join(folder, 'log'), { recursive: true });
  if (kubeconfig !== undefined || plane === undefined)
    return { folder, natsUrl, kubeconfig: kubeconfig ?? '' };
  await installRights(plane, options.env, options.values);
  // The pods of the other components have no token.
  const usesApi = name === 'watcher' || name === 'publisher';
  return { folder, natsUrl, kubeconfig: usesApi ? await kubeconfigOf(plane, name, folder) : '' };
}

function named(all: readonly ServiceProcess[], name: ServiceName): ServiceProcess {
  const service = all.find((candidate) => candidate.name === name);
  if (service === undefined) throw new Error(`the ${name} was not started`);
  return service;
}

/** PATH with the project's own programs first: its Node is the one that services run on. */
export const projectPath = (): string =>
  [join(repository, 'node_modules', '.bin'), process.env['PATH'] ?? ''].join(delimiter);

async function newService(
  name: ServiceName,
  options: ServicesOptions & Place,
): Promise<ServiceProcess> {
  const port = await freePort();
  const healthUrl = `http://127.0.0.1:${port}`;
  const node = join(repository, 'node_modules', '.bin', 'node');
  const entered = (await options.enter?.(name, port)) ?? [];
  const main = join(options.checkout ?? repository, 'services', name, 'main.ts');
  const [command, ...args] = [...entered, node, ...heapOf(name), main];
  const child = newChild({
    name,
    command,
    args,
    env: {
      PATH: projectPath(),
      KUBECONFIG: options.kubeconfig,
      NATS_URL: options.natsUrl,
      SLUICE_HEALTH_PORT: String(port),
      // Restarted in its place, it need not wait for the end of its own lease.
      SLUICE_INSTANCE: `${name}-${port}`,
      SLUICE_PROBES: options.probes ?? 'off',
      SLUICE_PROBE_PORT: String(options.probePort ?? 9107),
      // Outside a namespace, the nodes' own addresses may be somebody else's: no packet goes there.
      ...(entered.length === 0 && { SLUICE_PROBE_HOST_PORT: '0' }),
      SLUICE_LOG_LEVEL: options.logLevel ?? 'info',
      ...options.env,
      ...(name === 'aws-sync' && options.awsEnv),
    },
    logFile: join(options.folder, 'log', `${name}.log`),
    ready: () => answers(`${healthUrl}/healthz`),
    readyWithinMs: MAX_WAIT_MS,
  });
  const isReady = (): Promise<boolean> => answers(`${healthUrl}/readyz`);
  const role = async (): ReturnType<ServiceProcess['role']> => {
    const text = await bodyOf(`${healthUrl}/readyz`);
    if (text.includes('+ leader: standby, the leader is')) return 'standby';
    return text.includes('+ caught up: yes') ? 'leader' : '';
  };
  // Not a spread: `pid` is read anew each time.
  return Object.defineProperties({} as ServiceProcess, {
    ...Object.getOwnPropertyDescriptors(child),
    healthUrl: { value: healthUrl },
    isReady: { value: isReady },
    role: { value: role },
  });
}

async function allReady(
  all: readonly ServiceProcess[],
  withinMs: number = MAX_WAIT_MS,
  waiting: (line: string) => void = () => {},
): Promise<void> {
  const began = Date.now();
  let next = began + 2_000;
  const detail = (): string =>
    all.map((service) => `\n${service.name}:\n${service.logTail(8)}`).join('');
  await eventually('every service has caught up', { withinMs, everyMs: 50, detail }, async () => {
    const are = await Promise.all(all.map((service) => service.isReady()));
    const late = all.filter((_, index) => !are[index]);
    if (late.length > 0 && Date.now() > next) {
      next += 2_000;
      const seconds = Math.round((Date.now() - began) / 1000);
      for (const service of late) {
        const why = (await bodyOf(`${service.healthUrl}/readyz`)).trim().replaceAll('\n', '; ');
        waiting(`waiting for the ${service.name}, ${seconds} s: ${why}`);
      }
    }
    return late.length === 0;
  });
}

// Starts a child again that died, as the kubelet would.

/** How long after its death a child is restarted, in milliseconds. */
const restartAfterMs = 1_000;

/** Restarts `child` when it dies, and reports it, until `stopping` returns true. */
export function supervise(
  child: Child,
  report: (line: string) => void,
  stopping: () => boolean,
): void {
  const startAgain = (): void => {
    if (stopping() || child.pid !== 0) return;
    child.start().then(
      () => report(`the ${child.name} runs again as process ${child.pid}`),
      (error: unknown) => report(`the ${child.name} does not start: ${String(error)}`),
    );
  };
  child.onDeath((how) => {
    const seconds = restartAfterMs / 1000;
    report(`the ${child.name} ended (${how}); it is started again in ${seconds} s`);
    if (how !== 'SIGKILL') report(child.logTail(5));
    setTimeout(startAgain, restartAfterMs);
  });
}
