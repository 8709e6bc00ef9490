/** The Machines of OpenShift: a hook keeps the instance of a router until its peers are deleted. */

export const MACHINE_HOOK = { name: 'sluice.dev/peers', owner: 'sluice' } as const;

export interface Machine {
  readonly name: string;
  readonly uid: string;
  /** '' = it has none yet. */
  readonly node: string;
  /** When its deletion began, in milliseconds since 1970; 0 = it has not. */
  readonly deletingMs: number;
  /** The names in `spec.lifecycleHooks.preTerminate`, in order. */
  readonly hooks: readonly string[];
}

export type MachineFact =
  | { readonly kind: 'MachineObserved'; readonly machine: Machine }
  | { readonly kind: 'MachineDeleted'; readonly name: string; readonly uid: string };

export interface MachineDecision {
  readonly kind: 'MachineDecided';
  readonly name: string;
  readonly uid: string;
  /** It should have the hook of Sluice. */
  readonly hook: boolean;
}
