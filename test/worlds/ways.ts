/** A world whose publisher reads the evidence for its way before it writes. */
import { property } from '../../core/json.ts';
import type { Check } from '../../core/service.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { publisherMetrics } from '../../services/publisher/report/metrics.ts';
import type { EvidenceSettings } from '../../services/publisher/state/standing.ts';
import { pauseMetrics, wayChecks } from '../../services/publisher/way/report.ts';
import { answer } from '../services/publisher/harness.ts';
import { World, type WorldOptions } from './world.ts';

const RECORDS = '/api/v1/namespaces/sluice/configmaps';
export const RECORD = `${RECORDS}/sluice-log`;

/** The Deployment of the cluster manager, with its EgressIP controller on or off. */
export const managerObject = (isOn: boolean, status: object = {}): Record<string, unknown> => ({
  spec: {
    template: {
      spec: { containers: [{ env: [{ name: 'OVN_EGRESSIP_ENABLE', value: String(isOn) }] }] },
    },
  },
  status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1, ...status },
});

export const managersIn = (namespace: string): string =>
  `/apis/apps/v1/namespaces/${namespace}/deployments`;
export const MANAGER = 'ovnkube-control-plane';

/** `make` builds the world, if it needs more than a way and the evidence. */
export function wayWorld(
  way: Way = wayOf('ask'),
  given: Partial<EvidenceSettings> = {},
  make = (options: WorldOptions): World => new World(options),
): World {
  const evidence = { record: RECORD, platform: '', requiresPolicy: false, ...given };
  const world = make({ way, evidence });
  world.cluster.set(RECORDS, 'sluice-log', { data: {} });
  if (way.needs === 'status-policy') keepStatus(world, true);
  return world;
}

/** The admission policy of pools. */
export function keepStatus(world: World, isInstalled: boolean): void {
  world.builtIn.isNeutralised = isInstalled;
  for (const plural of ['mutatingadmissionpolicies', 'mutatingadmissionpolicybindings']) {
    const path = `/apis/admissionregistration.k8s.io/v1/${plural}/sluice-keeps-status`;
    world.answers.set(path, answer(isInstalled ? 200 : 404));
  }
}

/** A new publisher starts, and reads the evidence. */
export async function begin(world: World, way?: Way): Promise<void> {
  await world.startAnew(way);
  await world.advance(500);
}

export const checksOf = ({ publisher: { state } }: World): readonly Check[] =>
  state === undefined ? [] : wayChecks(state);

/** The label `until` of the pause in the metrics, or ''. */
export function pausedUntil({ publisher: { state } }: World): string {
  const metrics = state === undefined ? [] : pauseMetrics(state);
  return metrics.find(({ value }) => value === 1)?.labels?.['until'] ?? '';
}

export function shadowDifferences({ publisher: { state } }: World): number | undefined {
  const metrics = state === undefined ? [] : [...publisherMetrics(state)];
  return metrics.find(({ name }) => name === 'shadow_differences')?.value;
}

export const recordOf = ({ cluster }: World): unknown =>
  property(cluster.get(RECORDS, 'sluice-log'), 'data');
