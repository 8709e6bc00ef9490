/** Machines, which are watched only with SLUICE_MACHINE_API. */
import { type Machine, MACHINE_HOOK } from '../../../core/events/machine.ts';
import { kinds } from '../../../core/kinds.ts';
import { machineOf } from '../../../core/kube-object.ts';
import type { WatchedKind } from './kinds.ts';

export const machineKind: WatchedKind<Machine> = {
  ...kinds.Machine,
  written: true,
  project: machineOf,
  toFact: (machine) => ({ kind: 'MachineObserved', machine }),
  toDeletion: (name, uid) => ({ kind: 'MachineDeleted', name, uid }),
  fromFact: (fact) => (fact?.kind === 'MachineObserved' ? fact.machine : undefined),
  describe: (_, { node, deletingMs, hooks }) =>
    [
      node === '' ? 'has no node' : `has the node ${node}`,
      ...(hooks.includes(MACHINE_HOOK.name) ? ['has the hook of Sluice'] : []),
      ...(deletingMs > 0 ? ['is being deleted'] : []),
    ].join(', '),
};
