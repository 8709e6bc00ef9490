/**
 * The parts of the official client that load kubeconfigs and log in. Its `KubeConfig` imports the
 * generated API, which takes a second and 80 MB, so that is loaded only for an `auth-provider`.
 */
import type { ChildProcess, spawn } from 'node:child_process';
import {
  type Cluster,
  type Context,
  newClusters,
  newContexts,
  newUsers,
  type User,
} from '@kubernetes/client-node/dist/config_types.js';
import { ExecAuth } from '@kubernetes/client-node/dist/exec_auth.js';

export type { Cluster, Context, User };

const options = { onInvalidEntry: 'filter' } as const;

/** By the key of a list in a kubeconfig. An incomplete entry is left out. */
export const loaders = {
  clusters: (list: unknown): readonly Cluster[] => newClusters(list, options),
  users: (list: unknown): readonly User[] => newUsers(list, options),
  contexts: (list: unknown): readonly Context[] => newContexts(list, options),
};

/** What a login adds to a request. */
export interface Credential {
  readonly headers: Record<string, string>;
  readonly cert?: string;
  readonly key?: string;
}

export type Start = (
  command: string,
  args: readonly string[] | undefined,
  options: Parameters<typeof spawn>[2],
) => ChildProcess;

/** Runs the plugin of the user with `start`, and again when its credential has expired. */
export function execLogin(user: User, start: Start): () => Promise<Credential> {
  const auth = Object.assign(new ExecAuth() as Omit<ExecAuth, 'execFn'>, { execFn: start });
  return async () => {
    const credential = { headers: {} };
    await auth.applyAuthentication(user, credential);
    return credential;
  };
}

/** For OpenID Connect, the only `auth-provider` that kubectl still has. */
export async function providerLogin(user: User): Promise<() => Promise<Credential>> {
  const { KubeConfig } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: 'any', server: 'https://localhost', skipTLSVerify: false },
    user,
  );
  return async () => {
    const credential = { headers: {} };
    await config.applyToHTTPSOptions(credential);
    return credential;
  };
}
