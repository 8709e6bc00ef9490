/** A property test: the incidents of a random night have the BGP sessions that were really lost. */
import assert from 'node:assert/strict';
import { incidentHistory } from '../../cli/history/incidents.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import { status } from '../../cli/status/status.ts';
import { DRAIN } from '../../core/annotations.ts';
import { MAX_REPORT_DELAY_MS } from '../../core/rollout.ts';
import { seeded } from '../../dev/every.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { seeds, TIMEOUT_MS } from '../seeds.ts';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';
import { establishedIn } from './rollouts/truth.ts';

const SEEDS = seeds(8, 3);
const STEPS = 8;
const MINUTE = 60_000;
const SAMPLE_MS = 5_000;
const ROUTERS = ['n1', 'n4'];
/** A report may come this late, so a shorter loss may have none. */
const LATE_MS = MAX_REPORT_DELAY_MS + SAMPLE_MS;
const settings = { excluded: undefined };

interface Span {
  readonly fromMs: number;
  untilMs: number;
}

interface Trouble {
  /** Undefined = it ends no session. */
  readonly cause?: IncidentRecord['cause'];
  readonly objects: readonly string[];
  readonly set: (racks: Racks, object: string, isOn: boolean) => unknown;
}

const troubles: Record<string, Trouble> = {
  'a dead router': {
    cause: 'NodeFailed',
    objects: ROUTERS,
    set: ({ fleet }, node, isOn) => (isOn ? fleet.powerOff(node) : fleet.powerOn(node)),
  },
  'a silent neighbor': {
    cause: 'Neighbor',
    objects: [FIRST, SECOND],
    set: ({ external }, neighbor, isOn) => {
      external.silentPeers[isOn ? 'add' : 'delete'](neighbor);
      external.stir();
    },
  },
  'a drain': {
    objects: ROUTERS,
    set: ({ fleet }, node, isOn) =>
      fleet.patch(node, { metadata: { annotations: { [DRAIN]: isOn ? 'true' : null } } }),
  },
};

class Night {
  readonly racks: Racks;
  /** The times in which FRR did not have a session. */
  readonly losses: (Span & { readonly session: string })[] = [];
  readonly troubles: (Span & Trouble & { readonly object: string })[] = [];

  constructor(racks: Racks) {
    this.racks = racks;
  }

  get nowMs() {
    return this.racks.state.scheduler.nowMs;
  }

  /** Begins the trouble, or ends it if the object has it. */
  toggle(trouble: Trouble, object: string) {
    const lasting = this.troubles.find(
      (one) => one.set === trouble.set && one.object === object && one.untilMs === Infinity,
    );
    if (lasting) lasting.untilMs = this.nowMs;
    else this.troubles.push({ ...trouble, object, fromMs: this.nowMs, untilMs: Infinity });
    trouble.set(this.racks, object, lasting === undefined);
  }

  async pass(minutes: number) {
    const all = ROUTERS.flatMap((node) => [FIRST, SECOND].map((peer) => `${node} ${peer}`));
    for (const endMs = this.nowMs + minutes * MINUTE; this.nowMs < endMs;) {
      await this.racks.state.run(SAMPLE_MS);
      const established = establishedIn(this.racks.state).map(
        ({ node, peer }) => `${node} ${peer}`,
      );
      for (const session of all) {
        const loss = this.losses.find((one) => one.session === session && one.untilMs === Infinity);
        if (loss && established.includes(session)) loss.untilMs = this.nowMs;
        if (!loss && !established.includes(session))
          this.losses.push({ session, fromMs: this.nowMs - SAMPLE_MS, untilMs: Infinity });
      }
    }
  }

  async incidents(command: 'history' | 'status', sinceMs = 0): Promise<IncidentRecord[]> {
    const [log, screen] = [logOf(this.racks.state.log.history), screenAt(this.nowMs)];
    const ask = { output: 'json', settings } as const;
    if (command === 'history') await incidentHistory(log, { ...ask, sinceMs }, screen);
    else await status(log, { ...ask, watch: false, headers: true, place: '' }, screen);
    return JSON.parse(screen.text()).incidents;
  }
}

const hitsOf = (incidents: readonly IncidentRecord[]) =>
  incidents.flatMap(({ sessions, cause }) =>
    sessions.map(({ node, neighbor, start, end }) => ({
      session: `${node} ${neighbor}`,
      cause,
      fromMs: Date.parse(start),
      untilMs: end ? Date.parse(end) : Infinity,
    })),
  );

/** Whether the time is in the span, or so shortly after it that its report may come then. */
const isReportedIn = ({ fromMs, untilMs }: Span, atMs: number) =>
  fromMs <= atMs && atMs <= untilMs + LATE_MS;

async function judge(night: Night) {
  const hits = hitsOf(await night.incidents('history'));
  for (const loss of night.losses) {
    if (Math.min(loss.untilMs, night.nowMs) - loss.fromMs <= LATE_MS) continue;
    const own = hits.filter(({ session }) => session === loss.session);
    const isListed = own.some(
      (hit) => hit.fromMs <= loss.fromMs + LATE_MS && hit.untilMs > loss.fromMs,
    );
    assert.ok(isListed, `missing: ${JSON.stringify(loss)}`);
  }
  for (const hit of hits) {
    const own = night.losses.filter(({ session }) => session === hit.session);
    const times = [hit.fromMs, Math.min(hit.untilMs, night.nowMs)];
    const isReal = times.every((atMs) => own.some((loss) => isReportedIn(loss, atMs)));
    assert.ok(isReal, `invented: ${JSON.stringify(hit)}`);
    const causes = night.troubles
      .filter((one) => hit.session.split(' ').includes(one.object) && isReportedIn(one, hit.fromMs))
      .map(({ cause }) => cause);
    assert.ok(causes.includes(hit.cause), `${JSON.stringify(hit)} after ${causes.join()}`);
  }
  const sinceMs = night.nowMs - 60 * MINUTE;
  const inHour = (all: typeof hits) => new Set(all.filter(({ untilMs }) => untilMs >= sinceMs));
  assert.deepEqual(inHour(hitsOf(await night.incidents('status'))), inHour(hits));
  assert.deepEqual(inHour(hitsOf(await night.incidents('history', sinceMs))), inHour(hits));
}

describe('the incidents of random nights with BGP', () => {
  for (let seed = 1; seed <= SEEDS; seed++)
    it(`have the losses, causes and times of the sessions: seed ${seed}`, async function () {
      this.timeout(TIMEOUT_MS + 60_000);
      const { one } = seeded(seed);
      const night = new Night(await routedRacks(ROUTERS));
      for (let step = 0; step < STEPS; step++) {
        const trouble = one(Object.values(troubles));
        night.toggle(trouble, one(trouble.objects));
        await night.pass(one([1, 5, 5, 40]));
        await judge(night);
      }
      await night.pass(65);
      await judge(night);
      assert.ok(night.losses.length > 0, 'no session was lost');
    });
});
