/** A real control plane for a test, the demo or `make up`: etcd, API server, NATS. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BUILT_IN_USER } from '../emulators/built-in/requests.ts';
import { type Api, openApi } from './api.ts';
import type { Progress } from './build.ts';
import type { Child } from './child.ts';
import {
  applyCloudCrds,
  applyCrds,
  applyPlatformCrds,
  type CrdShape,
  type PlatformKind,
  platformKinds,
} from './crd.ts';
import { removeFolder, temporaryFolder } from './leftovers.ts';
import { startNatsCluster } from './nats-cluster.ts';
import type { Refusals } from './refusals.ts';
import { etcd, kubeApiserver, kubeconfigText, nats, type Server, type User } from './server.ts';
import { findTools, type Tools } from './tools.ts';

export interface ControlPlaneOptions {
  /** etcd and kube-apiserver; default true. */
  readonly kubernetes?: boolean;
  /** nats-server; default true. */
  readonly nats?: boolean;
  /** 3 = a cluster that syncs each write to disk, as in the chart; `natsUrl` is its first. */
  readonly natsServers?: 1 | 3;
  /** Which CRDs to apply at the start; default `plain`. */
  readonly crd?: CrdShape | 'none';
  /** Which CRDs of frr-k8s, OVN-Kubernetes and OpenShift to install; default none. */
  readonly platform?: 'all' | readonly PlatformKind[];
  /** Whether there are the kinds of OpenShift on a cloud; default no. */
  readonly cloud?: boolean;
  /** Whether MutatingAdmissionPolicy is served; default true. See `pools-webhook.ts`. */
  readonly mutatingPolicy?: boolean;
  /** More users than the administrator. */
  readonly users?: readonly User[];
  /** The users, beside Sluice, whose changes are written to the audit log: see `audit.ts`. */
  readonly audit?: readonly string[];
  /** More text for the configuration file of nats-server, such as accounts. */
  readonly natsConfig?: string;
  /** Receives a line for each build; default stderr. */
  readonly progress?: Progress;
}

/** All files are in `folder`, which `stop` removes. No controllers run: make your own nodes. */
export interface ControlPlane {
  readonly folder: string;
  /** `https://127.0.0.1:…` */
  readonly server: string;
  /** The token of an administrator (group `system:masters`). */
  readonly token: string;
  /** The certificate of the API server's authority, as PEM. */
  readonly ca: string;
  /** The path of a kubeconfig file for the administrator. */
  readonly kubeconfig: string;
  readonly natsUrl: string;
  readonly api: Api;
  /** A client and a kubeconfig of the built-in controller, which may write statuses and marks. */
  readonly builtIn: Api;
  readonly builtInKubeconfig: string;
  /** The forbidden requests of Sluice since the last call, as `user verb path: message`. */
  readonly refusals: () => string[];
  /** Until `stop`, refusals whose line matches fail no test, and `refusals` leaves them out. */
  readonly expectRefusal: (pattern: RegExp) => void;
  /** Ends all that `expectRefusal` began. */
  readonly forgetExpectations: () => void;
  readonly etcd: Child;
  readonly etcdUrl: string;
  readonly apiserver: Child;
  /** Starts a further API server on the same etcd, with these flags added. */
  readonly addApiserver: (flags: readonly string[]) => Promise<Server>;
  /** Restarts the API server with MutatingAdmissionPolicy, like an upgrade of the cluster. */
  readonly serveMutatingPolicy: () => Promise<void>;
  readonly nats: Child;
  /** Every server that was started. */
  readonly children: readonly Child[];
  /** Stops what runs and removes the folder. May be called twice. */
  stop(): Promise<void>;
}

type KubernetesPart = Omit<ControlPlane, 'folder' | 'natsUrl' | 'nats' | 'children' | 'stop'>;

/**
 * Starts the servers on free ports of 127.0.0.1 with data of their own, in about 3 s once the tools
 * are built. Throws with the end of the log of the server that did not come up. Reading a part that
 * was not asked for (`natsUrl` with `nats: false`) throws.
 */
