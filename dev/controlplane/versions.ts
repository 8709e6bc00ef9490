/** Asks the tools for their versions: a downloaded or given one differs from its `go.mod`. */
import { execFile } from 'node:child_process';

const MAX_ANSWER_MS = 60_000;

const versionArgs: Readonly<Record<string, readonly string[]>> = {
  'kube-apiserver': ['--version'],
  etcd: ['--version'],
  'nats-server': ['--version'],
  helm: ['version', '--short'],
  helm4: ['version', '--short'],
  kubectl: ['version', '--client'],
};

/** A version such as `1.36.3`, or undefined if the program fails or prints none. */
export function reportedVersion(name: string, path: string): Promise<string | undefined> {
  // Some distributions of kubectl ask the user's current cluster which version to run.
  const env = { ...process.env, KUBECONFIG: '/dev/null' };
  return new Promise((resolve) => {
    execFile(path, versionArgs[name], { env, timeout: MAX_ANSWER_MS }, (error, out) =>
      resolve(error === null ? /\d+\.\d+\.\d+/.exec(out)?.[0] : undefined),
    );
  });
}

/** The line with which a run names its servers, Helm and kubectl. `tools` has paths by name. */
export async function versionsLine(tools: ReadonlyMap<string, string>): Promise<string> {
  const versions = [...tools]
    .filter(([name]) => name in versionArgs)
    .map(async ([name, path]) => `${name} ${(await reportedVersion(name, path)) ?? 'unknown'}`);
  const node = `Node ${process.versions.node}`;
  return `versions: ${[node, ...(await Promise.all(versions))].join(', ')}`;
}
