/** What the commands, the metrics and the log say of the webhook of pools. */
import assert from 'node:assert/strict';
import { Snapshot } from '../../analysis/snapshot.ts';
import { needlessWebhook, webhookFindings } from '../../cli/check/webhook.ts';
import { status } from '../../cli/status/status.ts';
import { must } from '../../core/assert.ts';
import { infrastructurePath, webhookPath } from '../../services/publisher/report/refusals.ts';
import { webhookMetrics } from '../../services/publisher/way/webhook.ts';
import { answer } from '../services/publisher/harness.ts';
import { createInPool, poolsWorld, useWebhook } from '../worlds/pools.ts';
import { begin, keepStatus, pausedUntil } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

describe('the webhook of pools', () => {
  let world: World;
  beforeEach(async () => void (world = await poolsWorld('webhook')));
  afterEach(() => world.end());

  /** The exit code, and the reasons. */
  async function statusNow() {
    const screen = screenAt(world.nowMs);
    const ask = { output: 'json', watch: false, headers: true, settings, place: 'here' } as const;
    const code = await status(logOf(world.events), ask, screen);
    const { builtInProblems = [] } = JSON.parse(screen.text());
    return [code, ...builtInProblems.map(({ reason }: { reason: string }) => reason)];
  }

  const checked = (isProbed = true) =>
    webhookFindings(new Snapshot(settings, world.events), isProbed, world.nowMs)
      .map(({ state, detail }) => `${state}: ${detail}`)
      .join();

  const metric = (suffix: string) =>
    webhookMetrics(must(world.publisher.state, 'the publisher')).find(({ name }) =>
      name.endsWith(suffix),
    )?.value;

  const reports = () => world.events.filter(({ event }) => event.kind === 'WayReported').length;

  it('is fine only while a publisher probes it', async () => {
    assert.deepEqual([await statusNow(), metric('_up')], [[0], 1]);
    assert.match(checked(), /^ok: answers/);
    assert.match(checked(false), /^unknown/);
  });

  it('is reported with an unmarked EgressIP while it is down, and pauses nothing', async () => {
    createInPool(world, ['10.0.1.2']);
    world.builtIn.webhook = 'down';
    await world.advance(21_000);
    assert.deepEqual(await statusNow(), [1, 'WebhookDown', 'MissingMark']);
    assert.match(checked(), /^problem: .*connection refused/);
    assert.deepEqual([metric('_up'), metric('_egressips'), pausedUntil(world)], [0, 1, '']);
    world.builtIn.webhook = 'up';
    await world.advance(11_000);
    assert.deepEqual([await statusNow(), metric('_egressips')], [[0], 0]);
  });

  it('causes no event for a restart or one failed probe, and one for an outage', async () => {
    const before = reports();
    await begin(world);
    for (const state of ['down', 'up', 'down', 'down', 'hanging'] as const) {
      world.builtIn.webhook = state;
      await world.advance(10_000);
    }
    assert.equal(reports(), before + 1);
  });

  it('counts as down if the API server accepts the probe without it', async () => {
    world.cluster.fault = ({ path }) =>
      path.includes('dryRun') ? answer(200, {}) : world.answers.get(path);
    await world.advance(21_000);
    assert.match(checked(), /^problem: .*did not call it/);
  });

  it('warns of a certificate that ends soon', async () => {
    useWebhook(world, { validDays: 13 });
    await world.advance(11_000);
    assert.deepEqual(await statusNow(), [0, 'WebhookExpires']);
    assert.equal(
      metric('pools_webhook_expiry_seconds'),
      (world.nowMs - 11_000) / 1000 + 13 * 86_400,
    );
    assert.match(checked(), /^warning: the certificate/);
  });

  it('is no evidence if it fails open, or with a hosted control plane', async () => {
    useWebhook(world, { failurePolicy: 'Ignore' });
    await world.advance(11_000);
    assert.equal(pausedUntil(world), 'repair');
    useWebhook(world);
    const hosted = { status: { controlPlaneTopology: 'External' } };
    world.answers.set(infrastructurePath, answer(200, hosted));
    await world.advance(11_000);
    assert.equal(pausedUntil(world), 'repair');
  });

  it('gives way to the policy, which needs no right to read it', async () => {
    assert.deepEqual(needlessWebhook(world.answers), []);
    const resources = [{ name: 'mutatingadmissionpolicies' }];
    world.answers.set('/apis/admissionregistration.k8s.io/v1', answer(200, { resources }));
    assert.equal(needlessWebhook(world.answers)[0]?.state, 'warning');
    keepStatus(world, true);
    world.answers.set(webhookPath, answer(403));
    await world.advance(11_000);
    assert.deepEqual([pausedUntil(world), checked(), metric('_up')], ['', '', undefined]);
  });
});
