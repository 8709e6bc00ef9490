/** Distributes work to a thread per processor. */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { parentPort, type ResourceLimits, Worker } from 'node:worker_threads';
import { must } from '../../core/assert.ts';
import { type Counted, Tally } from './counters.ts';

/** A thread keeps some megabytes of each simulation, which a long search would run out of. */
const ORDERS_PER_THREAD: number = 250;

/**
 * Sends each order to a free thread that runs `program`. `onDone` gets the result and the duration
 * in milliseconds.
 */
export async function onThreads<Order, Done>(
  program: URL,
  orders: Iterable<Order>,
  onDone: (done: Done, order: Order, ms: number) => void,
  resourceLimits: ResourceLimits = {},
): Promise<void> {
  const rest = orders[Symbol.iterator]();
  const work = async (): Promise<void> => {
    let worker: Worker | undefined;
    let served = 0;
    for (let next = rest.next(); next.done !== true; next = rest.next()) {
      const begunMs = performance.now();
      worker ??= new Worker(program, { resourceLimits });
      worker.postMessage(next.value);
      const [done] = (await once(worker, 'message').catch((cause: unknown) => {
        const order = JSON.stringify(next.value);
        throw new Error(`the thread that ran ${order} ends with an exception`, { cause });
      })) as [Done];
      onDone(done, next.value, performance.now() - begunMs);
      if (++served % ORDERS_PER_THREAD !== 0) continue;
      await worker.terminate();
      worker = undefined;
    }
    await worker?.terminate();
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
}

/** In the program of a thread: executes the orders one by one. */
export function serveOrders<Order, Done>(serve: (order: Order) => Promise<Done>): void {
  const port = must(parentPort ?? undefined, 'the thread that sends the orders');
  port.on('message', (order: Order) => {
    void serve(order).then((done) => port.postMessage(done));
  });
}

// Many seeds, on all processors.

/** It is called after each seed, with the counters so far. */
type OnSeed = (ended: Counted, all: Tally) => void;

export function simulateMany(from: number, count: number, onSeed?: OnSeed): Promise<Tally> {
  const seeds = Array.from({ length: count }, (_, index) => from + index);
  return simulateSeeds(seeds, onSeed);
}

export async function simulateSeeds(seeds: Iterable<number>, onSeed?: OnSeed): Promise<Tally> {
  const tally = new Tally();
  await onThreads(new URL('./worker.ts', import.meta.url), seeds, (counted: Counted) => {
    tally.merge(counted);
    onSeed?.(counted, tally);
  });
  tally.failed.sort((a, b) => a.seed - b.seed);
  return tally;
}
