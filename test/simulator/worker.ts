/** A thread that simulates the seeds it receives. */
import { Tally } from './counters.ts';
import { planOf } from './plan.ts';
import { simulate } from './simulate.ts';
import { serveOrders } from './threads.ts';

serveOrders(async (seed: number) => {
  const tally = new Tally();
  const outcome = await simulate(planOf(seed));
  tally.add(seed, outcome);
  return tally.counted();
});
