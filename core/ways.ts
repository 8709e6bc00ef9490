/** Who may write what: one row for each value of SLUICE_TAKE_OVER (ADR 69). */

export const wayNames = ['ask', 'confirmed', 'never', 'assist', 'pools'] as const;
export type WayName = (typeof wayNames)[number];

/** The chart's value `way`, which is what people call each one. '' = none is set. */
export const chartNames: Readonly<Record<WayName, string>> = {
  ask: '',
  confirmed: 'takeover',
  never: 'bgp-only',
  assist: 'assist',
  pools: 'pools',
};

/** The ways that need the built-in controller, as `PlatformObserved` names them. */
export type Beside = Extract<WayName, 'assist' | 'pools'>;

export type Controller = 'sluice' | 'built-in';

/**
 * `statuses` are those of EgressIPs, `cloud` is CloudPrivateIPConfigs, `labels` is the label
 * `egress-assignable` of nodes with the annotation `sluice.dev/retry` of EgressIPs, `claims` is the
 * EgressIPs of claims, and `routing` is all that BGP routing needs.
 */
export type Written = 'statuses' | 'cloud' | 'labels' | 'claims' | 'routing';

export interface Way {
  readonly name: WayName;
  /** Undefined = the assigner decides as if Sluice were the only controller. */
  readonly beside: Beside | undefined;
  /** Whose choice of nodes the decisions state. */
  readonly chooses: Controller;
  /** Whose marks the decisions state. The publisher writes its own with the statuses. */
  readonly marks: Controller;
  readonly writes: readonly Written[];
  /**
   * What the cluster must show before the publisher writes anything but `routing`: that no other
   * controller assigns, the policy that discards its statuses, or the policy for the label.
   */
  readonly needs: 'no-other-controller' | 'status-policy' | 'label-policy' | 'nothing';
  /** The setting accepts the other controllers that exist when it is made (ADR 69). */
  readonly confirms: boolean;
  readonly isShadow: boolean;
}

const ways: { readonly [Name in WayName]: Omit<Way, 'name' | 'isShadow'> } = {
  ask: {
    beside: undefined,
    chooses: 'sluice',
    marks: 'sluice',
    writes: ['statuses', 'cloud', 'claims', 'routing'],
    needs: 'no-other-controller',
    confirms: false,
  },
  confirmed: {
    beside: undefined,
    chooses: 'sluice',
    marks: 'sluice',
    writes: ['statuses', 'cloud', 'claims', 'routing'],
    needs: 'no-other-controller',
    confirms: true,
  },
  never: {
    beside: undefined,
    chooses: 'sluice',
    marks: 'sluice',
    writes: ['claims', 'routing'],
    needs: 'nothing',
    confirms: false,
  },
  assist: {
    beside: 'assist',
    chooses: 'built-in',
    marks: 'built-in',
    writes: ['labels', 'claims', 'routing'],
    needs: 'label-policy',
    confirms: false,
  },
  pools: {
    beside: 'pools',
    chooses: 'sluice',
    marks: 'built-in',
    writes: ['statuses', 'claims', 'routing'],
    needs: 'status-policy',
    confirms: false,
  },
};

/** Shadow mode changes no decision. It takes away the writes, and what they need. */
export const wayOf = (name: WayName, mode: 'enforce' | 'shadow' = 'enforce'): Way =>
  mode === 'shadow'
    ? { ...ways[name], name, isShadow: true, writes: [], needs: 'nothing' }
    : { ...ways[name], name, isShadow: false };

export const allWays: readonly Way[] = wayNames.map((name) => wayOf(name));

/** What the decisions follow. It is the same for all ways without `beside`. */
export type Roles = Pick<Way, 'chooses' | 'marks'>;

export const rolesOf = (beside: Beside | undefined): Roles => ways[beside ?? 'ask'];

/** The built-in controller, as its Deployment and Lease show it. `unknown` = they are forbidden. */
export const builtInStates = ['runs', 'down', 'off', 'absent', 'unknown'] as const;
export type BuiltIn = (typeof builtInStates)[number];

/** Who moves the addresses of a failed node. `assisted` = the built-in controller, made faster. */
export type Failover = Controller | 'assisted';

/** `isPaused` = the cluster lacks what the way needs, so the publisher writes only `routing`. */
export function failoverOf({ writes }: Way, isPaused: boolean, builtIn: BuiltIn): Failover {
  if (!isPaused && writes.includes('statuses')) return 'sluice';
  if (!isPaused && writes.includes('labels')) return 'assisted';
  return builtIn === 'off' || builtIn === 'absent' ? 'sluice' : 'built-in';
}
