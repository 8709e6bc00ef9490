/** With a subject, `sluice tail` prints what a real NATS server sends to a plain subscriber. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'nats';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { Failure } from '../../../cli/shared/failure.ts';
import { parseFilter } from '../../../cli/tail/filter.ts';
import { follow } from '../../../cli/tail/follow.ts';
import { checkPrefix } from '../../../cli/tail/subject.ts';
import { tail, type TailAsk } from '../../../cli/tail/tail.ts';
import { type Event, type ServiceName, serviceNames } from '../../../core/events/event.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';
import { forever, gone, nodeDecided, published } from '../../adapters/nats-words.ts';
import { finish, start } from '../../cli/process.ts';
import { screenAt } from '../../cli/stage.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { type Draw, draw } from '../../simulator/draw.ts';

const PREFIX = 'blue';
/** `a.b` and `a_b` have the same subject, and `node` is also a kind. */
const names = ['web', 'web-1', 'a.b', 'a_b', 'shop:web', 'ip-10-0-0-1.ec2.internal', 'node'];

const eventsOn = (name: string): Record<ServiceName, Event[]> => ({
  watcher: [
    gone(name).event,
    { kind: 'ReachabilityForgotten', name },
    { kind: 'EgressIPDeleted', name, uid: '' },
    { kind: 'ClaimDeleted', name, uid: '' },
  ],
  assigner: [
    nodeDecided(name).event,
    { kind: 'EgressIPForgotten', name, uid: '', mark: 0, markSerial: 0 },
  ],
  bgp: [{ kind: 'ResourceForgotten', resource: 'bgprouting', name, uid: '' }],
  'aws-sync': [{ kind: 'InterfaceForgotten', node: name, uid: '' }],
  publisher: [published(name).event],
});

/** For each position: tokens that events have, and some that only resemble those. */
const tokens = [
  { usual: [PREFIX], odd: ['sluice', 'Blue'] },
  { usual: serviceNames, odd: ['history', 'asigner'] },
  {
    usual: ['node', 'probe', 'egressip', 'egressipclaim', 'bgprouting', 'interface', 'peer'],
    odd: ['eip', 'nodes', 'Node', 'egress*'],
  },
  {
    usual: ['web', 'web-1', 'a_b', 'shop=web', 'ip-10-0-0-1_ec2_internal', 'node', 'we'],
    odd: ['a.b', 'shop:web', 'shop/web', 'web*', 'we?', 'WEB', 'web>'],
  },
  { usual: ['web'], odd: ['b'] },
];

function randomSubject({ one, chance }: Draw): string {
  const parts = tokens.slice(0, one([2, 3, 4, 4, 4, 4, 4, 5])).map(({ usual, odd }) => {
    if (chance(0.4)) return '*';
    return one(chance(0.1) ? odd : usual);
  });
  if (chance(parts.length < 4 ? 0.8 : 0.1)) parts[parts.length - 1] = '>';
  return parts.join('.');
}

const idsIn = (lines: string): string[] =>
  lines
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => String(JSON.parse(line).id))
    .toSorted();

