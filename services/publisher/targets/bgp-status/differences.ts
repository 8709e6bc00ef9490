/** How our finalizer, the phase and the conditions differ, and what shadow mode reports. */
import { repeatsPhase } from '../../../../core/conditions.ts';
import { toApi } from '../../../../core/events/apis.ts';
import type { Condition } from '../../../../core/events/bgp.ts';
import { type Comparison, type Difference, TO_DELETE } from '../../reconcile/kind.ts';
import { sameStatus } from './conditions.ts';
import { resourceStepText, wroteToResource } from './outcome.ts';
import type { BgpStatusState } from './state.ts';
import { statusStep } from './step.ts';
import type { BgpStatusTarget, DesiredStatus } from './target.ts';

export function compareStatus(state: BgpStatusState, resource: BgpStatusTarget): Comparison {
  const step = statusStep(state.bgpObjects, resource);
  if (step === undefined) return { differences: [] };
  const { kind, name } = resource;
  const { finalizer, status } = step;
  const differences = status === undefined ? [] : statusDifferences(resource, status);
  const [cluster, sluice] = finalizer === 'add' ? ['', 'set'] : [TO_DELETE, ''];
  if (finalizer !== undefined)
    differences.unshift({ kind, name, what: 'finalizer', cluster, sluice });
  const report = (): void => {
    const summary = `would write ${resourceStepText(step)}`;
    if (differences.length === 0 || resource.shadowed === summary) return;
    resource.shadowed = summary;
    const wrote = wroteToResource(step);
    state.events.push(resource.published({ wrote, shadow: true, status }, summary));
  };
  return { differences, report };
}

function statusDifferences(resource: BgpStatusTarget, status: DesiredStatus): Difference[] {
  const { kind, api, name, observed } = resource;
  // The original operator does not write `Ready`.
  const isOwn = (one: Pick<Condition, 'type'>): boolean => !repeatsPhase(one);
  const before = (observed?.status.conditions ?? []).filter(isOwn).map((one) => toApi(api, one));
  const after = status.conditions.filter(isOwn).map((one) => toApi(api, one));
  const shown = observed && { ...observed.status, conditions: before };
  if (shown !== undefined && sameStatus({ ...status, conditions: after }, shown)) return [];
  const types = new Set([...before, ...after].map(({ type }) => type));
  const rows = [
    { what: 'phase', cluster: observed?.status.phase ?? '', sluice: status.phase as string },
    ...[...types].map((what) => ({
      what,
      cluster: conditionText(before.find(({ type }) => type === what)),
      sluice: conditionText(after.find(({ type }) => type === what)),
    })),
  ].filter(({ cluster, sluice }) => cluster !== sluice);
  const hidden = rows.length === 0 ? [{ what: 'status', cluster: 'older', sluice: 'newer' }] : [];
  return [...rows, ...hidden].map((row) => ({ kind, name, ...row }));
}

const conditionText = (condition: { status: string; reason: string } | undefined): string =>
  condition === undefined ? '' : `${condition.status} (${condition.reason})`;
