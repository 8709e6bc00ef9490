/** The cloud controller for a simulated cloud. It works with a real or a simulated API server. */
import { CLOUD_FINALIZER } from '../core/cloud-private-ip.ts';
import { type JsonObject, property, textOf } from '../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, NODES } from '../core/kinds.ts';
import type {
  Clock,
  Cluster,
  Collection,
  KubeObject,
  KubeRequest,
  WatchEvent,
} from '../core/ports.ts';
import type { CloudBehavior, SimulatedCloud } from './cloud.ts';
import {
  type CloudStatus,
  type CloudStep,
  finalizersOf,
  hasStatus,
  nextStep,
  statusObject,
} from './cloud-protocol.ts';

/** A failed call. It is repeated at that time, or when the desired state changes. */
interface Failed {
  readonly desired: string;
  readonly tries: number;
  readonly againMs: number;
}

interface ControllerPorts extends WriterPorts {
  readonly cluster: Pick<Cluster, 'watch' | 'request'>;
}

export class CloudController {
  readonly #ports: ControllerPorts;
  readonly #cloud: SimulatedCloud;
  readonly #objects = new ObservedObjects();
  readonly #writer: CloudWriter;
  readonly #busy = new Set<string>();
  readonly #failed = new Map<string, Failed>();

  constructor(ports: ControllerPorts, cloud: SimulatedCloud) {
    this.#ports = ports;
    this.#cloud = cloud;
    this.#writer = new CloudWriter(ports, this.#objects);
  }

  /** Runs until the signal aborts, with one call at a time for each CloudPrivateIPConfig. */
  async run(signal: AbortSignal): Promise<void> {
    const { cluster } = this.#ports;
    await Promise.all([
      this.#follow(cluster.watch(NODES, signal), signal),
      this.#follow(cluster.watch(CLOUD_PRIVATE_IP_CONFIGS, signal), signal),
    ]);
  }

