/**
 * Starts pods without a kubelet: a process with the command line, environment, files and identity
 * of the pod in the API server.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Api } from '../../dev/controlplane/api.ts';
import { type Child, newChild } from '../../dev/controlplane/child.ts';
import type { ControlPlane } from '../../dev/controlplane/controlplane.ts';
import { answers } from '../../dev/controlplane/http.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { kubeconfigText } from '../../dev/controlplane/server.ts';
import { projectPath } from '../../dev/controlplane/services.ts';
import { type Ran, run } from '../../dev/controlplane/helm.ts';

type Strings = Readonly<Record<string, string>>;

interface Container {
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: readonly Variable[];
  readonly envFrom?: readonly { readonly configMapRef: Reference }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
  readonly resources: { readonly limits: { readonly memory: string } };
  readonly startupProbe: { readonly httpGet: { readonly path: string } };
  readonly securityContext: {
    readonly readOnlyRootFilesystem: boolean;
    readonly allowPrivilegeEscalation: boolean;
    readonly capabilities: { readonly drop: readonly string[] };
  };
}

interface Reference {
  readonly name: string;
  readonly optional?: boolean;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly secretKeyRef?: { readonly name: string; readonly key: string };
    readonly fieldRef?: { readonly fieldPath: string };
  };
}

interface Volume {
  readonly name: string;
  readonly secret?: {
    readonly secretName: string;
    readonly items?: readonly { key: string }[];
    readonly optional?: boolean;
  };
  readonly configMap?: Reference;
  readonly emptyDir?: object;
}

export interface PodSpec {
  readonly serviceAccountName: string;
  readonly automountServiceAccountToken?: boolean;
  readonly containers: readonly [Container];
  readonly volumes: readonly Volume[];
  readonly securityContext: { readonly runAsUser: number; readonly runAsGroup: number };
}

/** A process for a pod; `port` is where it answers HTTP. */
export interface Pod {
  readonly child: Child;
  readonly url: string;
  readonly folder: string;
  readonly env: Strings;
}

export interface PodPlace {
  readonly plane: ControlPlane;
  readonly namespace: string;
  /** Paths and hosts of the pod → those of this machine. */
  readonly here: Strings;
  /** Returns the words that go before the command of a pod with this memory limit. */
  readonly launcher?: ((name: string, limit: string) => readonly string[]) | undefined;
}

/** The pod template of a Deployment or StatefulSet, read from the API server. */
export async function podOf(
  { plane, namespace }: PodPlace,
  kind: 'deployments' | 'statefulsets',
  name: string,
): Promise<PodSpec> {
  const path = `/apis/apps/v1/namespaces/${namespace}/${kind}/${name}`;
  return (await plane.api.get(path)).spec.template.spec as PodSpec;
}

/** Starts a component on a free health port, with the token that its pod would have. */
export async function startService(place: PodPlace, service: string, pod: PodSpec): Promise<Pod> {
  const port = await freePort();
  const { folder, program, args, ...given } = await commandOf(place, service, pod);
  const secure = 'SLUICE_METRICS_TLS' in given.env && {
    SLUICE_METRICS_PORT: `${await freePort()}`,
  };
  const env = { ...given.env, SLUICE_HEALTH_PORT: String(port), ...secure };
  const url = `http://127.0.0.1:${port}`;
  const child = process_(place, service, pod, [program, ...args], env, () =>
    answers(`${url}/healthz`),
  );
  return { child, url, folder, env };
}

/** Runs a pod that ends by itself. */
export async function runPod(place: PodPlace, name: string, pod: PodSpec): Promise<Ran> {
  const { program, args, env } = await commandOf(place, name, pod);
  return run(program, args, { env: { PATH: projectPath(), ...env } });
}

async function commandOf(place: PodPlace, name: string, pod: PodSpec) {
  const folder = join(place.plane.folder, 'pods', name);
  const mapped = await mount(place, pod, folder);
  const [container] = pod.containers;
  const given = await environment(place, container, `sluice-${name}-0`);
  const [program = '', ...args] = container.command;
  const hasToken = pod.automountServiceAccountToken !== false;
  const env = {
    HOSTNAME: `sluice-${name}-0`,
    ...mapValues(given, mapped),
    ...(hasToken && (await identity(place, pod, folder))),
  };
  return { folder, program, args: args.map(mapped), env };
}

/** Where the servers of a StatefulSet listen on this machine. */
export interface NatsPorts {
  readonly client: number;
  readonly monitor: number;
  readonly cluster: number;
}

export async function natsPorts(): Promise<NatsPorts> {
  return { client: await freePort(), monitor: await freePort(), cluster: await freePort() };
}

/** Starts one nats-server of the StatefulSet on its own ports. */
export async function newNats(
  place: PodPlace,
  pod: PodSpec,
  server: string,
  all: readonly NatsPorts[],
  ordinal: number,
): Promise<Pod> {
  const { client = 0, monitor = 0, cluster = 0 } = all[ordinal] ?? {};
  const name = `sluice-nats-${ordinal}`;
  const folder = join(place.plane.folder, 'pods', name);
  const peers = all.map((ports, index) => {
    const host = `sluice-nats-${index}.sluice-nats-headless.${place.namespace}.svc:6222`;
    return [host, `127.0.0.1:${ports.cluster}`] as const;
  });
  const here = {
    '0.0.0.0:4222': `127.0.0.1:${client}`,
    '0.0.0.0:8222': `127.0.0.1:${monitor}`,
    '0.0.0.0:6222': `127.0.0.1:${cluster}`,
    ...Object.fromEntries(peers),
    ...place.here,
  };
  const mapped = await mount({ ...place, here }, pod, folder);
  const [container] = pod.containers;
  const env = mapValues(await environment(place, container, name), mapped);
  const command = container.command.map((word) => (word === 'nats-server' ? server : mapped(word)));
  const url = `http://127.0.0.1:${monitor}${container.startupProbe.httpGet.path}`;
  const child = process_(place, name, pod, command, env, () => answers(url));
  return { child, url: `tls://127.0.0.1:${client}`, folder, env };
}

