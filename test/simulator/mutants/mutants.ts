/** All known bugs. */
import { claimMutants } from './claim-mutants.ts';
import { mutants } from './egressip-mutants.ts';
import { knownMutants } from './known-mutants.ts';
import type { Mutant } from './mutant.ts';
import { poolsMutants } from './pools-mutants.ts';
import { routingMutants } from './routing-mutants.ts';

export const allMutants: readonly Mutant[] = [
  ...mutants,
  ...routingMutants,
  ...knownMutants,
  ...claimMutants,
  ...poolsMutants,
];
