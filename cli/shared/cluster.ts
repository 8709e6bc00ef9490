/** The Kubernetes API that the options name: as kubectl would find it, or as a pod does. */
import type { Options } from '../../adapters/command-line.ts';
import { inCluster, podNamespace } from '../../adapters/kubernetes/in-cluster.ts';
import {
  type Kubeconfig,
  kubeconfig,
  kubeconfigFiles,
} from '../../adapters/kubernetes/kubeconfig.ts';
import { ExpiredLogin } from '../../adapters/kubernetes/options.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { withMissingLogin } from './anonymous.ts';
import { exit, Failure } from './failure.ts';

/** A person waits for the answer. */
const DEADLINE_MS = 5_000;

/** Throws Failure 64 when there is no kubeconfig, or it cannot be used; 69 for an expired login. */
export async function clusterOf(options: Options): Promise<Kubeconfig> {
  const config = { ...(await configOf(options)), isPatient: true, interpret: withMissingLogin };
  const user = String(options['as'] ?? '');
  if (user === '') return config;
  return { ...config, headers: { ...config.headers, 'impersonate-user': [user] } };
}

async function configOf(options: Options): Promise<Kubeconfig> {
  const given = String(options['kubeconfig'] ?? '') || undefined;
  const context = String(options['context'] ?? '') || undefined;
  const deadlineMs = DEADLINE_MS;
  if (given === undefined && kubeconfigFiles().length === 0) {
    const pod = inCluster();
    if (pod !== undefined) return { ...pod, context: '', namespace: podNamespace(), deadlineMs };
    throw new Failure(
      exit.usage,
      'there is no kubeconfig. Set KUBECONFIG or use --kubeconfig; or reach NATS with --server',
    );
  }
  try {
    return { ...(await kubeconfig(given, context)), deadlineMs };
  } catch (error) {
    if (error instanceof ExpiredLogin) throw new Failure(exit.unavailable, error.message);
    const why = error instanceof Error ? error.message : String(error);
    throw new Failure(exit.usage, `${given ?? kubeconfigFiles().join(':')}: ${why}`);
  }
}

export function requireSuccess({ status, message }: KubeAnswer, what: string): void {
  if (status >= 200 && status < 300) return;
  // 403 is an answer about the person's rights, not about the connection.
  const exitCode = status === 0 || status >= 500 ? exit.unavailable : exit.notFine;
  throw new Failure(exitCode, `cannot ${what}: ${message}`);
}
