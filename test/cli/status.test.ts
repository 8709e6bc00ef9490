/** `sluice status`: what operators read, letter by letter. */
import assert from 'node:assert/strict';
import type { ServiceNow } from '../../adapters/nats/services.ts';
import { status, type StatusAsk } from '../../cli/status/status.ts';
import type { Outcome } from '../../core/events/outcome.ts';
import { noFailure } from '../../core/events/write-failure.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from './scene.ts';
import { copy, logOf, screenAt } from './stage.ts';

const production = { tier: 'production' };
const staging = { tier: 'staging' };

const ESCAPE = String.fromCharCode(27);

/** One address is written, one has no node: the only staging node is not ready. */
function scene(): Scene {
  return new Scene()
    .see(
      synced('grpc'),
      seen(node('worker-1', 1, production)),
      probe('worker-1', true),
      seen(node('worker-5', 5, staging)),
      probe('worker-5', true),
      egressIP('prod-web', ['203.0.113.100'], where(production)),
      egressIP('staging', ['203.0.113.200'], where(staging)),
    )
    .wait(60_000)
    .see(
      egressIP('prod-web', ['203.0.113.100'], where(production), [
        { egressIP: '203.0.113.100', node: 'worker-1' },
      ]),
      seen(node('worker-5', 5, staging, { ready: false })),
      { kind: 'ReachabilityForgotten', name: 'worker-5' },
    )
    .say(
      'publisher',
      {
        kind: 'EgressIPPublished',
        name: 'prod-web',
        uid: 'uid-prod-web',
        recordedDecision: 1,
        items: [{ egressIP: '203.0.113.100', node: 'worker-1' }],
        wrote: 'status',
        ...noFailure,
        shadow: false,
        conflictingWriter: '',
      },
      'wrote status',
    )
    .wait(11_996);
}

async function run(
  { events: stored, nowMs }: Scene,
  more: Partial<StatusAsk> = {},
  services?: readonly ServiceNow[],
): Promise<{ code: number; text: string }> {
  const screen = screenAt(nowMs);
  const ask: StatusAsk = {
    output: 'table',
    watch: false,
    headers: true,
    settings: { excluded: undefined },
    place: 'nats://n:4222/sluice',
    ...more,
  };
  const code = await status(logOf(stored, undefined, services), ask, screen);
  return { code, text: screen.text() };
}

/** All three run; `more` says otherwise of one. */
function services(more: Partial<ServiceNow>): readonly ServiceNow[] {
  return (['watcher', 'assigner', 'publisher'] as const).map((service) => {
    const well = { service, copies: [copy(`${service}-0`)], lease: undefined };
    return service === more.service ? { ...well, ...more } : well;
  });
}

/** Every address has a node, and the cluster has it so. */
const fine = (): Scene =>
  scene()
    .see(seen(node('worker-5', 5, staging)), probe('worker-5', true))
    .see(
      egressIP('staging', ['203.0.113.200'], where(staging), [
        { egressIP: '203.0.113.200', node: 'worker-5' },
      ]),
    );

