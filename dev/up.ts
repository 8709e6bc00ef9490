/** `make up`: a control plane and all components, until Ctrl-C or while a command runs. */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { isCloud } from '../core/cloud-private-ip.ts';
import { openAws } from './emulators/aws/open.ts';
import { topology } from './emulators/aws/region.ts';
import { followSpeakers } from './emulators/aws/speakers.ts';
import { emulatedClouds } from './emulators/clouds.ts';
import type { Accepts } from './emulators/frrk8s/daemon-set.ts';
import { startCloud } from './controlplane/cloud-controller.ts';
import { type ControlPlane, startControlPlane } from './controlplane/controlplane.ts';
import { isolateProcess } from './controlplane/environment.ts';
import {
  projectPath,
  type Services,
  type ServicesOptions,
  sluiceAlias,
  startServices,
} from './controlplane/services.ts';
import { createRange, createTenants, FAIL_A_NODE, nameCluster, startSample } from './sample.ts';
import { emulatorOf, hostProbesOf, type Settings, settingsOf } from './up-settings.ts';
import { startStandIns } from './up-stand-ins.ts';

/** How long to wait for the components before `RUN`, in milliseconds. */
const readyMs = 120_000;
/** How often forbidden requests are looked for, in milliseconds. */
const refusalsMs = 1_000;

/** Ctrl-C: everything is stopped first. */
class Interrupted extends Error {}

const interrupted = new Promise<never>((_, reject) => {
  process.on('SIGINT', () => reject(new Interrupted('SIGINT')));
});
interrupted.catch(() => {});

async function main(): Promise<number> {
  const started: { stop(): Promise<void> }[] = [];
  try {
    return await Promise.race([interrupted, up(settingsOf(process.env), started)]);
  } catch (error) {
    if (error instanceof Interrupted) {
      // Without a command, Ctrl-C is the normal end.
      return process.env['RUN'] ? 128 + constants.signals.SIGINT : 0;
    }
    say(error instanceof Error ? error.message : String(error));
    return 1;
  } finally {
    for (const part of started.toReversed()) await part.stop();
  }
}

async function up(settings: Settings, started: { stop(): Promise<void> }[]): Promise<number> {
  const hasEmulator = settings.aws !== '' || settings.cloud !== '';
  isolateProcess(hasEmulator ? ['settings'] : ['settings', 'clouds']);
  say('starting etcd, kube-apiserver and nats-server');
  const kinds = { crd: settings.crd, platform: 'all', cloud: true } as const;
  const plane = await startControlPlane({
    ...kinds,
    mutatingPolicy: !settings.webhook,
    progress: say,
  });
  started.push(plane);
  const refusals = printRefusals(plane);
  started.push(refusals);
  let accepts: Accepts = () => true;
  await startStandIns(plane, settings, started, (neighbor, address) => accepts(neighbor, address));
  // Addresses are assigned only after a cloud has confirmed them.
  if (isCloud(settings.platformType)) started.push(await startCloud(plane.kubeconfig));
  const other = settings.cloud === '' ? undefined : emulatedClouds[settings.cloud];
  const aws =
    settings.aws === 'emulator' ? await startAws(plane, settings) : await other?.(plane.folder);
  if (aws !== undefined) started.push(aws);
  accepts = aws?.accepts ?? accepts;
  const env = { ...environmentOf(plane), ...aws?.env };
  if (settings.before !== '') {
    const status = await runCommand('BEFORE', settings.before, env);
    if (status !== 0) return status;
  }
  if (aws !== undefined) await nameCluster(plane.api);
  if (settings.sample) {
    const probePort = settings.probes === 'off' ? undefined : settings.probePort;
    const sample = { probePort, machines: aws?.machines ?? [], way: settings.way };
    started.push(await startSample(plane.api, sample));
    await createRange(plane.api);
    if (settings.way !== 'pools') await createTenants(plane.api, settings.way);
  }
  say('starting the components');
  const services = await startServices({
    ...servicesOptions(settings, plane),
    awsEnv: aws?.env ?? {},
  });
  started.push(services);
  await services.ready(readyMs, say);
  // Without the chart's policy, the built-in controller would erase the annotation of the pool.
  if (settings.sample && settings.way === 'pools') await createTenants(plane.api, settings.way);
  const all = { ...env, ...processIds(services) };
  if (settings.run === '') return announce(settings, plane, all);
  const status = await runCommand('RUN', settings.run, all);
  if (refusals.count() === 0) return status;
  say("a component sent a request that the chart's roles or admission policies forbid");
  return status || 1;
}

