/** No address leaves its pool, and the cluster manager starts, whichever part of Sluice is down. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import {
  claimObject,
  claimsIn,
  rangeObject,
  ranges,
  untilClaim,
} from '../../dev/cluster/claim-objects.ts';
import { egressIPs, markKey } from '../../dev/cluster/objects.ts';
import { WEBHOOK_CONFIGURATION } from '../../dev/controlplane/pools-webhook.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { Site as Commands } from '../chart/site.ts';
import { assertHandsBack, editAll } from '../servers/cluster/beside-pools-steps.ts';
import { assertFailover, assertNoMove, assertNoWrite } from '../servers/cluster/beside-steps.ts';
import { blockStart, failedPatches, nodes, untilServed } from './pools-site.ts';
import {
  DMZ,
  describeCases,
  describePools,
  failOver,
  itFailsOverWhile,
  PUBLIC,
  site,
  webhook,
} from './pools-suite.ts';

/** This is longer than the time between two of the publisher's probes of the webhook. */
const REST_MS: number = 12_000;

describePools(() => {
  for (const [title, tests] of Object.entries({
    'in the stories of the guide': stories,
    'with a webhook that fails': outages,
    'with a manager that starts': starts,
    'with an EgressIP that has no mark': unmarked,
    'with a backup or a claim': otherOrigins,
  }))
    describeCases(title, tests);

  describe('at the end', () => {
    it('writes nothing at rest', async () => {
      // A new process has no failed write to repeat.
      await site.manager.restart();
      await site.untilAtRest();
      const { length } = site.writes;
      await sleep(REST_MS);
      assert.deepEqual(site.writes.slice(length), []);
    });

    it('hands back, and leaves a platform that needs no webhook', async () => {
      await assertHandsBack(site);
      await webhook.kill();
      assert.equal((await site.api.call('GET', WEBHOOK_CONFIGURATION)).status, 404);
      await site.request('after', ['10.0.2.2']);
      const host = site.nodeOf('public', PUBLIC);
      await site.setReady(host, false);
      await site.untilPlaced(host);
    });
  });
});

async function setReady(names: readonly string[], isReady: boolean): Promise<void> {
  for (const name of names) await site.setReady(name, isReady);
}

async function assertUnassignedWithout(name: string, pool: readonly string[]): Promise<void> {
  await setReady(pool, false);
  await site.untilAssigned(name, '');
  await site.untilAtRest();
  assert.equal(site.assignments(name), '');
  await setReady(pool, true);
}

async function remove(...names: readonly string[]): Promise<void> {
  for (const name of names) await site.api.delete(`${egressIPs}/${name}`);
  await site.until('they are gone', () => !names.some((name) => site.egressIPs.objects.has(name)));
}

function stories(): void {
  it('keeps an address in one zone', async () => {
    const host = site.nodeOf('public', PUBLIC);
    await assertFailover(site, host);
    site.port(host).revive();
    await assertUnassignedWithout('public', ['w3', 'w4']);
  });

  it('gives each tenant its own nodes', async () => {
    await site.request('shop', ['10.0.1.2'], 'egress-pool=shop');
    await site.request('bank', ['10.0.1.3', '10.0.1.4'], 'egress-pool=bank');
    await site.untilAssigned('shop', /on w[12]$/);
    await site.untilAssigned('bank', /on w[34], .* on w[34]$/);
  });

  it('moves an address once for maintenance', async () => {
    const { length } = site.moves;
    const from = site.nodeOf('shop', '10.0.1.2');
    const annotations = { [EGRESS_NODE_SELECTOR]: 'maintenance=done' };
    await site.api.patch(`${egressIPs}/shop`, { metadata: { annotations } });
    await site.untilAssigned('shop', '10.0.1.2 on w4');
    await site.untilAtRest();
    assert.deepEqual(site.moves.slice(length), [{ address: '10.0.1.2', from, to: 'w4' }]);
  });

  it('pins an address to a machine', async () => {
    await site.request('pinned', ['10.0.1.5'], 'kubernetes.io/hostname=w2');
    await site.untilAssigned('pinned', '10.0.1.5 on w2');
    await assertUnassignedWithout('pinned', ['w2']);
  });
}

async function untilAnswer(command: string, text: RegExp, exitCode: number): Promise<void> {
  let last = '';
  const waiting = { everyMs: 3_000, detail: () => last };
  await eventually(`sluice ${command} says ${text}, with ${exitCode}`, waiting, async () => {
    const { status, out } = await new Commands(site.chart, site.programs).sluice(command);
    last = out;
    return text.test(out) && status === exitCode;
  });
}

