/** The kinds of faults, and the mix of them that one seed draws. */
import { type Draw, draw } from './draw.ts';
import { Points } from './points.ts';

/** Faults of single calls, with the largest share of calls that they hit. */
export const rates = {
  'network slow': 0.2,
  'request lost': 0.1,
  'reply lost after the write': 0.15,
  'request throttled (429)': 0.2,
  'server error (500)': 0.15,
  'write conflict (409)': 0.15,
  'watch cut': 0.05,
  'watch ended early': 0.05,
  'watch line broken': 0.03,
  'watch event twice': 0.15,
  'watch gone (410)': 0.05,
  'watch stalls': 0.03,
  'list of the past': 0.2,
  'log publish slow': 0.2,
  'log acknowledgement lost': 0.2,
  'log publish in parts': 0.2,
  'log event twice': 0.15,
  'log stream late': 0.1,
  'probe lost': 0.1,
  'cloud call fails': 0.3,
  'cloud call slow': 0.5,
} as const;

/** The same, of calls to AWS. */
export const routingRates = {
  'AWS call throttled': 0.2,
  'AWS call fails (500)': 0.1,
  'AWS reply lost after the change': 0.2,
  'AWS call hangs': 0.05,
  'AWS call slow': 0.3,
} as const;

/** Happens in every simulation, to the end: Node's timers are like that. */
const constantRates = { 'timer early': 0.2 } as const;

/** Faults that happen at a time. */
export const timedFaults = [
  'process killed',
  'process terminated',
  'process paused',
  'clock jumps',
  'rival process',
  'API server away',
  'API server in the past',
  'history compacted',
  'kind not served',
  'status subresource changes',
  'log away',
  'log tail lost',
  'stream lost',
  'all streams lost',
  'reader starts anew',
  'prober cut off',
  'prober cut off for a moment',
  'agent restarts',
  'Open vSwitch restarts',
  'node away for a moment',
  'host path blocked',
  'status meddled with',
  'cloud claim deleted by somebody',
  'cloud drifts',
] as const;

/** The same, of what routing by BGP needs. */
export const routingFaults = [
  'webhook away',
  'BGP neighbour down',
  'BGP received in one direction only',
  'OVN-Kubernetes asleep',
  'network held by pods',
  'FRR not ready',
  'object changed by somebody',
  'object deleted by somebody',
  'label taken away by somebody',
  'AWS peer deleted by somebody',
  'AWS peer of somebody else',
  'AWS check turned on by somebody',
  'AWS endpoint fails',
  'AWS credentials expire',
  'AWS permission missing',
  'AWS peer deleted late',
] as const;

/** FRR takes no new configuration on one node or on all, for at most `MAX_MISTYPED_MS`. */
export const MISTYPED_RAW = 'raw line mistyped';
export const MAX_MISTYPED_MS: number = 600_000;

/** Somebody lets nothing through for a while: a change freeze, or a webhook that is down. */
export const refusals = ['writes denied by a policy', 'webhook of all writes away'] as const;

/** A power loss: the leaders and the NATS server on the node close no connection. */
export const NODE_LOSS = 'node lost with everything on it';

/** Only in the seeds from `FIRST_RESTORE_SEED` on. */
export const ETCD_RESTORE = 'etcd restored';

/** Only in the seeds from `FIRST_PARTITION_SEED` on. */
export const partitions = [
  'rack lost',
  'prober cut off with its rack',
  'replica cut from the API server',
  'replica cut from the log',
  'replica cut from the nodes',
  'replica cut from the cloud',
] as const;

export type Partition = (typeof partitions)[number];
type Constant = keyof typeof constantRates;
export type Rate = keyof typeof rates | keyof typeof routingRates | Constant;
export type RoutingFault = (typeof routingFaults)[number] | typeof MISTYPED_RAW;
export type TimedFault =
  | (typeof timedFaults)[number]
  | (typeof refusals)[number]
  | RoutingFault
  | Partition
  | typeof NODE_LOSS
  | typeof ETCD_RESTORE;
export type Fault = Rate | TimedFault;

export const faultKinds: readonly Fault[] = [
  ...(Object.keys(rates) as Rate[]),
  ...(Object.keys(routingRates) as Rate[]),
  ...(Object.keys(constantRates) as Rate[]),
  ...timedFaults,
  ...refusals,
  NODE_LOSS,
  ...routingFaults,
  MISTYPED_RAW,
];

/** A rate in the mix of a seed. */
export interface Share {
  readonly rate: Rate;
  readonly share: number;
}

export const constantShares: readonly Share[] = [
  { rate: 'timer early', share: constantRates['timer early'] },
];

/** Decides for each call whether a fault happens, and counts them. */
export class Faults {
  readonly fired = new Map<string, number>();
  /** Where a plan may aim; elsewhere chance decides. */
  readonly points = new Points();
  readonly #shares: ReadonlyMap<Rate, number>;
  readonly #draws = new Map<Rate, Draw>();
  readonly #seed: number;
  /** From now on no faults happen. */
  healed = false;

  constructor(seed: number, shares: readonly Share[]) {
    this.#seed = seed;
    this.#shares = new Map(shares.map(({ rate, share }) => [rate, share]));
  }

  happens(rate: Rate): boolean {
    const share = this.#shares.get(rate);
    if (share === undefined || (this.healed && !(rate in constantRates))) return false;
    const known = this.#draws.get(rate) ?? draw(this.#seed, rate);
    this.#draws.set(rate, known);
    if (!known.chance(share)) return false;
    this.count(rate);
    return true;
  }

  count(kind: string): void {
    this.fired.set(kind, (this.fired.get(kind) ?? 0) + 1);
  }
}
