/** On three real NATS servers, a reader of `sluice tail` gets each event, or is told. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { Read } from '../../../adapters/nats/history-reader.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { type NatsCluster, startNatsCluster } from '../../../dev/controlplane/nats-cluster.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually, MAX_WAIT_MS } from '../../../dev/controlplane/wait.ts';
import { forever, gone } from '../../adapters/nats-words.ts';
import { finish, start } from '../../cli/process.ts';

const until = (what: string, isSo: () => boolean | Promise<boolean>) =>
  eventually(what, { everyMs: 100 }, async () => isSo());

describe('sluice tail with a cursor file', () => {
  let folder = '';
  let nats: NatsCluster;
  let log: NatsLog;
  let last = 0;
  let child: ChildProcess | undefined;
  const printed = { out: '', err: '' };
  const cursor = () => join(folder, 'cursor');
  const ids = () => [...new Set(printed.out.match(/(?<="id":")[^"]+(?=")/g))];
  const run = (...more: string[]) =>
    start(['tail', '-o', 'json', '--cursor-file', cursor(), ...more], { NATS_URL: nats.urls });

  function follow() {
    child = run();
    child.stdout?.on('data', (chunk) => (printed.out += chunk));
    child.stderr?.on('data', (chunk) => (printed.err += chunk));
  }

  async function kill() {
    if (child?.kill('SIGKILL')) await once(child, 'close');
  }

  /** One node changes, of which its stream keeps only 64 events. */
  async function change(times: number) {
    const events = Array.from({ length: times }, () => gone('n1'));
    last = (await log.append('watcher', events, last, forever)).at(-1) ?? 0;
  }

  async function history() {
    let reads: Read[] = [];
    await until('the history has the last event', async () => {
      const all = { streams: ['history'], from: 'all', follow: false } as const;
      reads = [];
      for await (const read of log.read(all, forever)) reads.push(read);
      return reads.at(-1)?.sequence === last;
    });
    return reads.map(({ id }) => id);
  }

  beforeEach(async () => {
    folder = temporaryFolder();
    nats = await startNatsCluster(
      (await findTools(['nats-server'])).get('nats-server') ?? '',
      folder,
    );
    await nats.quorum(['SLUICE_HISTORY'], MAX_WAIT_MS);
    log = await openLog({ servers: nats.urls.split(','), name: 'test', replicas: 3 });
    for await (const { pending } of log.subscribe(['watcher'], forever)) if (pending === 0) break;
    last = 0;
    Object.assign(printed, { out: '', err: '' });
  });

  afterEach(async () => {
    await kill();
    await log.close();
    await nats.stop();
    removeFolder(folder);
  });

  it('misses nothing although it is suspended and killed, and servers restart', async () => {
    follow();
    await until('tail has begun', () => existsSync(cursor()));
    const done = new AbortController();
    const changing = (async () => {
      for (; !done.signal.aborted; await sleep(50)) await change(2);
    })();
    for (const member of nats.members) {
      child?.kill('SIGSTOP');
      const before = last;
      await member.child.restart();
      await until('more has changed than the stream keeps', () => last > before + 100);
      child?.kill('SIGCONT');
      await sleep(500);
      await kill();
      const known = ids().length;
      follow();
      await until('tail goes on', () => ids().length > known);
    }
    done.abort();
    await changing;
    const all = await history();
    await until('tail has the last event', () => ids().at(-1) === all.at(-1));
    assert.deepEqual(ids(), all);
    assert.equal(printed.err.includes('gap'), all.length < last, printed.err);
  });

  it('reports first events that a new history has missed', async () => {
    follow();
    await until('tail has begun', () => existsSync(cursor()));
    await nats.ask('STREAM.PURGE.SLUICE_WATCHER', { seq: 4 });
    last = 3;
    await change(1);
    await until('tail says so', () => printed.err.includes('3 events of watcher missing (1 to 3)'));
  });

  it('says that the log does not answer, and goes on when it does', async () => {
    follow();
    await until('tail has begun', () => existsSync(cursor()));
    const two = nats.members.slice(1);
    for (const member of two) await member.child.kill();
    await until('tail says so', () => printed.err.includes('the event log does not answer'));
    for (const member of two) await member.child.start();
    await change(1);
    await until('tail goes on', () => ids().length === 1 && printed.err.includes('answers again'));
  });

  it('reports expired events and a lost log, and repeats nothing', async () => {
    const ship = async (times: number, meanwhile?: () => Promise<unknown>) => {
      await change(times);
      await history();
      await meanwhile?.();
      const { code, out, err } = await finish(run('--no-follow'));
      assert.equal(code, 0, err);
      printed.out += out;
      return { sequences: out.match(/(?<="sequence":)\d+/g)?.join(), err };
    };
    assert.deepEqual(await ship(2), { sequences: '1,2', err: '' });
    const expired = await ship(5, () => nats.ask('STREAM.PURGE.SLUICE_HISTORY', { seq: 6 }));
    assert.equal(expired.sequences, '6,7');
    assert.match(expired.err, /3 events of watcher missing \(3 to 5\)/);
    await nats.ask('STREAM.DELETE.SLUICE_HISTORY');
    await log.reset();
    last = 0;
    const lost = await ship(2);
    assert.equal(lost.sequences, '1,2');
    assert.match(lost.err, /the history was replaced/);
    assert.equal(ids().length, 6);
    writeFileSync(cursor(), 'my notes');
    assert.equal((await finish(run())).code, 64);
    assert.equal(readFileSync(cursor(), 'utf8'), 'my notes');
  });
});
