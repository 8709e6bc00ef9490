/** `sluice why`: what operators read, letter by letter. */
import assert from 'node:assert/strict';
import type { WhyAsk } from '../../cli/why/question.ts';
import { why } from '../../cli/why/why.ts';
import type { Fact } from '../../core/events/fact.ts';
import type { Outcome } from '../../core/events/outcome.ts';
import type { DrainReason } from '../../core/node-annotations.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const production = { tier: 'production' };
const IP = '203.0.113.100';

/** The address of web was on worker-1, then on worker-3, and has no node now. */
function scene(): Scene {
  return new Scene()
    .see(
      synced('grpc'),
      seen(node('worker-1', 1, production)),
      probe('worker-1', true),
      seen(node('worker-2', 2, production, { ready: false })),
      egressIP('prod-web', [IP], where(production)),
    )
    .see(seen(node('worker-3', 3, production)), probe('worker-3', true))
    .wait(2_000)
    .see(seen(node('worker-1', 1)))
    .wait(18_000)
    .see(probe('worker-3', false, '3 probes lost'))
    .wait(11_996);
}

async function run(
  { events: stored, nowMs }: Scene,
  target: string,
  more: Partial<WhyAsk> = {},
): Promise<{ code: number; text: string }> {
  const screen = screenAt(nowMs);
  const settings = { excluded: undefined };
  const ask: WhyAsk = { target, address: undefined, output: 'text', all: false, settings, ...more };
  const code = await why(logOf(stored), ask, screen);
  return { code, text: screen.text() };
}

