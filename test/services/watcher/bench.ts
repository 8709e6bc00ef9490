/** The watcher with a log; the test delivers watch events and answers of probes. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import { topicOf } from '../../../core/events/subject.ts';
import { same } from '../../../core/json.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import type { Action, Input, Settings } from '../../../services/watcher/actions.ts';
import { watcher } from '../../../services/watcher/service.ts';
import { usualSettings } from '../../../simulation/services.ts';
import { Driver } from '../driver.ts';

export const NODES = '/api/v1/nodes';
export const EGRESSIPS = '/apis/k8s.ovn.org/v1/egressips';
export const CLAIMS = '/apis/cloud.network.openshift.io/v1/cloudprivateipconfigs';
export const INFRASTRUCTURES = '/apis/config.openshift.io/v1/infrastructures';

/** The default probes, with a port of the hosts that differs from the agents'. */
export const usualProbes: Settings = { ...usualSettings, hostPort: 10_256 };

/** The defaults, without probes. */
export const noProbes: Settings = { ...usualProbes, probing: 'off', slotMs: undefined };

type Written = readonly [topic: string, fact: Fact];

export class Watched {
  /** The last fact on each topic, in the order of the first. */
  readonly log = new Map<string, Fact>();
  /** All facts since this was emptied. */
  written: Written[] = [];
  sentences: string[] = [];
  /** Whether a fact may be written again although nothing changed. */
  mayRepeat = false;
  actions: Action[] = [];
  readonly #settings: Settings;
  readonly #driver = new Driver(0, { keepsLog: false });
  readonly #watcher = this.#driver.start(watcher(noProbes), {
    onEvent: ({ event, summary }) => this.#write(event as Fact, summary),
    perform: (action) => void this.actions.push(action),
  });

  constructor(settings: Settings) {
    this.#settings = settings;
    this.restart();
  }

  /** Restarts the watcher, which reads the log. `isWarm`: the run so far was that of a standby. */
  restart(settings = this.#settings, isWarm = false): this {
    const sequence = { stream: 'watcher', sequence: 1, atMs: 0, causes: [], summary: '' } as const;
    const log = [...this.log.values()].map((event) => ({ ...sequence, event }));
    this.actions = [];
    this.#watcher.service = watcher(settings);
    this.#watcher.restart(structuredClone(log), isWarm);
    return this.decide();
  }

  /** Delivers the inputs together, then decides until nothing is left. */
  observe(...inputs: readonly Input[]): this {
    for (const input of inputs) this.#watcher.observe(input);
    return this.decide();
  }

  /** The next probes are due, in the same cycle in which the inputs arrive. */
  tick(...inputs: readonly Input[]): this {
    for (const input of inputs) this.#watcher.observe(input);
    return this.advanceTo(
      this.#driver.nowMs + (this.#settings.slotMs ?? this.#settings.intervalMs),
    );
  }

  advanceTo(nowMs: number): this {
    this.#driver.nowMs = nowMs;
    return this.decide();
  }

  decide(): this {
    this.#watcher.decide();
    return this;
  }

  #write(fact: Fact, sentence: string): void {
    const { kind, name } = topicOf(fact);
    const topic = `${kind}/${name}`;
    const isRepeated = same(this.log.get(topic), fact);
    assert.ok(!isRepeated || this.mayRepeat, `${topic} is written twice: ${sentence}`);
    this.log.set(topic, fact);
    this.written.push([topic, fact]);
    this.sentences.push(`${topic} ${sentence}`);
  }

  get notReadyReason(): string {
    return this.#watcher.service.notReadyReason(this.#watcher.state);
  }

  /** The facts on the log without deletions. */
  get facts(): ReadonlyMap<string, Fact> {
    const there = [...this.log].filter(([, { kind }]) => !/Deleted$|Forgotten$/.test(kind));
    return new Map(there.toSorted(([a], [b]) => (a < b ? -1 : 1)));
  }
}

export const listed = (collection: string, objects: readonly KubeObject[]): WatchEvent => ({
  kind: 'Replaced',
  collection,
  objects,
});

export const put = (collection: string, object: KubeObject): WatchEvent => ({
  kind: 'Upserted',
  collection,
  object,
});

export const gone = (collection: string, name: string, uid: string): WatchEvent => ({
  kind: 'Deleted',
  collection,
  name,
  uid,
});

export const notServed = (collection: string): WatchEvent => ({ kind: 'NotServed', collection });

/** A Ready node whose management address is 10.128.`subnet`.2. */
export function nodeObject(name: string, uid: string, subnet: number, ready = 'True'): KubeObject {
  const subnets = JSON.stringify({ default: `10.${128 + (subnet >> 8)}.${subnet & 255}.0/24` });
  return {
    metadata: {
      name,
      uid,
      resourceVersion: '1',
      labels: { zone: `zone-${subnet}` },
      annotations: {
        'k8s.ovn.org/node-subnets': subnets,
        'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({
          ipv4: `172.16.${subnet >> 8}.${subnet & 255}/16`,
        }),
        'example.com/heartbeat': '17',
      },
    },
    status: { conditions: [{ type: 'Ready', status: ready }] },
  } as KubeObject;
}

/** An EgressIP for every node. */
export function egressIPObject(name: string, uid: string, address: string): KubeObject {
  return {
    metadata: { name, uid, resourceVersion: '1', creationTimestamp: '2026-01-05T10:00:00Z' },
    spec: { egressIPs: [address], egressNodeSelector: {}, namespaceSelector: {} },
  } as KubeObject;
}

export function claimObject(name: string, uid: string, node: string): KubeObject {
  const conditions = [
    { type: 'Other', status: 'False' },
    {
      type: 'Assigned',
      status: 'True',
      message: 'done',
      lastTransitionTime: '2026-01-05T10:00:00Z',
    },
  ];
  return {
    metadata: {
      name,
      uid,
      resourceVersion: '1',
      annotations: { 'k8s.ovn.org/egressip-owner-ref': 'web' },
    },
    spec: { node },
    status: { node, conditions },
  } as KubeObject;
}

export function infrastructure(status: unknown, name = 'cluster'): KubeObject {
  return { metadata: { name, uid: 'infra', resourceVersion: '1' }, status } as KubeObject;
}
