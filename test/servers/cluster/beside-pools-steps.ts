/** These steps are the same with the policy and the webhook. They need the EgressIP `old`. */
import { egressIPs } from '../../../dev/cluster/objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { uninstall } from '../../chart/runbook.ts';
import { assignable, type Site } from './beside-site.ts';
import { assertCalmStart, assertPlatformWhole } from './beside-steps.ts';

/** The API server needs a moment to apply a new policy or webhook, or to drop one. */
export async function untilBuiltInWrites(site: Site, isEffective: boolean): Promise<void> {
  const emptying = { status: { items: [] } };
  await eventually('admission is in effect, or gone', async () => {
    const { status } = await site.plane.builtIn.patch(`${egressIPs}/old?dryRun=All`, emptying);
    return (status.items.length === 0) === isEffective;
  });
}

/** The built-in controller compares an EgressIP with its memory at each edit. */
export async function editAll(site: Site, edited: string): Promise<void> {
  for (const name of site.egressIPs.objects.keys())
    await site.api.patch(`${egressIPs}/${name}`, { metadata: { labels: { edited } } });
}

/** Follows docs/install/change-to-assist.md, on a platform without selectors. */
export async function assertHandsBack(site: Site): Promise<void> {
  await site.operator.stop();
  await assertCalmStart(site, async () => {
    for (const node of new Set(site.placements.values())) await site.label(node, assignable);
    await site.stopSluice();
    const publisher = '/apis/apps/v1/namespaces/sluice/deployments/sluice-publisher';
    await site.api.patch(publisher, { spec: { replicas: 0 } });
    await site.manager.restart();
    await uninstall(site.chart, site.programs, true);
    await untilBuiltInWrites(site, true);
    await editAll(site, 'handed-back');
  });
  await assertPlatformWhole(site);
}
