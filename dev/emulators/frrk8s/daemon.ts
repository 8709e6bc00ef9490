/** frr-k8s on a real API server: a pod on each node, and a BGPSessionState per session. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type KubeObject, Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import {
  FRR_NAMESPACE,
  type FrrConfiguration,
  frrConfigurations,
  frrNamespace,
  frrPods,
  type Labels,
  sessionStates,
} from './objects.ts';
import { keyOf, peerLabel, type Session, sessionsOf } from './rules.ts';

/** In milliseconds. The defaults are short; what the real one takes is in brackets. */
export interface FrrOptions {
  /** From a new configuration to the first BGPSessionState; default 50 (3,500). */
  readonly reloadMs?: number;
  /** From then to Established; default 100 (5,000 to 8,000). */
  readonly connectMs?: number;
  /** Whether the neighbor accepts the session now; default: always. */
  readonly answers?: (session: Session) => boolean;
}

export type PodState = 'NotReady' | 'Ready';

export interface FrrDouble {
  /** Creates the pod of a node, or changes its state. */
  pod(node: string, state?: PodState): Promise<void>;
  /** Deletes the pod and, like garbage collection, its BGPSessionStates. */
  removePod(node: string): Promise<void>;
  /** Ends; pods and objects stay. */
  stop(): Promise<void>;
}

const POLL_MS = 20;
/** How long a new BGPSessionState has no status. */
const EMPTY_MS = 50;

/** Creates the namespace of frr-k8s and runs until `stop`; kinds may be served later. */
export async function openFrr(plane: ControlPlane, options: FrrOptions = {}): Promise<FrrDouble> {
  await plane.api.apply(frrNamespace);
  return new Frr(plane, options);
}

interface Reported {
  readonly session: Session;
  readonly sinceMs: number;
  /** '' = not created yet. */
  name: string;
  status: string;
}

class Frr implements FrrDouble {
  readonly #plane: ControlPlane;
  readonly #options: Required<FrrOptions>;
  readonly #configs: Watched<FrrConfiguration & KubeObject>;
  readonly #nodes: Watched<KubeObject & { readonly metadata: { readonly labels?: Labels } }>;
  /** Node → the uid of its pod. */
  readonly #pods = new Map<string, string>();
  readonly #reported = new Map<string, Reported>();
  readonly #stop = new AbortController();
  readonly #ended: Promise<void>;

  constructor(plane: ControlPlane, options: FrrOptions) {
    this.#plane = plane;
    this.#options = { reloadMs: 50, connectMs: 100, answers: () => true, ...options };
    this.#configs = new Watched(plane, frrConfigurations);
    this.#nodes = new Watched(plane, '/api/v1/nodes');
    void this.#configs.start();
    void this.#nodes.start();
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#configs.stop();
    this.#nodes.stop();
    await this.#ended;
  }

  async pod(node: string, state: PodState = 'Ready'): Promise<void> {
    const { metadata } = await this.#plane.api.apply(podOf(node));
    const status = state === 'Ready' ? 'True' : 'False';
    const lastTransitionTime = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
    const conditions = ['Ready', 'ContainersReady'].map((type) => {
      return { type, status, lastTransitionTime };
    });
    const path = `${frrPods}/${metadata.name}/status`;
    await this.#plane.api.patch(path, { status: { phase: 'Running', conditions } });
    this.#pods.set(node, metadata.uid);
  }

  async removePod(node: string): Promise<void> {
    this.#pods.delete(node);
    // No kubelet would confirm the end.
    await this.#plane.api.delete(`${frrPods}/${podNameOf(node)}?gracePeriodSeconds=0`);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      // The API server may be down: the next pass tries again.
      await this.#update().catch(() => {});
      await sleep(POLL_MS, undefined, { signal }).catch(() => {});
    }
  }

  async #update(): Promise<void> {
    const wanted = this.#sessions();
    for (const [key, { name }] of this.#reported) {
      if (wanted.has(key)) continue;
      if (name !== '') await this.#plane.api.call('DELETE', `${sessionStates}/${name}`);
      this.#reported.delete(key);
    }
    for (const [key, session] of wanted) {
      const known = this.#reported.get(key);
      const reported = known ?? { session, sinceMs: Date.now(), name: '', status: '' };
      this.#reported.set(key, reported);
      await this.#write(reported);
    }
  }

  /** A node whose configurations conflict keeps the sessions that it has. */
  #sessions(): ReadonlyMap<string, Session> {
    const configs = [...this.#configs.objects.values()];
    const sessions = [...this.#pods.keys()].flatMap((node) => {
      const labels = this.#nodes.objects.get(node)?.metadata.labels ?? {};
      const present = [...this.#reported.values()].map(({ session }) => session);
      return sessionsOf(node, labels, configs) ?? present.filter((one) => one.node === node);
    });
    return new Map(sessions.map((session) => [`${keyOf(session)} ${session.bfd}`, session]));
  }

  async #write(reported: Reported): Promise<void> {
    const { session, sinceMs } = reported;
    const ageMs = Date.now() - sinceMs - this.#options.reloadMs;
    if (ageMs < 0) return;
    if (reported.name === '') reported.name = await this.#create(session);
    if (ageMs < EMPTY_MS) return;
    const isUp = ageMs >= this.#options.connectMs && this.#options.answers(session);
    const bgpStatus = isUp ? 'Established' : 'Idle';
    if (bgpStatus === reported.status) return;
    const { node, peer, vrf, bfd } = session;
    const bfdStatus = bfd ? (bgpStatus === 'Idle' ? 'Down' : 'Up') : 'N/A';
    const status = {
      node,
      peer: peerLabel(peer),
      ...(vrf !== '' && { vrf }),
      bgpStatus,
      bfdStatus,
    };
    await this.#plane.api.patch(`${sessionStates}/${reported.name}/status`, { status });
    reported.status = bgpStatus;
  }

  async #create({ node, peer, vrf }: Session): Promise<string> {
    const labels = { node, peer: peerLabel(peer), vrf };
    const owner = {
      apiVersion: 'v1',
      kind: 'Pod',
      name: podNameOf(node),
      uid: this.#pods.get(node),
    };
    const metadata = {
      generateName: `${node}-`,
      namespace: FRR_NAMESPACE,
      labels: Object.fromEntries(
        Object.entries(labels).map(([name, value]) => [`frrk8s.metallb.io/${name}`, value]),
      ),
      ownerReferences: [owner],
    };
    const apiVersion = 'frrk8s.metallb.io/v1beta1';
    const object = { apiVersion, kind: 'BGPSessionState', metadata, spec: {} };
    const { status, body } = await this.#plane.api.call('POST', sessionStates, object);
    if (status !== 201) throw new Error(body.message);
    return body.metadata.name;
  }
}

const podNameOf = (node: string): string => `frr-k8s-${node}`;

const podOf = (node: string) => ({
  ...{ apiVersion: 'v1', kind: 'Pod' },
  metadata: {
    ...{ name: podNameOf(node), namespace: FRR_NAMESPACE },
    labels: { app: 'frr-k8s', component: 'frr-k8s' },
  },
  spec: {
    nodeName: node,
    hostNetwork: true,
    containers: [{ name: 'frr-k8s', image: 'frr-k8s' }],
    automountServiceAccountToken: false,
  },
});
