/** The requests of the built-in controller, at its pace. */
import { EGRESSIP_MARK } from '../../../core/annotations.ts';
import type { Item } from '../../../core/events/fact.ts';
import { listOf, property } from '../../../core/json.ts';
import { EGRESSIPS, EVENTS } from '../../../core/kinds.ts';
import type { Clock, Cluster, KubeAnswer, KubeObject, KubeRequest } from '../../../core/ports.ts';

export const BUILT_IN_NAMESPACE = 'openshift-ovn-kubernetes';
export const BUILT_IN_ACCOUNT = 'ovn-kubernetes-control-plane';
export const BUILT_IN_USER = `system:serviceaccount:${BUILT_IN_NAMESPACE}:${BUILT_IN_ACCOUNT}`;

const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${BUILT_IN_NAMESPACE}/leases`;
const LEASE = 'ovn-kubernetes-master';
export const BUILT_IN_LEASE = `${LEASES}/${LEASE}`;

/** 50 requests at once, then 50 in a second. */
const BURST = 50;
const GAP_MS = 20;

const JSON_TYPE = 'application/json';
const MERGE_PATCH = 'application/merge-patch+json';

export interface RequestPorts {
  readonly cluster: Pick<Cluster, 'request'>;
  readonly clock: Clock;
}

export const isAccepted = ({ status }: KubeAnswer): boolean => status >= 200 && status < 300;

export class Requests {
  /** When this process took the Lease. */
  #acquireTime: string | undefined;
  readonly #ports: RequestPorts;
  readonly #signal: AbortSignal;
  /** When the requests so far would be over without a burst. */
  #busyMs = 0;
  #events = 0;

  constructor(ports: RequestPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
  }

  async send(
    method: KubeRequest['method'],
    path: string,
    body?: unknown,
    contentType = method === 'PATCH' ? MERGE_PATCH : JSON_TYPE,
  ): Promise<KubeAnswer> {
    const { clock, cluster } = this.#ports;
    this.#busyMs = Math.max(this.#busyMs, clock.nowMs()) + GAP_MS;
    const waitMs = this.#busyMs - BURST * GAP_MS - clock.nowMs();
    if (waitMs > 0) await clock.sleep(waitMs, this.#signal);
    return cluster.request({ method, path, contentType, body }, this.#signal);
  }

  /** Undefined = the request failed. */
  async listEgressIPs(): Promise<readonly KubeObject[] | undefined> {
    const answer = await this.send('GET', `${EGRESSIPS}?limit=500&resourceVersion=0`);
    if (!isAccepted(answer)) return undefined;
    return listOf(property(answer.body, 'items')) as readonly KubeObject[];
  }

  /**
   * Without a precondition. A mark replaces all annotations. `mark` '' and `items` undefined leave
   * these parts alone.
   */
  patchEgressIP(name: string, mark: string, items?: readonly Item[]): Promise<KubeAnswer> {
    const annotations = { [EGRESSIP_MARK]: mark };
    const operations = [
      ...(mark === '' ? [] : [{ op: 'add', path: '/metadata/annotations', value: annotations }]),
      ...(items === undefined ? [] : [{ op: 'replace', path: '/status', value: { items } }]),
    ];
    return this.send('PATCH', `${EGRESSIPS}/${name}`, operations, 'application/json-patch+json');
  }

  async recordNoNode({ metadata: { name, uid } }: KubeObject): Promise<void> {
    const nowMs = this.#ports.clock.nowMs();
    await this.send('POST', EVENTS, {
      metadata: { name: `${name}.${nowMs.toString(16)}${(this.#events++).toString(16)}` },
      eventTime: microTime(nowMs),
      reportingController: 'controlplane',
      reportingInstance: BUILT_IN_ACCOUNT,
      action: 'Assign',
      type: 'Warning',
      reason: 'NoMatchingNodeFound',
      note: `no assignable nodes for EgressIP: ${name}`,
      regarding: { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP', name, uid },
    });
  }

  /** A process that is stopped gives it back, so that a standby need not wait until it lapses. */
  releaseLease(): Promise<void> {
    this.#acquireTime = undefined;
    return this.renewLease('', 1);
  }

  async renewLease(holderIdentity = BUILT_IN_ACCOUNT, leaseDurationSeconds = 137): Promise<void> {
    const renewTime = microTime(this.#ports.clock.nowMs());
    const acquireTime = (this.#acquireTime ??= renewTime);
    const spec = { holderIdentity, leaseDurationSeconds, acquireTime, renewTime };
    const { status } = await this.send('PATCH', BUILT_IN_LEASE, { spec });
    if (status === 404) await this.send('POST', LEASES, { metadata: { name: LEASE }, spec });
  }
}

const microTime = (ms: number): string => new Date(ms).toISOString().replace('Z', '000Z');
