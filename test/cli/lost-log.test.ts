/** Directly after a lost log, no answer takes the objects that it has for all of them. */
import assert from 'node:assert/strict';
import { diff } from '../../cli/diff/diff.ts';
import { nodes } from '../../cli/nodes/nodes.ts';
import { ranges } from '../../cli/ranges/ranges.ts';
import type { Answering } from '../../cli/shared/components.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';
import { status } from '../../cli/status/status.ts';
import { View } from '../../cli/ui/view.ts';
import { why } from '../../cli/why/why.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

const common = { settings: { excluded: undefined }, output: 'json' } as const;

type Command = (log: Answering, terminal: Terminal) => Promise<number>;

const about =
  (target: string): Command =>
  (log, to) =>
    why(log, { ...common, target, address: undefined, all: false }, to);

const commands: Readonly<Record<string, Command>> = {
  nodes: (log, to) => nodes(log, { ...common, names: [], rows: 'all' }, to),
  ranges: (log, to) => ranges(log, { ...common, names: [], state: 'claimed', all: true }, to),
  diff: (log, to) => diff(log, { ...common, name: undefined }, to),
  'why ADDRESS': about('10.0.1.1'),
  'why node': about('node/a'),
  'why namespace': about('namespace/shop'),
  'why claim': about('claim/shop/web'),
};

describe('a log that the watcher is still filling', () => {
  let world: World;
  before(async () => {
    world = new World({ settings: { claims: true } });
    world.node('a');
    world.namespace('shop');
    world.egressIP('web', ['10.0.1.1']);
    world.start();
    await world.advance(5_000);
  });
  after(() => world.end());

  const isEarly = ({ event }: StoredEvent) => !/^(Synced|EgressIP)/.test(event.kind);
  const partial = () => logOf(world.events.filter(isEarly));

  async function egressIPsIn(log: Answering) {
    const screen = screenAt(world.nowMs);
    await status(log, { ...common, watch: false, headers: true, place: 'here' }, screen);
    return JSON.parse(screen.text()).egressIPs;
  }

  it('gives status no list of EgressIPs', async () => {
    assert.equal((await egressIPsIn(logOf(world.events))).length, 1);
    assert.equal(await egressIPsIn(partial()), undefined);
  });

  it('gives the map no lists, and then all objects at once', () => {
    const [first, later] = [
      world.events.filter(isEarly),
      world.events.filter((one) => !isEarly(one)),
    ];
    const view = new View(common.settings, first, world.nowMs);
    assert.deepEqual(
      Object.keys(view.all(0, true)).filter((key) => /^(nodes|egress)/.test(key)),
      [],
    );
    for (const stored of later) view.add(stored);
    const { nodes: some, egressIPs } = view.changes(world.nowMs, true) ?? {};
    assert.deepEqual([some?.length, egressIPs?.length], [1, 1]);
  });

  for (const [name, command] of Object.entries(commands))
    it(`gives no answer to ${name}`, async () => {
      const screen = screenAt(world.nowMs);
      await assert.rejects(command(partial(), screen), { exitCode: 69, message: /not listed/ });
      assert.equal(screen.text(), '');
    });
});
