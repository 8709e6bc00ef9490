/** The page asks for the outages of Sluice only when it gets an update. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Live } from '../../../cli/ui/live.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { node, Scene, seen, synced } from '../scene.ts';
import { copy, logOf, screenAt } from '../stage.ts';

describe('the live map', () => {
  it('tells the end of an outage whose problem an event has ended before', async () => {
    const scene = new Scene().see(synced(), seen(node('worker-1', 1))).wait(15_000);
    const processed = { watcher: 1 };
    const services = (['watcher', 'assigner', 'publisher'] as const).map((service) => ({
      service,
      copies: [copy(service, service === 'assigner' ? { processed } : {})],
      lease: undefined,
    }));
    const stop = new AbortController();
    async function* later() {
      yield scene
        .see(seen(node('worker-2', 2)))
        .events.findLast(({ stream }) => stream === 'watcher')!;
      await once(stop.signal, 'abort');
    }
    const terminal = screenAt(0, { nowMs: () => scene.nowMs, signal: stop.signal });
    const options = { settings: { excluded: undefined }, pastMs: 60_000 };
    const live = new Live(logOf([...scene.events], later(), services), options, terminal);
    await live.load();
    const ends = () => live.outagesUntil(Infinity).map(({ untilMs }) => untilMs !== undefined);
    let shown: readonly boolean[] = [];
    live.listen(() => (shown = ends()));
    assert.deepEqual(shown, [false]);
    const following = live.follow();
    try {
      await eventually('the outage has ended', {}, () => ends().every(Boolean));
      assert.deepEqual(shown, [true]);
    } finally {
      stop.abort();
      await following;
    }
  });
});
