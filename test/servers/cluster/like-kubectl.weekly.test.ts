/** On a real API server, files and kubeconfigs mean to Sluice what they mean to kubectl. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import type { AddressChange } from '../../../analysis/plan.ts';
import { liveReader } from '../../../cli/plan/live.ts';
import { plan } from '../../../cli/plan/plan.ts';
import { Failure } from '../../../cli/shared/failure.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import { egressIPs } from '../../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { finish, start } from '../../cli/process.ts';
import { screenAt } from '../../cli/stage.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { randomEdits } from './random-edits.ts';

const SEED = Number(process.env['SEED'] || 1);
const ROUNDS = Number(process.env['EDITS'] || 24);

describe('like kubectl', function () {
  this.timeout(TIMEOUT_MS + ROUNDS * 10_000);
  const { signal } = new AbortController();
  let system: System;
  let log: NatsLog;
  let kubectl: string;
  before(async () => {
    kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    system = await openSystem();
    log = await openLog({ servers: [system.plane.natsUrl], name: 'test' });
  });
  after(async () => {
    await log?.close();
    await system?.stop();
  });

  /** Resolves to its complaint, or to '' if it succeeds. */
  function apply(path: string): Promise<string> {
    const { kubeconfig: file, folder } = system.plane;
    const args = ['--kubeconfig', file, '--cache-dir', join(folder, 'cache'), 'apply', '-f', path];
    return new Promise((resolve) =>
      execFile(kubectl, args, (error) => resolve(error?.message ?? '')),
    );
  }

  /** Undefined if the file is refused. */
  async function predicted(
    path: string,
  ): Promise<{ code: number; addresses: AddressChange[] } | undefined> {
    const screen = screenAt(Date.now());
    const readLive = liveReader({ kubeconfig: system.plane.kubeconfig }, signal);
    const ask = { lose: [], label: [], unlabel: [], delete: [], files: [path], readLive };
    try {
      const settings = { excluded: undefined };
      const code = await plan(
        log,
        { ...ask, output: 'json', settings },
        { ...screen, err: () => {} },
      );
      return { code, addresses: JSON.parse(screen.text()).addresses };
    } catch (error) {
      if (error instanceof Failure && error.exitCode === 64) return undefined;
      throw error;
    }
  }

  /** `web 10.0.1.100` → its node. */
  async function placements(): Promise<Map<string, string>> {
    const { body } = await system.api.call('GET', egressIPs);
    const entries = listOf(property(body, 'items')).flatMap((one) =>
      listOf(property(one, 'status', 'items')).map((item): [string, string] => [
        `${textOf(property(one, 'metadata', 'name'))} ${textOf(property(item, 'egressIP'))}`,
        textOf(property(item, 'node')),
      ]),
    );
    return new Map(entries);
  }

  it('plan -f predicts what apply causes, for random edits in random spellings', async () => {
    const seen = { refused: 0, changed: 0, unsafe: 0 };
    let before = new Map<string, string>();
    for (const [round, edit] of randomEdits(SEED, ROUNDS).entries()) {
      const folder = join(system.plane.folder, `round-${round}`);
      mkdirSync(folder);
      writeFileSync(join(folder, edit.name), edit.bytes);
      const path = edit.asFolder ? folder : join(folder, edit.name);
      const prediction = await predicted(path);
      const complaint = await apply(path);
      const story = [
        `SEED=${SEED}, round ${round}`,
        edit.text,
        complaint,
        JSON.stringify(prediction),
      ].join('\n');
      assert.equal(prediction === undefined, complaint !== '', story);
      const expected = new Map(before);
      for (const { egressIP, address, to } of prediction?.addresses ?? [])
        if (to === '') expected.delete(`${egressIP} ${address}`);
        else expected.set(`${egressIP} ${address}`, to);
      const isThere = async (): Promise<boolean> => isDeepStrictEqual(await placements(), expected);
      await eventually('the plan comes true', { detail: () => story }, isThere);
      // The next plan reads the log, which follows the cluster.
      await system.untilIdle();
      const after = await placements();
      assert.deepEqual(after, expected, story);
      const owners = (all: Map<string, string>): Set<string> =>
        new Set([...all.keys()].map((key) => key.split(' ')[0] ?? ''));
      if (!owners(before).isSubsetOf(owners(after))) assert.equal(prediction?.code, 2, story);
      seen.refused += Number(prediction === undefined);
      seen.changed += Number((prediction?.addresses.length ?? 0) > 0);
      seen.unsafe += Number(prediction?.code === 2);
      before = after;
    }
    assert.ok(
      Object.values(seen).every((rounds) => rounds > 0),
      JSON.stringify(seen),
    );
  });

  function written(cluster: object, user: object): string {
    const { folder, server, token, ca } = system.plane;
    const authority = { 'certificate-authority-data': Buffer.from(ca).toString('base64') };
    const config = {
      'current-context': 'lab',
      contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'lab' } }],
      clusters: [{ name: 'lab', cluster: { server, ...authority, ...cluster } }],
      users: [{ name: 'lab', user: { token, ...user } }],
    };
    writeFileSync(join(folder, 'other-kubeconfig'), JSON.stringify(config));
    return join(folder, 'other-kubeconfig');
  }

  it('acts as the user, uid, groups and extras that the kubeconfig names', async () => {
    const extra = { 'example.com/reason': ['ticket 7', 'night'] };
    const user = { as: 'viewer', 'as-uid': '7', 'as-groups': ['a', 'b'], 'as-user-extra': extra };
    const KUBECONFIG = written({}, user);
    const cluster = openCluster(await kubeconfig(KUBECONFIG));
    const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
    const answer = await cluster.request(
      { method: 'POST', path, contentType: 'application/json', body: {} },
      signal,
    );
    await cluster.close();
    const groups = ['a', 'b', 'system:authenticated'];
    assert.deepEqual(property(answer.body, 'status', 'userInfo'), {
      username: 'viewer',
      uid: '7',
      groups,
      extra,
    });
    const { code, err } = await finish(
      start(['drain', 'node-1'], { KUBECONFIG, NATS_URL: system.plane.natsUrl }),
    );
    assert.notEqual(code, 0);
    assert.match(err, /forbidden: User "viewer"/);
  });

  it('fails the check when the login is refused', async () => {
    const KUBECONFIG = written({}, { token: 'expired' });
    const { code, out, err } = await finish(start(['check'], { KUBECONFIG }));
    assert.deepEqual([code, out], [69, '']);
    assert.match(err, /refused your login/);
  });
});
