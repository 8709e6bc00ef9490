/** Which objects show who assigns the addresses, and which ones BGP routing needs. */
import { isEgressIPCondition } from '../../core/conditions.ts';
import type { WayReported } from '../../core/events/outcome.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import type { KubeObject } from '../../core/ports.ts';
import type { WayName } from '../../core/ways.ts';
import { builtInOf, managerPaths } from '../../services/publisher/report/objections.ts';
import * as refusals from '../../services/publisher/report/refusals.ts';

export { evidence, managerPaths, managersIn } from '../../services/publisher/report/objections.ts';
export { infrastructurePath } from '../../services/publisher/report/refusals.ts';
export { resourceKinds, routingKindsWith } from '../../services/watcher/objects/kinds.ts';

export const wayPaths: readonly string[] = [
  ...managerPaths,
  ...refusals.poolsPaths,
  ...refusals.labelPolicyPaths,
];

/** Only by objects that no tenant can write. `never` = Sluice has no part in the addresses. */
export function wayShownBy(
  answers: refusals.Answers,
  egressIPs: readonly KubeObject[],
  platform: string,
  nowMs: number,
): WayReported {
  const found = builtInOf(answers, nowMs);
  const hasConditions = egressIPs.some(({ status }) =>
    conditionsOf(status).some(isEgressIPCondition),
  );
  const shown: readonly (readonly [WayName, boolean])[] = [
    ['pools', refusals.poolsRefusals(answers, platform).length === 0],
    ['confirmed', hasConditions && (found === 'off' || found === 'absent')],
    ['assist', refusals.labelPolicyRefusals(answers).length === 0],
  ];
  const [way = 'never'] = shown.find(([, isShown]) => isShown) ?? [];
  const builtIn = found === 'absent' ? 'unknown' : found;
  return { kind: 'WayReported', way, mode: 'enforce', held: false, builtIn };
}
