/** A law: commands that read only some EgressIPs (ADR 73) answer as if they had read all. */
import assert from 'node:assert/strict';
import type { Read } from '../../adapters/nats/history-reader.ts';
import type { CopyStatus } from '../../adapters/nats/services.ts';
import { nodes } from '../../cli/nodes/nodes.ts';
import { type Answering, warned } from '../../cli/shared/components.ts';
import { Failure } from '../../cli/shared/failure.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';
import { status } from '../../cli/status/status.ts';
import { why } from '../../cli/why/why.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { compile } from '../../core/selector.ts';
import { where } from '../facts.ts';
import { seeds, TIMEOUT_MS } from '../seeds.ts';
import { Crowd } from './crowd.ts';
import { copy, logOf, screenAt } from './stage.ts';

const SEEDS = seeds(12, 12);
/** In these, two EgressIPs ask for one mark. */
const SHARED_MARK_SEEDS = [149, 356, 394, 583];

type Command = (log: Answering, to: Terminal) => Promise<number>;

function commandsFor({ draw, names }: Crowd): Readonly<Record<string, Command>> {
  const settings = { excluded: draw.next() < 0.1 ? compile(where({ tier: 'q' })) : undefined };
  const name = draw.next() < 0.1 ? 'e-typo' : draw.one(names);
  const usual = { watch: false, headers: true, settings, place: '' };
  const output = draw.one(['table', 'wide', 'table', 'json'] as const);
  const rows = draw.one(['brief', 'brief', 'problems', 'all'] as const);
  const form = output === 'json' ? output : undefined;
  const question = { target: name, address: undefined, all: rows === 'all', settings };
  return {
    status: (log, to) => status(log, { ...usual, output, rows }, to),
    'status NAME': (log, to) => status(log, { ...usual, output, rows, names: [name] }, to),
    nodes: async (log, to) =>
      nodes(log, { names: [], rows, output: form ?? 'table', settings }, await warned(log, to)),
    why: async (log, to) =>
      why(log, { ...question, output: form ?? 'text' }, await warned(log, to)),
  };
}

/** `isLarge`: it leaves EgressIPs out as the adapter does. Tells whether one was never read. */
async function run(
  command: Command,
  whole: Answering,
  nowMs: number,
  isLarge: boolean,
): Promise<{ answer: string; isShort: boolean }> {
  const skipped = new Set<number>();
  const read: Answering['read'] = async function* (options, signal) {
    for (const stream of options.egressIPs && isLarge ? options.streams : [undefined]) {
      const own = { ...options, ...(stream && { streams: [stream] }) };
      const all: Read[] = [];
      for await (const one of whole.read(own, signal)) all.push(one);
      const end = Math.max(0, ...all.map(({ sequence }) => sequence));
      const names = stream && (await options.egressIPs?.(stream, end));
      for (const one of all) {
        const { kind, name } = topicOf(one.event);
        const isSent =
          kind !== 'egressip' || one.sequence === end || names?.includes(name) !== false;
        if (stream === 'watcher') skipped[isSent ? 'delete' : 'add'](one.sequence);
        if (isSent) yield one;
      }
    }
  };
  const screen = screenAt(nowMs);
  const code = await command({ ...whole, read }, screen).catch((error: unknown) => {
    if (error instanceof Failure) return `${error.exitCode}: ${error.message}`;
    throw error;
  });
  return { answer: `${screen.text()}exit ${code}`, isShort: skipped.size > 0 };
}

const faults = ['down', 'silent', 'not ready', 'old', 'other traits', 'behind', 'ahead'] as const;

/** The assigner of another release does not look for what today's diagnostics need. */
function withoutTraits({ assured }: Partial<CopyStatus> = {}): Partial<CopyStatus> {
  const overview = assured?.overview?.();
  return {
    assured: { ...assured, overview: () => overview && { ...overview, unusual: [], traits: [] } },
  };
}

/** The log and the answers of the components, of which one may have a fault. */
function logWith(crowd: Crowd, fault: (typeof faults)[number] | undefined): Answering {
  const before = { events: crowd.events, answers: crowd.answers() };
  if (fault === 'behind' || fault === 'ahead') crowd.change();
  const events: readonly StoredEvent[] = fault === 'ahead' ? before.events : crowd.events;
  const answers = fault === 'ahead' ? crowd.answers() : before.answers;
  const faulty = crowd.draw.one(['watcher', 'assigner', 'assigner', 'publisher']);
  const services = (['watcher', 'assigner', 'publisher'] as const).map((service) => {
    const own = service === faulty ? fault : undefined;
    const more: Partial<CopyStatus> = {
      ...answers[service],
      ...(own === 'old' && { assured: undefined }),
      ...(own === 'other traits' && withoutTraits(answers[service])),
      ...(own === 'not ready' && { problems: ['waits for its streams'] }),
    };
    const copies = own === 'down' || own === 'silent' ? [] : [copy(service, more)];
    return { service, copies, lease: { holder: service, atMs: 0, renewed: own === 'silent' } };
  });
  return logOf(events, undefined, services);
}

describe('a command on a large log', () => {
  it(`answers the same without the EgressIPs that are fine (${SEEDS} clusters)`, async () => {
    const short = new Map<string, number>();
    const usual = Array.from({ length: SEEDS }, (_, at) => at + 1);
    for (const seed of new Set([...usual, ...SHARED_MARK_SEEDS])) {
      const crowd = new Crowd(seed);
      for (let step = 0; step < 6; step++) {
        crowd.change();
        const fault = crowd.draw.next() < 0.3 ? crowd.draw.one(faults) : undefined;
        const log = logWith(crowd, fault);
        for (const [line, command] of Object.entries(commandsFor(crowd))) {
          const full = await run(command, log, crowd.nowMs, false);
          const { answer, isShort } = await run(command, log, crowd.nowMs, true);
          assert.equal(answer, full.answer, `seed ${seed}, step ${step}, ${fault}: ${line}`);
          const key = `${line}, ${answer.endsWith('exit 0') ? 'fine' : 'not fine'}`;
          if (isShort) short.set(key, (short.get(key) ?? 0) + 1);
        }
      }
    }
    console.log(`      short readings: ${JSON.stringify(Object.fromEntries(short))}`);
    for (const line of ['status', 'status NAME', 'nodes', 'why'])
      assert.ok(short.has(`${line}, fine`), `${line} has never read less`);
    assert.ok(short.has('status, not fine') && short.has('nodes, not fine'));
  }).timeout(TIMEOUT_MS + 3_000 * (SEEDS + SHARED_MARK_SEEDS.length));
});
