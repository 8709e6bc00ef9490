/** A watcher whose clock is 20 s behind takes over, and reports the deletion of an EgressIP. */
import assert from 'node:assert/strict';
import { clockFinding } from '../../cli/check/clocks.ts';
import { history } from '../../cli/history/history.ts';
import { targetOf } from '../../cli/history/target.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';
import { tail } from '../../cli/tail/tail.ts';
import { egressIP, node, Scene, seen, synced } from './scene.ts';
import { copy, logOf, screenAt } from './stage.ts';

const ADDRESS = '203.0.113.10';

describe('a clock that goes back', () => {
  const scene = new Scene();
  const log = () => logOf(scene.events);

  before(() => {
    scene.see(seen(node('a', 1)), synced()).wait(60_000);
    scene.see(egressIP('web', [ADDRESS], undefined, [{ egressIP: ADDRESS, node: 'a' }]));
    scene.wait(-20_000).see({ kind: 'EgressIPDeleted', name: 'web', uid: 'uid-web' });
    scene.wait(120_000);
  });

  async function linesOf(command: (to: Terminal) => Promise<number>) {
    const lines: string[] = [];
    await command(screenAt(scene.nowMs, { out: (line) => void lines.push(line) }));
    return lines.map((line) => JSON.parse(line));
  }

  const historyOf = (name: string) => (to: Terminal) => {
    const ask = { sinceMs: undefined, atMs: undefined, settings: { excluded: undefined } };
    return history(log(), { ...ask, target: targetOf(name), output: 'json' }, to);
  };

  function assertInOrder(events: readonly { stream: string; sequence: number }[]) {
    const sequences = events
      .filter(({ stream }) => stream === 'watcher')
      .map((one) => one.sequence);
    assert.ok(sequences.length >= 2);
    assert.deepEqual(
      sequences,
      sequences.toSorted((a, b) => a - b),
    );
  }

  it('does not change the order of tail', async () => {
    const filter = { services: [], topics: [] };
    const ask = { filter, sinceMs: 1, follow: false, output: 'json' } as const;
    assertInOrder(await linesOf((to) => tail(log(), ask, to)));
  });

  it('does not change the order of history', async () => {
    assertInOrder(await linesOf(historyOf('web')));
  });

  it('leaves no address with a deleted owner', async () => {
    const [{ owners, events }] = await linesOf(historyOf(ADDRESS));
    assertInOrder(events);
    assert.deepEqual(
      owners.filter((owner: object) => !('until' in owner)),
      [],
    );
  });

  it('is a warning of check, because files cannot show the order', () => {
    const stateWith = (...offsets: readonly number[]) => {
      const copies = offsets.map((offsetMs) => copy('watcher', { offsetMs }));
      const components = [{ component: 'watcher', copies, state: 'running' }] as never;
      return clockFinding({ renewedMs: 0, components, facts: [] }, 0).state;
    };
    assert.deepEqual(
      [stateWith(0, -20_000), stateWith(-20_000, -21_000), stateWith()],
      ['warning', 'ok', 'ok'],
    );
  });
});
