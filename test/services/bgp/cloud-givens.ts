/** A config for Azure or Google Cloud, with what aws-sync reports about it. */
import { apiOf } from '../../../core/events/apis.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { azureKey, gcpKey } from '../../../core/events/clouds.ts';
import type { BgpBench } from './bench.ts';
import { givenAws, givenConfig, neighbor } from './givens.ts';

export const azure = azureKey({ subscription: 's', resourceGroup: 'g', routeServer: 'edge' });
export const google = gcpKey({
  project: 'p',
  region: 'r',
  router: 'edge',
  hub: 'h',
  spokePrefix: 's',
});
export const cloudAddresses: readonly string[] = ['10.0.0.5', '10.0.0.6'];

export const cloudConfig = (region: string, more: Partial<BgpConfig> = {}): BgpConfig =>
  givenConfig({ zones: [], aws: { ...givenAws, region, routeServerIDs: ['edge'] }, ...more });

export function inCloud(
  cluster: BgpBench,
  region: string,
  more: Partial<BgpConfig> = {},
): BgpBench {
  const config = cloudConfig(region, more);
  const { name, uid, generation, localASN } = config;
  const neighbors = cloudAddresses.map((address) => ({
    ...neighbor(address),
    ...(region === azure && { ebgpMultiHop: true as const }),
  }));
  const livenessDetection = 'bgp-keepalive';
  const groups = [{ key: 'edge', zone: '', nodes: [], localASN, neighbors, livenessDetection }];
  return cluster
    .config(config)
    .observeAws({ kind: 'NeighborsObserved', uid, groups })
    .observeAws({
      kind: 'AwsDecided',
      ...apiOf(config),
      name,
      uid,
      generation,
      phase: 'Ready',
      conditions: [],
      status: '',
      released: false,
      kubeEvents: [],
    });
}