function outages(): void {
  itFailsOverWhile('has the wrong authority', () => webhook.giveWrongCa());
  itFailsOverWhile('hangs', () => webhook.hang());

  it('fails over while one replica hangs', async () => {
    webhook.replicas[0]?.child.freeze();
    await failOver();
  });

  it('fails over, and starts no loop of writes, while the webhook is slow', async () => {
    webhook.slow(150);
    await failOver();
    await editAll(site, 'slow');
    await assertNoWrite(site);
  });

  it('reports a dead webhook in status and check, until it is back', async () => {
    await webhook.kill();
    await untilAnswer('status', /the webhook of pools fails/, 1);
    await untilAnswer('check', /PROBLEM .*the webhook of pools fails/, 1);
    await webhook.restore();
    await untilAnswer('status', /Placed/, 0);
  });
}

function starts(): void {
  it('starts while all of Sluice is down, also without a Ready node', async () => {
    await assertNoMove(site, async () => {
      await Promise.all([site.stopSluice(), webhook.kill()]);
      await site.manager.restart();
      await setReady(Object.keys(nodes), false);
      await site.manager.restart();
      await setReady(Object.keys(nodes), true);
      await site.restartSluice();
    });
  });

  it('starts beside incomplete EgressIPs and a failing webhook, and does not loop', async () => {
    await site.request('partly', ['10.0.4.1', '10.0.4.2'], 'maintenance=done');
    await site.request('nowhere', ['10.0.4.3'], 'network-zone=none');
    await site.untilAssigned('partly', /^10.0.4.\d on w4$/);
    await site.untilAssigned('nowhere', '');
    await site.manager.stop();
    webhook.hang();
    await assertNoMove(site, () => site.manager.restart());
    // By rule 16, it has waited once for each labelled node, and once more.
    for (const name of ['partly', 'nowhere'])
      assert.ok(failedPatches(site, name).length >= 3, name);
    await webhook.kill();
    await assertNoMove(site, () => site.manager.restart());
    await remove('partly', 'nowhere');
  });
}

function unmarked(): void {
  it('18: gets a mark although the manager has no usable node', async () => {
    await setReady(['w1', 'outside'], false);
    await site.request('unlabelled', ['10.0.5.1'], DMZ);
    await site.untilAssigned('unlabelled', /on w[34]$/);
    await setReady(['w1', 'outside'], true);
  });

  it('16: ends the manager after a minute of that, while addresses still fail over', async () => {
    const beganMs = performance.now();
    await blockStart(site, 'ending', '10.0.5.6');
    await failOver();
    await eventually('it exits', () => !site.manager.isRunning);
    assert.ok(performance.now() - beganMs >= 59_000);
    await webhook.restore();
    await site.manager.restart();
  });
}

function otherOrigins(): void {
  it('restores EgressIPs without their marks and statuses, with or without a manager', async () => {
    for (const isDown of [false, true]) {
      const { items } = await site.api.get(`${egressIPs}?fieldSelector=metadata.name!=old`);
      if (isDown) await site.manager.stop();
      for (const { apiVersion, kind, metadata, spec, status } of items) {
        const { name, annotations } = metadata;
        await remove(name);
        delete annotations[markKey];
        const restored = { apiVersion, kind, metadata: { name, annotations }, spec };
        const { body } = await site.api.call('POST', egressIPs, { ...restored, status });
        assert.match(body.message, /Leave it out of your manifest/);
        await site.post(egressIPs, restored);
      }
      if (isDown) await site.manager.restart();
      await untilServed(site);
    }
  });

  it('serves a claim in the pool of its range when a dead webhook returns', async () => {
    const egressNodeSelector = { matchLabels: { 'network-zone': 'dmz' } };
    await site.post(ranges, rangeObject('dmz', ['10.0.6.16/28'], { egressNodeSelector }));
    await webhook.kill();
    const podSelector = { matchLabels: { egress: 'claimed' } };
    const claim = claimObject('default', 'web', { range: 'dmz', podSelector });
    await site.post(claimsIn('default'), claim);
    await untilClaim(site.api, claim, 'WriteFailed');
    await webhook.restore();
    const [address] = await untilClaim(site.api, claim);
    await site.untilAssigned('claim.default.web', new RegExp(`^${address} on w[34]$`));
  });
}
