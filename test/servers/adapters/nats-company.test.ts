/** A company's NATS: its credentials, its limits, and streams that someone made by hand. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nkeys } from 'nats';
import type { StreamConfig } from '../../../adapters/nats/api.ts';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { LogOptions } from '../../../adapters/nats/options.ts';
import type { Limits } from '../../../adapters/nats/stream-limits.ts';
import { logFindings } from '../../../cli/check/log.ts';
import { newChild } from '../../../dev/controlplane/child.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { answers } from '../../../dev/controlplane/http.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask } from '../../../dev/controlplane/nats-by-hand.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { loopbackCertificate } from '../../../dev/emulators/frrk8s/webhook.ts';
import { readConfig } from '../../../runtime/config/config.ts';
import { forever, gone } from '../../adapters/nats-words.ts';
import { allRun, finish, start } from '../../cli/process.ts';
import { synced } from '../../facts.ts';
import { screenAt } from '../../cli/stage.ts';

describe("a company's NATS", () => {
  let folder = '';
  let url = '';
  const ends: (() => Promise<void>)[] = [];
  beforeEach(() => void (folder = temporaryFolder()));
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
    removeFolder(folder);
  });

  function save(name: string, text: string) {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  }

  async function launch(
    [command = '', ...args]: string[],
    env: Record<string, string>,
    at: string,
  ) {
    const logFile = join(folder, `${ends.length}.log`);
    const ready = () => answers(at);
    const child = newChild({
      name: command,
      command,
      args,
      env,
      logFile,
      ready,
      readyWithinMs: 60_000,
    });
    ends.push(() => child.kill());
    await child.start();
  }

  /** It starts as in the chart. */
  async function serve(config: string, env = {}) {
    const [port, monitor] = [await freePort(), await freePort()];
    url = `nats://127.0.0.1:${port}`;
    const lines = [
      `listen: "127.0.0.1:${port}"`,
      `http: "127.0.0.1:${monitor}"`,
      `jetstream { store_dir: "${folder}", max_file: 4GB }`,
      config,
    ];
    const program = (await findTools(['nats-server'])).get('nats-server') ?? '';
    const script = join(repository, 'helm/sluice/files/start-nats.sh');
    const words = ['sh', script, program, '-c', save('nats.conf', lines.join('\n'))];
    await launch(words, env, `http://127.0.0.1:${monitor}/healthz`);
  }

  async function open(more: Partial<LogOptions> = {}) {
    const log = await openLog({ servers: [url], name: 'test', ...more });
    ends.push(() => log.close());
    await log.append(
      'watcher',
      [{ ...gone('n1'), event: synced() }],
      await log.endOf('watcher'),
      forever,
    );
    return log;
  }

  /** Resolves when the real assigner is ready. */
  async function startAssigner(env: Record<string, string>) {
    const port = await freePort();
    const all = { NATS_URL: url, SLUICE_HEALTH_PORT: String(port), ...env };
    const main = join(repository, 'services/assigner/main.ts');
    await launch([process.execPath, main], all, `http://127.0.0.1:${port}/readyz`);
  }

  const configOf = async (stream: string) =>
    (await ask<{ config: StreamConfig }>(url, `$JS.API.STREAM.INFO.${stream}`)).config;

  for (const password of ['a;b,c}', '$HOME', `"'\\ #ü\n`, '12k'])
    it(`takes the password ${JSON.stringify(password)}`, async () => {
      const users = 'authorization { user: sre, password: $NATS_PASSWORD_SRE }';
      await serve(users, { NATS_PASSWORD_SRE: password });
      await open({ user: 'sre', password });
      await assert.rejects(open({ user: 'sre', password: 'a' }), /Authorization/);
    });

  it('takes a client certificate', async () => {
    const made = loopbackCertificate();
    const [caFile, certFile] = [save('ca', made.ca), save('cert', made.cert)];
    const keyFile = save('key', made.key);
    const files = `ca_file: "${caFile}", cert_file: "${certFile}", key_file: "${keyFile}"`;
    await serve(`tls { ${files}, verify: true }`);
    const log = await open({ tls: { caFile, certFile, keyFile } });
    await startAssigner({ NATS_CA: caFile, NATS_CERT: certFile, NATS_KEY: keyFile });
    assert.notEqual((await log.leaseOf('assigner').read()).holder, '');
  });

  it('takes a creds file, in an account of 1 GB that requires max_bytes', async () => {
    const [operator, user] = [nkeys.createOperator(), nkeys.createUser()];
    const [system, account] = [nkeys.createAccount(), nkeys.createAccount()];
    const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
    const jwt = (issuer: typeof user, subject: typeof user, nats: object) => {
      const names = { iss: issuer.getPublicKey(), sub: subject.getPublicKey() };
      const claims = { ...names, nats: { ...nats, version: 2 } };
      const text = `${part({ typ: 'JWT', alg: 'ed25519-nkey' })}.${part(claims)}`;
      return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString('base64url')}`;
    };
    const free = { subs: -1, data: -1, payload: -1, conn: -1, imports: -1, exports: -1 };
    const storage = { disk_storage: 2 ** 30, streams: -1, consumer: -1, max_bytes_required: true };
    const preload = (one: typeof user, limits: object) =>
      `${one.getPublicKey()}: "${jwt(operator, one, { type: 'account', limits })}"`;
    await serve(`
      operator: "${jwt(operator, operator, { type: 'operator' })}"
      system_account: ${system.getPublicKey()}
      resolver: MEMORY
      resolver_preload { ${preload(system, free)}, ${preload(account, { ...free, ...storage })} }`);
    const block = (title: string, text: string) =>
      `-----BEGIN ${title}-----\n${text}\n------END ${title}------\n\n`;
    const token = block('NATS USER JWT', jwt(account, user, { type: 'user', ...free }));
    const seed = block('USER NKEY SEED', Buffer.from(user.getSeed()).toString());
    const credentials = save('user.creds', token + seed);
    const log = await open({ credentials });
    await startAssigner({ NATS_CREDS: credentials });
    const streams = await log.streamHealth();
    assert.deepEqual(
      streams.filter(({ state, faults }) => state !== 'ok' || faults),
      [],
    );
  });

  it('keeps one copy on a single server, although the default is three', async () => {
    await serve('');
    const { logReplicas } = readConfig({});
    await (await open({ replicas: logReplicas })).keepStreams();
    assert.equal(logReplicas, 3);
    assert.partialDeepStrictEqual(await configOf('SLUICE_HISTORY'), { num_replicas: 1 });
  });

  it('changes the limits of the history only where they are chosen', async () => {
    await serve('');
    const limitsAfter = async (limits: Limits) => {
      await (await open({ limits })).keepStreams();
      const { max_age, max_bytes } = await configOf('SLUICE_HISTORY');
      return [max_age / 86_400e9, max_bytes / 2 ** 30];
    };
    assert.deepEqual(await limitsAfter({}), [30, 2]);
    assert.deepEqual(await limitsAfter(readConfig({ SLUICE_HISTORY_MAX_AGE: '90d' })), [90, 2]);
    assert.deepEqual(await limitsAfter(readConfig({ SLUICE_HISTORY_MAX_SIZE: '3GB' })), [90, 3]);
    assert.deepEqual(await limitsAfter({}), [90, 3]);
  });

  it('gives the initial size to a new history, and never to an existing one', async () => {
    await serve('');
    for (const size of ['768MB', '100MB']) {
      const limits = readConfig({ SLUICE_HISTORY_INITIAL_SIZE: size });
      await (await open({ limits })).keepStreams();
      assert.equal((await configOf('SLUICE_HISTORY')).max_bytes, 768 * 2 ** 20);
    }
  });

  it('reports and enlarges a stream near its limit, but never limits or shrinks one', async () => {
    await serve('');
    const log = await open();
    await allRun(log);
    const { state } = await ask<{ state: { bytes: number } }>(
      url,
      '$JS.API.STREAM.INFO.SLUICE_WATCHER',
    );
    const limit = { max_bytes: Math.round(state.bytes / 0.9), discard: 'new' };
    await ask(url, '$JS.API.STREAM.UPDATE.SLUICE_WATCHER', {
      ...(await configOf('SLUICE_WATCHER')),
      ...limit,
    });
    const finding = async () => (await logFindings(log, screenAt(Date.now())))[0];
    assert.partialDeepStrictEqual(await finding(), {
      state: 'problem',
      detail: 'SLUICE_WATCHER uses 90 % of its limit',
    });
    for (const streamBytes of [2 ** 21, 2 ** 20]) {
      const publisher = await openLog({ servers: [url], name: 'test', limits: { streamBytes } });
      ends.push(() => publisher.close());
      await publisher.keepStreams();
      assert.equal((await configOf('SLUICE_WATCHER')).max_bytes, 2 ** 21);
    }
    assert.equal((await configOf('SLUICE_ASSIGNER')).max_bytes, -1);
    assert.equal((await finding())?.state, 'ok');
  });

  it('gets a smaller history from a publisher that has no lease', async () => {
    await serve('');
    await open();
    const publisher = await open({ limits: { historyBytes: 2 ** 20 } });
    await publisher.applyLimits();
    const isSmaller = async () => (await configOf('SLUICE_HISTORY')).max_bytes === 2 ** 20;
    await eventually('the history is smaller', isSmaller);
  });

  it('has check and status name a limit that drops facts, and check a wrong clock', async () => {
    await serve('');
    const log = await open();
    await allRun(log);
    const problems = async () =>
      (await logFindings(log, screenAt(Date.now())))
        .filter(({ state }) => state === 'problem')
        .map(({ detail }) => detail)
        .join('\n');
    await log.append('watcher', [{ ...gone('n2'), atMs: Date.now() + 7_230_000 }], 1, forever);
    assert.match(await problems(), /the clock of watcher was 120m ahead/);
    const config = { ...(await configOf('SLUICE_WATCHER')), max_age: 86_400e9 };
    await ask(url, '$JS.API.STREAM.UPDATE.SLUICE_WATCHER', config);
    assert.match(await problems(), /SLUICE_WATCHER: max_age drops current facts/);
    const { code, out, err } = await finish(start(['status'], { NATS_URL: url }));
    assert.match(out + err, /SLUICE_WATCHER: max_age drops current facts/);
    assert.notEqual(code, 0);
  });
});