  async #follow(watch: AsyncIterable<readonly WatchEvent[]>, signal: AbortSignal): Promise<void> {
    for await (const events of watch) {
      for (const event of events) this.#objects.observe(event);
      for (const name of this.#objects.configs.keys()) void this.#reconcile(name, signal);
    }
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<void> {
    if (this.#busy.has(name)) return;
    this.#busy.add(name);
    try {
      while (!signal.aborted && (await this.#step(name, signal)));
    } finally {
      this.#busy.delete(name);
    }
  }

  /** Does the next step for an object; false if there is nothing to do for now. */
  async #step(name: string, signal: AbortSignal): Promise<boolean> {
    const object = this.#objects.configs.get(name);
    if (object === undefined || this.#isWaiting(object)) return false;
    const { canMove } = this.#cloud.behavior;
    const step = nextStep(object, canMove, (node) => this.#objects.nodes.has(node));
    switch (step.kind) {
      case 'None':
        return false;
      case 'AddFinalizer':
        await this.#writer.addFinalizer(object, signal);
        return true;
      case 'Write':
        await this.#writer.report(object, step.status, signal);
        return true;
      case 'Call':
        return this.#call(object, step, signal);
    }
  }

  #isWaiting(object: KubeObject): boolean {
    const failed = this.#failed.get(object.metadata.name);
    if (failed?.desired !== desiredStateOf(object)) return false;
    return this.#ports.clock.nowMs() < failed.againMs;
  }

  async #call(
    object: KubeObject,
    step: Extract<CloudStep, { kind: 'Call' }>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { name } = object.metadata;
    if (
      !hasStatus(object, step.pending) &&
      !(await this.#writer.begin(object, step.pending, signal))
    )
      return true;
    await this.#ports.clock.sleep(this.#cloud.behavior.delayMs, signal);
    if (signal.aborted) return false;
    const why = this.#cloud.call(step.call, name, step.node);
    if (why !== '') return this.#fail(object, step.failedOn, why, signal);
    this.#failed.delete(name);
    if (step.done === undefined) await this.#writer.removeFinalizer(object, signal);
    else await this.#writer.report(object, step.done, signal);
    return true;
  }

  async #fail(object: KubeObject, node: string, why: string, signal: AbortSignal): Promise<true> {
    const { clock } = this.#ports;
    const { name } = object.metadata;
    const desired = desiredStateOf(object);
    const before = this.#failed.get(name);
    const tries = before?.desired === desired ? before.tries + 1 : 1;
    const waitMs = pauseMs(this.#cloud.behavior, tries, isBeingDeleted(object));
    const failed = { desired, tries, againMs: clock.nowMs() + waitMs };
    this.#failed.set(name, failed);
    if (Number.isFinite(waitMs))
      void clock.sleep(waitMs, signal).then(() => {
        // Timers may fire early: a retry is due whatever the clock says.
        if (this.#failed.get(name) === failed) this.#failed.set(name, { ...failed, againMs: 0 });
        return this.#reconcile(name, signal);
      });
    await this.#writer.report(object, { node, assigned: 'False', message: why }, signal);
    return true;
  }
}

/**
 * The real controller never gives up on a deletion: each status that it writes to such an object
 * wakes it again, at once. Here that takes up to this long, so that simulated time passes.
 */
const DELETION_PAUSE_MS = 10_000;

function pauseMs(
  { retryMs, maxAttempts }: CloudBehavior,
  tries: number,
  isDeletion: boolean,
): number {
  const doubledMs = retryMs * 2 ** Math.min(tries - 1, 40);
  if (isDeletion)
    return Math.min(doubledMs, Math.max(retryMs, DELETION_PAUSE_MS)) || DELETION_PAUSE_MS;
  return tries >= maxAttempts ? Number.POSITIVE_INFINITY : doubledMs;
}

const isBeingDeleted = ({ metadata }: KubeObject): boolean =>
  property(metadata, 'deletionTimestamp') !== undefined;

/** A failure counts only for the same desired state. */
function desiredStateOf(object: KubeObject): string {
  const node = textOf(property(object['spec'], 'node'));
  return `${object.metadata.uid} ${node} ${isBeingDeleted(object)}`;
}

// The objects that the cloud controller knows.

class ObservedObjects {
  readonly nodes = new Set<string>();
  readonly configs = new Map<string, KubeObject>();
  /** Uids of deleted objects: later events about them are out of date. */
  readonly #deleted = new Set<string>();

  observe(event: WatchEvent): void {
    switch (event.kind) {
      case 'NotServed':
        return undefined;
      case 'Replaced':
        return this.#replace(event.collection, event.objects);
      case 'Upserted':
        return this.put(event.collection, event.object);
      case 'Deleted': {
        const { collection, name, uid } = event;
        if (collection === NODES) this.nodes.delete(name);
        else if (this.configs.get(name)?.metadata.uid === uid) this.configs.delete(name);
      }
    }
  }

  #replace(collection: Collection, objects: readonly KubeObject[]): void {
    if (collection === NODES) this.nodes.clear();
    else this.configs.clear();
    // A restore of etcd brings deleted objects back.
    for (const { metadata } of objects) this.#deleted.delete(metadata.uid);
    for (const object of objects) this.put(collection, object);
  }

  /** The watch and the answers to writes overtake each other, also across a deletion. */
  put(collection: Collection, object: KubeObject): void {
    const { name, uid, resourceVersion } = object.metadata;
    if (collection === NODES) return void this.nodes.add(name);
    if (this.#deleted.has(uid)) return;
    const known = this.configs.get(name)?.metadata;
    const isOlder = known && BigInt(known.resourceVersion) > BigInt(resourceVersion);
    if (!isOlder) this.configs.set(name, object);
  }

  /** The object is deleted, whatever the watch still reports. */
  forget(object: KubeObject): void {
    const { name, uid } = object.metadata;
    this.#deleted.add(uid);
    if (this.configs.get(name)?.metadata.uid === uid) this.configs.delete(name);
  }
}

/** How long the controller waits after a refused write. */
const REFUSED_MS = 200;

interface WriterPorts {
  readonly cluster: Pick<Cluster, 'request'>;
  readonly clock: Clock;
}

class CloudWriter {
  readonly #ports: WriterPorts;
  readonly #objects: ObservedObjects;

  constructor(ports: WriterPorts, objects: ObservedObjects) {
    this.#ports = ports;
    this.#objects = objects;
  }

  report(object: KubeObject, status: CloudStatus, signal: AbortSignal): Promise<boolean> {
    const body = { status: statusObject(status, this.#ports.clock.nowMs()) };
    return this.#write(object, '/status', body, {}, signal);
  }

  /** Refused if the object has changed: no call to the cloud rests on an older version. */
  begin(object: KubeObject, status: CloudStatus, signal: AbortSignal): Promise<boolean> {
    const body = { status: statusObject(status, this.#ports.clock.nowMs()) };
    const { resourceVersion } = object.metadata;
    return this.#write(object, '/status', body, { resourceVersion }, signal);
  }

  addFinalizer(object: KubeObject, signal: AbortSignal): Promise<boolean> {
    const finalizers = [...finalizersOf(object), CLOUD_FINALIZER];
    return this.#write(object, '', {}, { finalizers }, signal);
  }

  async removeFinalizer(object: KubeObject, signal: AbortSignal): Promise<void> {
    const finalizers = finalizersOf(object).filter((one) => one !== CLOUD_FINALIZER);
    if (await this.#write(object, '', {}, { finalizers }, signal)) this.#objects.forget(object);
  }

  /** False if the write was refused: then the caller has to start again from the current object. */
  async #write(
    object: KubeObject,
    subresource: string,
    body: JsonObject,
    metadata: JsonObject,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { cluster, clock } = this.#ports;
    const { name, uid } = object.metadata;
    const request: KubeRequest = {
      method: 'PATCH',
      path: `${CLOUD_PRIVATE_IP_CONFIGS}/${name}${subresource}`,
      contentType: 'application/merge-patch+json',
      body: { ...body, metadata: { ...metadata, uid } },
    };
    const { status, body: written } = await cluster.request(request, signal);
    if (status >= 200 && status < 300) {
      this.#objects.put(CLOUD_PRIVATE_IP_CONFIGS, written as KubeObject);
      return true;
    }
    if (status === 404) this.#objects.forget(object);
    await clock.sleep(REFUSED_MS, signal);
    return false;
  }
}
