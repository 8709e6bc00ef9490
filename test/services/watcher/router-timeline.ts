/** A watcher that probes egress nodes, and routers that can host no egress IP. */
import { BGP_MANAGER, MANAGED_BY } from '../../../core/annotations.ts';
import type { KubeObject } from '../../../core/json.ts';
import { FRR_CONFIGURATIONS } from '../../../core/kinds.ts';
import { compile } from '../../../core/selector.ts';
import type { Settings } from '../../../services/watcher/actions.ts';
import type { Outage } from '../../simulator/probe-port.ts';
import { listed, NODES, nodeObject, put, usualProbes } from './bench.ts';
import { Timeline } from './probes-timeline.ts';

const labels = { bgp_router: 'true' };

export const routerNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `router-${index}`);

function router(name: string, index: number) {
  const node = nodeObject(name, name, 100 + index);
  Object.assign(node.metadata, { labels });
  return put(NODES, node);
}

interface Layout {
  readonly egressNodes?: number;
  readonly routers?: number;
  readonly settings?: Settings;
  /** All routers have this outage. */
  readonly outage?: Outage;
}

/** Two seconds have passed when this returns. */
export function withRouters(layout: Layout = {}): Timeline {
  const { egressNodes = 2, routers = 4, settings = usualProbes, outage } = layout;
  const excluded = compile({ matchLabels: labels, matchExpressions: [] });
  const timeline = new Timeline(egressNodes, { ...settings, excluded });
  if (outage !== undefined) timeline.fail(routerNames(routers), outage);
  const metadata = {
    name: 'cudn-bgp-a',
    uid: 'a',
    resourceVersion: '1',
    labels: { [MANAGED_BY]: BGP_MANAGER },
  };
  const zone: KubeObject = { metadata, spec: { nodeSelector: { matchLabels: labels } } };
  timeline.watched.observe(listed(FRR_CONFIGURATIONS, [zone]), ...routerNames(routers).map(router));
  return timeline.run(2_000);
}
