/** The settings of the watcher, the same for a cluster and for a rehearsal. */
import type { BgpLimit, Probing } from '../../core/events/fact.ts';
import { MOST_REPEATING } from '../../core/ports.ts';
import { readSelector, type Selector } from '../../core/selector.ts';
import { type Beside, wayOf } from '../../core/ways.ts';
import type { Config } from './config.ts';
import { type ProbeSettings, tuningOf } from './probe-file.ts';

/** The probes of 5,000 nodes go out 125 at a time: each wake-up costs CPU. */
const SLOT_MS = 250;
/** Each node has two paths, and the prober must still repeat its questions if all are silent. */
const MOST_IN_ONE_GROUP = MOST_REPEATING / 2;

interface WatcherSettings extends ProbeSettings {
  readonly probing: Probing;
  readonly port: number;
  readonly hostPort: number;
  readonly excluded: Selector | undefined;
  readonly egressNodes: Selector | undefined;
  readonly builtInProbes: Config['builtInProbes'] | undefined;
  readonly ownNode: string | undefined;
  readonly drainOn: readonly string[];
  readonly slotMs: number;
  readonly mostInOneGroup: number;
  readonly platform: string | undefined;
  readonly beside: Beside | undefined;
  readonly bgp: BgpLimit | undefined;
  readonly watchesMachines: boolean;
  readonly claims: boolean;
  readonly frrNamespace: string;
  readonly connectorNamespace: string;
  readonly clusterCidrs: readonly string[];
}

export const watcherSettingsOf = (config: Config): WatcherSettings => ({
  ...tuningOf(config),
  probing: config.probes,
  port: config.probePort,
  hostPort: config.probeHostPort,
  excluded: readSelector(config.noHostSubnetNodes),
  egressNodes: config.takeOver === 'assist' ? readSelector(config.egressNodes) : undefined,
  builtInProbes: config.takeOver === 'assist' ? config.builtInProbes : undefined,
  ownNode: config.nodeName === '' ? undefined : config.nodeName,
  drainOn: config.drainOn,
  slotMs: SLOT_MS,
  mostInOneGroup: MOST_IN_ONE_GROUP,
  bgp: config.bgp === 'on' ? undefined : config.bgp,
  watchesMachines: config.machineApi === 'openshift',
  claims: config.claims === 'on',
  frrNamespace: config.frrNamespace,
  connectorNamespace: config.connectorNamespace,
  clusterCidrs: config.clusterCidrs.map(({ address, bits }) => `${address.text}/${bits}`),
  platform: config.platformType === '' ? undefined : config.platformType,
  beside: wayOf(config.takeOver, config.mode).beside,
});
