/** Known bugs by which an address went to the wrong tenant, or did not return to its own. */
import { type Mutant, patch } from './mutant.ts';

const FOLDER = 'services/assigner/claims';
const released = { from: 'version 0.4.0', world: 'claims' } as const;

export const claimMutants: readonly Mutant[] = [
  {
    ...released,
    name: 'a claim takes its held address back through another range',
    seed: 4_000_002,
    patches: [patch(`${FOLDER}/grant.ts`, 'const home = ', 'const home = isOwn ? claim.range : ')],
  },
  {
    ...released,
    name: 'a claim is refused after a restore because the record was full',
    seed: 4_000_023,
    patches: [patch(`${FOLDER}/record.ts`, 'pack(all)', "''")],
  },
  {
    ...released,
    name: 'a claim gets an address that was given after the backup',
    seed: 4_000_000,
    patches: [patch(`${FOLDER}/all-held.ts`, 'isRestored(observed)', 'false')],
  },
  {
    from: 'docs/reference/claims.md',
    world: 'claims',
    name: 'a hold ends four seconds early',
    seed: 4_000_001,
    patches: [
      patch(`${FOLDER}/holds.ts`, ': sinceMs + holdForMs', ': sinceMs - 4_000 + holdForMs'),
    ],
  },
];
