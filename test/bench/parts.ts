/** The parts of `make bench`. A new part needs only a line in `parts`. */
import { OVNKUBE } from '../../dev/ovnkube/program.ts';
import { clusterParts } from '../e2e/bench.ts';
import { benchArchive } from './archive.ts';
import { benchAssigner } from './assigner.ts';
import { benchAws } from './aws.ts';
import { benchBeside, benchBesideRouters, benchBesideWebhook } from './beside.ts';
import { benchClaims } from './claims.ts';
import { benchCloud } from './clouds.ts';
import { benchBrokenWrites, benchSlowWrites } from './broken-writes.ts';
import { benchDirect } from './direct.ts';
import { benchEgress } from './egress.ts';
import { benchHeadroom } from './headroom.ts';
import { benchPlatformFew, benchPlatformMany } from './platform.ts';
import { benchLargeMove } from './large-move.ts';
import { benchMoveWithNamespaces, benchWhyPod } from './namespaces.ts';
import { benchNoNat } from './no-nat.ts';
import { benchNorthbound } from './northbound.ts';
import { benchOneEgressIP } from './one-egressip.ts';
import { benchProbes } from './probes.ts';
import { benchAttack, benchDrift, benchNats, benchStandby } from './reactions.ts';
import { benchRouters } from './routers.ts';
import { benchRouting } from './routing.ts';
import { computing, type Part } from './row.ts';
import { benchSites } from './sites.ts';
import { benchSizing } from './sizing.ts';
import { benchAllowList, benchLongLog, benchStatus } from './status.ts';
import { benchUi } from './ui.ts';
import { benchSilentNodes, benchWatcher } from './watcher.ts';
import { benchWebhook } from './webhook.ts';
import { benchWidth } from './width.ts';
import { benchYear } from './year.ts';
import { benchZones } from './zones.ts';

export const parts: Readonly<Record<string, Part>> = {
  assigner: computing(benchAssigner),
  headroom: computing(benchHeadroom),
  'zones-of-pools': computing(benchZones),
  claims: computing(benchClaims),
  'one-egressip': computing(benchOneEgressIP),
  probes: computing(benchProbes),
  watcher: benchWatcher,
  'silent-nodes': benchSilentNodes,
  aws: benchAws,
  'clouds-azure': () => benchCloud('azure'),
  'clouds-gcp': () => benchCloud('gcp'),
  'writes-failing': computing(benchBrokenWrites),
  'writes-slow-few': () => benchSlowWrites(100, 2_000),
  'writes-slow-many': () => benchSlowWrites(1_000, 5_000),
  ui: computing(benchUi),
  'status-chart': computing(benchStatus),
  'allow-list': computing(benchAllowList),
  'status-long': computing(benchLongLog),
  direct: computing(benchDirect),
  northbound: computing(benchNorthbound),
  width: computing(benchWidth),
  archive: computing(benchArchive),
  sizing: benchSizing,
  year: benchYear,
  'move-500': computing(() => benchLargeMove(500)),
  'move-2000': computing(() => benchLargeMove(2_000)),
  'namespaces-why': computing(benchWhyPod),
  'namespaces-move': computing(benchMoveWithNamespaces),
  'reaction-standby': benchStandby,
  'reaction-nats': benchNats,
  'reaction-drift': benchDrift,
  'reaction-attack': benchAttack,
  egress: benchEgress,
  routing: benchRouting,
  'no-nat': benchNoNat,
  routers: computing(benchRouters),
  'beside-assist': () => benchBeside('assist'),
  'beside-pools': () => benchBeside('pools'),
  'beside-routers': benchBesideRouters,
  'platform-few': benchPlatformFew,
  'platform-many': benchPlatformMany,
  sites: benchSites,
  'webhook-replica': benchWebhook,
  'webhook-failover': benchBesideWebhook,
  ...clusterParts,
};

/** `make bench` without PART runs these, and should end in about ten minutes. */
const headline: readonly string[] =
  OVNKUBE === ''
    ? ['assigner', 'beside-assist', 'e2e-control-planes']
    : ['platform-few', 'platform-many'];

/** The variables that change what a part measures. */
export const settingNames: readonly string[] = [
  'ROUNDS',
  'LOSSES',
  'BUSY_SECONDS',
  'SECONDS',
  'OVNKUBE',
];

/** The parts for a value of PART: nothing, `all`, or the start of their names. */
export function partsFor(choice: string): [string, Part][] {
  const all = Object.entries(parts);
  if (choice === 'all') return all;
  return all.filter(([name]) =>
    choice === '' ? headline.includes(name) : name.startsWith(choice),
  );
}
