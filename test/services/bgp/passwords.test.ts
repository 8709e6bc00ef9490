/** The name of a Secret goes from an annotation to each neighbor, one router at a time. */
import assert from 'node:assert/strict';
import { redact } from '../../../cli/support-bundle/redact.ts';
import { BGP_MANAGER, MANAGED_BY, PASSWORD_SECRET } from '../../../core/annotations.ts';
import { differingField } from '../../../core/events/apis.ts';
import { editOf } from '../../../core/rollout.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import { configSpecProblem } from '../../../services/bgp/state/spec.ts';
import { areIncompatible } from '../../../core/routing/frr-merge.ts';
import { cloudConfigurationOf } from '../../../services/watcher/objects/project-beta.ts';
import { configOf } from '../../../services/watcher/objects/project-bgp.ts';
import { BgpBench } from './bench.ts';
import { givenAws, givenConfig, zone } from './givens.ts';
import { APPLIED, edit, MINUTE, routed, silence, zonesWith } from './routed.ts';

const annotated = (value: string) => ({
  metadata: {
    name: 'cluster',
    uid: 'uid',
    resourceVersion: '1',
    annotations: { [PASSWORD_SECRET]: value },
  },
});

const zoneA = zone('a', '10.0.1.47');

function specWith(passwordSecret: object | undefined): string {
  const neighbors = [{ address: '10.0.1.47', asn: 64_512, disableMP: true, passwordSecret }];
  const nodeSelector = { matchLabels: { bgp_router: 'true', ...zoneA.nodeSelector } };
  return JSON.stringify({ bgp: { routers: [{ asn: 65_001, neighbors }] }, nodeSelector });
}

describe('the Secret of a BGP password', () => {
  it('is named in both APIs, and in a support bundle', () => {
    const object = annotated('bgp-1');
    for (const read of [configOf, cloudConfigurationOf])
      assert.equal(read(object).passwordSecret, 'bgp-1');
    assert.deepEqual(redact(object), object);
  });

  it('needs a valid name, and another value is repeated nowhere', () => {
    for (const value of ['Open Sesame', 'frr/bgp', 'x'.repeat(254)]) {
      const { passwordSecret = '' } = configOf(annotated(value));
      assert.match(configSpecProblem(givenConfig({ passwordSecret })) ?? '', /name of a Secret/);
      assert.ok(!JSON.stringify([passwordSecret, redact(annotated(value))]).includes(value));
    }
  });

  it('is refused in a cloud', () => {
    const config = givenConfig({ zones: [], aws: givenAws, passwordSecret: 'bgp-1' });
    assert.match(configSpecProblem(config) ?? '', /in a cloud get no password/);
  });

  it('tells configs, edits and sessions apart, but an empty reference does not', () => {
    const config = givenConfig({ passwordSecret: 'bgp-1' });
    assert.match(differingField(config, givenConfig()) ?? '', /password-secret/);
    assert.notEqual(editOf(config), editOf(givenConfig()));
    assert.ok(areIncompatible(specWith({ name: 'bgp-1' }), specWith(undefined)));
    assert.ok(!areIncompatible(specWith({}), specWith(undefined)));
  });

  it('reaches one of eight routers at a time', async () => {
    const cluster = await routed('a');
    for (const letter of 'bcdefgh') cluster.addNode(`worker-${letter}`, 'a');
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    await edit(cluster, { passwordSecret: 'bgp-1' });
    for (let step = 0; step < 40; step++) {
      assert.ok(hostsInTurn(cluster.state).size <= 1);
      await cluster.pass(MINUTE / 2);
    }
    assert.deepEqual(
      [cluster.condition(APPLIED), zonesWith(cluster, 'bgp-1')],
      ['True Applied', 'a'],
    );
  });

  it('is named by a stop, which ends when the neighbor has the password', async () => {
    const cluster = await routed('ab');
    await edit(cluster, { passwordSecret: 'bgp-1' });
    silence(cluster, 0);
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    assert.match(
      cluster.message(APPLIED),
      /FRRNodeState worker-a.*neighbors of worker-a.*Secret openshift-frr-k8s\/bgp-1/,
    );
    assert.equal(zonesWith(cluster, 'bgp-1'), 'a');
    cluster.silentPeers.clear();
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    assert.equal(zonesWith(cluster, 'bgp-1'), 'ab');
  });

  for (const passwordSecret of ['theirs', ''])
    it(`stays in an adopted object until the annotation says "${passwordSecret}"`, async () => {
      const cluster = BgpBench.withNodes('a');
      const spec = specWith({ name: 'theirs', namespace: 'openshift-frr-k8s' });
      cluster.put('FRRConfiguration', 'cudn-bgp-1', {
        labels: { [MANAGED_BY]: BGP_MANAGER },
        spec,
      });
      const isUntouched = (): boolean =>
        JSON.stringify(cluster.spec('FRRConfiguration', 'cudn-bgp-1')).includes('theirs') &&
        !cluster.log.some(({ event }) => event.kind === 'SessionDeleted');
      await cluster.config(givenConfig({ zones: [zoneA] })).rest();
      await cluster.pass(15 * MINUTE);
      assert.match(cluster.message(APPLIED), /use the Secret theirs; set the annotation/);
      assert.ok(isUntouched());
      await edit(cluster, { passwordSecret });
      await cluster.pass(5 * MINUTE);
      assert.equal(cluster.condition(APPLIED), 'True Applied');
      assert.equal(isUntouched(), passwordSecret !== '');
    });
});