describe('sluice why', () => {
  it('explains an address without a node: the nodes, what would help, the causes', async () => {
    const { code, text } = await run(scene(), 'egressip/prod-web', { address: IP });
    assert.equal(
      text,
      `203.0.113.100 of prod-web has no node since 10:14:20 (11s): \
worker-2 is not ready, worker-3 is unreachable; no other node matches tier=production.

NODE      SELECTOR  READY     REACHABLE  NETWORK         ALSO HAS  VERDICT
worker-1  no        yes       yes        203.0.113.0/24  –         does not match tier=production
worker-2  yes       no (32s)  –          203.0.113.0/24  –         not ready
worker-3  yes       yes       no (12s)   203.0.113.0/24  –         unreachable (3 probes lost)

It would be placed if: worker-2 becomes ready and answers its probe; \
or worker-3 answers its probe; \
or worker-1 gets tier=production.
To label the node, run: kubectl label node worker-1 tier=production

The wait began with:
  assigner 3   10:14:20.016  egressip/prod-web  203.0.113.100 has no node: \
worker-2 is not ready, worker-3 is unreachable; no other node matches tier=production
  ← watcher 9  10:14:20.012  probe/worker-3     3 probes lost
  assigner 2   10:14:02.012  egressip/prod-web  203.0.113.100 moves worker-1 → worker-3: \
worker-1 does not match tier=production
  ← watcher 8  10:14:02.008  node/worker-1      ready
  assigner 1   10:14:00.004  egressip/prod-web  203.0.113.100 placed on worker-1
  ← watcher 5  10:14:00.000  egressip/prod-web  seen
`,
    );
    assert.equal(code, 1);
  });

  it('finds a cause that later facts have replaced in the history', async () => {
    const later = scene().see(probe('worker-3', false, 'port 9107 silent for 4 probes'));
    const { text } = await run(later, 'prod-web');
    assert.match(text, /← watcher 9 .* probe\/worker-3 +3 probes lost$/m);
  });

  it('says where an address is, since when, and where it was before', async () => {
    const moved = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)))
      .see(egressIP('web', [IP], where(production)), seen(node('worker-2', 2, production)))
      .wait(60_000)
      .see(seen(node('worker-1', 1, production, { ready: false })))
      .publish();
    const { code, text } = await run(moved, 'web');
    assert.match(
      text,
      /is on worker-2 since 10:15:00 \(0s\), before on worker-1: worker-1 not ready\. No other/,
    );
    assert.match(text, /^worker-2 +yes +yes +yes +203\.0\.113\.0\/24 +– +hosts it$/m);
    assert.doesNotMatch(text, /It would be placed/);
    assert.equal(code, 0);
  });

  it('names a change of the spec as the trigger, whatever its summary says', async () => {
    const headAfter = async (more: object): Promise<string> => {
      const edited = new Scene()
        .see(synced(), seen(node('worker-1', 1, production)))
        .see(egressIP('web', [IP], where(production)))
        .say('watcher', { ...egressIP('web', [IP], where({ tier: 'x' })), ...more }, 'pool is x')
        .decide();
      return (await run(edited, 'web')).text.split('\n')[0] ?? '';
    };
    const specChanges = ['egressNodeSelector'];
    assert.match(
      await headAfter({ specChanges }),
      /: its pool is x\. Now no node matches tier=x\.$/,
    );
    assert.match(await headAfter({}), /\): no node matches tier=x\.$/);
  });

  it('names the node that left although the name of another one begins with its name', async () => {
    const left = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)))
      .see(seen(node('worker-10', 10, production, { ready: false })))
      .see(egressIP('web', [IP], where(production)))
      .say('watcher', seen(node('worker-1', 1)), 'lost label tier=production')
      .decide();
    const { text } = await run(left, 'web');
    assert.match(text, /: worker-1 lost label tier=production\. Now worker-10 is not ready/);
  });

  it('shows a move that is not written yet, the reason and the next attempt', async () => {
    const moved = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)))
      .see(egressIP('web', [IP], where(production)), seen(node('worker-2', 2, production)))
      .publish()
      .wait(60_000)
      .see(seen(node('worker-1', 1, production, { ready: false })));
    const failure = "denied by policy 'freeze': change freeze until Monday";
    const retryAtMs = moved.nowMs + 5_000;
    const refused: Outcome = {
      kind: 'EgressIPPublished',
      ...{ name: 'web', uid: 'uid-web', recordedDecision: 0, items: [], wrote: '' },
      ...{ failing: 'denied' as const, failure, retryAtMs, shadow: false, conflictingWriter: '' },
    };
    const { code, text } = await run(moved.say('publisher', refused, 'could not write'), 'web');
    const [first] = text.split('\n');
    assert.equal(
      first,
      `203.0.113.100 of web should be on worker-2, is still on worker-1: ${failure}; \
next attempt at 10:15:05.`,
    );
    assert.equal(code, 1);
  });

  it('names the outage when an address came back to the node that it left', async () => {
    const ready = (is: boolean): Fact => seen(node('worker-1', 1, production, { ready: is }));
    const back = new Scene()
      .see(synced(), ready(true), egressIP('web', [IP], where(production)))
      .see(ready(false))
      .see(ready(true))
      .publish();
    assert.match(
      (await run(back, 'web')).text,
      /of web is on worker-1 since [^,]*, back after less than 1s without a node\./,
    );
  });

  it('names the outage when an address gets another node after it', async () => {
    const worker = (last: number, ready: boolean): Fact =>
      seen(node(`worker-${last}`, last, production, { ready }));
    const later = new Scene()
      .see(synced(), worker(1, true), egressIP('web', [IP], where(production)))
      .see(worker(1, false))
      .wait(40_000)
      .see(worker(2, true))
      .publish();
    const { text } = await run(later, 'web');
    assert.match(
      text,
      /is on worker-2 since [^,]*, after 40s without a node, before on worker-1\./,
    );
  });

  it('says that a node is drained, and by what', async () => {
    const drained = (name: string, last: number, why: DrainReason): Fact =>
      seen(node(name, last, production, { drainReason: why }));
    const left = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)))
      .see(egressIP('web', [IP], where(production)), seen(node('worker-2', 2, production)))
      .see(drained('worker-3', 3, 'taint maintenance'))
      .see(drained('worker-1', 1, 'cordon'))
      .publish();
    const { code, text } = await run(left, 'web');
    assert.match(text, /is on worker-2 since .*, before on worker-1: worker-1 ready\. No other/);
    assert.match(text, /^worker-1 .* drained: cordoned$/m);
    assert.match(text, /^worker-2 .* hosts it$/m);
    assert.match(text, /^worker-3 .* drained: taint maintenance$/m);
    assert.match(text, /worker-1 is drained: cordoned$/m, 'the decision says so, too');
    assert.equal(code, 0);
  });

  it('says that the other nodes are cordoned', async () => {
    const cordoned = seen(node('worker-1', 1, production, { cordoned: true }));
    const scene = new Scene().see(synced(), cordoned, seen(node('worker-2', 2, production)));
    scene.see(egressIP('web', [IP], where(production))).publish();
    assert.match(
      (await run(scene, 'web')).text,
      /is on worker-2 .* Every other node that can host it is cordoned\./,
    );
    scene.see(seen(node('worker-3', 3, production)));
    assert.match(
      (await run(scene, 'web')).text,
      /Of the 2 nodes that can host it and have no cordon, none has fewer/,
    );
  });

  it('says what to do about a taken address', async () => {
    const plain = node('worker-1', 1, production);
    const annotations = {
      ...plain.annotations,
      'k8s.ovn.org/l3-gateway-config': JSON.stringify({ default: { 'next-hop': IP } }),
    };
    const scene = new Scene().see(synced(), seen({ ...plain, annotations }));
    const textOf = async (): Promise<string> => (await run(scene, 'web')).text;
    scene.see(egressIP('web', [IP], where(production)));
    assert.match(
      await textOf(),
      /it is the gateway of worker-1 \(k8s.ovn.org\/l3-gateway-config\)/,
    );
    assert.match(await textOf(), /^No host can have this address: correct spec.egressIPs.$/m);
    scene.see(seen({ ...plain, internalIPs: [IP] }));
    assert.match(await textOf(), /placed if: worker-1 no longer has \S+ as a host address/);
    scene.see(seen(plain));
    assert.match(await textOf(), /^It is free at \d\d:\d\d:\d\d, unless a node lists it again.$/m);
  });

  it('says that an address stays on a drained node, as no other can take it', async () => {
    const annotations = { ...node('worker-1', 1).annotations, 'sluice.dev/drain': 'true' };
    const alone = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)), seen(node('worker-2', 2)))
      .see(egressIP('web', [IP], where(production)))
      .see(seen(node('worker-1', 1, production, { annotations })));
    const { text } = await run(alone, 'web');
    assert.match(text, /^worker-1 .* hosts it, but drained: annotated$/m);
    const { text: json } = await run(alone, 'web', { output: 'json' });
    const [first] = JSON.parse(json) as { nodes: { node: string; drainReason: string }[] }[];
    assert.deepEqual(
      first?.nodes.map(({ node: name, drainReason }) => [name, drainReason]),
      [
        ['worker-1', 'annotation'],
        ['worker-2', ''],
      ],
    );
  });

  it('explains all addresses of an EgressIP, or a single one', async () => {
    const two = new Scene()
      .see(
        synced(),
        seen(node('worker-1', 1, production)),
        egressIP('web', [IP, '203.0.113.101'], where(production)),
        egressIP('web2', [IP], where(production)),
      )
      .publish();
    const all = await run(two, 'web');
    assert.match(all.text, /^203\.0\.113\.100 of web is on worker-1 /m);
    assert.match(all.text, /^203\.0\.113\.101 of web has no node /m);
    const alone = await run(two, IP);
    assert.match(alone.text, /^203\.0\.113\.100 of web is on worker-1 /m);
    assert.match(
      alone.text,
      /^203\.0\.113\.100 of web2 has no node .*: it belongs to EgressIP web on worker-1\.$/m,
    );
    assert.match(
      alone.text,
      /^At the cost of EgressIP web, .* if: EgressIP web no longer lists 203\.0\.113\.100\.$/m,
    );
    assert.equal(alone.code, 1);
  });

  it('says which label was probably meant when no node matches', async () => {
    const typo = new Scene().see(
      synced(),
      seen(node('worker-1', 1)),
      seen(node('worker-2', 2, { 'egress-pool': 'dmz' })),
      egressIP('web', [IP], where({ 'egres-pool': 'dmz' })),
      egressIP('api', [IP], where({ 'egress-pool': 'dnz' })),
      egressIP('odd', ['203.0.113.102'], where({ 'quite-other': 'x' })),
    );
    for (const name of ['web', 'api']) {
      const { text } = await run(typo, name);
      assert.match(text, /^Did you mean egress-pool=dmz\? 1 node matches that; correct the sel/m);
      assert.doesNotMatch(text, /would be placed/);
    }
    assert.match((await run(typo, 'odd')).text, /^It would be placed if: worker-1 gets quite-/m);
  });

  it('names changes that are needed together where one is not enough', async () => {
    const off = (name: string, last: number): Fact =>
      seen(node(name, last, production, { ready: false }));
    const addresses = ['203.0.113.99', IP];
    const both = new Scene().see(
      ...[synced(), off('worker-1', 1), off('worker-2', 2), off('worker-3', 3)],
      egressIP('web', addresses, where(production)),
    );
    const { text } = await run(both, 'web', { address: IP });
    assert.match(
      text,
      /^2 things are needed: worker-1 becomes ready, and worker-2 becomes ready\.$/m,
    );
  });

  it('explains ten of many addresses, those with problems first', async () => {
    const addresses = Array.from({ length: 40 }, (_, index) => `203.0.113.${100 + index}`);
    const ready = Array.from({ length: 35 }, (_, index) =>
      seen(node(`worker-${index}`, index + 1)),
    );
    const many = new Scene()
      .see(synced(), ...ready, egressIP('web', addresses, where({})))
      .publish();
    const { code, text } = await run(many, 'web');
    assert.equal(code, 1);
    assert.equal(text.match(/^203\S+ of web has no node/gm)?.length, 5);
    assert.equal(text.match(/^203\S+ of web is on /gm)?.length, 5);
    assert.match(text, /^30 more addresses of web: sluice why web ADDRESS explains one, --all /m);
  });

  it('groups the nodes of a large cluster by the rule that rejects them', async () => {
    const nodes = Array.from({ length: 40 }, (_, index) => seen(node(`worker-${index}`, 1)));
    const large = new Scene().see(
      synced(),
      ...nodes,
      seen(node('gateway', 2, production, { ready: false })),
      egressIP('web', [IP], where(production)),
    );
    const { text } = await run(large, 'web');
    assert.match(text, /^NODES +VERDICT +FOR EXAMPLE$/m);
    assert.match(text, /^1 +not ready +gateway$/m);
    assert.match(text, /^40 +does not match tier=production +worker-0, worker-1, worker-2, …$/m);
    assert.match(
      text,
      /gateway becomes ready; or one of 40 nodes gets tier=production \(worker-0, wor.*\)\.$/m,
    );
    const { text: every } = await run(large, 'web', { all: true });
    assert.match(every, /^worker-39 +no +yes /m);
  });

  it('says when the assigner has not decided yet', async () => {
    const asleep = scene().seeUndecided(probe('worker-3', true));
    const { text } = await run(asleep, 'prod-web');
    assert.match(
      text,
      /^The assigner has not processed the latest changes yet. Next: it goes to worker-3\.$/m,
    );
  });

  it('explains an invalid address and an invalid selector', async () => {
    const odd = new Scene().see(
      synced(),
      seen(node('worker-1', 1)),
      egressIP('bad', ['10.0.0.300'], where(production)),
      egressIP('empty', [], where(production)),
    );
    const { text, code } = await run(odd, 'bad');
    assert.match(text, /^10\.0\.0\.300 of bad has no node since .*: not a valid IP address\.$/m);
    assert.doesNotMatch(text, /NODE|It would/);
    assert.equal(code, 1);
    assert.deepEqual(await run(odd, 'empty'), {
      code: 0,
      text: 'EgressIP empty has no addresses in its spec.\n',
    });
  });

  it('writes the same as JSON', async () => {
    const { text } = await run(scene(), 'prod-web', { output: 'json' });
    const [answer] = JSON.parse(text) as Record<string, unknown>[];
    assert.equal(answer?.['state'], 'NoAvailableNode (1 not ready, 1 unreachable)');
    assert.equal(answer?.['since'], '2026-11-30T10:14:20.016Z');
    assert.equal(answer?.['previous'], 'worker-3');
    assert.deepEqual(answer?.['wouldBePlacedIf'], [
      'worker-2 becomes ready and answers its probe',
      'worker-3 answers its probe',
      'worker-1 gets tier=production',
    ]);
  });

  it('rejects an unknown object, and suggests a similar one', async () => {
    const refuses = (target: string, message: RegExp, exitCode: number, address?: string) =>
      assert.rejects(run(scene(), target, { address }), (error: Error) => {
        assert.match(error.message, message);
        assert.equal((error as Error & { exitCode: number }).exitCode, exitCode);
        return true;
      });
    await refuses('egressip/prod-wbe', /no EgressIP "prod-wbe"\. Did you mean "prod-web"\?/, 1);
    // Nothing of the object's spec is near.
    await refuses(
      'prod-web',
      /does not list 203\.0\.113\.1; it lists 203\.0\.113\.100/,
      1,
      '203.0.113.1',
    );
    await refuses('203.0.113.7', /no EgressIP lists 203\.0\.113\.7/, 1);
    await refuses(
      'zone/eu-1',
      /"why" does not support "zone\/eu-1"; use egressip\/NAME \[ADDRESS\], node\/NAME,/,
      64,
    );
    await refuses('node/worker-33', /no egress node is named "worker-33"/, 1);
  });
});
