/** The cluster manager goes and comes: after a takeover it returns, and in pools it is down. */
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { BUILT_IN_LEASE, BUILT_IN_NAMESPACE } from '../../dev/emulators/built-in/requests.ts';
import { type Draw, draw } from './draw.ts';
import type { Simulation } from './simulation.ts';
import { readEgressIP } from './truth.ts';

export const MANAGERS = `/apis/apps/v1/namespaces/${BUILT_IN_NAMESPACE}/deployments`;
const LEASES = BUILT_IN_LEASE.slice(0, BUILT_IN_LEASE.lastIndexOf('/'));

/** Long enough for the slowest publisher to notice. */
const LONGEST_RETURN_MS = 500_000;

/** Its Deployment is switched on once in a takeover, and off again before the faults end. */
export function beginReturns(state: Simulation): void {
  const { plan, scheduler, server } = state;
  for (const collection of [MANAGERS, LEASES]) server.setServed(collection, true);
  if (plan.shape.beside !== undefined) return installPolicy(state);
  const set = (isOn: boolean) => (): void => {
    const containers = [{ env: [{ name: 'OVN_EGRESSIP_ENABLE', value: String(isOn) }] }];
    const status = { replicas: 1, updatedReplicas: 1, readyReplicas: 1 };
    const spec = { template: { spec: { containers } } };
    server.set(MANAGERS, 'ovnkube-control-plane', { spec, status });
  };
  set(false)();
  const random = draw(plan.seed, 'returns');
  const onMs = random.between(30_000, plan.chaosMs / 2);
  const offMs = Math.min(onMs + random.between(90_000, LONGEST_RETURN_MS), plan.chaosMs - 1);
  scheduler.after(onMs, undefined, 'returns', set(true));
  scheduler.after(offMs, undefined, 'returns', set(false));
}

function installPolicy({ server }: Simulation): void {
  for (const plural of ['mutatingadmissionpolicies', 'mutatingadmissionpolicybindings']) {
    const collection = `/apis/admissionregistration.k8s.io/v1/${plural}`;
    server.setServed(collection, true);
    server.set(collection, 'sluice-keeps-status', {});
  }
}

/** Pools: the process is down for a while, and an EgressIP is created meanwhile. */
export function beginOutages(state: Simulation, kill: () => void, start: () => void): void {
  const { plan, scheduler } = state;
  const random = draw(plan.seed, 'outages');
  const count = Math.floor(plan.chaosMs / 240_000);
  for (let index = 0; index < count; index++) {
    const killMs = index * 240_000 + random.between(15_000, 30_000);
    const downMs = random.one([random.between(2_000, 30_000), random.between(30_000, 200_000)]);
    scheduler.after(killMs, undefined, 'outage', kill);
    scheduler.after(killMs + random.between(0, downMs), undefined, 'outage', () =>
      createPartlyPlaceable(state, random, index),
    );
    scheduler.after(killMs + downMs, undefined, 'outage', start);
  }
}

/** It is like one that has a node, and has a second address that is in no network. */
function createPartlyPlaceable(state: Simulation, random: Draw, index: number): void {
  const placed = state.server
    .list(EGRESSIPS)
    .flatMap((object) => readEgressIP(object).items.map((item) => ({ ...item, object })))
    .filter(({ egressIP }) => egressIP.includes('.'));
  if (placed.length === 0) return;
  const { egressIP, object } = random.one(placed);
  const egressIPs = [egressIP.replace(/\d+$/, String(230 + index)), `198.51.100.${index + 1}`];
  const selector = property(object.metadata, 'annotations', EGRESS_NODE_SELECTOR);
  const annotations = selector === undefined ? {} : { [EGRESS_NODE_SELECTOR]: selector };
  const metadata = { annotations };
  state.server.set(EGRESSIPS, `late-${index}`, {
    metadata,
    spec: { egressIPs, namespaceSelector: {} },
  });
  state.sometimes('an EgressIP was created while the cluster manager was down');
}
