/** An admission rule on the settings of sessions takes no router out of service. */
import assert from 'node:assert/strict';
import { MANAGED_BY } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { CONFIGS, FRR_CONFIGURATIONS } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import { type Edit, openSite, type Site } from './other-writers/site.ts';

const ownIn = (site: Site) =>
  site.list(FRR_CONFIGURATIONS).filter(({ metadata }) => property(metadata, 'labels', MANAGED_BY));

const setting =
  (fields: object): Edit =>
  ({ spec }) => {
    for (const neighbor of spec.bgp.routers[0].neighbors ?? []) Object.assign(neighbor, fields);
  };

const conditionIn = (site: Site, type: string) =>
  conditionsOf(site.list(CONFIGS)[0]?.['status']).find((one) => one.type === type);

const sessionsOf = ({ simulation }: Site): number =>
  simulation.external?.frr.established.length ?? 0;

/** The FRRConfigurations that have ever had the label of a turn. */
const withTurns = ({ simulation }: Site): readonly string[] =>
  simulation.server.history
    .filter(({ object }) => JSON.stringify(object.metadata).includes('turn.sluice.dev/'))
    .map(({ object }) => object.metadata.name);

/** The rule applies to each object at its next write, and OVN-Kubernetes copies the result. */
async function besideRule(fields: object): Promise<Site> {
  const site = await openSite('routed');
  site.addPolicy(FRR_CONFIGURATIONS, setting(fields));
  for (const { metadata } of ownIn(site)) site.edit(FRR_CONFIGURATIONS, metadata.name, () => {});
  await site.run(200_000);
  return site;
}

describe('a rule that changes the settings of sessions', () => {
  const rules = { holdTime: { holdTime: '12s', keepaliveTime: '4s' }, port: { port: 1179 } };

  for (const [field, fields] of Object.entries(rules))
    it(`begins no rollout for ${field}, and the condition names that field`, async () => {
      const site = await besideRule(fields);
      const { server, log } = site.simulation;
      const [version, events] = [server.version, log.appends.length];
      await site.run(300_000);
      assert.deepEqual(withTurns(site), []);
      const { status, message = '' } = conditionIn(site, 'FRRConfigurationApplied') ?? {};
      assert.equal(status, 'False');
      assert.match(message, new RegExp(`did not store .*neighbors\\[0\\]\\.${field}`));
      const written = server.history.filter((one) => one.version > version);
      assert.deepEqual(
        written.filter(({ collection }) => collection === FRR_CONFIGURATIONS),
        [],
      );
      assert.ok(log.appends.length - events < 10, `${log.appends.length - events} events`);
    });

  it('is undone router by router when the rule has gone', async () => {
    const sessions = sessionsOf(await openSite('routed'));
    const site = await besideRule(rules.holdTime);
    assert.equal(sessionsOf(site), sessions);
    site.removePolicy();
    await site.run(20 * 60_000);
    assert.doesNotMatch(JSON.stringify(ownIn(site)), /"12s"|cudn-bgp-next/);
    assert.equal(conditionIn(site, 'Ready')?.status, 'True');
    assert.equal(sessionsOf(site), sessions);
  });
});
