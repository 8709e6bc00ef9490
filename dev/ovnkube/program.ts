/** The real cluster manager of OVN-Kubernetes, without a data plane. The caller supplies it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import type { BuiltInSettings } from '../emulators/built-in/controller.ts';
import {
  NEWEST,
  RELEASE_NAMES,
  type ReleaseName,
  releaseOf,
} from '../emulators/built-in/releases.ts';
import { BUILT_IN_NAMESPACE } from '../emulators/built-in/requests.ts';
import { type Child, newChild } from '../controlplane/child.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { bodyOf } from '../controlplane/http.ts';
import { freePort } from '../controlplane/port.ts';
import { eventually } from '../controlplane/wait.ts';
import type { ClusterManager } from '../emulators/built-in-controller.ts';
import { systemPath } from '../labs/namespaces.ts';
import { applyIdentity, applyNetworkKinds } from './needs.ts';

/** The path of the program; '' = the stand-ins run. */
export const ovnkubeOf = ({ OVNKUBE: path }: NodeJS.ProcessEnv): string =>
  path ? resolve(path) : '';

export const OVNKUBE: string = ovnkubeOf(process.env);

/** That of the program, or else the one that OVN_RELEASE names for the stand-ins. */
export function testedRelease(env: NodeJS.ProcessEnv = process.env): ReleaseName {
  const program = ovnkubeOf(env);
  const name =
    program === ''
      ? env['OVN_RELEASE'] || NEWEST
      : /\d+\.\d+/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[0];
  const known = RELEASE_NAMES.find((one) => one === name);
  if (known !== undefined) return known;
  throw new Error(`the release ${name} of OVN-Kubernetes is none of ${RELEASE_NAMES.join(', ')}`);
}

/** What a test can do with either the stand-in or the real program. */
export type EgressIPController = Pick<
  ClusterManager,
  'launch' | 'restart' | 'stop' | 'isRunning' | 'logTail'
>;

/** It looks for these programs at its start. The cluster manager needs no answer of them. */
const dataPlane: readonly string[] = [
  ...['vsctl', 'ofctl', 'appctl'].map((name) => `ovs-${name}`),
  ...['nbctl', 'sbctl', 'appctl'].map((name) => `ovn-${name}`),
  ...['client', 'tool'].map((name) => `ovsdb-${name}`),
];

/** It may write to these folders. `unshare` has made the mounts private. */
const ownFolders = 'mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/log; exec "$@"';

/** The subnets of `nodeObject`. It would replace any others. */
const CLUSTER_SUBNETS = '127.64.0.0/14/24';

const isStarted = /^ovnkube_clustermanager_ready_duration_seconds (?!0$)/m;

export function egressFlags({ cloud = false, probing }: BuiltInSettings): readonly string[] {
  if (typeof probing === 'object' && probing.mode !== 'grpc')
    throw new Error('the real cluster manager probes with TCP only on port 9; use gRPC or off');
  return [
    '--enable-egress-ip',
    ...(cloud ? ['--platform-type=AWS'] : []),
    probing === 'off'
      ? '--egressip-reachability-total-timeout=0'
      : `--egressip-node-healthcheck-port=${probing?.port ?? 9107}`,
  ];
}

const ADVERTISEMENTS = '--enable-route-advertisements';

export const routingFlags: readonly string[] = [
  '--enable-multi-network',
  '--enable-network-segmentation',
  '--enable-persistent-ips',
  ADVERTISEMENTS,
];

export class Ovnkube implements EgressIPController {
  readonly #plane: ControlPlane;
  readonly #kubeconfig: string;
  readonly #flags: readonly string[];
  #child: Child | undefined;
  #metrics = '';

  /** `path` = a kubeconfig file. */
  constructor(plane: ControlPlane, path: string, flags: readonly string[]) {
    this.#plane = plane;
    this.#kubeconfig = path;
    this.#flags = flags;
  }

  get isRunning(): boolean {
    return (this.#child?.pid ?? 0) !== 0;
  }

  logTail(lines?: number): string {
    return this.#child?.logTail(lines) ?? '';
  }

  async launch(): Promise<void> {
    await this.stop();
    this.#child ??= await this.#prepare();
    await this.#child.start();
  }

  async restart(): Promise<void> {
    await this.launch();
    const detail = (): string => `; the end of its log:\n${this.logTail()}`;
    await eventually('ovnkube has started', { detail }, async () => {
      if (!this.isRunning) throw new Error(`ovnkube has ended${detail()}`);
      return isStarted.test(await bodyOf(`http://${this.#metrics}/metrics`));
    });
  }

  async stop(): Promise<void> {
    await this.#child?.stop();
  }

  async #prepare(): Promise<Child> {
    if (Object.keys(networkInterfaces()).some((name) => name !== 'lo'))
      throw new Error('OVNKUBE needs a network namespace with only loopback: use `make contract`');
    const { api } = this.#plane;
    await applyIdentity(api);
    if (this.#flags.includes(ADVERTISEMENTS)) await applyNetworkKinds(api);
    const folder = join(this.#plane.folder, 'ovnkube');
    mkdirSync(folder, { recursive: true });
    for (const name of dataPlane) writeFileSync(join(folder, name), '#!/bin/sh\n', { mode: 0o755 });
    // Otherwise it reads the settings of an installation on this machine.
    const config = join(folder, 'empty.conf');
    writeFileSync(config, '');
    this.#metrics = `127.0.0.1:${await freePort()}`;
    const flags = [
      '--init-cluster-manager=control-plane',
      `--config-file=${config}`,
      `--k8s-kubeconfig=${this.#kubeconfig}`,
      `--ovn-config-namespace=${BUILT_IN_NAMESPACE}`,
      `--cluster-subnets=${CLUSTER_SUBNETS}`,
      `--metrics-bind-address=${this.#metrics}`,
      '--gateway-mode=shared',
      ...(releaseOf(testedRelease()).hasInterconnectFlag ? ['--enable-interconnect'] : []),
      ...this.#flags,
    ];
    return newChild({
      name: 'ovnkube',
      command: 'unshare',
      args: ['--mount', 'sh', '-ec', ownFolders, 'sh', OVNKUBE, ...flags],
      env: { PATH: [folder, systemPath].join(delimiter) },
      logFile: join(folder, 'ovnkube.log'),
      ready: () => Promise.resolve(true),
      readyWithinMs: 0,
    });
  }
}
