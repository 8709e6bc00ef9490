/** What can happen to a node of the twins, and what each fault does. */

export type Effect =
  | 'no power'
  | 'no pods'
  /** Nothing reaches the host. Its kubelet may still reach the API server. */
  | 'host silent'
  /** The host is silent only for the other sites. */
  | 'site cut off'
  /** Kubernetes notices the cut, and the node's pods lose the API server. */
  | 'cuts the API'
  | 'no tunnels'
  | 'agent refuses'
  | 'no traffic';

const offline: readonly Effect[] = ['host silent', 'cuts the API', 'no traffic'];

/** The faults without an effect here are known by name to `Fabric` or `Kubernetes`. */
export const effects = {
  'node dies': [...offline, 'no power', 'no pods'],
  'node loses its network but stays Ready': ['host silent', 'no traffic'],
  'all tunnels of a node break': ['no tunnels', 'no traffic'],
  'one tunnel breaks': [],
  'agent hangs': [],
  'firewall hides a node from Sluice': [],
  'firewall hides a node from the manager': [],
  'Sluice stops for good': [],
  'link is down': offline,
  'uplink is down': ['site cut off', 'cuts the API', 'no traffic'],
  'agent stops': ['agent refuses'],
  'node boots': ['agent refuses', 'no pods', 'no traffic'],
  'node is cordoned': [],
  'node does not exist': offline,
  'node joins': ['agent refuses', 'no traffic'],
  'API server throttles': [],
  'API server stalls': [],
  'API server resets connections': [],
} as const satisfies Record<string, readonly Effect[]>;

export type TwinFault = keyof typeof effects;

export const apiTroubles = ['throttles', 'stalls', 'resets connections'] as const;

/** Its times count from the beginning of the run. */
export interface Fault {
  readonly kind: TwinFault;
  /** '' = the fault is one of the API server. */
  readonly node: string;
  /** This is the other end of a tunnel. */
  readonly peer?: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export const isTwinFault = (kind: string): kind is TwinFault => Object.hasOwn(effects, kind);

export const hasEffect = ({ kind }: Fault, effect: Effect): boolean =>
  (effects[kind] as readonly Effect[]).includes(effect);

export const covers = ({ fromMs, toMs }: Fault, atMs: number): boolean =>
  fromMs <= atMs && atMs < toMs;
