/** frr-k8s on a real API server: a pod on each node, and a BGPSessionState per session. */
import { property } from '../../../core/json.ts';
import { INQUIRY_PEER } from '../../../core/routing/inquiries.ts';
import { type KubeObject, Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { keepPolling } from '../../controlplane/wait.ts';
import type { Passwords } from './convert.ts';
import {
  FRR_NAMESPACE,
  type FrrConfiguration,
  frrConfigurations,
  frrDaemonSet,
  frrNamespace,
  frrPods,
  type Labels,
  sessionStates,
} from './objects.ts';
import { keyOf, peerLabel, type Session, sessionsOf } from './rules.ts';
import { type Delays, POLL_MS, RELOAD_MS, type Report, Speaker, statesOf } from './speaker.ts';

/** The defaults are the times of the real one, in milliseconds. */
export interface FrrOptions {
  /** From a new configuration to FRR's reload. */
  readonly reloadMs?: number;
  /** From then until the session is established. */
  readonly connectMs?: number;
  /** How often the sessions are reported. They are also reported at each reload. */
  readonly pollMs?: number;
  /** Whether the neighbor accepts the session now; default: always. */
  readonly answers?: (session: Session) => boolean;
  /** The uid of the DaemonSet that owns the pods; default: they have no owner. */
  readonly daemonSetUid?: string;
}

export type PodState = 'NotReady' | 'Ready';

export interface FrrDouble {
  /** Creates the pod of a node, or changes its state. */
  pod(node: string, state?: PodState): Promise<void>;
  /** Deletes the pod and, like garbage collection, its BGPSessionStates. */
  removePod(node: string): Promise<void>;
  /** The neighbors have the prefixes of these sessions, whatever is reported. */
  established(): readonly Session[];
  /** Ends; pods and objects stay. */
  stop(): Promise<void>;
}

const PASS_MS = 20;
const CONNECT_MS = 1_000;

/** Creates the namespace of frr-k8s and runs until `stop`; kinds may be served later. */
export async function openFrr(plane: ControlPlane, options: FrrOptions = {}): Promise<FrrDouble> {
  await plane.api.apply(frrNamespace);
  return new Frr(plane, options);
}

/** A BGPSessionState. */
interface Reported {
  readonly name: string;
  readonly node: string;
  /** It goes with this pod, also if the next one has the same session. */
  readonly podUid: string | undefined;
  /** As JSON; '' = it has none yet. */
  status: string;
}

type Secret = KubeObject & {
  readonly type?: string;
  readonly data?: { readonly password?: string };
};

function passwordsIn(secrets: ReadonlyMap<string, Secret>): Passwords {
  const passwords = new Map<string, string>();
  for (const [name, { type, data }] of secrets)
    if (type === 'kubernetes.io/basic-auth' && data?.password !== undefined)
      passwords.set(name, atob(data.password));
  return passwords;
}

class Frr implements FrrDouble {
  readonly #plane: ControlPlane;
  readonly #delays: Delays;
  readonly #answers: (session: Session) => boolean;
  readonly #owners: readonly object[];
  readonly #configs: Watched<FrrConfiguration & KubeObject>;
  readonly #nodes: Watched<KubeObject & { readonly metadata: { readonly labels?: Labels } }>;
  readonly #secrets: Watched<Secret>;
  readonly #states: Watched<KubeObject>;
  /** Node → its pod. */
  readonly #pods = new Map<string, { readonly uid: string; readonly speaker: Speaker }>();
  readonly #reported = new Map<string, Reported>();
  readonly #stop = new AbortController();
  readonly #ended: Promise<void>;

  constructor(plane: ControlPlane, options: FrrOptions) {
    this.#plane = plane;
    this.#delays = {
      reloadMs: () => options.reloadMs ?? RELOAD_MS,
      connectMs: () => options.connectMs ?? CONNECT_MS,
      pollMs: () => options.pollMs ?? POLL_MS,
      pollAfterReloadMs: () => 0,
    };
    this.#answers = options.answers ?? (() => true);
    this.#owners = options.daemonSetUid === undefined ? [] : [ownerOf(options.daemonSetUid)];
    this.#configs = new Watched(plane, frrConfigurations);
    this.#nodes = new Watched(plane, '/api/v1/nodes');
    this.#secrets = new Watched(plane, `/api/v1/namespaces/${FRR_NAMESPACE}/secrets`);
    this.#states = new Watched(plane, sessionStates);
    void this.#states.start();
    void this.#secrets.start();
    void this.#configs.start();
    void this.#nodes.start();
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#configs.stop();
    this.#nodes.stop();
    this.#secrets.stop();
    this.#states.stop();
    await this.#ended;
  }

  async pod(node: string, state: PodState = 'Ready'): Promise<void> {
    const { metadata } = await this.#plane.api.apply(podOf(node, this.#owners));
    const status = state === 'Ready' ? 'True' : 'False';
    const lastTransitionTime = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
    const conditions = ['Ready', 'ContainersReady'].map((type) => {
      return { type, status, lastTransitionTime };
    });
    const path = `${frrPods}/${metadata.name}/status`;
    await this.#plane.api.patch(path, { status: { phase: 'Running', conditions } });
    const speaker = this.#pods.get(node)?.speaker ?? new Speaker(this.#delays, this.#answers);
    this.#pods.set(node, { uid: metadata.uid, speaker });
  }

  established(): readonly Session[] {
    return [...this.#pods.values()].flatMap(({ speaker }) => speaker.established);
  }

  async removePod(node: string): Promise<void> {
    this.#pods.delete(node);
    // No kubelet would confirm the end.
    await this.#plane.api.delete(`${frrPods}/${podNameOf(node)}?gracePeriodSeconds=0`);
  }

  #run(): Promise<void> {
    return keepPolling(PASS_MS, this.#stop.signal, () => this.#update());
  }

  /** The real one reads FRR for each new BGPSessionState, and deletes one without a neighbor. */
  async #answerInquiries(): Promise<void> {
    for (const [name, { metadata }] of this.#states.objects) {
      const label = (key: string): unknown =>
        property(metadata, 'labels', `frrk8s.metallb.io/${key}`);
      const pod = this.#pods.get(String(label('node')));
      if (pod === undefined || label('peer') !== INQUIRY_PEER) continue;
      await this.#plane.api.call('DELETE', `${sessionStates}/${name}`);
      pod.speaker.pollSoon();
    }
  }

  async #update(): Promise<void> {
    await this.#answerInquiries();
    const reports = this.#reports();
    for (const [key, { name, node, podUid }] of this.#reported) {
      if (reports.has(key) && this.#pods.get(node)?.uid === podUid) continue;
      await this.#plane.api.call('DELETE', `${sessionStates}/${name}`);
      this.#reported.delete(key);
    }
    for (const [key, report] of reports) {
      const known = this.#reported.get(key);
      // A new object gets its status in the next pass.
      if (known !== undefined) await this.#write(known, report);
      else {
        const { node } = report.session;
        const podUid = this.#pods.get(node)?.uid;
        const name = await this.#create(report.session);
        this.#reported.set(key, { name, node, podUid, status: '' });
      }
    }
  }

  #reports(): ReadonlyMap<string, Report> {
    const configs = [...this.#configs.objects.values()];
    const passwords = passwordsIn(this.#secrets.objects);
    const reports = new Map<string, Report>();
    for (const [node, { speaker }] of this.#pods) {
      const labels = this.#nodes.objects.get(node)?.metadata.labels ?? {};
      speaker.configure(sessionsOf(node, labels, configs, passwords), Date.now());
      speaker.advance(Date.now());
      for (const report of speaker.reports) reports.set(keyOf(report.session), report);
    }
    return reports;
  }

  async #write(reported: Reported, report: Report): Promise<void> {
    const { node, peer, vrf } = report.session;
    const status = { node, peer: peerLabel(peer), ...(vrf !== '' && { vrf }), ...statesOf(report) };
    if (JSON.stringify(status) === reported.status) return;
    await this.#plane.api.patch(`${sessionStates}/${reported.name}/status`, { status });
    reported.status = JSON.stringify(status);
  }

  async #create({ node, peer, vrf }: Session): Promise<string> {
    const labels = { node, peer: peerLabel(peer), vrf };
    const owner = {
      apiVersion: 'v1',
      kind: 'Pod',
      name: podNameOf(node),
      uid: this.#pods.get(node)?.uid,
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

const ownerOf = (uid: string): object => ({
  apiVersion: frrDaemonSet.apiVersion,
  kind: frrDaemonSet.kind,
  name: frrDaemonSet.metadata.name,
  uid,
  controller: true,
});

const podOf = (node: string, ownerReferences: readonly object[]) => ({
  ...{ apiVersion: 'v1', kind: 'Pod' },
  metadata: {
    ...{ name: podNameOf(node), namespace: FRR_NAMESPACE },
    labels: frrDaemonSet.spec.template.metadata.labels,
    ownerReferences,
  },
  spec: { ...frrDaemonSet.spec.template.spec, nodeName: node },
});
