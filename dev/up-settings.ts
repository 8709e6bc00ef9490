/** The settings of `make up`. */
import { networkInterfaces } from 'node:os';
import { isObject, parseJson } from '../core/json.ts';
import { chartNames, type WayName, wayNames } from '../core/ways.ts';
import type { TopologySize } from './emulators/aws/region.ts';
import { type EmulatedCloud, emulatedClouds } from './emulators/clouds.ts';
import type { CrdShape } from './controlplane/crd.ts';

export type Way = WayName;

const standIns = ['frr-k8s', 'ovn-kubernetes'] as const;
export type StandIn = (typeof standIns)[number];

/** Whether the built-in EgressIP controller keeps running, with the platform's CRD. */
export const hasBuiltIn = (way: Way): boolean => way !== 'ask' && way !== 'confirmed';

export interface Settings {
  readonly run: string;
  readonly before: string;
  readonly crd: CrdShape;
  readonly probes: 'off' | 'tcp' | 'grpc';
  readonly probePort: number;
  readonly mode: 'enforce' | 'shadow';
  /** '' = the value in `Infrastructure/cluster`. */
  readonly platformType: string;
  /** `emulator`: the emulated AWS in `dev/emulators/aws`; '' = as the variables AWS_… say. */
  readonly aws: 'emulator' | '';
  /** Another emulated cloud, or ''. */
  readonly cloud: EmulatedCloud | '';
  /** Whether nodes and tenants exist from the start. */
  readonly sample: boolean;
  /** SLUICE_TAKE_OVER. */
  readonly way: Way;
  /** Whether pools has its webhook, on an API server without MutatingAdmissionPolicy. */
  readonly webhook: boolean;
  /** The controllers that BGP routing needs, as far as they are played. */
  readonly play: readonly StandIn[];
}

/**
 * Reads RUN, BEFORE, CRD, PROBES, PROBE_PORT, MODE, PLATFORM_TYPE, AWS, CLOUD, SAMPLE, WAY,
 * WEBHOOK and PLAY. The error for an invalid value lists the valid ones.
 */
export function settingsOf(env: NodeJS.ProcessEnv): Settings {
  const port = Number(env['PROBE_PORT'] || 9107);
  if (!Number.isInteger(port) || port < 1 || port > 65535) {
    throw new Error(`PROBE_PORT=${env['PROBE_PORT']}: a port from 1 to 65535 is needed`);
  }
  const crd = env['CRD'] || 'plain';
  if (crd !== 'plain' && crd !== 'status') throw new Error(`CRD=${crd}: plain or status`);
  const probes = env['PROBES'] || 'on';
  if (probes !== 'on' && probes !== 'off') throw new Error(`PROBES=${probes}: on or off`);
  // With port 9 the probe is a TCP connection (rule E21).
  const how = probes === 'off' ? 'off' : port === 9 ? 'tcp' : 'grpc';
  const mode = env['MODE'] || 'enforce';
  if (mode !== 'enforce' && mode !== 'shadow') throw new Error(`MODE=${mode}: enforce or shadow`);
  const aws = env['AWS'] || '';
  if (aws !== '' && aws !== 'emulator') throw new Error(`AWS=${aws}: emulator or nothing`);
  const cloud = (env['CLOUD'] || '') as Settings['cloud'];
  if (cloud !== '' && (!Object.hasOwn(emulatedClouds, cloud) || aws !== ''))
    throw new Error(`CLOUD=${cloud}: ${Object.keys(emulatedClouds).join(' or ')}, without AWS`);
  const sample = env['SAMPLE'] || '0';
  if (sample !== '0' && sample !== '1') throw new Error(`SAMPLE=${sample}: 1 or nothing`);
  const { RUN: run = '', BEFORE: before = '', PLATFORM_TYPE: platformType = '' } = env;
  const probing = { probes: how, probePort: port } as const;
  const cluster = { sample: sample === '1', way: wayOf(env, crd), play: playOf(env) };
  const webhook = webhookOf(env, cluster.way === 'pools' && mode === 'enforce');
  return { run, before, crd, ...probing, mode, platformType, aws, cloud, ...cluster, webhook };
}

function webhookOf(env: NodeJS.ProcessEnv, enforcesPools: boolean): boolean {
  const webhook = env['WEBHOOK'] || '0';
  if (webhook === '0') return false;
  if (webhook === '1' && enforcesPools) return true;
  throw new Error(`WEBHOOK=${webhook}: 1 with WAY=pools and MODE=enforce, or nothing`);
}

function wayOf(env: NodeJS.ProcessEnv, crd: CrdShape): Way {
  const name = env['WAY'] || 'ask';
  const way = wayNames.find((one) => one === name || chartNames[one] === name);
  if (way === undefined) throw new Error(`WAY=${name}: assist, pools, takeover or bgp-only`);
  if (hasBuiltIn(way) && crd !== 'plain')
    throw new Error(`WAY=${name}: the built-in controller needs CRD=plain`);
  return way;
}

function playOf(env: NodeJS.ProcessEnv): readonly StandIn[] {
  const names = env['PLAY'] ? env['PLAY'].split(',') : [];
  return names.map((name) => {
    const standIn = standIns.find((one) => one === name);
    if (standIn !== undefined) return standIn;
    throw new Error(`PLAY=${env['PLAY']}: ${standIns.join(', ')}, or both as ${standIns.join()}`);
  });
}

/** Reads AWS_PORT and AWS_TOPOLOGY. */
export function emulatorOf(env: NodeJS.ProcessEnv): { port: number; size: TopologySize } {
  const port = Number(env['AWS_PORT'] || 0);
  if (!Number.isInteger(port) || port < 0 || port > 65535)
    throw new Error(`AWS_PORT=${env['AWS_PORT']}: a port from 0 to 65535 is needed`);
  const size = parseJson(env['AWS_TOPOLOGY'] || '{}', 1_000);
  const keys = ['zones', 'nodes', 'endpointsPerZone', 'asn'];
  const fits = ([key, value]: [string, unknown]): boolean =>
    keys.includes(key) && Number.isInteger(value) && Number(value) >= 0;
  if (isObject(size) && Object.entries(size).every(fits)) return { port, size };
  throw new Error(`AWS_TOPOLOGY=${env['AWS_TOPOLOGY']}: JSON with numbers for ${keys.join(', ')}`);
}

/** Hosts are probed only on this machine: another address of a made-up node may be somebody's. */
export function hostProbesOf(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .map(({ address, family }) => `${address}/${family === 'IPv4' ? 32 : 128}`);
  return {
    SLUICE_PROBE_HOST_PORT: env['SLUICE_PROBE_HOST_PORT'] ?? '',
    SLUICE_PROBE_HOST_CIDRS: env['SLUICE_PROBE_HOST_CIDRS'] || ['127.0.0.0/8', ...own].join(','),
  };
}
