/** What the commands say has happened, judged by the statuses in the cluster. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReadOptions } from '../../adapters/nats/history-reader.ts';
import { historyFrom, incidentsFrom } from '../../cli/history/archive/read.ts';
import { writeArchive } from '../../cli/history/archive/write.ts';
import { targetOf } from '../../cli/history/target.ts';
import { recordOf } from '../../cli/tail/record.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { select } from '../worlds/assist.ts';
import { names, Site, type WayName, ways } from './incident-world.ts';
import { logOf, screenAt } from './stage.ts';

const MINUTE = 60_000;

let site: Site;
const begin = async (way: WayName, ...spares: string[]) => {
  site = new Site(way);
  return (await site.start(...spares)).world;
};

/** Returns when the watcher has reported it. */
async function silence(node = 'worker-4') {
  const { world } = site;
  const { length } = world.events;
  world.prober.setReachable(node, false);
  const report = () =>
    world.events
      .slice(length)
      .find(({ event }) => event.kind === 'ReachabilityObserved' && event.name === node);
  await site.until(() => report() !== undefined);
  return report()!.atMs;
}

/** The site looks at the cluster every 50 ms. */
function assertTime(text: string | undefined, seenMs: number) {
  const lagMs = seenMs - Date.parse(text ?? '');
  assert.ok(lagMs >= 0 && lagMs <= 50, `${text} is ${lagMs} ms before the cluster showed it`);
}

async function onlySummary() {
  const [incident, ...others] = await site.incidents();
  assert.deepEqual(others, []);
  return incident?.summary ?? '';
}

