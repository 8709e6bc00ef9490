/** Describes tests with real FRR, which are skipped with a reason where it cannot run. */
import { describeReal } from '../describe.ts';
import { findGround } from '../../../dev/labs/bgp/ground.ts';

// Before the first test starts, there is no deadline: frr-k8s takes minutes to build, once.
export const describeRealBgp = describeReal(await findGround());
