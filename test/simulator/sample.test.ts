/** Some seeds of the simulation: alone, on each cloud, and with edits of routers. */
import { FIRST_CLOUD_SEED, FIRST_RESTORE_SEED, FIRST_ROLLOUT_SEED } from './plan.ts';
import { describeSeeds } from './sample.ts';

describeSeeds({
  'alone, with and without BGP and AWS': [1, 2, 3, 4, 5, 6],
  'on Azure': [FIRST_CLOUD_SEED],
  'on Google Cloud': [FIRST_CLOUD_SEED + 1],
  'with restores of etcd': Array.from({ length: 6 }, (_, index) => FIRST_RESTORE_SEED + index),
  'with edits and drains of routers': Array.from(
    { length: 20 },
    (_, index) => FIRST_ROLLOUT_SEED + index,
  ),
});
