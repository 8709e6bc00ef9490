/**
 * Plays the Job controller and the kubelet of `control`. The command of a Job runs in the network
 * of a pod of the lab, and the real API server fetches its log from here.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { nodes } from '../../../dev/cluster/objects.ts';
import { type KubeObject, Watched } from '../../../dev/cluster/watched.ts';
import { loopbackCertificate } from '../../../dev/emulators/frrk8s/webhook.ts';
import type { Lab, Talker } from '../../../dev/labs/egress/lab.ts';

interface Job extends KubeObject {
  readonly metadata: KubeObject['metadata'] & { readonly namespace: string };
  readonly spec: {
    readonly template: {
      readonly metadata: { readonly labels: { readonly app: Talker } };
      readonly spec: { readonly containers: [{ command: string[]; args: string[] }] };
    };
  };
}

/** The label `app` names the pod of the lab. Returns what ends it. */
export async function playJobs({ api, plane }: Cluster, lab: Lab): Promise<() => void> {
  const running = new Map<string, { child: ChildProcess; lines: string[] }>();
  const kubelet = createServer(loopbackCertificate(), (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://kubelet');
    const since = searchParams.get('sinceTime')?.slice(0, 19) ?? '';
    const { lines = [] } = running.get(pathname.split('/')[3] ?? '') ?? {};
    response.end(lines.filter((line) => line >= since).join(''));
  });
  await once(kubelet.listen(0, '127.0.0.1'), 'listening');
  const { status } = await api.get(`${nodes}/control`);
  await api.patch(`${nodes}/control/status`, {
    status: {
      addresses: [...status.addresses, { type: 'Hostname', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: (kubelet.address() as AddressInfo).port } },
    },
  });

  async function start({ metadata: { name, namespace }, spec: { template } }: Job): Promise<void> {
    const [{ command, args }] = template.spec.containers;
    const [file, ...words] = lab.within(template.metadata.labels.app, [...command, ...args]);
    const child = spawn(file, words, { stdio: ['ignore', 'pipe', 'inherit'], detached: true });
    const lines: string[] = [];
    running.set(name, { child, lines });
    createInterface({ input: child.stdout }).on('line', (line) =>
      lines.push(`${new Date().toISOString()} ${line}\n`),
    );
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const pod = {
      metadata: { ...template.metadata, name },
      spec: { ...template.spec, nodeName: 'control' },
    };
    assert.equal((await api.call('POST', pods, pod)).status, 201);
    await api.patch(`${pods}/${name}/status`, { status: { phase: 'Running' } });
  }

  const end = (name: string): void => {
    const { pid, exitCode } = running.get(name)?.child ?? {};
    if (pid !== undefined && exitCode === null) process.kill(-pid, 'SIGKILL');
    running.delete(name);
  };
  const jobs = await new Watched<Job>(plane, '/apis/batch/v1/jobs').start();
  jobs.onChange(() => {
    for (const [name, job] of jobs.objects) if (!running.has(name)) void start(job);
    for (const name of running.keys()) if (!jobs.objects.has(name)) end(name);
  });
  return () => {
    jobs.stop();
    for (const name of running.keys()) end(name);
    kubelet.close().closeAllConnections();
  };
}