describe('sluice tail with a subject', function () {
  const count = seeds(200, 100);
  this.timeout(TIMEOUT_MS + count * 500);
  const named = ['>', 'blue.assigner.>', 'blue.*.node.a_b', 'blue.*.*.web'];
  const random = Array.from({ length: count }, (_, seed) => randomSubject(draw(seed)));
  const subjects = [...new Set([...named, ...random])];
  /** The IDs of the events that the subscriber of each subject got. */
  const received = new Map<string, Set<string>>();
  const sentTo = (subject: string) => received.get(subject) ?? assert.fail(subject);
  let server: NatsServer;
  let log: NatsLog;
  let folder = '';

  async function printed(words: readonly string[], more: Partial<TailAsk> = {}) {
    const filter = parseFilter(words);
    for (const subject of filter.subjects ?? []) checkPrefix(subject, PREFIX);
    const ask = { filter, sinceMs: undefined, follow: false, output: 'json', ...more } as const;
    const screen = screenAt(Date.now());
    await (ask.cursorFile === undefined ? tail : follow)(log, ask, screen);
    // The screen also has the standard error, so a reported gap fails here.
    return idsIn(screen.text());
  }

  /** A subject that `tail` refuses must be one whose subscriber gets nothing. */
  const nothingIfRefused = (error: unknown): string[] => {
    if (error instanceof Failure && error.exitCode === 64) return [];
    throw error;
  };

  before(async () => {
    folder = temporaryFolder();
    server = await startNatsServer();
    log = await openLog({ servers: [server.url], name: 'test', prefix: PREFIX });
    for await (const { pending } of log.subscribe(['watcher'], forever)) if (pending === 0) break;
    const plain = await connect({ servers: server.url });
    for (const subject of subjects) {
      const ids = new Set<string>();
      received.set(subject, ids);
      plain.subscribe(subject, {
        callback: (_, message) => {
          // This subscriber also sees how NATS copies the events, which the chart's reader may not.
          const isEvent =
            message.subject.startsWith(`${PREFIX}.`) && !message.reply?.startsWith('$JS');
          if (isEvent) ids.add(message.headers?.get('ce-id') ?? assert.fail(message.subject));
        },
      });
    }
    await plain.flush();
    for (const service of serviceNames) {
      const events = names.flatMap((name) => eventsOn(name)[service]);
      const written = events.map((event) => ({ event, causes: [], summary: '' }));
      await log.append(service, written, 0, forever);
    }
    await plain.drain();
    assert.equal(sentTo('>').size, names.length * Object.values(eventsOn('')).flat().length);
    await eventually('the history has all events', async () => {
      return (await log.history.state()).last === sentTo('>').size;
    });
  });

  after(async () => {
    await log?.close();
    await server?.stop();
    removeFolder(folder);
  });

  it('prints the events that a subscriber gets, also with --since and a cursor file', async () => {
    for (const [index, subject] of subjects.entries()) {
      const expected = [...sentTo(subject)].toSorted();
      for (const more of [{}, { sinceMs: 1 }, { cursorFile: join(folder, `${index}`) }]) {
        const ids = await printed([subject], more).catch(nothingIfRefused);
        assert.deepEqual(ids, expected, `${subject} ${JSON.stringify(more)}`);
      }
    }
    const selective = subjects.filter((subject) => sentTo(subject).size > 0);
    assert.ok(
      selective.length >= Math.min(count / 5, 40),
      `${selective.length} subjects have events`,
    );
  });

  it('combines two subjects with OR, and a subject and another filter with AND', async () => {
    const valid = subjects.filter((subject) => sentTo(subject).size > 0);
    const others = ['assigner', 'node', 'egressip/web*', 'node/a.b', 'claim/shop/web'];
    for (let seed = 0; seed < count / 4; seed++) {
      const { one } = draw(seed, 'together');
      const [first, second, other] = [one(valid), one(valid), one(others)];
      const either = sentTo(first).union(sentTo(second));
      assert.deepEqual(await printed([first, second]), [...either].toSorted(), `seed ${seed}`);
      const both = (await printed([other])).filter((id) => sentTo(first).has(id));
      assert.deepEqual(await printed([first, other]), both, `${first} ${other}`);
    }
  });

  it('refuses the prefix of another installation, and an archive with a subject', async () => {
    const env = { NATS_URL: server.url, SLUICE_PREFIX: PREFIX };
    const other = await finish(start(['tail', 'sluice.assigner.>'], env));
    assert.equal(other.code, 64);
    assert.match(other.err, /The subjects of this log begin with "blue"/);
    const archive = await finish(start(['tail', 'blue.assigner.>', '--archive'], env));
    assert.equal(archive.code, 64);
    assert.match(archive.err, /--archive takes no filter/);
  });

  it('continues at its cursor with only the new events of the subject', async () => {
    const subject = 'blue.*.node.a_b';
    const args = ['tail', subject, '--no-follow', '-o', 'json', '--cursor-file', join(folder, 'c')];
    const run = () => finish(start(args, { NATS_URL: server.url, SLUICE_PREFIX: PREFIX }));
    assert.deepEqual(idsIn((await run()).out), [...sentTo(subject)].toSorted());
    const { last } = await log.history.state();
    const end = await log.endOf('watcher');
    await log.append('watcher', [gone('web'), gone('a.b', 'is new')], end, forever);
    await eventually('the history has both events', async () => {
      return (await log.history.state()).last === last + 2;
    });
    const { out, err } = await run();
    assert.deepEqual([JSON.parse(out).summary, err], ['is new', '']);
  });

  it('follows the log, and prints only the new events of the subject', async () => {
    const cursor = join(folder, 'live');
    const args = ['tail', 'blue.watcher.*.shop=web', '-o', 'json', '--cursor-file', cursor];
    const child = start(args, { NATS_URL: server.url, SLUICE_PREFIX: PREFIX });
    const ended = finish(child);
    let out = '';
    child.stdout?.on('data', (chunk) => (out += chunk));
    try {
      await eventually('tail has begun', async () => existsSync(cursor));
      const events = [gone('shop'), gone('shop:web', 'is new')];
      await log.append('watcher', events, await log.endOf('watcher'), forever);
      await eventually('tail prints', async () => out.includes('is new'));
    } finally {
      child.kill('SIGINT');
    }
    assert.equal(JSON.parse((await ended).out).object, 'node/shop:web');
  });
});
