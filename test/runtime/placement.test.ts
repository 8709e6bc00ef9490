/** Leaders leave nodes with egress IPs, and do not flap. */
import assert from 'node:assert/strict';
import type { Event } from '../../core/events/event.ts';
import { openLogger } from '../../runtime/logger.ts';
import { Placement } from '../../runtime/standby/placement.ts';

/** Publishers on a and b, and NATS on a, b and c. */
function installation(hosting: string, unready = ''): Event {
  const pods = ['publisher-a', 'publisher-b', 'nats-a', 'nats-b', 'nats-c'].map((name) => {
    const [component = '', node = ''] = name.split('-');
    return {
      name,
      component,
      node,
      ready: node !== unready,
      hostsAddresses: hosting.includes(node),
    };
  });
  return { kind: 'InstallationObserved', pods };
}

const me = { name: 'publisher-a', component: 'publisher' };

/** What the leading publisher-a does in so many seconds. */
async function movesIn(seconds: number, eventsAt: (second: number) => readonly Event[]) {
  const stop = new AbortController();
  const moves = { handOvers: 0, servers: [] as string[] };
  let second = 0;
  const sleep = async () => {
    for (const event of eventsAt(second)) placement.apply(event);
    if (++second > seconds) stop.abort();
  };
  const placement = new Placement(me, { sleep }, openLogger('publisher', 'silent'));
  const gatherLeaders = async (server: string) => {
    if (moves.servers.at(-1) !== server) moves.servers.push(server);
    return [];
  };
  await placement.run({ handOver: () => moves.handOvers++, gatherLeaders }, stop.signal);
  return moves;
}

const after = (...events: Event[]) => movesIn(200, (second) => (second === 0 ? events : []));

describe('the leaders of Sluice', () => {
  it('go to a node without addresses, and hand over only once in minutes', async () => {
    assert.deepEqual(await after(installation('ac')), { handOvers: 1, servers: ['nats-b'] });
  });

  it('leave a pod that was deleted by force and still runs', async () => {
    const { pods } = installation('abc') as Extract<Event, { kind: 'InstallationObserved' }>;
    const without: Event = { kind: 'InstallationObserved', pods: pods.slice(1) };
    const { handOvers } = await movesIn(10, (second) => (second === 0 ? [without] : []));
    assert.equal(handOvers, 1);
    assert.equal((await after()).handOvers, 0);
  });

  it('stay where no node is better, with all streams on one server', async () => {
    for (const hosting of ['abc', ''])
      assert.deepEqual(await after(installation(hosting)), { handOvers: 0, servers: ['nats-a'] });
  });

  it('avoid a node that has no addresses because it is dead', async () => {
    const dead = { name: 'b', uid: '', reachable: false, because: '' };
    const stay = { handOvers: 0, servers: ['nats-a'] };
    assert.deepEqual(
      await after(installation('ac'), { kind: 'ReachabilityObserved', ...dead }),
      stay,
    );
    assert.deepEqual(await after(installation('ac', 'b')), stay);
  });

  it('stay while addresses keep moving, and where the pods are unknown', async () => {
    const churn = (second: number) =>
      second % 5 === 0 ? [installation(second % 10 === 0 ? 'a' : 'ac')] : [];
    assert.deepEqual(await movesIn(200, churn), { handOvers: 0, servers: [] });
    assert.deepEqual(await after(), { handOvers: 0, servers: [] });
  });
});