describe('incidents', () => {
  afterEach(() => site.world.end());

  it('in assist, 20 s without an egress node are a loss and no move', async () => {
    const world = await begin('assist');
    world.label('worker-4', false);
    await world.advance(20_000);
    site.addNode('worker-1');
    await world.advance(MINUTE);
    assert.match(await onlySummary(), /25 addresses had no node for 2\ds/);
  });

  for (const way of Object.keys(ways) as WayName[])
    describe(`in ${way}`, () => {
      it('a node that dies with 25 addresses, and is NotReady later, is one', async () => {
        const world = await begin(way, 'worker-1');
        assert.deepEqual(await site.recent(), []);
        const reportedMs = await silence();
        const movedMs = await site.until(() => site.on('worker-1') === 25);
        await world.advance(40_000);
        site.setReady('worker-4', false);
        await world.advance(MINUTE);
        const [incident, ...others] = await site.incidents();
        assert.deepEqual([Date.parse(incident!.start), others], [reportedMs, []]);
        assertTime(incident?.end, movedMs);
        const tenths = Math.max(1, Math.ceil((movedMs - reportedMs) / 100));
        const time = tenths < 100 ? `${(tenths / 10).toFixed(1)} s` : `${Math.ceil(tenths / 10)}s`;
        const sentence = `worker-4 stopped answering: 25 addresses moved within ${time}`;
        assert.match(
          (await site.recent()).join('\n'),
          new RegExp(`^[\\d:]+ \\(\\w+ ago\\) ${sentence} of that report. See: .* node/worker-4$`),
        );
        for (const command of ['why', 'history'] as const) {
          const text = await site.about(command, 'node/worker-4');
          for (const [index, name] of names.entries())
            assert.match(text, new RegExp(`${name} +10.0.1.${index + 1} .*worker-1`));
        }
      });

      it('without a spare node, the addresses have none, and later for how long', async () => {
        const world = await begin(way);
        const reportedMs = await silence();
        await world.advance(30_000);
        site.setReady('worker-4', false);
        await site.until(() => site.on('') === 25);
        assert.equal(await onlySummary(), 'worker-4 stopped answering: 25 addresses have no node');
        await world.advance(80 * MINUTE);
        site.addNode('worker-1');
        const placedMs = await site.until(() => site.on('worker-1') === 25);
        const minutes = Math.ceil((placedMs - reportedMs) / MINUTE);
        assert.match(await onlySummary(), new RegExp(`25 addresses had no node for ${minutes}m `));
        assertTime((await site.incidents())[0]?.end, placedMs);
      });

      const changes = {
        'was drained': () => site.world.drain('worker-4'),
        'was relabelled': () => site.world.label('worker-4', false),
        'was deleted': () => site.world.delete(`${NODES}/worker-4`),
      };
      for (const [words, change] of Object.entries(changes))
        it(`a node that ${words} is one`, async () => {
          await begin(way, 'worker-1');
          change();
          await site.until(() => site.on('worker-1') === 25);
          assert.match(
            await onlySummary(),
            new RegExp(`^worker-4 ${words}( \\(.*\\))?: 25 addresses moved`),
          );
        });
    });

  it('the start of a new node is not the cause of what happens to it next', async () => {
    const world = await begin('a takeover');
    site.addNode('new');
    site.setReady('new', false);
    await world.advance(5_000);
    site.setReady('new', true);
    world.label('worker-4', false);
    await site.until(() => site.on('new') === 25);
    site.addNode('worker-1');
    await world.advance(5_000);
    world.label('new', false);
    await site.until(() => site.on('worker-1') === 25);
    await world.advance(5_000);
    const causes = (await site.incidents()).map(({ cause }) => cause);
    assert.deepEqual(causes, ['NodeRelabelled']);
  });

  it('an address waits until the status has it on its new node', async () => {
    const world = await begin('a takeover', 'worker-1');
    await world.stop(['publisher']);
    await silence();
    await world.advance(MINUTE);
    assert.equal(site.on('worker-4'), 25);
    assert.match(await onlySummary(), /: 25 addresses wait for a new node$/);
    world.start();
    await site.until(() => site.on('worker-1') === 25);
    assert.match(await onlySummary(), /: 25 addresses moved within 6[01]s of that report$/);
  });

  it('in assist, an address waits while the built-in controller is down', async () => {
    const world = await begin('assist', 'worker-1');
    await world.builtIn.stop();
    await silence();
    await world.advance(MINUTE);
    assert.equal(site.on('worker-4'), 25);
    assert.match(await onlySummary(), /: 25 addresses wait for a new node$/);
  });

  it('in assist, a move keeps its time if the assigner was down', async () => {
    const world = await begin('assist', 'worker-1');
    await world.stop(['assigner']);
    await silence();
    const movedMs = await site.until(() => site.on('worker-1') === 25);
    world.prober.setReachable('worker-4', true);
    await world.advance(10 * MINUTE);
    world.start();
    await world.advance(MINUTE);
    assert.match(await onlySummary(), /^worker-4 stopped answering: 25 addresses moved/);
    assertTime((await site.incidents())[0]?.end, movedMs);
  });

  for (const aheadMs of [-5_000, 5_000])
    it(`the clock of the assigner may be ${aheadMs} ms ahead`, async () => {
      const world = await begin('a takeover', 'worker-1');
      await silence();
      await world.advance(MINUTE);
      const skewed = world.events.map((stored) =>
        stored.stream === 'assigner' ? { ...stored, atMs: stored.atMs + aheadMs } : stored,
      );
      assert.deepEqual(await site.recent({}, logOf(skewed)), await site.recent());
    });

  it('a wrong selector and its undo are one, and only for that EgressIP', async () => {
    const world = await begin('a takeover', 'worker-1');
    select(world, 'web-1', 'typo', false);
    await world.advance(4 * MINUTE);
    assert.equal(world.nodesOf('web-1'), '');
    assert.equal(await onlySummary(), 'the EgressIP web-1 was edited: 1 address has no node');
    world.patch(`${EGRESSIPS}/web-1`, { spec: { egressNodeSelector: null } });
    await world.advance(MINUTE);
    assert.match(await onlySummary(), /edited: 1 address had no node for 4m after the edit$/);
    assert.equal((await site.recent({ names: ['web-1'] })).length, 1);
    assert.deepEqual(await site.recent({ names: ['web-2'] }), []);
    assert.deepEqual(await site.recent({ node: 'worker-1' }), []);
  });

  for (const way of ['assist', 'a takeover'] as const)
    it(`in ${way}, a restart, a removal and a new log are none`, async () => {
      const world = await begin(way, 'worker-1');
      await world.stop();
      world.start();
      world.patch(`${EGRESSIPS}/web-1`, { spec: { egressIPs: ['10.0.2.1'] } });
      world.delete(`${EGRESSIPS}/web-2`);
      await world.advance(MINUTE);
      assert.deepEqual([await site.incidents(), await site.recent()], [[], []]);
      await world.stop();
      world.log.lose();
      world.start();
      await world.advance(MINUTE);
      assert.deepEqual(await site.incidents(), []);
      assert.match((await site.recent()).join(), /^the log begins at .* incidents are unknown$/);
      assert.match(await site.history(), /^What happened before (\S+) is unknown.*\n.* since \1/);
    });

  it('a rack that fails is one', async () => {
    const rack = ['rack-1', 'rack-2', 'rack-3'];
    const world = await begin('a takeover', ...rack);
    world.drain('worker-4');
    await world.advance(70 * MINUTE);
    site.addNode('worker-1');
    await world.advance(MINUTE);
    for (const node of rack) {
      site.setReady(node, false);
      await world.advance(5_000);
    }
    assert.equal(site.on('worker-1'), 25);
    const [line, ...others] = await site.recent();
    assert.match(line ?? '', /3 nodes \(rack-1, rack-2 and 1 more\) failed: 25 addresses moved/);
    assert.deepEqual(others, []);
  });

  it('status shows three, counts the others, and keeps its exit code', async () => {
    const world = await begin('a takeover', 'worker-1');
    for (const name of names.slice(0, 5)) {
      select(world, name, 'typo', false);
      await world.advance(MINUTE);
      world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector: null } });
      await world.advance(MINUTE);
    }
    const lines = await site.recent();
    const heads = lines.map((line) => /web-\d|and 2 other incidents/.exec(line)?.[0]);
    assert.deepEqual(heads, ['web-5', 'web-4', 'web-3', 'and 2 other incidents']);
    assert.equal((await site.status({ failOn: 'warning' })).code, 0);
    await world.advance(60 * MINUTE);
    assert.deepEqual(await site.recent(), []);
    assert.equal(JSON.parse(await site.history('json')).incidents.length, 5);
    assert.match(await site.history('text', world.nowMs - MINUTE), /^The log has no incident/);
  });

  it('status answers the rest if the past cannot be read', async () => {
    await begin('a takeover', 'worker-1');
    await silence();
    const { log } = site;
    const read = (options: ReadOptions, signal: AbortSignal) =>
      options.from === 'all' ? assert.fail('NATS has failed') : log.read(options, signal);
    const { code, text } = await site.status({}, { ...log, read });
    const usual = await site.status();
    assert.match(text, /^RECENT +the past hour could not be read/m);
    const rest = (all: string) => all.replace(/^RECENT.*\n/m, '');
    assert.deepEqual([code, rest(text)], [usual.code, rest(usual.text)]);
  });

  for (const way of ['assist', 'a takeover'] as const)
    it(`in ${way}, the output of tail has a move without the status before it`, async () => {
      const world = await begin(way, 'worker-1');
      const sinceMs = world.nowMs;
      await silence();
      await world.advance(MINUTE);
      const screen = screenAt(world.nowMs);
      const later = { streams: ['history'], from: 'all', sinceMs, follow: false } as const;
      const lines: string[] = [];
      for await (const read of site.log.read(later, screen.signal))
        lines.push(`${JSON.stringify(recordOf(read))}\n`);
      const folder = temporaryFolder();
      try {
        writeFileSync(join(folder, 'log.jsonl'), lines.join(''));
        const settings = { excluded: undefined };
        await incidentsFrom([folder], { sinceMs: undefined, output: 'text', settings }, screen);
        assert.match(screen.text(), /worker-4 stopped answering: 25 addresses moved/);
      } finally {
        removeFolder(folder);
      }
    });

  it('files without the events of the watcher leave all unknown', async () => {
    const [world, folder] = [await begin('a takeover'), temporaryFolder()];
    const screen = screenAt(world.nowMs);
    try {
      writeFileSync(join(folder, 'log.jsonl'), '');
      const settings = { excluded: undefined };
      await incidentsFrom([folder], { sinceMs: undefined, output: 'text', settings }, screen);
      assert.match(screen.text(), /^The files have no event of the watcher, so what happened is/m);
    } finally {
      removeFolder(folder);
    }
  });

  it('an archive has the same ones, and names what left a node', async () => {
    const world = await begin('assist', 'worker-1');
    await silence();
    await world.advance(MINUTE);
    const archive = screenAt(world.nowMs, { err: () => {} });
    await writeArchive(logOf(world.events), undefined, archive);
    const folder = temporaryFolder();
    try {
      const files = [join(folder, 'log.jsonl')];
      writeFileSync(files[0]!, archive.text());
      const [all, node] = [screenAt(world.nowMs), screenAt(world.nowMs)];
      const ask = {
        sinceMs: undefined,
        output: 'json',
        settings: { excluded: undefined },
      } as const;
      await incidentsFrom(files, ask, all);
      const { incidents, unknown } = JSON.parse(all.text());
      assert.deepEqual(incidents, await site.incidents());
      assert.match(unknown.join(), /What happened since \S+ is unknown/);
      const target = targetOf('node/worker-4');
      await historyFrom(files, { ...ask, output: 'text', target, atMs: undefined }, node);
      assert.equal(node.text().match(/moves worker-4 → worker-1/g)?.length, 25);
    } finally {
      removeFolder(folder);
    }
  });
});
