/** Sluice's own pods, and whether their nodes host egress IPs. */
import { serviceNames } from '../../../core/events/event.ts';
import type { Fact, InstallationPod } from '../../../core/events/fact.ts';
import { property, same, textOf } from '../../../core/json.ts';
import { isDeleting } from '../../../core/kube-object.ts';
import { byName } from '../../../core/names.ts';
import type { Collection, KubeObject, WatchEvent } from '../../../core/ports.ts';
import { count, list } from '../../../core/sentences.ts';
import type { Change } from './cache.ts';
import { isReady } from './project.ts';

/** Evicted pods can pile up. Those that are ready are reported first. */
const MOST_PODS = 100;

const components: readonly string[] = [...serviceNames, 'nats'];

type Pod = Omit<InstallationPod, 'hostsAddresses'>;

/** The pods of `namespace/release`. */
export function podsOfRelease(release: string): Collection {
  const [namespace, name] = release.split('/');
  const selector = `app.kubernetes.io/part-of=sluice,app.kubernetes.io/instance=${name}`;
  return `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
}

export class Installation {
  readonly #collection: Collection | undefined;
  /** By uid: the pods of NATS are replaced under the same name. */
  readonly #pods = new Map<string, Pod>();
  /** Node → how many `status.items` on the log name it. */
  readonly #addresses = new Map<string, number>();
  #listed: boolean;
  #dirty = false;

  /** Without a collection, pods that an earlier watcher reported are withdrawn. */
  constructor(collection: Collection | undefined) {
    this.#collection = collection;
    this.#listed = collection === undefined;
  }

  observe(event: WatchEvent): void {
    if (event.collection !== this.#collection) return;
    this.#dirty = true;
    if (event.kind === 'Upserted') return this.#upsert(event.object);
    if (event.kind === 'Deleted') return void this.#pods.delete(event.uid);
    this.#listed = true;
    this.#pods.clear();
    if (event.kind === 'Replaced') for (const object of event.objects) this.#upsert(object);
  }

  #upsert({ metadata, spec, status }: KubeObject): void {
    const component = textOf(property(metadata, 'labels', 'app.kubernetes.io/component'));
    if (!components.includes(component)) return void this.#pods.delete(metadata.uid);
    const node = textOf(property(spec, 'nodeName'));
    const ready = isReady(property(status, 'conditions')) && !isDeleting(metadata);
    this.#pods.set(metadata.uid, { name: metadata.name, component, node, ready });
  }

  /** `fact` replaces `before` on its topic. */
  record(before: Fact | undefined, fact: Fact): void {
    if (fact.kind === 'InstallationObserved') this.#dirty = true;
    this.#count(fact, 1);
    this.#count(before, -1);
  }

  #count(fact: Fact | undefined, step: number): void {
    if (fact?.kind !== 'EgressIPObserved') return;
    for (const { node } of fact.egressIP.items) {
      const before = this.#addresses.get(node) ?? 0;
      if (before + step === 0) this.#addresses.delete(node);
      else this.#addresses.set(node, before + step);
      if (before === 0 || before + step === 0) this.#dirty = true;
    }
  }

  /** The fact that brings the log up to date; undefined = it is. */
  change(reported: Fact | undefined): Change | undefined {
    if (!this.#listed || !this.#dirty) return undefined;
    this.#dirty = false;
    const pods = [...this.#pods.values()]
      .toSorted((a, b) => Number(b.ready) - Number(a.ready) || byName(a, b))
      .slice(0, MOST_PODS)
      .toSorted(byName)
      .map((pod) => ({ ...pod, hostsAddresses: pod.node !== '' && this.#addresses.has(pod.node) }));
    if (same(reported?.kind === 'InstallationObserved' ? reported.pods : [], pods))
      return undefined;
    return { event: { kind: 'InstallationObserved', pods }, summary: describe(pods) };
  }
}

function describe(pods: readonly InstallationPod[]): string {
  if (pods.length === 0) return 'the pods of Sluice are no longer known';
  const ready = pods.filter((pod) => pod.ready);
  const shared = new Set(ready.filter((pod) => pod.hostsAddresses).map(({ node }) => node));
  const where =
    shared.size === 0
      ? 'none on a node with egress IPs'
      : `beside egress IPs on ${list([...shared].toSorted())}`;
  return `${ready.length} of ${count(pods.length, 'pod')} of Sluice ready, ${where}`;
}
