/** How long each failure takes: the table in docs/reference/probes.md. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Settings } from '../../../services/watcher/actions.ts';
import type { Outage } from '../../simulator/probe-port.ts';
import { usualProbes } from './bench.ts';
import { fastProbes, Timeline } from './probes-timeline.ts';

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
  { what: 'a rack with three of four nodes loses power', outages: dies, nodes: 3 },
  {
    what: 'the network of a node is gone for 0.3 s',
    outages: (from) => [{ from, to: from + 300 }],
  },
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
  {
    what: 'the watcher reaches neither the nodes nor the API server',
    outages: dies,
    isCutOff: true,
  },
  {
    what: 'the tunnel from the watcher to one node breaks',
    outages: (from) => [{ from, to: Infinity, path: 'agent' }],
  },
  { what: 'a firewall begins to hide one node from the watcher on both paths', outages: dies },
];

/** From the failure until all failed nodes are unreachable, for each moment of the interval. */
function timesOf(failure: Failure, settings: Settings): readonly number[] {
  const { outages, before = [], nodes = 1, isCutOff } = failure;
  return Array.from({ length: 20 }, (_, index) => {
    const from = 5000 + (index * settings.intervalMs) / 20;
    const timeline = new Timeline(4, settings, Math.min(25, settings.intervalMs / 20));
    const failing = timeline.names(1, 1 + nodes);
    timeline
      .fail(failing, ...before)
      .restart()
      .run(from);
    if (isCutOff === true) timeline.cutOff({ from, to: Infinity });
    else timeline.fail(failing, ...before, ...outages(from));
    const tookMs = timeline.until(() => timeline.lost.length === nodes, from + 20_000) - from;
    return tookMs < 20_000 ? tookMs : Infinity;
  });
}

function describeTimes(times: readonly number[]): string {
  const least = Math.min(...times);
  const most = Math.max(...times);
  if (least === Infinity) return 'never';
  if (most < 1000)
    return `after ${Math.floor(least / 100) / 10} to ${Math.round(most / 100) / 10} s`;
  const [from, to] = [Math.floor(least / 1000), Math.round(most / 1000)];
  return from === to ? `after ${to} s` : `after ${from} to ${to} s`;
}

describe('the table of failures in docs/reference/probes.md', () => {
  const page = readFileSync(new URL('../../../docs/reference/probes.md', import.meta.url), 'utf8');
  for (const failure of failures)
    it(failure.what, () => {
      const cells = [usualProbes, fastProbes].map((one) => describeTimes(timesOf(failure, one)));
      const row = `| ${failure.what} | ${cells.join(' | ')} |`;
      assert.ok(page.includes(row), `docs/reference/probes.md must have: ${row}`);
    });
});