export async function startControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  const tools = await findTools(namesOf(options), options.progress);
  const folder = temporaryFolder();
  const children: Child[] = [];
  let refusals: Refusals | undefined;
  const stop = async (): Promise<void> => {
    // The API server before etcd: without etcd, it would not stop for a minute.
    for (const child of children.toReversed()) await child.stop();
    refusals?.close();
    removeFolder(folder);
  };
  const start = async <S extends Server>(server: S): Promise<S> => {
    refusals ??= server.refusals;
    children.push(server.child);
    await server.child.start();
    return server;
  };
  const startNats = async (command: string): Promise<Server | undefined> => {
    if (options.natsServers !== 3) return start(await nats(command, folder, options.natsConfig));
    const { members } = await startNatsCluster(command, folder);
    children.push(...members.map(({ child }) => child));
    return members[0];
  };
  try {
    const [kube, log] = await Promise.all([
      options.kubernetes === false ? undefined : startKubernetes(tools, folder, options, start),
      options.nats === false ? undefined : startNats(pathOf(tools, 'nats-server')),
    ]);
    return joined(folder, kube, log, { children, stop });
  } catch (error) {
    await stop();
    throw error;
  }
}

function namesOf(options: ControlPlaneOptions): string[] {
  return [
    ...(options.kubernetes === false ? [] : ['kube-apiserver', 'etcd']),
    ...(options.nats === false ? [] : ['nats-server']),
  ];
}

function pathOf(tools: Tools, name: string): string {
  const path = tools.get(name);
  if (path === undefined) throw new Error(`${name} was not asked for`);
  return path;
}

async function startKubernetes(
  tools: Tools,
  folder: string,
  options: ControlPlaneOptions,
  start: <S extends Server>(server: S) => Promise<S>,
): Promise<KubernetesPart> {
  const token = randomBytes(16).toString('hex');
  const admin: User = { name: 'admin', token, groups: ['system:masters'] };
  const builtIn: User = { ...admin, name: BUILT_IN_USER, token: randomBytes(16).toString('hex') };
  const users = [admin, builtIn, ...(options.users ?? [])];
  const store = await start(await etcd(pathOf(tools, 'etcd'), folder));
  const command = pathOf(tools, 'kube-apiserver');
  const kube = await start(
    await kubeApiserver(command, folder, store.url, users, options.audit, options.mutatingPolicy),
  );
  if (options.crd !== 'none') await applyCrds(kube.api, options.crd ?? 'plain');
  const { platform = [], cloud = false } = options;
  if (cloud) await applyCloudCrds(kube.api);
  await applyPlatformCrds(kube.api, platform === 'all' ? platformKinds : platform);
  const kubeconfigFor = (user: User, name: string): string => {
    const text = kubeconfigText({ server: kube.url, token: user.token, ca: kube.ca() });
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  return {
    server: kube.url,
    token,
    ca: kube.ca(),
    kubeconfig: kubeconfigFor(admin, 'kubeconfig'),
    api: kube.api,
    builtIn: openApi({ server: kube.url, token: builtIn.token, ca: kube.ca }),
    builtInKubeconfig: kubeconfigFor(builtIn, 'kubeconfig-of-built-in'),
    refusals: () => kube.refusals.take(),
    expectRefusal: (pattern) => kube.refusals.expect(pattern),
    forgetExpectations: () => kube.refusals.endUse(),
    etcd: store.child,
    etcdUrl: store.url,
    apiserver: kube.child,
    addApiserver: async (flags) => start(await kube.another(flags)),
    serveMutatingPolicy: kube.serveMutatingPolicy,
  };
}

function joined(
  folder: string,
  kube: KubernetesPart | undefined,
  log: Server | undefined,
  all: Pick<ControlPlane, 'children' | 'stop'>,
): ControlPlane {
  const has = { folder, ...all, ...kube, ...(log && { natsUrl: log.url, nats: log.child }) };
  // Reading a part that was not started is a mistake of the test.
  return new Proxy(has, {
    get(target, key) {
      if (key in target || typeof key === 'symbol' || key === 'then')
        return Reflect.get(target, key);
      throw new Error(`this control plane was started without ${key}`);
    },
  }) as ControlPlane;
}
