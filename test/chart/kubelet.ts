/**
 * The port-forwarding of a kubelet, for pods that run as processes of the test.
 *
 * How faithful: the API server is real. It finds the node of the pod, checks the rights of the
 * caller and upgrades the connection, then talks to this server as to any kubelet. Played is only
 * the end of that connection: the WebSocket of `v4.channel.k8s.io` as the streaming server of
 * container runtimes speaks it (k8s.io/kubelet, `portforward/websocket.go`): two channels for each
 * port, data and errors, which both begin with the number of the port in two bytes. Not played:
 * SPDY, several ports at once, idle timeouts, and the kubelet's check of the API server's identity.
 */
import { createHash } from 'node:crypto';
import { createServer } from 'node:https';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import type { PodPlace } from './pods.ts';

export interface KubeletPort {
  readonly port: number;
  close(): void;
}

/** `ports` translates `POD:PORT` into a port of this machine; others refuse the connection. */
export function playKubelet(
  identity: { readonly cert: string; readonly key: string },
  ports: ReadonlyMap<string, number>,
): Promise<KubeletPort> {
  const open = new Set<Duplex>();
  const server = createServer(identity);
  server.on('upgrade', (request, socket: Duplex) => {
    open.add(socket.on('close', () => open.delete(socket)));
    socket.on('error', () => {});
    const url = new URL(request.url ?? '', 'https://kubelet');
    const [, verb, , pod = ''] = url.pathname.split('/');
    const port = Number(url.searchParams.get('port'));
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(/, ?/);
    if (verb !== 'portForward' || !offered.includes('v4.channel.k8s.io'))
      return void socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    socket.write(acceptance(request.headers['sec-websocket-key'] ?? ''));
    forward(socket, port, ports.get(`${pod}:${port}`));
  });
  return new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      const port = typeof address === 'object' && address !== null ? address.port : 0;
      const close = (): void => {
        server.close();
        for (const socket of open) socket.destroy();
      };
      resolve({ port, close });
    });
  });
}

/** RFC 6455 4.2.2. */
function acceptance(key: string): string {
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
  return [
    'HTTP/1.1 101 Switching Protocols',
    'Upgrade: websocket',
    'Connection: Upgrade',
    `Sec-WebSocket-Accept: ${accept.digest('base64')}`,
    'Sec-WebSocket-Protocol: v4.channel.k8s.io',
    '\r\n',
  ].join('\r\n');
}

function forward(socket: Duplex, port: number, here: number | undefined): void {
  const number = Buffer.alloc(2);
  number.writeUInt16LE(port);
  for (const channel of [0, 1]) socket.write(frame(channel, number));
  const pod = connect({ host: '127.0.0.1', port: here ?? 1 });
  pod.on('data', (data: Buffer) => void socket.write(frame(0, data)));
  pod.on('error', (error) => {
    socket.end(frame(1, Buffer.from(`error forwarding port ${port} to pod: ${error.message}`)));
  });
  pod.on('close', () => socket.end());
  socket.on('close', () => pod.destroy());
  let rest = Buffer.alloc(0);
  socket.on('data', (data: Buffer) => {
    rest = Buffer.concat([rest, data]);
    for (;;) {
      const found = unframed(rest);
      if (found === undefined) return;
      rest = rest.subarray(found.bytes);
      if (found.code === 8) return void socket.end();
      if (found.code === 2 && found.data[0] === 0) pod.write(found.data.subarray(1));
    }
  });
}

/** A binary message of a server; RFC 6455 5.2. */
function frame(channel: number, data: Buffer): Buffer {
  const length = data.length + 1;
  const head = Buffer.alloc(length < 126 ? 2 : 10);
  head[0] = 0x82;
  head[1] = length < 126 ? length : 127;
  if (length >= 126) head.writeBigUInt64BE(BigInt(length), 2);
  return Buffer.concat([head, Buffer.from([channel]), data]);
}

interface Frame {
  readonly code: number;
  readonly data: Buffer;
  /** Its length with the head. */
  readonly bytes: number;
}

/** The first message of a client, which masks its data; undefined until it is complete. */
function unframed(bytes: Buffer): Frame | undefined {
  if (bytes.length < 6) return undefined;
  const short = (bytes[1] ?? 0) & 0x7f;
  const more = short === 126 ? 2 : short === 127 ? 8 : 0;
  if (bytes.length < 6 + more) return undefined;
  const length = more === 0 ? short : bytes.readUIntBE(more === 8 ? 4 : 2, more === 8 ? 6 : 2);
  const start = 6 + more;
  if (bytes.length < start + length) return undefined;
  const mask = bytes.subarray(start - 4, start);
  const data = Buffer.from(bytes.subarray(start, start + length));
  for (const [index, byte] of data.entries()) data[index] = byte ^ (mask[index % 4] ?? 0);
  return { code: (bytes[0] ?? 0) & 0x0f, data, bytes: start + length };
}

interface Workload {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly template: { readonly metadata: object; readonly spec: PodTemplate } };
}

interface PodTemplate {
  readonly containers: readonly { readonly volumeMounts: readonly { readonly name: string }[] }[];
  readonly volumes: readonly { readonly name: string }[];
}

/**
 * What the controllers, the scheduler and the kubelet would write: one ready pod for each
 * Deployment and StatefulSet, on a node whose kubelet listens on `port`.
 */
export async function runningPods({ plane, namespace }: PodPlace, port: number): Promise<void> {
  const { api } = plane;
  const node = 'control-1';
  await api.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: node } });
  await api.patch(`/api/v1/nodes/${node}/status`, {
    status: {
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: port } },
    },
  });
  for (const kind of ['deployments', 'statefulsets']) {
    const { items } = await api.get(`/apis/apps/v1/namespaces/${namespace}/${kind}`);
    for (const workload of items as Workload[]) {
      const pod = podOfWorkload(workload, namespace, node);
      await api.apply(pod);
      const conditions = [{ type: 'Ready', status: 'True' }];
      const path = `/api/v1/namespaces/${namespace}/pods/${pod.metadata.name}/status`;
      await api.patch(path, { status: { phase: 'Running', conditions } });
    }
  }
}

function podOfWorkload({ metadata, spec }: Workload, namespace: string, node: string): ApiObject {
  const { template } = spec;
  const mounted = template.spec.containers.flatMap(({ volumeMounts }) => volumeMounts);
  const known = new Set(template.spec.volumes.map(({ name }) => name));
  // The StatefulSet controller adds the volumes of its claims.
  const claimed = mounted
    .filter(({ name }) => !known.has(name))
    .map(({ name }) => ({ name, persistentVolumeClaim: { claimName: `${name}-0` } }));
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...template.metadata, name: `${metadata.name}-0`, namespace },
    spec: { ...template.spec, volumes: [...template.spec.volumes, ...claimed], nodeName: node },
  };
}
