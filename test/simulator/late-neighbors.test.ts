/** A correct edit that the network team follows at the neighbors, early or late. */
import assert from 'node:assert/strict';
import type { Session } from '../../dev/emulators/frrk8s/rules.ts';
import { itTakesAtMost, PAIR } from './rollouts/limits.ts';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';
import { BIRD } from './routing/damping.ts';

const STEP_SECONDS = 2;

interface Edit {
  readonly apply: (racks: Racks) => void;
  readonly isIn: (session: Session) => boolean;
  /** The team changes the neighbors of this router. */
  readonly follow: (racks: Racks, node: string) => void;
}

function expectAsn({ external }: Racks, node: string, asn: number) {
  for (const neighbor of [FIRST, SECOND]) external.expectedAsns.set(`${node} ${neighbor}`, asn);
}

const localAsn: Edit = {
  apply: (racks) => racks.edit({ localASN: 65_010 }),
  isIn: (session) => session.localAsn === 65_010,
  follow: (racks, node) => expectAsn(racks, node, 65_010),
};

const remoteAsn: Edit = {
  apply: (racks) =>
    racks.edit({ zones: racks.zones.map((zone) => ({ ...zone, secondASN: 64_999 })) }),
  isIn: (session) => session.remoteAsn === '64999',
  follow: ({ external }) => external.changedAsns.set(SECOND, 64_999),
};

interface Team {
  /** The neighbors change so long after the first router has the edit. Below 0, they go first. */
  readonly lateSeconds: number;
  readonly edit?: Edit;
  readonly routers?: readonly string[];
  readonly hasBird?: boolean;
  /** It changes the neighbors for each router when that has the edit, not for all at once. */
  readonly isByRouter?: boolean;
}

/** Returns the seconds without a route. The edit must end by itself. */
async function followed(team: Team): Promise<number> {
  const { lateSeconds, edit = localAsn, routers = PAIR, hasBird, isByRouter } = team;
  const waits = hasBird ? { [FIRST]: BIRD, [SECOND]: BIRD } : {};
  const racks = await routedRacks(routers, 'named', { waits });
  for (const node of routers) expectAsn(racks, node, 65_001);
  racks.external.frr.fixDelays();
  await racks.state.run(10_000);
  const hasEdit = (node: string) => racks.external.frr.speakers.get(node)?.running.some(edit.isIn);
  const dueAt = new Map(lateSeconds < 0 ? routers.map((node) => [node, 0]) : []);
  let lost = 0;
  for (let now = 0; now < 2_400 + 2 * lateSeconds; now += STEP_SECONDS) {
    if (now === Math.max(0, -lateSeconds)) edit.apply(racks);
    for (const node of routers.filter(hasEdit))
      for (const one of isByRouter ? [node] : routers) dueAt.getOrInsert(one, now + lateSeconds);
    for (const [node, second] of dueAt) {
      if (now < second || now >= second + STEP_SECONDS) continue;
      edit.follow(racks, node);
      racks.external.stir();
    }
    await racks.state.run(STEP_SECONDS * 1_000);
    const hops = [FIRST, SECOND].map(racks.hops);
    if (hops.includes('')) lost += STEP_SECONDS;
    const isWhole = hops.every((one) => one === routers.join()) && routers.every(hasEdit);
    if (isWhole && racks.applied().reason === 'Applied') return lost;
  }
  assert.fail(`the edit does not end: ${racks.applied().message}`);
}

describe('the time without a route if the neighbors change', () => {
  const teams: Record<string, [limit: number, Team]> = {
    'a minute before the edit': [80, { lateSeconds: -60 }],
    '185 s late': [8, { lateSeconds: 185 }],
    '5 minutes late': [8, { lateSeconds: 300 }],
    '20 minutes late': [10, { lateSeconds: 1_200 }],
    'their own ASN, 20 minutes late': [22, { lateSeconds: 1_200, edit: remoteAsn }],
    'BIRD, 1 minute late': [126, { lateSeconds: 60, hasBird: true }],
    'BIRD, 5 minutes late': [126, { lateSeconds: 300, hasBird: true }],
    'BIRD for an only router, 1 minute late': [
      186,
      { lateSeconds: 60, hasBird: true, routers: ['n1'] },
    ],
    'BIRD router by router, 1 minute late': [
      0,
      { lateSeconds: 60, hasBird: true, isByRouter: true },
    ],
  };
  for (const [title, [limit, team]] of Object.entries(teams))
    itTakesAtMost(limit, title, () => followed(team));
});
