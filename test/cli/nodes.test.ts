/** `sluice nodes` and `sluice why node/NAME`. */
import assert from 'node:assert/strict';
import { nodes } from '../../cli/nodes/nodes.ts';
import { why } from '../../cli/why/why.ts';
import type { NodeReport } from '../../analysis/nodes.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig, givenNode, zones3 } from '../services/bgp/givens.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const dmz = { pool: 'dmz' };
const settings = { excluded: undefined };

/** Three nodes of a pool, one of them drained and one not reachable, and one of no pool. */
const scene = (): Scene =>
  new Scene()
    .see(
      synced('grpc'),
      seen(node('worker-1', 1, dmz)),
      probe('worker-1', true),
      seen(node('worker-2', 2, dmz, { drainReason: 'cordon' })),
      probe('worker-2', true),
      seen(node('worker-3', 3, dmz)),
      probe('worker-3', true),
      seen(node('worker-9', 9)),
      egressIP('web', ['203.0.113.100', '203.0.113.101'], where(dmz)),
    )
    .wait(60_000)
    .see(probe('worker-3', false, 'port 9107 silent for 4 probes'))
    .publish()
    .wait(12_000);

interface Answer {
  readonly code: number;
  readonly text: string;
}

async function list({ events, nowMs }: Scene, output: 'table' | 'json' = 'table'): Promise<Answer> {
  const screen = screenAt(nowMs);
  const ask = { names: [], rows: 'brief', output, settings } as const;
  return { code: await nodes(logOf(events), ask, screen), text: screen.text() };
}

async function explain(
  { events, nowMs }: Pick<Scene, 'events' | 'nowMs'>,
  target: string,
): Promise<Answer> {
  const screen = screenAt(nowMs);
  const ask = { target, address: undefined, output: 'text', all: false, settings } as const;
  return { code: await why(logOf(events), ask, screen), text: screen.text() };
}

describe('sluice nodes', () => {
  it('shows each egress node, those with a problem first', async () => {
    const { code, text } = await list(scene());
    assert.equal(
      text,
      `NODE      READY  REACHABLE  DRAINED   ADDRESSES  BGP  PROBLEM
worker-3  yes    no         –         0          –    is unreachable: port 9107 silent for 4 probes
worker-1  yes    yes        –         1          –    –
worker-2  yes    yes        cordoned  1          –    –
`,
    );
    assert.equal(code, 1);
  });

  it('confirms no node on an outdated log', async () => {
    const { events, nowMs } = scene();
    const ask = { names: ['worker-1'], rows: 'brief', output: 'table', settings } as const;
    assert.equal(await nodes(logOf(events), ask, screenAt(nowMs)), 0);
    const screen = screenAt(nowMs, { unconfirmed: 'the watcher is down' });
    assert.equal(await nodes(logOf(events), ask, screen), 1);
    assert.match(screen.text(), /^worker-1 .* unconfirmed: the watcher is down$/m);
    const isolated = scene().see({ kind: 'ProberObserved', isolated: true, because: 'all fail' });
    assert.match((await list(isolated)).text, /^worker-1 .* unconfirmed: the prober appears/m);
    const { code, text } = await explain(isolated, 'node/worker-1');
    assert.match(text, /^worker-1 is unconfirmed \(the prober appears isolated\)/);
    assert.equal(code, 1);
  });

  it('says on which path a node answers', async () => {
    const observed = { kind: 'ReachabilityObserved', reachable: true, because: '' } as const;
    const blocked = { ...observed, name: 'worker-1', uid: 'uid-worker-1', hostSilent: true };
    assert.match((await list(scene().see(blocked))).text, /^worker-1 +yes +agent only +–/m);
  });

  it('shows the capacity of a node in a cloud', async () => {
    const config = { interface: 'eni-1', ifaddr: { ipv4: '203.0.113.0/24' }, capacity: { ip: 14 } };
    const cloudy = node('worker-1', 1, dmz);
    const annotations = {
      ...cloudy.annotations,
      'cloud.network.openshift.io/egress-ipconfig': JSON.stringify([config]),
    };
    const platform = { kind: 'PlatformObserved', platform: 'AWS', infrastructureName: '' } as const;
    const { text } = await list(
      new Scene()
        .see(platform, synced(), seen({ ...cloudy, annotations }))
        .see(egressIP('web', ['203.0.113.100'], where(dmz)))
        .publish(),
    );
    assert.match(text, /^worker-1 +yes +yes +– +1 of 14 +– .* no CloudPrivateIPConfig$/m);
  });

  it('counts the BGP sessions of routers', async () => {
    const made = BgpBench.withNodes('ab');
    made.observe(seen(node('worker-b', 2, givenNode('worker-b', 'b').labels)));
    made.config(givenConfig({ zones: zones3.slice(0, 2) }));
    made.silentPeers.add('10.0.2.91');
    await made.rest();
    const screen = screenAt(made.nowMs);
    const ask = { names: [], rows: 'all', output: 'json', settings } as const;
    assert.equal(await nodes(logOf(made.log), ask, screen), 1, 'one session is down');
    const all = JSON.parse(screen.text()) as readonly NodeReport[];
    const up = all.map(({ sessions }) => sessions.filter((one) => one.established).length);
    assert.deepEqual(up, [2, 1]);
    assert.match(all[1]?.problem ?? '', /^the BGP session of worker-b with 10\.0\.2\.91 is down/);
  });

  it('does not count sessions as down that the cluster does not report', async () => {
    const made = BgpBench.withNodes('a', ['bgpsessionstates']);
    made.observe(seen(node('worker-a', 1, givenNode('worker-a', 'a').labels)));
    await made.config(givenConfig({ zones: zones3.slice(0, 1) })).rest();
    const events = made.log.filter(({ event }) => event.kind !== 'SessionObserved');
    const screen = screenAt(made.nowMs);
    const ask = { names: [], rows: 'all', output: 'table', settings } as const;
    assert.equal(await nodes(logOf(events), ask, screen), 0);
    assert.match(screen.text(), /^worker-a .* not reported /m);
    const { code, text } = await explain({ events, nowMs: made.nowMs }, 'node/worker-a');
    assert.match(text, /^BGP: sessions not reported\.$/m);
    assert.equal(code, 0);
  });
});

