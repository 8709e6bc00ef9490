/** Incidents of BGP sessions, judged by the sessions that the neighbors really have. */
import assert from 'node:assert/strict';
import { MAX_EVENTS_PER_SUBJECT } from '../../adapters/nats/stream-limits.ts';
import { incidentHistory } from '../../cli/history/incidents.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import { firstOfFull } from '../../cli/shared/past-events.ts';
import { DRAIN } from '../../core/annotations.ts';
import { topicOf } from '../../core/events/subject.ts';
import { MAX_POLL_MS } from '../../core/rollout.ts';
import { isAnswer } from '../../core/routing/inquiries.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { FIRST, type Racks, routedRacks } from './rollouts/racks.ts';

async function incidentsIn({ state }: Racks, sinceMs?: number): Promise<IncidentRecord[]> {
  const screen = screenAt(state.scheduler.nowMs);
  const ask = { sinceMs, output: 'json', settings: { excluded: undefined } } as const;
  await incidentHistory(logOf(state.log.history), ask, screen);
  return JSON.parse(screen.text()).incidents;
}

const summariesIn = async (racks: Racks) =>
  (await incidentsIn(racks)).map(({ summary }) => summary).join('\n');

function setDown({ external }: Racks, isDown: boolean) {
  if (isDown) external.silentPeers.add(FIRST);
  else external.silentPeers.delete(FIRST);
  external.stir();
}

describe('an incident of BGP sessions', () => {
  it('has the sessions of a neighbor that fails, and their time within a poll', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    assert.equal(await summariesIn(racks), '');
    setDown(racks, true);
    let seconds = await racks.outageSeconds(10, [FIRST]);
    assert.equal(await summariesIn(racks), `2 BGP sessions with ${FIRST} are reported down`);
    setDown(racks, false);
    seconds += await racks.outageSeconds(5, [FIRST]);
    assert.match(await summariesIn(racks), /^2 BGP sessions with \S+ were reported down for .*$/);
    const [incident] = await incidentsIn(racks);
    const ms = Date.parse(incident?.end ?? '') - Date.parse(incident?.start ?? '');
    assert.ok(Math.abs(ms - seconds * 1_000) <= MAX_POLL_MS, `${ms} ms for ${seconds} s`);
  });

  it('has those of a dead router, whose reports stay as they were', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.fleet.powerOff('n4');
    await racks.pass(5);
    assert.equal(racks.hops(FIRST), 'n1');
    const sentence = 'n4 stopped answering: 2 BGP sessions are presumed down';
    assert.equal(await summariesIn(racks), sentence);
    racks.fleet.powerOn('n4');
    await racks.pass(10);
    assert.equal(racks.hops(FIRST), 'n1,n4');
    assert.match(await summariesIn(racks), /^n4 stopped answering: 2 BGP sessions were .*$/);
  });

  it('is one loss for one reboot, and says that the router was drained', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.fleet.patch('n4', { metadata: { annotations: { [DRAIN]: 'true' } } });
    await racks.pass(5);
    racks.fleet.reboot('n4', 240_000);
    assert.equal(await racks.outageSeconds(15), 0);
    const [incident, ...others] = await incidentsIn(racks);
    assert.deepEqual([incident?.sessions.length, others], [2, []]);
    assert.match(incident!.summary, /^n4 stopped answering while drained: .* down for \w+$/);
  });

  it('is listed while a neighbor has been down for two days', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    const downMs = racks.state.scheduler.nowMs;
    setDown(racks, true);
    await racks.pass(2 * 24 * 60);
    assert.equal(racks.hops(FIRST), '');
    const [incident, ...others] = await incidentsIn(racks);
    assert.deepEqual([incident?.sessions.length, incident?.end, others], [2, undefined, []]);
    assert.ok(Date.parse(incident!.start) - downMs <= 2 * MAX_POLL_MS, incident?.start);
  });

  it('is listed if changing reports have pushed its beginning out of the log', async () => {
    const racks = await routedRacks(['n1']);
    setDown(racks, true);
    await racks.pass(5);
    const { history } = racks.state.log;
    const down = history.findLast(
      ({ event }) => event.kind === 'SessionObserved' && event.session.peer === FIRST,
    );
    assert.ok(down?.event.kind === 'SessionObserved');
    const { event } = down;
    // FRR tries again and again, so a poll finds the session in one of several states.
    const retries = Array.from({ length: MAX_EVENTS_PER_SUBJECT }, (_, index) => {
      const session = { ...event.session, bgpStatus: index % 2 ? 'Active' : 'Connect' };
      const atMs = down.atMs + index * MAX_POLL_MS;
      return { ...down, event: { ...event, session }, atMs, sequence: 100_000 + index };
    });
    const others = history.filter((one) => topicOf(one.event).name !== event.session.name);
    const screen = screenAt(retries.at(-1)!.atMs);
    const ask = { sinceMs: undefined, output: 'text', settings: { excluded: undefined } } as const;
    await incidentHistory(logOf([...others, ...retries]), ask, screen);
    assert.match(screen.text(), /1 BGP session of n1 .* is reported down. It may have begun earl/);
  });

  it('is listed while a router has been dead for hours', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.fleet.powerOff('n4');
    await racks.pass(180);
    assert.equal(racks.hops(FIRST), 'n1');
    const [incident] = await incidentsIn(racks, racks.state.scheduler.nowMs - 3_600_000);
    assert.match(incident?.summary ?? '', /^n4 stopped answering: 2 BGP sessions are/);
  });

  it('is one for an edit that goes from router to router', async () => {
    const racks = await routedRacks(['n1', 'n2', 'n4', 'n5']);
    racks.edit({ holdSeconds: 30 });
    await racks.pass(20);
    racks.assertFinished();
    assert.match(
      await summariesIn(racks),
      /^the BGP config was edited: 8 BGP sessions .* were .*$/,
    );
  });

  for (const minutes of [9, 15])
    it(`does not blame a stopped edit for a neighbor's failure after ${minutes} min`, async () => {
      const racks = await routedRacks(['n1', 'n4']);
      racks.edit({ zones: racks.zones.map((zone) => ({ ...zone, secondASN: 64_521 })) });
      await racks.pass(minutes);
      setDown(racks, true);
      await racks.pass(5);
      const causes = (await incidentsIn(racks)).map(({ cause }) => cause);
      assert.deepEqual(causes.slice(0, 2), ['Edit', 'Neighbor']);
    });

  it('is none for a neighbor that the config no longer has', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.edit({ zones: racks.zones.with(0, { ...racks.zones[0]!, neighbors: [FIRST] }) });
    await racks.pass(15);
    racks.assertFinished();
    assert.equal(await summariesIn(racks), '');
  });
});

describe('the answers of a long drain', () => {
  it('are no lost history, although their subjects keep only the last ones', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.fleet.patch('n1', { spec: { unschedulable: true } });
    await racks.pass(7);
    const events = racks.state.log.history.filter(({ stream }) => stream === 'watcher');
    assert.ok(events.filter(({ event }) => isAnswer(event)).length > 2 * MAX_EVENTS_PER_SUBJECT);
    assert.deepEqual(firstOfFull(events), []);
  });
});
