/** Whether nodes can go as routers of Sluice and of hand-written BGP, for all commands. */
import { ZONE } from '../core/annotations.ts';
import { routerJudge, type RouterLoss, type Unit } from '../core/routing/router-loss.ts';
import type { Target } from '../services/assigner/headroom/targets.ts';
import { handWrittenJudge } from './bgp/routed/last-routers.ts';
import type { Snapshot } from './snapshot.ts';

export { handWrittenJudge };

/** `deselected` are routers that Sluice loses, while their hand-written routes stay. */
type LossJudge = (lost: readonly Unit[], deselected?: readonly string[]) => RouterLoss;

export function lossJudge(snapshot: Snapshot): LossJudge {
  const ownLoss = routerJudge(snapshot.bgp);
  const lastByHand = handWrittenJudge(snapshot);
  return (lost, deselected = []) => {
    const loss = ownLoss([...lost, ...deselected.map((node) => [node])]);
    const last = lastByHand(new Set(lost.flat()));
    if (last.length === 0) return loss;
    const routers = [...new Set([...loss.routers, ...last])];
    return { ...loss, routers, isSafe: false, unserved: [] };
  };
}

export interface RouterHeadroom {
  /** The nodes and zones whose loss is not safe. */
  readonly routers: readonly Target[];
  /** By node, the neighbors that have no other router. */
  readonly onlyRouters: Readonly<Record<string, readonly string[]>>;
}

export function routerHeadroom(snapshot: Snapshot): RouterHeadroom {
  const judge = lossJudge(snapshot);
  const labels = snapshot.bgp.nodes;
  const nodes = [...labels.keys()].toSorted();
  const losses = nodes.map((node) => ({ node, loss: judge([[node]]) }));
  const lastNodes = losses
    .filter(({ loss }) => !loss.isSafe)
    .map(({ node }): Target => `node/${node}`);
  const lastZones = [...Map.groupBy(nodes, (node) => labels.get(node)?.[ZONE])]
    .filter(([zone, members]) => zone !== undefined && !judge([members]).isSafe)
    .map(([zone]): Target => `zone/${zone}`);
  const only = losses.filter(({ loss }) => loss.unserved.length > 0);
  return {
    routers: [...lastNodes, ...lastZones.toSorted()],
    onlyRouters: Object.fromEntries(only.map(({ node, loss }) => [node, loss.unserved])),
  };
}
