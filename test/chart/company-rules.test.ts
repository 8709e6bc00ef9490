/** Beside a company's admission rules, an address fails over in each way, and a claim works. */
import assert from 'node:assert/strict';
import { DRAIN } from '../../core/annotations.ts';
import { restoreAnnotations } from '../../core/events/claims.ts';
import { claimObject, rangeObject, untilClaim } from '../../dev/cluster/claim-objects.ts';
import { assignable, egressIPs, nodeObject, nodes, readiness } from '../../dev/cluster/objects.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { mutatingPolicyVersion, untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { steps } from '../hooks.ts';
import { addOwner, EDITOR, OWNER, requireOwner, stampEditor } from './company-rules.ts';
import { openSite, type Site } from './site.ts';

const WEB = `${egressIPs}/web`;
const waiting = { everyMs: 100 } as const;

describe("beside a company's admission rules", function () {
  steps();
  let site: Site;
  let folder = '';
  let version = '';
  let claims = 0;

  before(async () => {
    folder = temporaryFolder();
    site = await openSite(folder, { platform: 'all' });
    version = await mutatingPolicyVersion(site.api);
    await site.api.apply(nodeObject('worker-2', 2, { labels: { [assignable]: '' } }));
    await site.api.apply(rangeObject('dmz', ['10.0.8.1-10.0.8.30'], { maxPerNamespace: 20 }));
    await site.startBuiltIn();
  });

  after(async () => {
    await site?.stop();
    removeFolder(folder);
  });

  const nodeOfWeb = async (): Promise<string> => (await site.api.get(WEB)).status.items[0]?.node;

  /** The EgressIP is older than the rules, so it lacks what they add. */
  async function beside(rules: readonly ApiObject[], work: () => Promise<void>): Promise<void> {
    const { api } = site;
    const metadata = { labels: { [OWNER]: null }, annotations: { [EDITOR]: null } };
    await api.patch(WEB, { metadata });
    for (const rule of rules) await api.apply(rule);
    await untilPoliciesApply(api);
    await work();
    for (const rule of rules) await api.delete(pathOf(rule));
    await untilPoliciesApply(api);
  }

  /** In assist, only a drain needs a write of Sluice while nothing is probed. */
  async function failOver(way: string): Promise<void> {
    const lost = await nodeOfWeb();
    const setWorking = (isWorking: boolean): Promise<unknown> =>
      way === 'assist'
        ? site.api.patch(`${nodes}/${lost}`, {
            metadata: { annotations: { [DRAIN]: isWorking ? null : 'true' } },
          })
        : site.api.patch(`${nodes}/${lost}/status`, { status: readiness(isWorking) });
    await setWorking(false);
    await eventually(`the address leaves ${lost}`, waiting, async () => {
      return ![lost, '', undefined].includes(await nodeOfWeb());
    });
    await setWorking(true);
    await eventually(`${lost} is an egress node`, waiting, async () => {
      return assignable in ((await site.api.get(`${nodes}/${lost}`)).metadata.labels ?? {});
    });
  }

  async function claim(): Promise<void> {
    const object = claimObject('default', `web-${++claims}`, {
      range: 'dmz',
      podSelector: { matchLabels: { egress: `web-${claims}` } },
    });
    await site.api.apply(object);
    assert.equal((await untilClaim(site.api, object)).length, 1);
    await eventually('the claim has its key for a restore', waiting, async () => {
      return restoreAnnotations.key in (await site.api.get(pathOf(object))).metadata.annotations;
    });
  }

  async function assertStatusFine(): Promise<void> {
    await site.untilAnswer('status', /N\+1 ok/);
  }

  function inWay(way: string): void {
    it(`${way} is installed`, async () => {
      if (way === 'takeover') await site.stopBuiltIn();
      if (way === 'pools') await site.startBuiltIn();
      await site.upgrade({ way, 'claims.enabled': true, 'bgp.enabled': way === 'bgp-only' });
      await site.assign();
    });

    for (const [what, rules] of Object.entries({
      'adds an owner, which another one requires': () => [...addOwner(version), ...requireOwner()],
      'records the last editor': () => stampEditor(version, way === 'assist' ? [] : ['nodes']),
    }))
      it(`${way} fails over and serves a claim where a rule ${what}`, () =>
        beside(rules(), async () => {
          await failOver(way);
          await claim();
        }));
  }

  inWay('bgp-only');
  inWay('assist');

  it('status and check fail in assist while all nodes work, if a rule changes Nodes', async () => {
    const { plane, components } = site.installed;
    const restartPublisher = () => components.get('publisher')?.child.restart();
    await assertStatusFine();
    plane.expectRefusal(/sluice-publisher patch \S+\/nodes\/\S+dryRun=All/);
    await beside(stampEditor(version, ['nodes']), async () => {
      await restartPublisher();
      await site.untilAnswer('status', /N\+1 not met: the API server would not store a failover/);
      for (const command of ['status', 'check']) {
        const { status, out } = await site.sluice(command);
        assert.equal(status, 1, out);
        assert.match(out.replaceAll(/\s+/g, ' '), /may not change other annotations of a Node/);
      }
    });
    await assertStatusFine();
  });

  inWay('takeover');
  inWay('pools');
});
