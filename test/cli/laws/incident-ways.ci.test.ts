/** A property test: in each way, the incidents of a random night are what really happened. */
import assert from 'node:assert/strict';
import type { IncidentRecord } from '../../../cli/shared/incidents/text.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { idleWays, type WayName, ways } from '../incident-world.ts';
import { type Night, playNight, type Trouble } from './night.ts';

const SEEDS = seeds(12, 3);
const SECOND = 1_000;
/** The watcher reports a trouble within this time, also after its own start. */
const MAX_REPORT_MS = 20 * SECOND;
/** A controller that runs moves an address within this time of the end of a trouble. */
const MAX_MOVE_MS = 60 * SECOND;
/** A node that is down for this long has stopped the traffic of its addresses. */
const OUTAGE_MS = 60 * SECOND;

type Hit = ReturnType<typeof hitsOf>[number];

const hitsOf = (incidents: readonly IncidentRecord[]) =>
  incidents.flatMap(({ addresses, cause }) =>
    addresses.map((one) => {
      const [startMs, endMs] = [Date.parse(one.start), one.end ? Date.parse(one.end) : Infinity];
      return { ...one, cause, startMs, endMs };
    }),
  );

/** Undefined = the address has stayed on its node. */
function departureOf(night: Night, { egressIP, from, to, state, startMs, endMs }: Hit) {
  if (state === 'Waiting') return undefined;
  const own = night.departures
    .filter((one) => one.egressIP === egressIP && one.from === from)
    .filter(({ atMs }) => (to === from ? atMs < endMs : atMs <= endMs));
  const watched = own.filter(({ atMs }) => atMs >= startMs && !night.stopOf('watcher', atMs, atMs));
  const last = watched.at(-1) ?? own.at(-1);
  const earliestMs = night.stopOf('watcher', startMs - MAX_REPORT_MS, startMs)?.fromMs ?? startMs;
  return to === from && (last?.atMs ?? 0) < earliestMs - MAX_REPORT_MS ? undefined : last;
}

/** While the watcher is stopped, a status may change twice. */
function assertMoves(night: Night, hits: readonly Hit[]) {
  const told = hits.flatMap((hit) => departureOf(night, hit) ?? []);
  const watched = night.departures.filter(({ atMs }) => !night.stopOf('watcher', atMs, atMs));
  assert.deepEqual(
    watched.filter((one) => !told.includes(one)),
    [],
    'these moves are missing',
  );
  assert.equal(new Set(told).size, told.length, 'a move is listed twice');
  const invented = hits.filter(
    (hit) => hit.state !== 'Waiting' && hit.to !== hit.from && !departureOf(night, hit),
  );
  assert.deepEqual(invented, [], 'these never happened');
}

/** The troubles that may have hit the address. A stopped component postpones their effect. */
function suspectsOf(night: Night, hit: Hit): readonly Trouble[] {
  const atMs = departureOf(night, hit)?.atMs ?? Math.min(hit.endMs, night.site.world.nowMs);
  return night.troubles
    .filter(({ object, cause }) => cause && [hit.from, hit.egressIP].includes(object))
    .filter(({ cause }) => cause !== 'NodeDrained' || !(night.way in idleWays))
    .filter(({ fromMs }) => fromMs <= atMs)
    .filter(({ untilMs }) => atMs - untilMs <= MAX_MOVE_MS || night.stopOf('any', untilMs, atMs));
}

/**
 * When the trouble may first show. A node is not probed during some other troubles. If a stop has
 * postponed a move until the trouble is undone, the undoing gets the blame (ADR 82).
 */
function startsOf(night: Night, { object, changes, fromMs, untilMs }: Trouble): readonly number[] {
  const others = night.troubles.filter((one) => one.object === object && changes === 'probe');
  const ends = others.map((one) => one.untilMs).filter((ms) => fromMs < ms && ms < untilMs);
  return [fromMs, ...ends, ...(night.stopOf('any', fromMs, untilMs) ? [untilMs] : [])];
}

/** The address came to the node during its drain, so its next move has a time of its own. */
function hasFallenBack(night: Night, hit: Hit, { cause, fromMs }: Trouble, leftMs: number) {
  const own = night.arrivals.filter((one) => one.egressIP === hit.egressIP && one.to === hit.from);
  return cause === 'NodeDrained' && own.some(({ atMs }) => fromMs <= atMs && atMs <= leftMs);
}

