/** The work of finding incidents, counted in the calls that the methods of arrays make. */
import assert from 'node:assert/strict';
import { incidentsOf } from '../../analysis/incidents.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { egressIP, node, probe, seen } from '../facts.ts';

const addresses: readonly string[] = ['10.0.1.1', '10.0.1.2'];

/** The node `a` fails for 40 s of each minute and is relabelled. Its addresses always return. */
function flapping(flaps: number): readonly StoredEvent[] {
  const events: StoredEvent[] = [];
  const add = (second: number, event: Fact): void => {
    const place = { stream: 'watcher', sequence: events.length + 1, id: '' } as const;
    events.push({ ...place, atMs: 1_000 * second, causes: [], summary: '', event });
  };
  const place = (second: number, on: string): void => {
    for (const address of addresses)
      add(second, egressIP(address, [address], { items: [{ egressIP: address, node: on }] }));
  };
  for (let flap = 0; flap <= flaps; flap++) {
    const second = 60 * flap;
    add(second, probe('a', true));
    add(second, seen(node('a', 1, { labels: { egress: '' } })));
    place(second + 1, 'a');
    if (flap === flaps) break;
    add(second + 20, probe('a', false));
    add(second + 20, seen(node('a', 1, { labels: {} })));
    place(second + 21, 'b');
  }
  return events;
}

type Callback = (...values: unknown[]) => unknown;

function stepsFor(flaps: number): number {
  const events = flapping(flaps);
  const methods = ['filter', 'every', 'some', 'find', 'findLast', 'flatMap', 'map'] as const;
  const prototype = Array.prototype as unknown as Record<(typeof methods)[number], Callback>;
  const originals = methods.map((name) => [name, prototype[name]] as const);
  let steps = 0;
  for (const [name, original] of originals)
    prototype[name] = function (this: unknown, callback: unknown): unknown {
      return original.call(this, (...values: unknown[]) => {
        steps++;
        return (callback as Callback)(...values);
      });
    };
  try {
    const failure = incidentsOf(events).find(({ cause }) => cause === 'NodeFailed');
    assert.equal(failure?.triggers.length, flaps);
    return steps;
  } finally {
    for (const [name, original] of originals) prototype[name] = original;
  }
}

describe('the cost of incidents', () => {
  it('grows no faster than the flaps of a node', () => {
    const growth = stepsFor(400) / stepsFor(100);
    assert.ok(growth <= 4.1, `four times as many flaps cost ${growth} times as much`);
  });
});
