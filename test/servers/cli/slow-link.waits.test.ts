/** The commands, from a kubeconfig to the chart's three NATS servers, over a slow link. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { onSite, type Site } from '../../bench/status-site.ts';
import { type LinkSpeed, type SlowLink, slowLink } from '../../chaos/slow-link.ts';
import { bundle } from '../../chart/installed.ts';
import { finish, type Ran } from '../../cli/process.ts';

const LOOPBACK: LinkSpeed = { roundTripMs: 0, bitsPerSecond: Infinity };
const SLOW: LinkSpeed = { roundTripMs: 300, bitsPerSecond: 5_000_000 };
/** How many times the bytes of loopback a command may receive. */
const MAX_GROWTH: number = 1.5;

/** Each command, and a part of its right answer. */
const commands: ReadonlyMap<string, RegExp> = new Map([
  ['status', /RECENT .* node-00100 .*4 addresses moved/],
  ['nodes', /500 nodes without a problem/],
  ['why egress-00007', /10\.56\.0\.14 of egress-00007 is on/],
  ['history', /node-00100 .*4 addresses moved/],
  ['tail assigner --since 1h --no-follow', /egressip\/egress-00999/],
  ['ui --no-browser --no-token --port 0', /egress-00999/],
]);

interface Outcome extends Ran {
  readonly bytes: number;
}

/** Ages and the time of the answer differ between two runs. */
const timeless = (text: string): string =>
  text.replaceAll(/\b(\d+[hms])+\b|\d\d:\d\d:\d\d|(?<="atMs":)\d+/g, 'TIME').replaceAll(/ +/g, ' ');

/** The answer of `sluice ui` is the first update that its page gets. */
async function mapOf(child: ChildProcess): Promise<Ran> {
  let [printed, err] = ['', ''];
  const closed = once(child, 'close');
  child.stderr?.on('data', (chunk: Buffer) => (err += String(chunk)));
  child.stdout?.on('data', (chunk: Buffer) => (printed += String(chunk)));
  await Promise.race([closed, once(child.stdout ?? child, 'data')]);
  const out = printed === '' ? '' : await firstUpdate(printed.trim()).finally(() => child.kill());
  await closed;
  return { code: child.exitCode, out, err };
}

async function firstUpdate(url: string): Promise<string> {
  const { body } = await fetch(`${url}api/live`);
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part;
    if (text.includes('\n\n')) break;
  }
  return text.slice(0, text.indexOf('\n\n'));
}

describe('the commands over a link with 300 ms and 5 Mbit/s, for 500 nodes', function () {
  const finished = Promise.withResolvers<void>();
  const onLoopback = new Map<string, Outcome>();
  const onSlowLink = new Map<string, Outcome>();
  let folder: string;
  let site: Site;
  let closed: Promise<void>;

  /** Each run has its own link to the API server. */
  async function run(
    line: string,
    speed: LinkSpeed,
    meanwhile?: (link: SlowLink, child: ChildProcess) => Promise<void>,
  ): Promise<Outcome> {
    const config = readFileSync(site.envs.kubeconfig['KUBECONFIG'] ?? '', 'utf8');
    const [server, port] = /127\.0\.0\.1:(\d+)/.exec(config) ?? assert.fail('no server');
    const link = await slowLink(Number(port), speed);
    try {
      const KUBECONFIG = join(folder, `kubeconfig-${link.port}`);
      writeFileSync(KUBECONFIG, config.replace(server, `127.0.0.1:${link.port}`));
      const args = [join(folder, 'bin', 'sluice.mjs'), ...line.split(' ')];
      const child = spawn(process.execPath, args, { env: { KUBECONFIG } });
      const answer = line.startsWith('ui') ? mapOf(child) : finish(child);
      const [ran] = await Promise.all([answer, meanwhile?.(link, child)]);
      return { ...ran, bytes: link.receivedBytes() };
    } finally {
      link.close();
    }
  }

  before(async () => {
    folder = await bundle(temporaryFolder());
    const opened = Promise.withResolvers<Site>();
    closed = onSite(folder, { nodes: 500, rounds: 3, servers: 3 }, (ready) => {
      opened.resolve(ready);
      return finished.promise;
    });
    closed.catch(opened.reject);
    site = await opened.promise;
    await site.move(4);
    for (const line of commands.keys()) onLoopback.set(line, await run(line, LOOPBACK));
    // Side by side, because they mostly wait.
    await Promise.all(
      [...commands.keys()].map(async (line) => onSlowLink.set(line, await run(line, SLOW))),
    );
  });

  after(async () => {
    finished.resolve();
    await closed;
    removeFolder(folder);
  });

  for (const [line, expected] of commands)
    it(`gives the same answer, and receives few more bytes: ${line}`, () => {
      const near = onLoopback.get(line) ?? assert.fail('it has not run');
      const far = onSlowLink.get(line) ?? assert.fail('it has not run');
      assert.match(near.out, expected);
      assert.deepEqual([far.code, far.err], [near.code, near.err]);
      assert.equal(timeless(far.out), timeless(near.out));
      assert.ok(far.bytes <= MAX_GROWTH * near.bytes, `${far.bytes} bytes, not ${near.bytes}`);
    });

  it('ends a command when the link dies, and says so', async () => {
    const cutHalfway = async (link: SlowLink, child: ChildProcess): Promise<void> => {
      const hasRead = async () => link.receivedBytes() > 500_000 || child.exitCode !== null;
      await eventually('the command reads', { everyMs: 50 }, hasRead);
      link.cut();
    };
    const { code, out, err, bytes } = await run('nodes', SLOW, cutHalfway);
    assert.ok(bytes > 500_000, `it ended after ${bytes} bytes: ${err}`);
    assert.deepEqual([code, out], [69, '']);
    assert.match(err, /^sluice: the connection to NATS broke/m);
  });
});
