/** Ordinary nights, and the report on them. Each test keeps its own record of what happened. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { objectName } from '../../analysis/coverage.ts';
import { incidentsFrom } from '../../cli/history/archive/read.ts';
import { writeArchive } from '../../cli/history/archive/write.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import { LogCopy } from '../../cli/shared/log-copy.ts';
import { incidentsUntil } from '../../cli/ui/incidents.ts';
import type { Live } from '../../cli/ui/live.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { subjectOf } from '../../core/events/subject.ts';
import { EGRESSIPS, NAMESPACES, NODES } from '../../core/kinds.ts';
import { moment } from '../../core/sentences.ts';
import { wayOf } from '../../core/ways.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { select } from '../worlds/assist.ts';
import { keepStatus } from '../worlds/ways.ts';
import { names, Site, type WayName, ways } from './incident-world.ts';
import { logOf, screenAt } from './stage.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

interface Report {
  readonly incidents: IncidentRecord[];
  readonly unknown: string[];
}

let site: Site;
const begin = async (way: WayName, ...spares: string[]) => {
  site = new Site(way);
  return (await site.start(...spares)).world;
};

const reportSince = async (sinceMs?: number): Promise<Report> =>
  JSON.parse(await site.history('json', sinceMs));
const summaries = async () => (await reportSince()).incidents.map(({ summary }) => summary);
const clock = (atMs: number) => moment(atMs, site.world.nowMs);

async function archivedSince(sinceMs?: number): Promise<Report> {
  const { nowMs, events } = site.world;
  const archive = screenAt(nowMs, { err: () => {} });
  const screen = screenAt(nowMs);
  await writeArchive(logOf(events), undefined, archive);
  const folder = temporaryFolder();
  try {
    writeFileSync(join(folder, 'log.jsonl'), archive.text());
    const ask = { sinceMs, output: 'json', settings: { excluded: undefined } } as const;
    await incidentsFrom([folder], ask, screen);
    return JSON.parse(screen.text());
  } finally {
    removeFolder(folder);
  }
}

function cordon(node: string, unschedulable: boolean) {
  site.world.patch(`${NODES}/${node}`, { spec: { unschedulable } });
}

async function reboot(node: string) {
  const { world } = site;
  world.prober.setReachable(node, false);
  await world.advance(40_000);
  site.setReady(node, false);
  await world.advance(3 * MINUTE);
  world.prober.setReachable(node, true);
  site.setReady(node, true);
  await world.advance(MINUTE);
}

describe('the morning report', () => {
  afterEach(() => site.world.end());

  for (const way of ['assist', 'a takeover'] as const) {
    it(`in ${way}, tells an upgrade that reboots each node from a crash`, async () => {
      const world = await begin(way, 'worker-1');
      const truth: (readonly [string, boolean])[] = [];
      for (const node of ['worker-4', 'worker-1']) {
        assert.equal(site.on(node), names.length);
        cordon(node, true);
        await world.advance(2 * MINUTE);
        await reboot(node);
        cordon(node, false);
        await world.advance(2 * MINUTE);
        truth.push([`node/${node}`, true]);
      }
      assert.equal(site.on('worker-4'), names.length);
      await reboot('worker-4');
      truth.push(['node/worker-4', false]);
      const { incidents } = await reportSince();
      const told = incidents.map((one) => [one.objects.join(), one.maintenance === true]);
      assert.deepEqual(told, truth);
      assert.match(incidents[0]!.summary, /^worker-4 stopped answering while cordoned: 25 /);
      assert.match(incidents[2]!.summary, /^worker-4 stopped answering: 25 /);
    });

    it(`in ${way}, lists addresses that have had no node for hours`, async () => {
      const world = await begin(way);
      const lostMs = world.nowMs;
      site.setReady('worker-4', false);
      await world.advance(3 * HOUR);
      assert.equal(site.on(''), names.length);
      const sentence = 'worker-4 was reported NotReady: 25 addresses have no node';
      const sinceMs = world.nowMs - HOUR;
      for (const { incidents } of [await reportSince(sinceMs), await archivedSince(sinceMs)]) {
        const told = incidents.map(({ summary, start, end }) => [summary, start, end]);
        assert.deepEqual(told, [[sentence, new Date(lostMs).toISOString(), undefined]]);
      }
      assert.match((await site.recent()).join(), new RegExp(sentence));
    });
  }

  it('lists addresses that have waited for hours, also on a dead node', async () => {
    for (const way of ['assist', 'a takeover'] as const) {
      const world = await begin(way, 'worker-1');
      await (way === 'assist' ? world.builtIn.stop() : world.stop(['publisher']));
      site.setReady('worker-4', false);
      await world.advance(3 * HOUR);
      assert.equal(site.on('worker-4'), names.length);
      const sinceMs = world.nowMs - HOUR;
      for (const { incidents } of [await reportSince(sinceMs), await archivedSince(sinceMs)])
        assert.match(incidents[0]?.summary ?? '', /^worker-4 .*: 25 addresses wait for a new/);
      await world.end();
    }
  });

  it('names a node that is deleted while it is cordoned', async () => {
    const world = await begin('a takeover', 'worker-1');
    cordon('worker-4', true);
    await world.advance(MINUTE);
    world.delete(`${NODES}/worker-4`);
    await site.until(() => site.on('worker-1') === names.length);
    assert.match((await summaries()).join(), /^worker-4 was deleted while cordoned: 25 /);
  });

  it('does not excuse a crash because the node is cordoned afterwards', async () => {
    const world = await begin('a takeover');
    site.setReady('worker-4', false);
    await world.advance(MINUTE);
    cordon('worker-4', true);
    await world.advance(MINUTE);
    assert.match((await summaries()).join(), /^worker-4 was reported NotReady: 25 /);
  });

  it('shows one that goes on before three newer ones that have ended', async () => {
    const world = await begin('a takeover', 'worker-1');
    for (const name of names.slice(0, 5)) {
      select(world, name, 'typo', false);
      await world.advance(2 * MINUTE);
      if (name === 'web-1') continue;
      world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector: null } });
      await world.advance(MINUTE);
    }
    assert.equal(world.nodesOf('web-1'), '');
    const heads = (await site.recent()).map((line) => /web-\d|and \d other.*\./.exec(line)?.[0]);
    assert.deepEqual(heads, ['web-5', 'web-4', 'web-1', 'and 2 other incidents.']);
    const { incidents }: Report = JSON.parse((await site.status({ output: 'json' })).text);
    const order = incidents.map(({ objects }) => objects.join().at(-1));
    assert.deepEqual(order, ['5', '4', '3', '2', '1']);
  });

  it('shows a new one beside three old ones that go on', async () => {
    const world = await begin('a takeover', 'worker-1');
    for (const name of names.slice(0, 3)) {
      select(world, name, 'typo', false);
      await world.advance(2 * HOUR);
    }
    await reboot('worker-4');
    const heads = (await site.recent()).map((line) => /web-\d|worker-4/.exec(line)?.[0]);
    assert.deepEqual(heads, ['worker-4', 'web-3', 'web-2', 'web-1']);
  });

  it('says "at least" of one whose first part was before the hour, and of no other', async () => {
    const world = await begin('a takeover', 'worker-1');
    for (const node of ['worker-4', 'worker-1', 'worker-4']) {
      await reboot(node);
      await world.advance(20 * MINUTE);
    }
    const [second, other] = await site.recent();
    assert.match(second ?? '', /worker-4 stopped answering: at least 25 addresses moved/);
    assert.match(other ?? '', /worker-1 stopped answering: 25 addresses moved/);
    assert.match(await site.history(), /worker-4 failed 2 times: 25 addresses moved/);
  });

  it('counts those that go on and are not shown', async () => {
    const world = await begin('a takeover', 'worker-1');
    for (const name of names.slice(0, 4)) {
      select(world, name, 'typo', false);
      await world.advance(2 * MINUTE);
    }
    assert.match((await site.recent()).at(-1) ?? '', /^and 1 other incident, of which 1 goes on/);
  });

  describe('where nobody carries out the decisions', () => {
    async function drainBriefly(way: WayName) {
      const world = await begin(way, 'worker-1');
      world.drain('worker-4');
      await world.advance(5_000);
      world.drain('worker-4', false);
      await world.advance(2 * HOUR);
      assert.equal(site.on('worker-4'), names.length);
      assert.deepEqual(await site.incidents(), []);
      return world;
    }

    it('times a later death from its own report', async () => {
      const world = await drainBriefly('bgp-only');
      world.prober.setReachable('worker-4', false);
      await site.until(() => site.on('worker-1') === names.length);
      await world.advance(MINUTE);
      const told = (await site.incidents()).map(({ summary }) => summary).join();
      assert.match(told, /^worker-4 stopped answering: 25 addresses moved within [\d.]+ ?s of/);
    });

    it('does not blame a later move on a drain that lasts', async () => {
      const world = await begin('bgp-only', 'worker-1');
      world.drain('worker-4');
      await world.advance(20 * MINUTE);
      world.label('worker-4', false);
      await world.advance(MINUTE);
      assert.match((await summaries()).join(), /^worker-4 was relabelled .* within [\d.]+ s of/);
    });

    it('lists addresses without a node after days, also from an archive', async () => {
      const world = await begin('shadow mode');
      site.setReady('worker-4', false);
      await world.advance(50 * HOUR);
      assert.equal(site.on(''), names.length);
      const sinceMs = world.nowMs - HOUR;
      for (const { incidents } of [await reportSince(sinceMs), await archivedSince(sinceMs)])
        assert.match(incidents[0]?.summary ?? '', /NotReady: 25 addresses have no node$/);
    });

    it('lists addresses whose status names a deleted node', async () => {
      const world = await begin('bgp-only', 'worker-1');
      await world.builtIn.stop();
      world.delete(`${NODES}/worker-4`);
      await world.advance(2 * HOUR);
      assert.equal(site.on('worker-4'), names.length);
      assert.match((await site.recent()).join(), /worker-4 was deleted: 25 addresses wait for a/);
    });

    it('names the cause of a move that a pause has postponed', async () => {
      const world = await begin('pools', 'worker-1');
      await world.builtIn.stop();
      keepStatus(world, false);
      await world.advance(2 * MINUTE);
      site.setReady('worker-4', false);
      await world.advance(20 * MINUTE);
      assert.equal(site.on('worker-4'), names.length);
      site.setReady('worker-4', true);
      await world.advance(5 * MINUTE);
      keepStatus(world, true);
      await site.until(() => site.on('worker-1') === names.length);
      const told = (await site.incidents()).map(({ summary }) => summary).join();
      assert.match(told, /^worker-4 was reported NotReady: 25 addresses had no node for 20m /);
      assert.match(told, /; 25 addresses moved within 2\dm of/);
    });

    it('has an outage on a node that returns, unless it was brief or only its agent', async () => {
      const world = await begin('bgp-only');
      await world.builtIn.stop();
      for (const [how, ms] of [
        ['host', 5 * MINUTE],
        [false, 10_000],
        [false, 30 * MINUTE],
      ] as const) {
        assert.deepEqual(await site.incidents(), []);
        world.prober.setReachable('worker-4', how);
        await world.advance(ms);
        world.prober.setReachable('worker-4', true);
        await world.advance(2 * MINUTE);
      }
      const told = (await site.incidents()).map(({ summary }) => summary).join();
      assert.match(told, /^worker-4 stopped answering: 25 addresses had no node for 3[01]m /);
    });

    it('blames the reboot of a drained router, whose agent stops before its host', async () => {
      for (let delayMs = 0; delayMs < 5_000; delayMs += 1_000) {
        const world = await begin('bgp-only', 'worker-1');
        world.drain('worker-4');
        await world.advance(20 * MINUTE + delayMs);
        world.prober.setReachable('worker-4', 'host');
        await world.advance(20_000);
        await reboot('worker-4');
        const sentence =
          /^worker-4 stopped answering while drained: 25 .* within [\d.]+ ?s of that/;
        assert.match((await summaries()).join(), sentence);
        await world.end();
      }
    });

    it('has an outage of a host that has outlived its agent', async () => {
      const world = await begin('bgp-only');
      await world.builtIn.stop();
      world.prober.setReachable('worker-4', 'host');
      await world.advance(MINUTE);
      await reboot('worker-4');
      assert.match((await summaries()).join(), /^worker-4 .*: 25 addresses had no node for 4m/);
    });

    it('does not take the deletion of a dead node for its return', async () => {
      const world = await begin('bgp-only');
      await world.builtIn.stop();
      site.setReady('worker-4', false);
      await world.advance(5 * MINUTE);
      world.delete(`${NODES}/worker-4`);
      await world.advance(MINUTE);
      assert.deepEqual(await summaries(), [
        'worker-4 was deleted: 25 addresses wait for a new node',
      ]);
    });

    it('has the moves that a takeover then makes, and no other', async () => {
      const world = await drainBriefly('shadow mode');
      await world.builtIn.stop();
      await world.startAnew(wayOf('confirmed'));
      await world.advance(10 * MINUTE);
      const hits = (await site.incidents()).flatMap(({ addresses }) => addresses);
      assert.equal(site.on('worker-1'), names.length);
      assert.deepEqual(
        hits.map(({ from, to, state }) => `${from} ${to} ${state}`),
        names.map(() => 'worker-4 worker-1 Moved'),
      );
    });

    it('has nothing when assist then begins, but the next move', async () => {
      const world = await drainBriefly('bgp-only');
      await world.stop();
      Object.assign(world.settings, { beside: 'assist' });
      await world.startAnew(wayOf('assist'));
      await world.advance(10 * MINUTE);
      assert.equal(site.on('worker-4'), names.length);
      assert.deepEqual(await site.incidents(), []);
      world.drain('worker-4');
      await site.until(() => site.on('worker-1') === names.length);
      await world.advance(MINUTE);
      const told = (await site.incidents()).map(({ summary }) => summary).join();
      assert.match(told, /^worker-4 was drained: 25 addresses moved within [\d.]+ s of the drain$/);
    });
  });

  for (const way of ['assist', 'a takeover', 'bgp-only'] as const)
    it(`in ${way}, begins with the first failed probe of a silent agent`, async () => {
      // OVN-Kubernetes probes every five seconds, so its move comes before or after the verdict.
      for (let delayMs = 0; delayMs < 5_000; delayMs += 500) {
        site = new Site(way, 1);
        const { world } = await site.start('worker-1');
        await world.advance(delayMs);
        const silentMs = world.nowMs;
        world.prober.setReachable('worker-4', 'host');
        await site.until(() => site.on('worker-1') === 1);
        await world.advance(MINUTE);
        const [incident] = await site.incidents();
        const lateMs = Date.parse(incident?.start ?? '') - silentMs;
        assert.ok(lateMs >= 0 && lateMs <= 3_000, `it begins ${lateMs} ms after the silence`);
        await world.end();
      }
    });

  describe('on a silent agent in assist', () => {
    async function silenceAgent(node: string, ms: number) {
      site.world.prober.setReachable(node, 'host');
      await site.world.advance(ms);
      site.world.prober.setReachable(node, true);
      await site.world.advance(2 * MINUTE);
    }

    it('names each node, and counts from its first failed probe', async () => {
      const world = await begin('assist', 'worker-1');
      const silentMs = [];
      for (const [node, other] of [
        ['worker-4', 'worker-1'],
        ['worker-1', 'worker-4'],
      ] as const) {
        silentMs.push(world.nowMs);
        await silenceAgent(node, 20_000);
        assert.equal(site.on(other), names.length);
      }
      const incidents = await site.incidents();
      const causes = incidents.map(({ summary }) => summary.split(':')[0]);
      assert.deepEqual(causes, ['worker-4 stopped answering', 'worker-1 stopped answering']);
      for (const [index, { start }] of incidents.entries()) {
        const lateMs: number = Date.parse(start) - silentMs[index]!;
        assert.ok(lateMs >= 0 && lateMs <= 3_000, `it begins ${lateMs} ms after the silence`);
      }
    });

    it('has nothing if no address moved', async () => {
      await begin('assist', 'worker-1');
      await silenceAgent('worker-4', 200);
      assert.equal(site.on('worker-4'), names.length);
      assert.deepEqual(await summaries(), []);
    });

    it('does not blame a later move on a silence that has ended', async () => {
      const world = await begin('assist', 'worker-1');
      await silenceAgent('worker-4', 2_500);
      assert.equal(site.on('worker-4'), names.length);
      const items = [{ egressIP: '10.0.1.1', node: 'worker-1' }];
      world.patch(`${EGRESSIPS}/web-1`, { status: { items } });
      await world.advance(MINUTE);
      const causes = (await site.incidents()).map(({ cause }) => cause);
      assert.deepEqual(causes, ['Other']);
    });

    it('blames a label that is removed meanwhile', async () => {
      const world = await begin('assist', 'worker-1');
      world.prober.setReachable('worker-4', 'host');
      const isSuspect = () =>
        world.events.some(({ event }) => event.kind === 'ReachabilityObserved' && event.suspect);
      await site.until(isSuspect);
      await world.advance(100);
      assert.equal(site.on('worker-4'), names.length);
      world.label('worker-4', false);
      await world.advance(MINUTE);
      assert.match((await summaries()).join(), /^worker-4 was relabelled/);
    });
  });

  describe('after a power cut that also stopped Sluice', () => {
    async function cutPower(isBack: boolean) {
      const world = await begin('a takeover', 'worker-1');
      const fromMs = world.nowMs;
      await world.stop();
      site.setReady('worker-4', false);
      await world.advance(10 * MINUTE);
      site.setReady('worker-4', isBack);
      const untilMs = world.nowMs;
      world.start();
      await world.advance(MINUTE);
      return new RegExp(`between ${clock(fromMs)} and ${clock(untilMs)} is unknown`, 'i');
    }

    it('reports the time without a watcher as unknown', async () => {
      const gap = await cutPower(true);
      for (const { incidents, unknown } of [await reportSince(), await archivedSince()]) {
        assert.deepEqual(incidents, []);
        assert.match(unknown.join('\n'), gap);
      }
      assert.doesNotMatch(await site.history(), /has no incident since/);
      const copy = new LogCopy();
      copy.load(site.world.events.map((one) => ({ ...one, subject: objectName(one.event) })));
      const live = { copy, completeSinceMs: 0 } as Live;
      assert.equal(incidentsUntil(live, Infinity).unwatched?.length, 1);
      assert.match((await site.recent()).join('\n'), gap);
      await site.world.advance(HOUR);
      assert.deepEqual(await site.recent(), []);
    });

    it('also reports that time beside an incident that began before the hour', async () => {
      const world = await begin('a takeover', 'worker-1');
      await reboot('worker-4');
      await reboot('worker-1');
      await world.advance(50 * MINUTE);
      await reboot('worker-4');
      await world.stop();
      await world.advance(5 * MINUTE);
      world.start();
      await world.advance(MINUTE);
      assert.match((await site.recent()).join('\n'), /at least 25[^]*no watcher was recording$/);
    });

    it('says that what it found at the end may have begun earlier', async () => {
      await cutPower(false);
      assert.equal(site.on('worker-1'), names.length);
      const [incident] = await site.incidents();
      assert.match(incident!.summary, /moved .*\. It may have begun up to 10m earlier$/);
    });

    it('writes nothing more at the next restarts', async () => {
      await cutPower(true);
      const { world } = site;
      const { length } = world.events;
      await world.stop();
      await world.advance(20_000);
      world.start();
      await world.advance(MINUTE);
      assert.deepEqual(world.events.slice(length), []);
    });
  });

  for (const way of Object.keys(ways) as WayName[])
    it(`says that a node may have died in a short restart of Sluice, in ${way}`, async () => {
      const world = await begin(way, 'worker-1');
      await world.stop();
      world.prober.setReachable('worker-4', false);
      await world.advance(20_000);
      world.start();
      await world.advance(MINUTE);
      assert.match((await summaries()).join(), /^worker-4 .*may have begun up to 2\ds earlier$/);
    });

  it('says when a node that flaps last failed', async () => {
    const world = await begin('a takeover');
    let backMs = 0;
    for (let flap = 0; flap < 2; flap++) {
      site.setReady('worker-4', false);
      await world.advance(MINUTE);
      site.setReady('worker-4', true);
      backMs = await site.until(() => site.on('worker-4') === names.length);
      await world.advance(23 * MINUTE);
    }
    const end = new RegExp(`ended at ${clock(backMs)} \\(23m ago\\)`);
    assert.match((await site.recent()).join(), end);
    assert.match(await site.history(), end);
    assert.match(await site.about('why', 'node/worker-4'), end);
    const againMs = world.nowMs;
    site.setReady('worker-4', false);
    await world.advance(5 * MINUTE);
    assert.match((await site.recent()).join(), new RegExp(`last changed at ${clock(againMs)}`));
  });

  it('names the label that changed, and counts from the change', async () => {
    const world = await begin('a takeover', 'worker-1');
    world.label('worker-4', false);
    await site.until(() => site.on('worker-1') === names.length);
    const [incident] = await site.incidents();
    assert.deepEqual(incident?.labels, ['k8s.ovn.org/egress-assignable']);
    assert.match(incident.summary, /\(lost label k8s.ovn.org\/egress-assignable\): .* the change$/);
  });

  it('names the namespaces by the labels that they had then', async () => {
    site = new Site('a takeover');
    site.world.cluster.setServed(NAMESPACES, true);
    const { world } = await site.start('worker-1');
    for (const name of ['shop', 'left']) world.namespace(name, { team: 'web' });
    world.namespace('joined', { team: 'other' });
    const namespaceSelector = { matchLabels: { team: 'web' } };
    world.patch(`${EGRESSIPS}/web-1`, { spec: { namespaceSelector } });
    await world.advance(MINUTE);
    select(world, 'web-1', 'typo', false);
    await world.advance(MINUTE);
    world.patch(`${EGRESSIPS}/web-1`, { spec: { egressNodeSelector: null } });
    await world.advance(MINUTE);
    world.namespace('left', { team: 'other' });
    world.namespace('joined', { team: 'web' });
    await world.advance(MINUTE);
    for (const { incidents } of [await reportSince(), await archivedSince()])
      assert.deepEqual(incidents[0]?.namespaces, ['left', 'shop']);
    assert.match(await site.history(), /^ +Namespaces: left, shop$/m);
    assert.doesNotMatch((await site.status({ output: 'json' })).text, /"left"/);
  });

  describe('why node/NAME', () => {
    it('knows a node that was deleted, and what left it', async () => {
      const world = await begin('assist', 'worker-1');
      const deletedMs = world.nowMs;
      world.delete(`${NODES}/worker-4`);
      await world.advance(MINUTE);
      const text = await site.about('why', 'node/worker-4');
      assert.match(text, new RegExp(`^worker-4 was deleted at ${clock(deletedMs)}`));
      assert.match(text, /web-25 +10\.0\.1\.25 +worker-1/);
      await world.advance(25 * HOUR);
      await assert.rejects(site.about('why', 'node/worker-4'), /was deleted at .*history node/);
      await assert.rejects(site.about('why', 'node/worker-2'), /Did you mean "worker-1"/);
    });

    it("has the same moves on the map's copy of the log", async () => {
      const world = await begin('a takeover', 'worker-1');
      await world.advance(25 * HOUR);
      world.label('worker-4', false);
      await world.advance(MINUTE);
      const copy = new LogCopy();
      const subjectIn = ({ stream, event }: StoredEvent) => subjectOf('sluice', stream, event);
      copy.load(world.events.map((one) => ({ ...one, subject: subjectIn(one) })));
      const text = await site.about('why', 'node/worker-4', { ...site.log, ...copy.at(Infinity) });
      assert.match(text, /25 addresses moved/);
    });

    it('knows a node that has lost its label', async () => {
      const world = await begin('a takeover', 'worker-1');
      world.label('worker-4', false);
      await world.advance(MINUTE);
      const text = await site.about('why', 'node/worker-4');
      assert.match(text, /^worker-4 is no egress node.*\n[^]*web-1 +10\.0\.1\.1 +worker-1/);
    });
  });
});
