/** `make model`: STATES= number of states of the larger clusters. */
import { bare, cloud, small, tiny } from './clusters.ts';
import { exhaust, wander } from './explore.ts';

const states = Number(process.env['STATES'] || 1_000_000);
// All states of the small clusters take minutes, which a short run should not.
const shrunk = states < 10_000 ? tiny : small;
for (const cluster of [shrunk(bare), shrunk(cloud)]) {
  const explored = exhaust(cluster);
  console.log(`${cluster.name}: all ${explored.states} states, ${explored.steps} steps`);
}
let met = 0;
for (const cluster of [bare, cloud]) {
  const explored = wander(cluster, Math.ceil(states / 2), 1, (so) => {
    if (so % 100_000 === 0) console.log(`${cluster.name}: ${so} states so far`);
  });
  met += explored.states;
  console.log(`${cluster.name}: ${explored.states} states met, ${explored.steps} steps`);
}
console.log(`${met} distinct states, each as good as the best that was found by trying all`);
