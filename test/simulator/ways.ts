/** The evidence for a way: the Deployment of a cluster manager that returns, or admission. */
import { BUILT_IN_LEASE, BUILT_IN_NAMESPACE } from '../../dev/emulators/built-in/requests.ts';
import { draw } from './draw.ts';
import type { Simulation } from './simulation.ts';

export const MANAGERS = `/apis/apps/v1/namespaces/${BUILT_IN_NAMESPACE}/deployments`;
const LEASES = BUILT_IN_LEASE.slice(0, BUILT_IN_LEASE.lastIndexOf('/'));

/** Long enough for the slowest publisher to notice. */
const LONGEST_RETURN_MS = 500_000;

/** Its Deployment is switched on once in a takeover, and off again before the faults end. */
export function beginReturns(state: Simulation): void {
  const { plan, scheduler, server } = state;
  for (const collection of [MANAGERS, LEASES]) server.setServed(collection, true);
  if (plan.shape.beside !== undefined) return installAdmission(state);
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

function installAdmission({ server }: Simulation): void {
  const entries = ['keep', 'new', 'probe'];
  const webhooks = entries.map((entry) => ({ name: `${entry}.sluice.dev`, failurePolicy: 'Fail' }));
  const objects = server.pools?.hasWebhook
    ? { mutatingwebhookconfigurations: { webhooks } }
    : { mutatingadmissionpolicies: {}, mutatingadmissionpolicybindings: {} };
  for (const [plural, object] of Object.entries(objects)) {
    const collection = `/apis/admissionregistration.k8s.io/v1/${plural}`;
    server.setServed(collection, true);
    server.set(collection, 'sluice-keeps-status', object);
  }
}
