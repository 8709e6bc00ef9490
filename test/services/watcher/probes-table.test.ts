/** How long each failure takes: the table in docs/guide/failover.md. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Outage } from '../../simulator/probe-port.ts';
import { Timeline } from './probes-timeline.ts';

/** What happens from a moment on; absent nodes = one. */
interface Failure {
  readonly what: string;
  readonly outages: (from: number) => readonly Outage[];
  readonly before?: readonly Outage[];
  readonly nodes?: number;
  readonly isCutOff?: boolean;
}

const dies = (from: number): readonly Outage[] => [{ from, to: Infinity }];

const failures: readonly Failure[] = [
  { what: 'a node dies: power, cable or kernel', outages: dies },
  { what: 'two nodes die together', outages: dies, nodes: 2 },
  {
    what: '`ovnkube-node` restarts and is back within 8 s',
    outages: (from) => [{ from, to: from + 8000, path: 'agent', refused: true }],
  },
  {
    what: '`ovnkube-node` stops and does not come back',
    outages: (from) => [{ from, to: Infinity, path: 'agent', refused: true }],
  },
  {
    what: 'Open vSwitch restarts: no pod network for 8 s, no network at all for 0.8 s',
    outages: (from) => [
      { from, to: from + 800 },
      { from, to: from + 8000, path: 'agent' },
    ],
  },
  {
    what: 'a node dies, and a firewall blocks the port of its host',
    before: [{ from: 0, to: Infinity, path: 'host' }],
    outages: dies,
  },
  { what: 'the watcher loses its network, for however long', outages: dies, isCutOff: true },
];

/** From the failure until all failed nodes are unreachable, for each moment of the interval. */
function timesOf({ outages, before = [], nodes = 1, isCutOff }: Failure): readonly number[] {
  return Array.from({ length: 20 }, (_, index) => {
    const from = 20_000 + index * 50;
    const timeline = new Timeline(4);
    const failing = timeline.names(1, 1 + nodes);
    timeline
      .fail(failing, ...before)
      .restart()
      .run(from);
    if (isCutOff === true) timeline.cutOff({ from, to: Infinity });
    else timeline.fail(failing, ...before, ...outages(from));
    const tookMs = timeline.until(() => timeline.lost.length === nodes, from + 30_000) - from;
    return tookMs < 30_000 ? tookMs : Infinity;
  });
}

function describeTimes(times: readonly number[]): string {
  const least = Math.min(...times);
  const most = Math.max(...times);
  if (least === Infinity) return 'never';
  return `after ${Math.floor(least / 1000)} to ${Math.round(most / 1000)} s`;
}

describe('the table of failures in docs/guide/failover.md', () => {
  const page = readFileSync(new URL('../../../docs/guide/failover.md', import.meta.url), 'utf8');
  for (const failure of failures)
    it(failure.what, () => {
      const row = `| ${failure.what} | ${describeTimes(timesOf(failure))}`;
      assert.ok(page.includes(row), `docs/guide/failover.md must have: ${row} …`);
    }).timeout(60_000);
});
