/** Someone else's raw configuration on all nodes of a real site. */
import { eventually } from '../../../dev/controlplane/wait.ts';
import { FRR_NODE_STATES } from '../../../core/kinds.ts';
import { FRR_NAMESPACE, frrConfiguration } from '../../../dev/emulators/frrk8s/objects.ts';
import { patience, type RoutedSite } from './routed-site.ts';

const NAME: string = 'raw-line';

/** FRR's syntax check refuses this, and with it the whole configuration. */
export const MISTYPED_LINE: string = 'ip prefix-lsit theirs permit 198.51.100.0/24';

/** Returns when frr-k8s reports a failed reload on each node. */
export async function addFailingLine(site: RoutedSite, rawConfig: string): Promise<void> {
  const spec = { raw: { priority: 5, rawConfig: `${rawConfig}\n` } };
  await site.system.create({ ...frrConfiguration(NAME, spec, { namespace: FRR_NAMESPACE }) });
  await untilReloads(site, (result) => result !== '' && result !== 'success');
}

/** Returns when frr-k8s reports a successful reload on each node. */
export async function removeLine(site: RoutedSite): Promise<void> {
  await site.system.delete('frrconfigurations', NAME);
  await untilReloads(site, (result) => result === 'success');
}

async function untilReloads(
  { system, rig }: RoutedSite,
  isAwaited: (result: string) => boolean,
): Promise<void> {
  for (const { name } of rig.nodes)
    await eventually(`the result of a reload on ${name}`, patience, async () => {
      const { body } = await system.api.call('GET', `${FRR_NODE_STATES}/${name}`);
      return isAwaited(body.status?.lastReloadResult ?? '');
    });
}
