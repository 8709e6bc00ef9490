/** Describes tests with real OVN, which are skipped with a reason where it cannot run. */
import { describeReal } from '../describe.ts';
import { findEgressGround } from '../../../dev/labs/egress/ground.ts';

export const describeRealEgress = describeReal(await findEgressGround());