describe('sluice why node/NAME', () => {
  it('begins with the problem and since when, and shows the latest events', async () => {
    const { code, text } = await explain(scene(), 'node/worker-3');
    assert.equal(code, 1);
    const [first] = text.split('\n');
    assert.equal(
      first,
      'worker-3 cannot host addresses since 10:15:00 (12s): it is unreachable: port 9107 silent ' +
        'for 4 probes.',
    );
    assert.match(text, /^ +10:15:00 +probe\/worker-3 +port 9107 silent for 4 probes$/m);
  });

  it('says what a node hosts, and where its addresses would go without it', async () => {
    const { code, text } = await explain(scene(), 'node/worker-1');
    assert.equal(code, 0);
    assert.match(text, /^worker-1 works and has 1 address\. Without it, 1 address would have no/);
    assert.match(text, /^web +203\.0\.113\.10[01] +no node$/m);
  });

  it('says that a drained node still has an address', async () => {
    const { text } = await explain(scene(), 'no/worker-2');
    assert.match(text, /^worker-2 is drained \(cordoned\): it still has 1 address\.$/m);
  });
});

describe('the first sentence of sluice why', () => {
  const lan = { pool: 'lan' };
  const before = (): Scene =>
    new Scene()
      .see(synced(), seen(node('worker-5', 5, lan)))
      .see(egressIP('web', ['203.0.113.100'], where(lan)))
      .publish()
      .wait(60_000);
  const first = async (made: Scene): Promise<string | undefined> =>
    (await explain(made, 'web')).text.split('\n')[0];

  it('names the event that took the node away', async () => {
    const lost = before()
      .say('watcher', seen(node('worker-5', 5)), 'lost label pool=lan')
      .decide()
      .publish();
    assert.equal(
      await first(lost),
      '203.0.113.100 of web has no node since 10:15:00 (0s): worker-5 lost label pool=lan. ' +
        'Now no node matches pool=lan.',
    );
  });

  it('says why an address is on this node and not on another one', async () => {
    const sentence = /203\.0\.113\.100 of web is on worker-5 since 10:14:00 \(60s\)\. (.*)$/;
    const reason = async (made: Scene): Promise<string | undefined> =>
      sentence.exec((await first(made)) ?? '')?.[1];
    assert.equal(await reason(before()), 'No other node can host it.');
    const two = before().see(seen(node('worker-6', 6, lan)));
    assert.equal(await reason(two), 'Of the 2 nodes that can host it, none has fewer addresses.');
    const full = before()
      .see(egressIP('a', ['203.0.113.1'], where(lan)), egressIP('b', ['203.0.113.2'], where(lan)))
      .see(seen(node('worker-6', 6, lan)));
    assert.equal(
      await reason(full),
      '1 other node could host it, but it stays while worker-5 works.',
    );
  });
});
