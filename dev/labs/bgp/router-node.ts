/** A node of the cluster that speaks BGP: its Node and Pod objects, its FRR and its frr-k8s. */
import { join } from 'node:path';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { frrPods, within } from '../../emulators/frrk8s/objects.ts';
import { routerAnnotations } from '../../emulators/ovnk/objects.ts';
import type { Box } from '../box.ts';
import { startFrrBox } from './frr-box.ts';
import { type FrrK8s, frrK8sPrograms, podName, startFrrK8s } from './frrk8s.ts';
import type { Ground } from './ground.ts';
import { newBridge } from './wire.ts';

export interface NodeSpec {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** In a /24 that it shares with its upstreams. */
  readonly address: string;
}

export interface RouterNode extends NodeSpec {
  readonly box: Box;
  readonly frrK8s: FrrK8s;
  /** null removes a label. */
  label(labels: Readonly<Record<string, string | null>>): Promise<void>;
  /** Rejects if bgpd has ever exited, because nothing in a box starts it again. */
  checkBgpd(): Promise<void>;
  /** Kills the daemons of FRR; frr-k8s keeps running with its last state. */
  killFrr(): Promise<void>;
  /** Sets the readiness of the frr-k8s Pod, as the kubelet does. */
  setPodReady(ready: boolean): Promise<void>;
  stop(): Promise<void>;
}

const ready = (isReady: boolean): object => ({
  conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
});

/** Starts all of a node; its box first, since upstreams hang on its eth0. */
export async function startRouterNode(
  ground: Ground,
  plane: ControlPlane,
  spec: NodeSpec,
  { pollMs, namespace }: { readonly pollMs: number; readonly namespace: string },
): Promise<RouterNode> {
  const folder = join(plane.folder, 'boxes', spec.name);
  const programs = frrK8sPrograms(ground);
  await applyNode(plane, spec, namespace);
  const box = await startFrrBox(ground, { name: spec.name, folder, bgpd: '-p 0', programs });
  await newBridge(box, spec.address);
  const frrK8s = await startFrrK8s(box, { kubeconfig: plane.kubeconfig, pollMs, namespace });
  return {
    ...spec,
    box,
    frrK8s,
    label: async (labels) => {
      await plane.api.patch(`/api/v1/nodes/${spec.name}`, { metadata: { labels } });
    },
    checkBgpd: async () => {
      await box.run('files', 'vtysh', '-d', 'bgpd', '-c', 'show bgp summary');
    },
    killFrr: async () => {
      await box.run('files', 'sh', '-c', 'kill -KILL $(pidof zebra bfdd bgpd)');
    },
    setPodReady: (isReady) => setPodReady(plane, namespace, spec.name, isReady),
    stop: async () => {
      const { status, controller, reloader } = frrK8s;
      await Promise.all([status, controller, reloader].map((child) => child.kill()));
      await box.stop();
    },
  };
}

/** The Node, and the Pod of frr-k8s on it, as the DaemonSet would have made it. */
async function applyNode(plane: ControlPlane, spec: NodeSpec, namespace: string): Promise<void> {
  const { name } = spec;
  const { api } = plane;
  const hostname = { 'kubernetes.io/hostname': name };
  const annotations = routerAnnotations(spec.address);
  const node = { name, labels: { ...hostname, ...spec.labels }, annotations };
  await api.apply({ apiVersion: 'v1', kind: 'Node', metadata: node });
  const addresses = [{ type: 'InternalIP', address: spec.address }];
  await api.patch(`/api/v1/nodes/${name}/status`, { status: { ...ready(true), addresses } });
  const labels = { app: 'frr-k8s', component: 'frr-k8s', 'app.kubernetes.io/component': 'frr-k8s' };
  await api.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: podName(name), namespace, labels },
    spec: {
      nodeName: name,
      automountServiceAccountToken: false,
      containers: [{ name: 'controller', image: 'frr-k8s' }],
    },
  });
  await setPodReady(plane, namespace, name, true);
}

async function setPodReady(
  plane: ControlPlane,
  namespace: string,
  node: string,
  isReady: boolean,
): Promise<void> {
  const path = `${within(namespace, frrPods)}/${podName(node)}/status`;
  await plane.api.patch(path, { status: { phase: 'Running', ...ready(isReady) } });
}
