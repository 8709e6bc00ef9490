/** Incidents of BGP sessions, judged by the sessions that the neighbors really have. */
import assert from 'node:assert/strict';
import { incidentHistory } from '../../cli/history/incidents.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import { MAX_POLL_MS } from '../../core/rollout.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { FIRST, type Racks, routedRacks } from './rollouts/racks.ts';

async function incidentsIn({ state }: Racks): Promise<IncidentRecord[]> {
  const screen = screenAt(state.scheduler.nowMs);
  const ask = { sinceMs: undefined, output: 'json', settings: { excluded: undefined } } as const;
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
    const sentence = 'n4 was reported NotReady: 2 BGP sessions are presumed down';
    assert.equal(await summariesIn(racks), sentence);
    racks.fleet.powerOn('n4');
    await racks.pass(10);
    assert.equal(racks.hops(FIRST), 'n1,n4');
    assert.match(await summariesIn(racks), /^n4 was reported NotReady: 2 BGP sessions were .*$/);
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

  it('does not blame a stopped edit for a neighbor that fails later', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.edit({ zones: racks.zones.map((zone) => ({ ...zone, secondASN: 64_521 })) });
    await racks.pass(15);
    setDown(racks, true);
    await racks.pass(5);
    const causes = (await incidentsIn(racks)).map(({ cause, end }) => [cause, end]);
    assert.deepEqual(causes, [
      ['Edit', undefined],
      ['Neighbor', undefined],
    ]);
  });

  it('is none for a neighbor that the config no longer has', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.edit({ zones: racks.zones.with(0, { ...racks.zones[0]!, neighbors: [FIRST] }) });
    await racks.pass(15);
    racks.assertFinished();
    assert.equal(await summariesIn(racks), '');
  });
});
