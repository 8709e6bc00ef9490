/** A cloud drops a node's packets with the addresses of pods, unless forwarding is on there. */
import type { Labels } from '../annotations.ts';
import type { AwsScope, BgpConfig } from '../events/bgp.ts';
import { matches } from './node-choice.ts';

/** Whether the config has forwarding turned on for a node with these labels. */
export function asksForForwarding(config: BgpConfig, scope: AwsScope, labels: Labels): boolean {
  if (scope.sourceDestCheckScope === 'AllNodes') return true;
  const selects = (matchLabels?: Labels): boolean =>
    matchLabels !== undefined && matches({ matchLabels, hosts: [] }, '', labels);
  return selects(config.routerNodeSelector) || selects(scope.forwardingNodeSelector?.matchLabels);
}