function process_(
  { plane, launcher }: PodPlace,
  name: string,
  pod: PodSpec,
  words: readonly string[],
  env: Strings,
  ready: () => Promise<boolean>,
): Child {
  const prefix = launcher?.(name, pod.containers[0].resources.limits.memory) ?? [];
  const [command = '', ...args] = [...prefix, ...words];
  const logFile = join(plane.folder, 'log', `pod-${name}.log`);
  // The environment of the test is not passed on: a pod has no KUBECONFIG and only its own login.
  const clean = { KUBECONFIG: '', NATS_URL: '', NATS_USER: '', NATS_PASSWORD: '' };
  return newChild({
    name,
    command,
    args,
    env: { PATH: projectPath(), ...clean, ...env },
    logFile,
    ready,
    readyWithinMs: 60_000,
  });
}

const translated = ({ here }: PodPlace, text: string): string =>
  Object.entries(here).reduce((t, [from, to]) => t.replaceAll(from, to), text);

/** Writes the files of the volumes. Returns how to translate paths and hosts of the pod. */
async function mount(
  place: PodPlace,
  pod: PodSpec,
  folder: string,
): Promise<(text: string) => string> {
  const [container] = pod.containers;
  if (pod.volumes === undefined) return (text) => translated(place, text);
  const mounts = container.volumeMounts.toSorted((a, b) => b.mountPath.length - a.mountPath.length);
  // Replaces all paths at once, the longest first, because a new path may start like an old one.
  // Only at the start of a word, because a path may be part of another one.
  const paths = new RegExp(
    `(?<![\\w/-])(${mounts.map((m) => m.mountPath).join('|')})(?=/|"|$)`,
    'g',
  );
  const mapped = (text: string): string => {
    const placed = text.replace(paths, (path) => join(folder, path));
    return translated(place, placed);
  };
  for (const { name, mountPath } of mounts) {
    mkdirSync(join(folder, mountPath), { recursive: true });
    const volume = pod.volumes.find((candidate) => candidate.name === name);
    for (const [file, text] of Object.entries(await filesOf(place, volume)))
      writeFileSync(join(folder, mountPath, file), mapped(text), { mode: 0o600 });
  }
  return mapped;
}

export async function filesOf({ plane, namespace }: PodPlace, volume?: Volume): Promise<Strings> {
  if (volume?.configMap) return configMapOf(plane.api, namespace, volume.configMap);
  if (!volume?.secret) return {};
  const path = `/api/v1/namespaces/${namespace}/secrets/${volume.secret.secretName}`;
  if (volume.secret.optional && (await plane.api.call('GET', path)).status === 404) return {};
  const secret = await secretOf(plane.api, namespace, volume.secret.secretName);
  const keys = volume.secret.items?.map(({ key }) => key) ?? Object.keys(secret);
  return Object.fromEntries(keys.map((key) => [key, secret[key] ?? '']));
}

const objectOf = async (api: Api, namespace: string, kind: string, name: string) =>
  (await api.get(`/api/v1/namespaces/${namespace}/${kind}/${name}`)).data as Strings | undefined;

async function configMapOf(api: Api, namespace: string, { name, optional }: Reference) {
  const path = `/api/v1/namespaces/${namespace}/configmaps/${name}`;
  if (optional && (await api.call('GET', path)).status === 404) return {};
  return (await objectOf(api, namespace, 'configmaps', name)) ?? {};
}

/** The decoded data of a Secret. */
export async function secretOf(api: Api, namespace: string, name: string): Promise<Strings> {
  const data = (await objectOf(api, namespace, 'secrets', name)) ?? {};
  return Object.fromEntries(
    Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64').toString()]),
  );
}

export async function environment(
  { plane, namespace }: PodPlace,
  { env = [], envFrom = [] }: Container,
  podName: string,
): Promise<Strings> {
  const all: Record<string, string> = {};
  for (const { configMapRef } of envFrom)
    Object.assign(all, await configMapOf(plane.api, namespace, configMapRef));
  for (const { name, value, valueFrom } of env) {
    const ref = valueFrom?.secretKeyRef;
    const secret = ref && (await secretOf(plane.api, namespace, ref.name))[ref.key];
    all[name] = value ?? secret ?? (valueFrom?.fieldRef ? podName : '');
  }
  return all;
}

const mapValues = (env: Strings, mapped: (text: string) => string): Strings =>
  Object.fromEntries(Object.entries(env).map(([name, value]) => [name, mapped(value)]));

/** Writes the token that the kubelet would mount into a kubeconfig. */
async function identity(place: PodPlace, pod: PodSpec, folder: string): Promise<Strings> {
  const token = await tokenOf(place.plane.api, place.namespace, pod.serviceAccountName);
  const { server, ca } = place.plane;
  const file = join(folder, 'kubeconfig');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, kubeconfigText({ server, token, ca }), { mode: 0o600 });
  return { KUBECONFIG: file };
}