describe('sluice status', () => {
  it('shows components and addresses, and fails when an address has no node', async () => {
    const { code, text } = await run(scene());
    assert.equal(
      text,
      `ADDRESSES  1 of 2 on their nodes, 1 without a node
NODES      worker-5 is not ready; this affects 1 address
HEADROOM   N+1 not met: losing worker-1 leaves 1 address without a node
CLUSTER    nats://n:4222/sluice: all 3 components running (10:15:12)
RECENT     the log begins at 10:14:00, so earlier incidents are unknown

EGRESSIP  ADDRESS        NODE      SINCE  STATE
staging   203.0.113.200  –         11s    NoAvailableNode (1 not ready)
prod-web  203.0.113.100  worker-1  72s    Placed
`,
    );
    assert.equal(code, 1);
  });

  it('says when the prober counts as isolated', async () => {
    const because = '4 of 5 probed nodes stopped answering together';
    const doubting = scene().see({ kind: 'ProberObserved', isolated: true, because });
    const { text } = await run(doubting);
    const line = `\nPROBER     the prober appears isolated, its results are ignored: ${because}`;
    assert.ok(text.includes(line), text);
    const calm = doubting.see({
      kind: 'ProberObserved',
      isolated: false,
      because: '5 of 5 answer',
    });
    assert.ok(!(await run(calm)).text.includes('PROBER'));
  });

  it('names the nodes whose failure takes longer to detect', async () => {
    const observed = {
      kind: 'ReachabilityObserved',
      name: 'worker-1',
      uid: 'uid-worker-1',
    } as const;
    const blocked = scene().see({ ...observed, reachable: true, hostSilent: true, because: '' });
    const { text } = await run(blocked);
    assert.match(
      text,
      /^PROBER +cannot reach the host of worker-1: a failure takes 10 s to detect$/m,
    );
  });

  it('succeeds when every address has a node', async () => {
    assert.equal((await run(fine())).code, 0);
  });

  it('fails when a component does not answer, and says since when it is down', async () => {
    const lease = { holder: 'watcher-0', atMs: fine().nowMs - 43_000, renewed: false };
    const dead = services({ service: 'watcher', copies: [], lease });
    const { code, text } = await run(fine(), {}, dead);
    assert.equal(code, 1);
    const [first = '', head = ''] = text.split('\n');
    assert.equal(
      first,
      'WARNING  watcher is down since 10:14:29: what follows shows the cluster as it was then',
    );
    assert.match(head, /watcher is down \(10:15:12\)/);
    assert.match(text, /^watcher +down since 10:14:29 /m);
  });

  it('fails when only standby replicas answer', async () => {
    const standby = copy('assigner-1', { leads: false, problems: ['leader: waits for the lease'] });
    const { code, text } = await run(
      fine(),
      {},
      services({ service: 'assigner', copies: [standby] }),
    );
    assert.equal(code, 1);
    assert.match(text, /^assigner +not ready \(leader: waits for the lease\) /m);
  });

  it('fails when a component runs but has not processed an event for long', async () => {
    const stuck = copy('assigner-0', { processed: { watcher: 3 } });
    const all = services({ service: 'assigner', copies: [stuck] });
    const { code, text } = await run(fine().wait(60_000), {}, all);
    assert.equal(code, 1);
    assert.match(text, /^assigner +not ready \(has not processed watcher 13 of 10:15:12\) /m);
  });

  it('warns when the watcher has no answer from the API server', async () => {
    const cutOff = copy('watcher-0', { apiSilentMs: 43_000 });
    const { text } = await run(fine(), {}, services({ service: 'watcher', copies: [cutOff] }));
    assert.match(
      text,
      /^WARNING {2}the Kubernetes API has not answered the watcher since 10:14:29/,
    );
  });

  it('never says that there is headroom while addresses have no node', async () => {
    const off = seen(node('worker-1', 1, production, { ready: false }));
    const alone = new Scene().see(synced(), off, egressIP('web', ['203.0.113.100'], undefined));
    const lines = (await run(alone)).text.split('\n').filter((line) => /HEADROOM/.test(line));
    assert.deepEqual(lines, ['HEADROOM   N+1 not met: 1 address has no node now']);
    const spare = fine().see(seen(node('worker-2', 2, { ...production })), probe('worker-2', true));
    spare.see(seen(node('worker-6', 6, staging)), probe('worker-6', true));
    assert.match((await run(spare)).text, /^HEADROOM +N\+1 ok$/m);
  });

  it('adds mark, previous node and the reason in wide', async () => {
    const { text } = await run(scene(), { output: 'wide' });
    const [heads, other, web] = text.trimEnd().split('\n').slice(-3);
    assert.match(heads ?? '', /STATE +SELECTOR +MARK +PREVIOUS +REASON$/);
    assert.match(web ?? '', /Placed +tier=production +50000 +–$/);
    assert.match(
      other ?? '',
      /50001 +worker-5 +worker-5 is not ready; no other node matches tier=staging$/,
    );
  });

  it('prints only rows for scripts', async () => {
    const { text } = await run(scene(), { headers: false });
    assert.deepEqual(
      text.split('\n').map((line) => line.split('\t')[2] ?? ''),
      ['worker-1', '-', ''],
    );
  });

  it('fails when a write was refused, and says where the address still is, and why', async () => {
    const before = scene();
    const retryAtMs = before.nowMs + 20_000;
    const failing = before.say(
      'publisher',
      {
        kind: 'EgressIPPublished',
        name: 'staging',
        uid: 'uid-staging',
        recordedDecision: 0,
        items: [],
        wrote: '',
        ...{ failing: 'denied', failure: 'forbidden', retryAtMs },
        shadow: false,
        conflictingWriter: '',
      },
      'cannot write',
    );
    failing.see(seen(node('worker-5', 5, staging)), probe('worker-5', true));
    const { code, text } = await run(failing, { output: 'wide' });
    assert.equal(code, 1);
    assert.match(text, /^publisher +failing +2 +\w+ +1 /m);
    assert.match(
      text,
      /staging .* worker-5 .*Pending: not in the status yet .*; next attempt at 10:15:32$/m,
    );
    assert.match(text, /publisher is failing/);
  });

  it('does not count as a failure what shadow mode does not write', async () => {
    const shadow: Outcome = {
      kind: 'EgressIPPublished',
      ...{ name: 'staging', uid: 'uid-staging', recordedDecision: 0, items: [], wrote: 'status' },
      ...{ ...noFailure, shadow: true, conflictingWriter: '' },
    };
    const other = { egressIP: '203.0.113.200', node: 'worker-9' };
    const foreign = egressIP('staging', ['203.0.113.200'], where(staging), [other]);
    const shadowed = fine().see(foreign).say('publisher', shadow, 'would write').wait(60_000);
    assert.equal((await run(shadowed)).code, 1, 'there is no worker-9');
    shadowed.see(seen(node('worker-9', 9)));
    const { code, text } = await run(shadowed, { rows: 'all' });
    assert.match(text, /^ADDRESSES +1 of 2 on their nodes, 1 would be elsewhere \(shadow mode\)$/m);
    assert.match(text, /^staging .* worker-5 .* Shadow: still on worker-9$/m);
    assert.match(text, /^publisher +running .* 0$/m);
    assert.equal(code, 0);
  });

  it('counts what the assigner has yet to decide', async () => {
    const asleep = scene().seeUndecided(
      seen(node('worker-5', 5, staging)),
      probe('worker-5', true),
    );
    const { text } = await run(asleep);
    assert.match(text, /^assigner +behind +3 +\w+ +1$/m);
  });

  function large(number: number): Scene {
    const large = new Scene().see(synced(), seen(node('worker-1', 200, production)));
    for (let index = 1; index < number; index++)
      large.see(egressIP(`web-${index}`, [`203.0.113.${index}`], where(production)));
    return large.see(egressIP('lost', ['203.0.113.250'], where(staging))).publish();
  }

  it('fits one screen: problems first, and the others are only counted', async () => {
    const { text } = await run(large(100));
    const lines = text.trimEnd().split('\n');
    assert.ok(lines.length < 10, `${lines.length} lines:\n${text}`);
    assert.equal(lines[0], 'ADDRESSES  99 of 100 on their nodes, 1 without a node');
    assert.match(text, /^lost +203\.0\.113\.250 +– .* NoMatchingNode$/m);
    assert.equal(lines.at(-1), '99 addresses without a problem: sluice status --all');
    assert.equal((await run(large(100), { rows: 'all' })).text.match(/ Placed$/gm)?.length, 99);
  });

  it('shows one address for each cause, and counts the others', async () => {
    const off = large(100)
      .see(seen(node('worker-1', 1, production, { ready: false })))
      .publish();
    const lines = (await run(off)).text.trimEnd().split('\n');
    assert.ok(lines.length < 30);
    assert.equal(lines.at(-1), '98 more addresses with a problem: sluice status --all');
  });

  it('shows only problems, one EgressIP, or the addresses of a node', async () => {
    const rows = async (more: Partial<StatusAsk>): Promise<readonly string[]> => {
      const { text } = await run(scene(), { headers: false, ...more });
      return text.split('\n').flatMap((line) => line.split('\t')[0] || []);
    };
    assert.deepEqual(await rows({ rows: 'problems' }), ['staging']);
    assert.deepEqual(await rows({ names: ['prod-web'] }), ['prod-web']);
    assert.deepEqual(await rows({ node: 'worker-1' }), ['prod-web']);
    assert.deepEqual(await rows({ node: 'worker-5' }), []);
    assert.equal((await run(scene(), { names: ['prod-web'] })).code, 0, 'this one is fine');
    assert.equal((await run(scene(), { names: ['staging'] })).code, 1);
    await assert.rejects(run(scene(), { names: ['prod-wbe'] }), /Did you mean "prod-web"\?/);
    await assert.rejects(run(scene(), { node: 'worker-11' }), /no node "worker-11"/);
  });

  it('colours problems on a terminal, and breaks lines between words', async () => {
    const { events, nowMs } = scene();
    const screen = screenAt(nowMs, { colours: true, columns: 60 });
    const settings = { excluded: undefined };
    const ask = { output: 'table', watch: false, headers: true, settings, place: 'here' } as const;
    await status(logOf(events), ask, screen);
    const red = screen.text().split(`${ESCAPE}[31m`).slice(1);
    assert.equal(red.length, 3);
    assert.match(red[2] ?? '', /staging/);
    const plain = screen.text().replaceAll(new RegExp(`${ESCAPE}\\[\\d+m`, 'g'), '');
    assert.ok(
      plain.split('\n').every((line) => line.length <= 60),
      plain,
    );
    assert.match(
      plain,
      /^HEADROOM {3}N\+1 not met: losing worker-1 leaves 1 address\n {11}without/m,
    );
  });

  it('writes the same as JSON and YAML, with times as in RFC 3339', async () => {
    const { text } = await run(scene(), { output: 'json' });
    const report = JSON.parse(text) as { fine: boolean; egressIPs: object[] };
    assert.equal(report.fine, false);
    assert.deepEqual(report.egressIPs[0], {
      name: 'prod-web',
      selector: 'tier=production',
      mark: 50_000,
      addresses: [
        {
          address: '203.0.113.100',
          node: 'worker-1',
          statusNode: 'worker-1',
          previous: '',
          state: 'Placed',
          reason: '',
          written: true,
          shadow: false,
          fine: true,
          since: '2026-11-30T10:14:00.004Z',
        },
      ],
    });
  });

  it('shows an invalid address, and an EgressIP without addresses', async () => {
    const odd = new Scene().see(
      synced(),
      egressIP('bad', ['10.0.0.300'], undefined),
      egressIP('empty', [], undefined),
    );
    const { code, text } = await run(odd, { headers: false });
    assert.match(text, /^bad\t10\.0\.0\.300\t-\t0s\tInvalidAddress$/m);
    assert.match(text, /^empty\t-\t-\t-\tNoAddress$/m);
    assert.equal(code, 1);
  });

  it('says when the cluster has no EgressIP', async () => {
    const { code, text } = await run(new Scene().see(synced()), { rows: 'all' });
    assert.match(text, /^ADDRESSES +none: there is no EgressIP$/m);
    assert.match(text, /all 3 components running/);
    assert.match(text, /^assigner +running +0 +– +0$/m);
    assert.equal(code, 0);
  });

  it('watches: shows the report again when something changes, until Ctrl-C', async () => {
    const before = scene();
    const after = scene()
      .see(seen(node('worker-5', 5, staging)), probe('worker-5', true))
      .publish();
    const news = after.events.slice(before.events.length);
    const stop = new AbortController();
    const changed = Promise.withResolvers<void>();
    async function* later() {
      yield* news;
      await changed.promise;
      stop.abort();
    }
    const written: string[] = [];
    const out = (text: string): void => {
      written.push(text);
      if (written.length === 2) changed.resolve();
    };
    const screen = screenAt(before.nowMs, { out, signal: stop.signal });
    const ask = { output: 'table', watch: true, headers: false, place: '' } as const;
    const settings = { excluded: undefined };
    const code = await status(logOf(before.events, later()), { ...ask, settings }, screen);
    assert.equal(written.length, 2);
    assert.match(written[0] ?? '', /staging\t.*\t-\t/);
    assert.match(written[1] ?? '', /staging\t.*\tworker-5\t/);
    assert.equal(code, 0);
  });
});
