/** Namespaces, pods, and EgressIPs that select them. */
import type { Labels } from '../../../core/annotations.ts';
import { timeText } from '../../../core/events/claim-status.ts';
import type { Api, ApiObject } from '../../../dev/controlplane/api.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

export const namespaceObject = (name: string, labels: Labels): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels },
});

export const podObject = (name: string, labels: Labels): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels },
  spec: { nodeName: 'one', containers: [{ name, image: 'none' }] },
});

export const tenantEgressIP = (name: string, address: string, tenant: string): ApiObject => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name },
  spec: {
    egressIPs: [address],
    namespaceSelector: { matchLabels: { tenant } },
    egressNodeSelector: {},
  },
});

/** For the status of a range, from 10.0.32.0 on. 500 of them fill the plain lines of its record. */
const longHolds = (length: number): readonly object[] =>
  Array.from({ length }, (_, at) => ({
    address: `10.0.${32 + (at >> 8)}.${at % 256}`,
    since: timeText(Date.now()),
    claim: `${String(at).padEnd(63, 'n')}/${'c'.repeat(63)}`,
    namespaceUID: String(at).padEnd(36, 'u'),
  }));

/** The publisher may undo this write before the assigner has adopted it, so it is repeated. */
export async function addLongHolds(api: Api, rangePath: string, count: number): Promise<void> {
  const holds = longHolds(count);
  await eventually('the range counts the holds', { everyMs: 2_000 }, async () => {
    const { status } = await api.get(rangePath);
    if (status.held >= count) return true;
    await api.patch(`${rangePath}/status`, { status: { holds } });
    return false;
  });
}
