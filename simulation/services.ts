/** Joins the services, the same code that runs in a cluster, to simulated adapters. */
import type { Cluster } from '../core/ports.ts';
import type { Service } from '../core/service.ts';
import { readConfig } from '../runtime/config/config.ts';
import { watcherSettingsOf } from '../runtime/config/watcher-settings.ts';
import { type Adapters, runService } from '../runtime/service-run.ts';
import { initialStats } from '../runtime/stats.ts';
import { assigner } from '../services/assigner/service.ts';
import { publisherPerform, publisherSources } from '../services/publisher/adapter.ts';
import { publisher } from '../services/publisher/service.ts';
import { watcherPerform, watcherSources } from '../services/watcher/adapter.ts';
import { watcher } from '../services/watcher/service.ts';
import type { Parts, SimulatedService } from './simulation.ts';

export type Settings = Parameters<typeof watcher>[0];

/** The defaults of production. */
export const usualSettings: Settings = watcherSettingsOf(readConfig({}));

/** The services that egress IPs need. A test may pass an assigner that it can look into. */
export const egressServices = (
  settings: Settings,
  assigning = assigner({ excluded: settings.excluded }),
): readonly SimulatedService[] => [
  simulated(watcher(settings), ({ cluster, clock, prober }) => ({
    sources: watcherSources(cluster, clock, settings),
    perform: watcherPerform(prober, cluster),
  })),
  simulated(assigning, () => ({})),
  simulated(publisher(), ({ cluster, clock }) => ({
    sources: publisherSources(cluster, clock, () => String(clock.nowMs())),
    perform: publisherPerform(cluster, clock),
  })),
];

/** Watcher and assigner alone, on another cluster than the simulated one. Nothing is probed. */
export const observingServices = (
  settings: Settings,
  cluster: Cluster,
): readonly SimulatedService[] => [
  simulated(watcher({ ...settings, presumesFailures: true }), ({ clock }) => ({
    sources: watcherSources(cluster, clock, settings),
  })),
  simulated(assigner({ excluded: settings.excluded, presumesFailures: true }), () => ({})),
];

export const simulated = <State, Input, Action>(
  service: Service<State, Input, Action>,
  join: (parts: Parts) => Omit<Adapters<Input, Action>, 'log' | 'clock'>,
): SimulatedService => ({
  name: service.name,
  run: async (parts, signal) => {
    const { log, clock } = parts;
    await runService(service, { log, clock, ...join(parts) }, initialStats(), signal);
  },
});
