/** Routers that can host no egress IP are probed while one of them is drained. */
import assert from 'node:assert/strict';
import { BGP_MANAGER, DRAIN, MANAGED_BY } from '../../../core/annotations.ts';
import type { KubeObject } from '../../../core/json.ts';
import { FRR_CONFIGURATIONS } from '../../../core/kinds.ts';
import { compile } from '../../../core/selector.ts';
import { listed, NODES, nodeObject, put, usualProbes } from './bench.ts';
import { Timeline } from './probes-timeline.ts';

const labels = { bgp_router: 'true' };
const routers = ['router-0', 'router-1', 'router-2', 'router-3'];

function router(index: number, annotations = {}) {
  const node = nodeObject(`router-${index}`, `router-${index}`, 10 + index);
  Object.assign(node.metadata, { labels });
  Object.assign((node.metadata as { annotations?: object }).annotations ?? {}, annotations);
  return put(NODES, node);
}

/** Beside two egress nodes. */
function withRouters() {
  const excluded = compile({ matchLabels: labels, matchExpressions: [] });
  const timeline = new Timeline(2, { ...usualProbes, excluded });
  const metadata = {
    name: 'cudn-bgp-a',
    uid: 'a',
    resourceVersion: '1',
    labels: { [MANAGED_BY]: BGP_MANAGER },
  };
  const zone: KubeObject = { metadata, spec: { nodeSelector: { matchLabels: labels } } };
  timeline.watched.observe(
    listed(FRR_CONFIGURATIONS, [zone]),
    ...routers.map((_, index) => router(index)),
  );
  return timeline.run(2_000);
}

const probed = ({ watched }: Timeline) =>
  routers.filter((name) => watched.facts.get(`probe/${name}`)?.kind === 'ReachabilityObserved');

describe('the routers', () => {
  it('are probed only during a drain, and a dead one is found within seconds', () => {
    const timeline = withRouters();
    assert.deepEqual(probed(timeline), []);
    timeline.watched.observe(router(0, { [DRAIN]: 'true' }));
    timeline.fail(['router-1'], { from: 10_000, to: Infinity });
    assert.deepEqual(timeline.run(12_050).lost, ['router-1']);
    timeline.watched.observe(router(0));
    assert.deepEqual(probed(timeline.run(13_000)), []);
  });

  it('are no evidence if they have never answered, and delay no failover of egress IPs', () => {
    const timeline = withRouters().fail(routers, { from: 0, to: Infinity });
    timeline.watched.observe(router(0, { [DRAIN]: 'true' }));
    timeline.fail(['worker-1'], { from: 3_000, to: Infinity });
    assert.deepEqual(timeline.run(5_050).lost, ['worker-1']);
    assert.deepEqual(probed(timeline.run(60_000)), []);
  });
});
