/** Manual changes of the objects of BGP routing, which Sluice must undo. */
import type { BgpSystem } from '../../../dev/cluster/bgp-system.ts';

/** Changes and deletes each kind of object, and waits for each repair; returns their times. */
export async function drift(system: BgpSystem, rounds: number): Promise<readonly number[]> {
  const [frr = ''] = system.names('frrconfigurations');
  const edits = [
    ['frrconfigurations', frr, { metadata: { labels: { 'sluice.dev/advertised': null } } }],
    ['frrconfigurations', frr, { spec: { nodeSelector: { matchLabels: { extra: 'yes' } } } }],
    ['frrconfigurations', frr, 'delete'],
    ['clusteruserdefinednetworks', 'cluster-udn-prod', { metadata: { labels: { advertise: '' } } }],
    [
      'routeadvertisements',
      'cudn-bgp-route-advertisements',
      { spec: { frrConfigurationSelector: { matchLabels: { extra: 'yes' } } } },
    ],
    ['routeadvertisements', 'cudn-bgp-route-advertisements', 'delete'],
    [
      'networks',
      'cluster',
      { spec: { defaultNetwork: { ovnKubernetesConfig: { routeAdvertisements: null } } } },
    ],
  ] as const;
  const took: number[] = [];
  for (let round = 0; round < rounds; round++)
    for (const [plural, name, edit] of edits) {
      const before = system.get(plural, name);
      const path = system.path(plural, name);
      const edited =
        edit === 'delete'
          ? await system.api.delete(path)
          : await system.api.patch(`${path}?fieldManager=somebody`, edit);
      const startedMs = performance.now();
      const original = JSON.stringify([before.metadata.labels, before.spec]);
      await system.until(`${plural}/${name} is restored`, () => {
        const now = system.get(plural, name);
        if (now === undefined) return false;
        // The watch may still bring a status that was written before the edit.
        const isLater =
          edit === 'delete'
            ? now.metadata.uid !== before.metadata.uid
            : Number(now.metadata.resourceVersion) > Number(edited.metadata.resourceVersion);
        if (!isLater) return false;
        return JSON.stringify([now.metadata.labels, now.spec]) === original;
      });
      took.push(Math.round(performance.now() - startedMs));
    }
  return took;
}
