/** Sluice with a publisher that reads the evidence for its way, in a simulated cluster. */
import { serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { property } from '../../core/json.ts';
import type { KubeAnswer, KubeRequest } from '../../core/ports.ts';
import type { Check } from '../../core/service.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { publisherPerform, publisherSources } from '../../services/publisher/adapter.ts';
import { withWayLog } from '../../services/publisher/adapters/way-log.ts';
import { publisherMetrics } from '../../services/publisher/report/metrics.ts';
import { publisher } from '../../services/publisher/service.ts';
import type { EvidenceSettings } from '../../services/publisher/state/standing.ts';
import { pauseMetrics, wayChecks } from '../../services/publisher/way/report.ts';
import type { State } from '../../services/publisher/targets/kinds.ts';
import { egressServices, simulated, usualSettings } from '../../simulation/services.ts';
import type { SimulatedService } from '../../simulation/simulation.ts';
import { BuiltInScene } from '../simulation/built-in-scene.ts';

export const RECORDS = '/api/v1/namespaces/sluice/configmaps';
export const RECORD = `${RECORDS}/sluice-log`;

export const answer = (status: number, body?: unknown): KubeAnswer => {
  return { status, body, message: `status ${status}`, retryAfterMs: 0 };
};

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

interface Process {
  way: Way;
  evidence: EvidenceSettings;
  state?: State;
  perform?: ReturnType<typeof publisherPerform> | undefined;
  readonly warnings: string[];
}

function publishing(process: Process): SimulatedService {
  const logger = { info: () => {}, warn: (line: string) => void process.warnings.push(line) };
  return {
    name: 'publisher',
    run(parts, signal) {
      const service = withWayLog(publisher(process), logger);
      const initialState = (): State => (process.state = service.initialState());
      return simulated({ ...service, initialState }, ({ cluster, clock }) => ({
        sources: publisherSources(cluster, clock),
        perform: (process.perform ??= publisherPerform(cluster, clock)),
      })).run(parts, signal);
    },
  };
}

export class WayScene extends BuiltInScene {
  /** Answers to reads of these paths, in place of those of the cluster. */
  readonly answers = new Map<string, KubeAnswer>();
  readonly #process: Process;

  constructor(way: Way = wayOf('ask'), settings: Partial<EvidenceSettings> = {}, claims = false) {
    const evidence = { record: RECORD, platform: '', requiresPolicy: false, ...settings };
    const process: Process = { way, evidence, warnings: [] };
    const others = egressServices({ ...usualSettings, beside: way.beside, claims }).slice(0, 2);
    super({ services: [...others, publishing(process)], claims });
    this.#process = process;
    this.cluster.set(RECORDS, 'sluice-log', { data: {} });
    this.cluster.fault = ({ method, path }) =>
      method === 'GET' ? this.answers.get(path) : undefined;
    if (way.needs === 'status-policy') this.keepsStatus(true);
  }

  /** The admission policy of pools. */
  keepsStatus(isInstalled: boolean): void {
    this.builtIn.isNeutralised = isInstalled;
    for (const plural of ['mutatingadmissionpolicies', 'mutatingadmissionpolicybindings']) {
      const path = `/apis/admissionregistration.k8s.io/v1/${plural}/sluice-keeps-status`;
      this.answers.set(path, answer(isInstalled ? 200 : 404));
    }
  }

  /** A new process of the publisher, and the other services if they do not run. */
  async begin(way: Way = this.#process.way): Promise<void> {
    await this.stop(['publisher']);
    Object.assign(this.#process, { way, perform: undefined });
    this.start();
    await this.advance(500);
  }

  get checks(): readonly Check[] {
    return this.#process.state === undefined ? [] : wayChecks(this.#process.state);
  }

  /** The label `until` of the pause in the metrics, or ''. */
  get pausedUntil(): string {
    const metrics = this.#process.state === undefined ? [] : pauseMetrics(this.#process.state);
    return metrics.find(({ value }) => value === 1)?.labels?.['until'] ?? '';
  }

  get shadowDifferences() {
    const metrics = this.#process.state ? [...publisherMetrics(this.#process.state)] : [];
    return metrics.find(({ name }) => name === 'shadow_differences')?.value;
  }

  get warnings(): readonly string[] {
    return this.#process.warnings;
  }

  get record(): unknown {
    return property(this.cluster.get(RECORDS, 'sluice-log'), 'data');
  }

  writesTo(path: string): readonly KubeRequest[] {
    return this.cluster.requests
      .map(({ request }) => request)
      .filter((request) => request.method !== 'GET' && request.path.startsWith(path));
  }

  get events(): readonly StoredEvent[] {
    return serviceNames.flatMap((name) => this.log.events(name)).sort((a, b) => a.atMs - b.atMs);
  }
}
