/** What the first release accepted is accepted, and means what it did. */
import assert from 'node:assert/strict';
import { openLog } from '../../adapters/nats/connect.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { oldFields, oldMetrics, rehearsalKeys, withOldFields } from '../../adapters/old-names.ts';
import { main } from '../../cli/main.ts';
import { parseScript } from '../../cli/rehearse/parse.ts';
import { fallbackOf, readingCluster } from '../../cli/shared/connection.ts';
import { deprecationsOf, readConfig } from '../../runtime/config/config.ts';
import { readProbeSettings } from '../../runtime/config/probe-file.ts';
import { forever } from '../adapters/nats-words.ts';
import { allRun } from '../cli/process.ts';
import { synced } from '../cli/scene.ts';
import { screenAt } from '../cli/stage.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { textIn } from './surface.ts';

describe('a count of failed probes', () => {
  const usual = {
    deadlineMs: 1_000,
    intervalMs: 1_000,
    graceMs: 10_000,
    recoveries: 1,
    isolationShare: 50,
  };

  for (const [given, graceMs] of [
    [{ failures: 4 }, 8_500],
    [{ failures: 1 }, 0],
    [{ failures: 6, interval: 3, timeout: 2 }, 9_500],
    [{ failures: 100, interval: 3600 }, 3_600_000],
    [{ failures: 4, grace: 2 }, 2_000],
  ] as const)
    it(`becomes a grace time, with a warning: ${JSON.stringify(given)}`, () => {
      const env = Object.fromEntries(
        Object.entries(given).map(([key, value]) => [
          `SLUICE_PROBE_${key.toUpperCase()}`,
          String(value),
        ]),
      );
      const config = readConfig(env);
      const warnings = [...deprecationsOf(env, config)];
      const file = readProbeSettings(
        JSON.stringify(given),
        usual,
        (one) => void warnings.push(one),
      );
      assert.deepEqual([config.probeGraceMs, file.graceMs], [graceMs, graceMs]);
      assert.equal(warnings.filter((one) => one.endsWith(` ${graceMs / 1000} s`)).length, 2);
    });

  it('has its old limits', () => {
    assert.throws(() => readConfig({ SLUICE_PROBE_FAILURES: '0' }), /allowed: 1 to 100/);
    assert.throws(() => readProbeSettings('failures: 101', usual), /must be 1 to 100/);
  });
});

describe('an old name', () => {
  it('is a key of a rehearsal', () => {
    const { settings, steps } = parseScript(
      [
        'settings: {failures: 3, interval: 2s, platform: AWS}',
        'cloud: {grips: {a: busy}}',
        'expect: {said: placed, claims: {10.0.0.1: none}}',
      ].join('\n---\n'),
    );
    assert.deepEqual([settings.graceMs, settings.hostPort], [3_000, 0]);
    assert.match(JSON.stringify(steps), /releaseFails.*"of":"tail".*"of":"cloudPrivateIPConfig"/);
    assert.throws(() => parseScript('cloud: {said: x}'), /has no "said"/);
  });

  it('has the value of the new one, and is not added to labels or other kinds', () => {
    const labels = { summary: 'x' };
    const event = { kind: 'BgpConfigObserved', config: { labels } };
    assert.deepEqual(withOldFields('tail', { summary: 'a', event }), {
      summary: 'a',
      said: 'a',
      event,
    });
    const planned = (one: object): object => ({ routing: { objects: [{ differing: [one] }] } });
    const today = { desired: 1, observed: 2 };
    assert.deepEqual(
      withOldFields('plan', planned(today)),
      planned({ ...today, wanted: 1, seen: 2 }),
    );
  });

  it('is in the manual', () => {
    const manual = textIn(repository, 'docs/reference/compatibility.md');
    const all = [oldMetrics, ...Object.values(oldFields)].flatMap((table) => Object.values(table));
    assert.deepEqual(
      [...all, ...rehearsalKeys.keys()].filter((old) => !manual.includes(`${old}\``)),
      [],
    );
  });
});

describe('a command, in a cluster without a Helm release', function () {
  this.timeout(120_000);
  let plane: ControlPlane;
  let log: NatsLog;

  before(async () => {
    plane = await startControlPlane();
    log = await openLog({ servers: [plane.natsUrl], name: 'test' });
    await allRun(log);
    await log.append('watcher', [{ event: synced(), causes: [], summary: 'synced' }], 0, forever);
  });
  after(async () => {
    await log?.close();
    await plane?.stop();
  });

  async function run(command: string): Promise<string> {
    const screen = screenAt(Date.now(), { env: { NATS_URL: plane.natsUrl } });
    const code = await main([command, '--kubeconfig', plane.kubeconfig], screen);
    return `${screen.text()}exit ${code}`;
  }

  it('verifies the log of NATS_URL against the objects of --kubeconfig', async () => {
    assert.match(
      await run('verify'),
      /^WARNING +reading nats:.*as they are in the cluster.*exit 0$/s,
    );
  });

  it('does not take NATS_URL where the cluster is named for its log', async () => {
    assert.match(await run('status'), /no release of Sluice.*exit 69$/s);
    assert.equal(await fallbackOf(readingCluster({ context: 'a' }), {}, plane.natsUrl), undefined);
  });

  it('takes the local server if nothing is named', async () => {
    assert.equal(await fallbackOf({}, {}, plane.natsUrl), plane.natsUrl);
  });
});
