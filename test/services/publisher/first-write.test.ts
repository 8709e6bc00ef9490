/** When the publisher begins to write EgressIPs, stops, and asks a person. */
import assert from 'node:assert/strict';
import { type KubeAnswer, type KubeRequest, StaleWriter } from '../../../core/ports.ts';
import { type WayName, wayOf } from '../../../core/ways.ts';
import { type Logger, openLogger } from '../../../runtime/logger.ts';
import { FirstWrite } from '../../../services/publisher/adapters/first-write.ts';
import type { Objection } from '../../../services/publisher/report/objections.ts';

const forever = new AbortController().signal;
const answer = (status: number, body?: unknown): KubeAnswer => {
  return { status, body, message: '', retryAfterMs: 0 };
};

describe('the first write of an installation', () => {
  const quiet = openLogger('publisher', 'silent');
  const other = 'somebody else writes';
  const rolling = 'Deployment a is still being rolled out';
  const unread = 'not allowed to read /a';
  const oldCrd = 'the CRD is old';
  const reworded = 'another writer is at work';
  const known: Record<string, Omit<Objection, 'text'>> = {
    [other]: { kind: 'controller', about: 'a' },
    [reworded]: { kind: 'controller', about: 'a' },
    [rolling]: { kind: 'rollout', about: 'a' },
    [unread]: { kind: 'unread', about: '' },
    [oldCrd]: { kind: 'old-crd', about: '' },
  };
  const objectionOf = (text: string): Objection => ({
    ...(known[text] ?? { kind: 'controller', about: 'b' }),
    text,
  });

  /** A cluster with one ConfigMap, and objections or none. */
  function installation(record = 'sluice/sluice-log') {
    const writes: KubeRequest[] = [];
    const data: Record<string, unknown> = {};
    const state = { data, objection: '', refusal: '', failures: 0, fails: '' };
    const request = async (asked: KubeRequest): Promise<KubeAnswer> => {
      if (asked.method === state.fails && state.failures-- > 0) {
        if (state.fails === 'PATCH') throw new StaleWriter('another replica leads');
        return { ...answer(500), message: 'etcd has no leader' };
      }
      if (asked.method === 'PATCH') {
        writes.push(asked);
        for (const [key, value] of Object.entries((asked.body as { data: object }).data))
          if (value === null) delete data[key];
          else data[key] = value;
      }
      return asked.path.includes('/configmaps/') ? answer(200, { data }) : answer(404);
    };
    const lines: string[] = [];
    const logger = { ...quiet, warn: (line: string) => lines.push(line) } as unknown as Logger;
    let first: FirstWrite;
    let onLook = (): void => undefined;
    const found = {
      paths: [],
      objections: () => {
        onLook();
        return state.objection.split('; ').filter(Boolean).map(objectionOf);
      },
      refusals: () => [state.refusal].filter(Boolean),
    };
    /** Lets the service run for one look at the cluster, with the restart that this may cause. */
    const run = async (): Promise<string> => {
      const stop = new AbortController();
      let looks = 0;
      let hold = first.hold;
      onLook = () => {
        if (++looks < 2) return;
        hold = first.hold;
        stop.abort();
      };
      const watching = first.watch(stop.signal).next();
      // Without a takeover it does not look again, and has nothing to save.
      if (first.hold?.until === 'confirmation' || first.checks().length === 0)
        setImmediate(() => stop.abort());
      const error = await watching.catch((thrown: unknown) => thrown);
      onLook = () => undefined;
      await first.check(forever);
      if (error instanceof StaleWriter) return `restart: ${first.hold?.because ?? 'writes'}`;
      return hold?.because ?? '';
    };
    const start = async (
      way: WayName = 'ask',
      mode: 'enforce' | 'shadow' = 'enforce',
    ): Promise<string> => {
      first = new FirstWrite(
        { way: wayOf(way, mode), record, everyMs: 1 },
        { request },
        found,
        logger,
      );
      await first.check(forever);
      return run();
    };
    const meet = (objection: string): Promise<string> => {
      state.objection = objection;
      return run();
    };
    return { state, writes, lines, start, meet, checks: () => first.checks() };
  }

  it('waits for a confirmation, even after a restart', async () => {
    const { state, writes, start, checks } = installation();
    state.objection = other;
    assert.equal(await start(), other);
    assert.equal(await start(), other);
    assert.deepEqual(writes, []);
    assert.deepEqual([checks()[0]?.ok, checks()[0]?.needsPerson], [false, true]);
    assert.equal(await start('confirmed'), '');
  });

  it('is recorded once, with what was confirmed', async () => {
    const { state, writes, start } = installation();
    state.objection = other;
    assert.equal(await start('confirmed'), '');
    assert.equal(await start('confirmed'), '');
    assert.equal(writes.length, 1);
    assert.equal(await start(), '');
  });

  it('keeps a confirmation when a later release words the objection differently', async () => {
    const { state, start } = installation();
    state.objection = other;
    await start('confirmed');
    assert.match(String(state.data['accepted']), /"objections":\["controller\/a"\]/);
    state.objection = reworded;
    assert.equal(await start('confirmed'), '');
  });

  it('is recorded later if recording fails at first', async () => {
    const { state, start } = installation();
    Object.assign(state, { fails: 'PATCH', failures: 1, objection: other });
    assert.equal(await start('confirmed'), '');
    assert.equal(await start(), '');
  });

  it('waits for the API server, and logs that once', async () => {
    const { state, lines, start } = installation();
    Object.assign(state, { fails: 'GET', failures: 2 });
    assert.equal(await start(), '');
    assert.equal(lines.length, 1, lines.join());
  });

  for (const way of ['ask', 'confirmed'] as const)
    it(`stops at a new objection, also after a restart, until it has gone (${way})`, async () => {
      const { start, meet } = installation();
      await start(way);
      assert.equal(await meet(other), `restart: ${other}`);
      assert.equal(await start(way), other);
      assert.equal(await meet(rolling), rolling);
      assert.equal(await meet(''), 'restart: writes');
    });

  it('stops without a ConfigMap, too', async () => {
    const { start, meet } = installation('');
    await start('confirmed');
    assert.equal(await meet(other), `restart: ${other}`);
  });

  it('takes a confirmed objection that went and came back for a new one', async () => {
    const { state, start, meet } = installation();
    state.objection = other;
    await start('confirmed');
    assert.equal(await meet(`${other}; a third`), 'restart: a third');
    assert.equal(await meet(''), 'restart: writes');
    assert.equal(await meet(other), `restart: ${other}`);
  });

  it('does not stop for a rollout, an old CRD, or because it cannot look', async () => {
    const { state, start, meet, checks } = installation();
    state.objection = other;
    await start('confirmed');
    assert.equal(await meet(unread), '');
    assert.equal(checks()[0]?.ok, false);
    assert.equal(await meet(other), '');
    assert.equal(await meet(rolling), '');
    assert.equal(checks()[0]?.ok, true);
    assert.equal(await meet(oldCrd), '');
    assert.equal(checks()[0]?.ok, false);
  });

  it('accepts a new confirmation after ask', async () => {
    const { state, start } = installation();
    await start('confirmed');
    state.objection = other;
    assert.equal(await start('ask'), other);
    assert.equal(await start('confirmed'), '');
  });

  for (const way of ['confirmed', 'pools'] as const)
    it(`cannot be confirmed against a refusal (${way})`, async () => {
      const { state, writes, start, meet } = installation();
      state.refusal = 'impossible';
      assert.equal(await start(way), 'impossible');
      assert.deepEqual(writes, []);
      state.refusal = '';
      assert.equal(await meet(''), 'restart: writes');
    });

  for (const data of [{ log: '{"marks":{}}' }, { enforces: 'true' }])
    it(`goes on after a release that recorded ${JSON.stringify(data)}`, async () => {
      const { state, start, meet } = installation();
      Object.assign(state.data, data);
      state.objection = other;
      assert.equal(await start(), '');
      state.data['log'] = '{"checkpoints":{}}';
      assert.equal(await start(), '');
      assert.equal(await meet('a third'), 'restart: a third');
    });

  it('counts neither writes of BGP objects alone, nor those before shadow mode', async () => {
    const { state, start } = installation();
    state.objection = other;
    state.data['log'] = '{"checkpoints":{}}';
    assert.equal(await start(), other);
    state.data['log'] = '{"marks":{}}';
    await start('ask', 'shadow');
    assert.equal(await start(), other);
  });

  it('needs a confirmation again after shadow mode or pools', async () => {
    for (const [way, mode] of [
      ['ask', 'shadow'],
      ['pools', 'enforce'],
    ] as const) {
      const { state, start } = installation();
      await start();
      await start(way, mode);
      state.objection = other;
      assert.equal(await start(), other);
    }
  });
});