function assertCauses(night: Night, hits: readonly Hit[]) {
  for (const hit of hits) {
    // What the watcher finds at its start may have any order.
    const departedMs = departureOf(night, hit)?.atMs;
    if (departedMs && night.stopOf('watcher', departedMs, departedMs)) continue;
    const suspects = suspectsOf(night, hit);
    const reportedAt = (atMs: number) => {
      const stop = night.stopOf('watcher', atMs, atMs + MAX_REPORT_MS);
      return atMs <= hit.startMs && hit.startMs <= (stop?.untilMs ?? atMs) + MAX_REPORT_MS;
    };
    const isRight = suspects.some(
      (one) => one.cause === hit.cause && startsOf(night, one).some(reportedAt),
    );
    const leftMs = departedMs ?? hit.endMs;
    const isUnknown =
      hit.cause === 'Other' &&
      (suspects.length === 0 || suspects.some(({ fromMs }) => night.stopOf('any', fromMs, leftMs)));
    const isLater =
      hit.cause === 'Other' && suspects.some((one) => hasFallenBack(night, hit, one, leftMs));
    const story = `${JSON.stringify(hit)} after ${JSON.stringify(suspects)}`;
    assert.ok(isRight || isUnknown || isLater, story);
  }
}

function assertOutages(night: Night, hits: readonly Hit[]) {
  for (const trouble of night.troubles) {
    const { fromMs, untilMs, isDown, object, hosted } = trouble;
    if (!isDown || untilMs - fromMs < OUTAGE_MS || night.stopOf('watcher', fromMs, untilMs))
      continue;
    for (const name of hosted) {
      const own = hits.filter(({ egressIP, from }) => egressIP === name && from === object);
      const isListed = own.some(({ startMs, endMs }) => startMs <= untilMs && endMs >= fromMs);
      assert.ok(isListed, `${name} was on ${object} during ${JSON.stringify(trouble)}`);
    }
  }
}

function assertPresent(night: Night, hits: readonly Hit[]) {
  const { site } = night;
  for (const name of site.names) {
    const node = site.world.nodesOf(name);
    const isOpen = hits.some(({ egressIP, end }) => egressIP === name && end === undefined);
    const isTroubled = night.troubles.some(
      ({ object, untilMs }) => [node, name].includes(object) && untilMs === Infinity,
    );
    if (node === '') assert.ok(isOpen, `${name} has no node`);
    else if (!isTroubled && !night.isStopped('any')) assert.ok(!isOpen, `${name} works`);
  }
}

/** `status` has each incident of its hour as `history` has it, or says that it lacks a part. */
function assertSame(night: Night, recent: IncidentRecord[], history: IncidentRecord[]) {
  const sinceMs = night.site.world.nowMs - 3_600 * SECOND;
  // A stop can postpone a move until its cause is older than the hour.
  const isPostponed = night.stopOf('any', 0, sinceMs) !== undefined;
  const inHour = (all: IncidentRecord[]) =>
    hitsOf(all)
      .filter(({ endMs }) => endMs >= sinceMs)
      .map((hit) => (isPostponed ? `${hit.egressIP} ${hit.from} ${hit.state} ${hit.end}` : hit));
  assert.deepEqual(new Set(inHour(recent)), new Set(inHour(history)));
  if (isPostponed) return;
  for (const incident of recent.filter(({ atLeast }) => !atLeast)) {
    const same = history.find(
      ({ start, summary }) => start === incident.start && summary === incident.summary,
    );
    assert.deepEqual(incident, same, 'status has only a part, and does not say so');
  }
}

async function judge(night: Night) {
  if (night.isStopped('watcher')) return;
  const { site } = night;
  const history = JSON.parse(await site.history('json', 0)).incidents;
  const recent = JSON.parse((await site.status({ output: 'json' })).text).incidents;
  const hits = hitsOf(history);
  for (const law of [assertMoves, assertCauses, assertOutages, assertPresent]) law(night, hits);
  assertSame(night, recent, history);
}

describe('the incidents of random nights', () => {
  for (const way of Object.keys({ ...ways, ...idleWays }) as WayName[])
    it(`have the moves, causes and starts that the cluster had: ${way}`, async function () {
      this.timeout(TIMEOUT_MS + SEEDS * 10_000);
      let departures = 0;
      for (let seed = 1; seed <= SEEDS; seed++)
        departures += (await playNight(way, seed, judge)).departures.length;
      assert.ok(departures > 0, 'no address has left a node');
    });
});
