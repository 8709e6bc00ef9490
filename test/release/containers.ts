/**
 * Starts pods without a kubelet, but in real containers: user, capabilities, file systems and
 * volumes are those of the pod in the API server. Only the network is that of this machine.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { environment, filesOf, type Pod, type PodPlace, type PodSpec } from '../chart/pods.ts';
import { newChild } from '../../dev/controlplane/child.ts';
import { answers } from '../../dev/controlplane/http.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';

export const podman = join(import.meta.dirname, 'podman.sh');

/** A component in a container of the image, which does not run yet. */
export async function newContainer(
  place: PodPlace,
  service: string,
  pod: PodSpec,
  image: string,
): Promise<Pod> {
  const port = await freePort();
  const folder = join(place.plane.folder, 'containers', service);
  const [container] = pod.containers;
  const { hostname, port: apiPort } = new URL(place.plane.server);
  const env = {
    ...(await environment(place, container, `sluice-${service}-0`)),
    SLUICE_HEALTH_PORT: String(port),
    KUBERNETES_SERVICE_HOST: hostname,
    KUBERNETES_SERVICE_PORT: apiPort,
  };
  const variables = Object.entries(env).map(([name, value]) => {
    const here = Object.entries(place.here).reduce(
      (t, [from, to]) => t.replaceAll(from, to),
      value,
    );
    return `--env=${name}=${here}`;
  });
  const name = `sluice-test-${process.pid}-${service}`;
  const options = [
    ...['run', '--rm', '--replace', `--name=${name}`],
    ...security(pod),
    ...(await volumes(place, pod, folder)),
    ...variables,
  ];
  const url = `http://127.0.0.1:${port}`;
  const child = newChild({
    name: service,
    command: podman,
    args: [...options, image, ...container.command],
    logFile: join(place.plane.folder, 'log', `container-${service}.log`),
    // The startup probe.
    ready: () => answers(`${url}${container.startupProbe.httpGet.path}`),
    readyWithinMs: 60_000,
  });
  return { child, url, folder, env };
}

function security(pod: PodSpec): string[] {
  const [{ securityContext: own }] = pod.containers;
  const { runAsUser, runAsGroup } = pod.securityContext;
  return [
    `--user=${runAsUser}:${runAsGroup}`,
    `--read-only=${own.readOnlyRootFilesystem}`,
    // podman would mount writable folders where the kubelet mounts none.
    '--read-only-tmpfs=false',
    ...own.capabilities.drop.map((capability) => `--cap-drop=${capability.toLowerCase()}`),
    ...(own.allowPrivilegeEscalation ? [] : ['--security-opt=no-new-privileges']),
  ];
}

async function volumes(place: PodPlace, pod: PodSpec, folder: string): Promise<string[]> {
  const [container] = pod.containers;
  const mounts: string[] = [];
  for (const { name, mountPath } of container.volumeMounts) {
    const volume = pod.volumes.find((one) => one.name === name);
    if (volume?.emptyDir) mounts.push(`--tmpfs=${mountPath}:rw,size=16m,mode=1777`);
    else mounts.push(mounted(join(folder, name), mountPath, await filesOf(place, volume)));
  }
  if (!pod.automountServiceAccountToken) return mounts;
  const token = await tokenOf(place.plane.api, place.namespace, pod.serviceAccountName);
  const identity = { token, 'ca.crt': place.plane.ca, namespace: place.namespace };
  const where = '/var/run/secrets/kubernetes.io/serviceaccount';
  return [...mounts, mounted(join(folder, 'identity'), where, identity)];
}

/** Files that the user of the container can read, as with `fsGroup`. */
function mounted(folder: string, path: string, files: Readonly<Record<string, string>>): string {
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  return `--volume=${folder}:${path}:ro`;
}

/** The size of an image in bytes. */
export const sizeOf = (image: string): number =>
  Number(
    execFileSync(podman, ['image', 'inspect', '--format={{.Size}}', image], { encoding: 'utf8' }),
  );