/** Says how to use what runs, and waits for Ctrl-C. */
function announce(
  settings: Settings,
  plane: ControlPlane,
  env: Readonly<Record<string, string>>,
): Promise<never> {
  for (const [name, value] of Object.entries(env)) console.log(`export ${name}='${value}'`);
  console.log(sluiceAlias);
  if (settings.sample) {
    say('four workers, two tenants and a range are there: examples/README.md');
    say(`to fail a node, run this; with "True" it returns:\n  ${FAIL_A_NODE}`);
  }
  say(`all components are ready; logs are in ${plane.folder}/log; Ctrl-C stops everything`);
  return interrupted;
}

/** Prints each forbidden request of a component. `count` says how many there were until now. */
function printRefusals(plane: ControlPlane): { count(): number; stop(): Promise<void> } {
  let printed = 0;
  const count = (): number => {
    const lines = plane.refusals();
    for (const line of lines) say(`forbidden: ${line}`);
    return (printed += lines.length);
  };
  const timer = setInterval(count, refusalsMs);
  const stop = async (): Promise<void> => {
    clearInterval(timer);
    count();
  };
  return { count, stop };
}

/** An emulated AWS with a Route Server, endpoints in three zones and three instances. */
async function startAws(plane: ControlPlane, { play }: Settings) {
  say('starting an emulated AWS');
  const { port, size } = emulatorOf(process.env);
  const aws = await openAws({ port, options: { invariants: [] } });
  const { server, nodes } = topology(aws.cloud.region('us-east-1'), size);
  say(`# ${server.id} ${nodes.map(({ providerID }) => providerID).join(' ')}`);
  const speaks = play.includes('frr-k8s');
  const stopSpeakers = speaks ? await followSpeakers(plane, aws, 'us-east-1') : undefined;
  const stop = (): Promise<void> => {
    stopSpeakers?.();
    return aws.close();
  };
  const accepts: Accepts = (neighbor, address) => {
    const { endpoints, peers } = aws.cloud.region('us-east-1');
    const id = endpoints.find((endpoint) => endpoint.address === neighbor)?.id;
    const own = peers.filter((peer) => peer.endpointId === id && peer.address === address);
    return id === undefined || own.some(({ state }) => state === 'available');
  };
  return { env: aws.env, machines: nodes, accepts, stop };
}

const withSampleHosts: readonly string[] = [
  'env',
  `NODE_OPTIONS=--import=${import.meta.resolve('./sample-hosts.ts')}`,
];

const servicesOptions = (settings: Settings, plane: ControlPlane): ServicesOptions => ({
  plane,
  poolsWebhook: settings.webhook,
  probes: settings.probes,
  probePort: settings.probePort,
  env: {
    SLUICE_MODE: settings.mode,
    SLUICE_TAKE_OVER: settings.way,
    SLUICE_CLAIMS: 'on',
    SLUICE_PLATFORM_TYPE: settings.platformType,
    ...hostProbesOf(process.env),
  },
  enter: async (name) => (settings.sample && name === 'watcher' ? withSampleHosts : []),
  supervisor: say,
});

function environmentOf(plane: ControlPlane): Record<string, string> {
  const { kubeconfig, server, token, natsUrl } = plane;
  return { KUBECONFIG: kubeconfig, SERVER: server, TOKEN: token, NATS_URL: natsUrl };
}

function processIds(services: Services): Record<string, string> {
  const replicas = services.webhook?.replicas.map(({ child }) => child) ?? [];
  const named = [...services.all, ...replicas].map(
    (service) => [pidVariable(service.name), String(service.pid)] as const,
  );
  return Object.fromEntries(named);
}

/** `PID_WATCHER` for the watcher. */
const pidVariable = (service: string): string =>
  `PID_${service.toUpperCase().replaceAll('-', '_')}`;

/** Runs a command in a shell. Returns its exit status, or 128 + n for signal n. */
function runCommand(
  what: string,
  command: string,
  env: Readonly<Record<string, string>>,
): Promise<number> {
  say(`${what}: ${command}`);
  const child = spawn('sh', ['-c', command], {
    stdio: 'inherit',
    env: { ...withoutMake(process.env), ...env, PATH: projectPath() },
  });
  // Ctrl-C also reaches the command, but a signal to this process does not.
  interrupted.catch(() => child.kill('SIGTERM'));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      const status = code ?? 128 + constants.signals[signal ?? 'SIGKILL'];
      if (status !== 0) say(`${what} ended with status ${status}`);
      resolve(status);
    });
  });
}

/** The environment without the variables of make: a `make` in RUN must not run RUN again. */
function withoutMake(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const ours = /^(MAKEFLAGS|MFLAGS|MAKEOVERRIDES|MAKELEVEL|RUN|BEFORE)$/;
  return Object.fromEntries(Object.entries(env).filter(([name]) => !ours.test(name)));
}

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

// With exitCode, an interrupted start would continue.
process.exit(await main());
