/** Credentials from the plugin that a kubeconfig names, such as `aws eks get-token`. */
import { spawn } from 'node:child_process';
import { type JsonObject, listOf, parseJson, property, textOf } from '../../core/json.ts';
import { orAborted } from '../deadline.ts';

export interface Credential {
  readonly token: string | undefined;
  /** PEM. */
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/** At a terminal, a person may have to log in first. */
const usualDeadlineMs = (): number => (process.stdin.isTTY === true ? 300_000 : 60_000);
/** A credential has some kilobytes. */
const MOST_CHARACTERS = 1_000_000;

/** Runs the plugin at the first call, when its credential has expired, and when `fresh` is set. */
export function execPlugin(
  exec: JsonObject,
  cluster: JsonObject,
  deadlineMs: number = usualDeadlineMs(),
): (fresh: boolean) => Promise<Credential> {
  let last: (Credential & { readonly untilMs: number }) | undefined;
  let running: Promise<string> | undefined;
  return async (fresh) => {
    if (last !== undefined && !fresh && Date.now() < last.untilMs) return last;
    running ??= outputOf(exec, cluster, deadlineMs).finally(() => (running = undefined));
    const status = property(parseJson(await running), 'status');
    const text = (key: string): string | undefined => textOf(property(status, key)) || undefined;
    const expiry = Date.parse(text('expirationTimestamp') ?? '');
    last = {
      token: text('token'),
      cert: text('clientCertificateData'),
      key: text('clientKeyData'),
      untilMs: Number.isNaN(expiry) ? Infinity : expiry,
    };
    if (last.token === undefined && last.cert === undefined)
      throw new Error(`${textOf(exec['command'])} returned no credential`);
    return last;
  };
}

/** What the plugin prints. It may use the terminal to ask for a login, and explains its errors. */
function outputOf(exec: JsonObject, cluster: JsonObject, deadlineMs: number): Promise<string> {
  const command = textOf(exec['command']);
  const own = listOf(exec['env']).map((pair) => [property(pair, 'name'), property(pair, 'value')]);
  const info = {
    apiVersion: exec['apiVersion'],
    kind: 'ExecCredential',
    spec: {
      interactive: process.stdin.isTTY === true,
      ...(exec['provideClusterInfo'] === true && { cluster: clusterInfo(cluster) }),
    },
  };
  const env = {
    ...process.env,
    ...Object.fromEntries(own),
    KUBERNETES_EXEC_INFO: JSON.stringify(info),
  };
  const child = spawn(command, listOf(exec['args']).map(textOf), {
    env,
    stdio: ['inherit', 'pipe', 'inherit'],
  });
  let output = '';
  return new Promise((resolve, reject) => {
    const stop = (why: string): void => {
      reject(new Error(`${command} ${why}`));
      child.kill('SIGKILL');
      child.stdout.destroy();
    };
    const timer = setTimeout(
      stop,
      deadlineMs,
      `returned no credential within ${deadlineMs / 1000} s`,
    );
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (output.length > MOST_CHARACTERS) stop(`printed over ${MOST_CHARACTERS} characters`);
    });
    const hint = textOf(exec['installHint']).trim();
    child.on('error', (error) => reject(new Error(`${command}: ${hint || error.message}`)));
    child.on('close', (code) => {
      clearTimeout(timer);
      if (code === 0) resolve(output);
      else reject(new Error(`${command} failed with exit code ${code}`));
    });
  });
}

/** The fields of `Cluster` in client.authentication.k8s.io. */
const clusterInfo = (cluster: JsonObject): JsonObject => ({
  server: cluster['server'],
  'tls-server-name': cluster['tls-server-name'],
  'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'],
  'certificate-authority-data': cluster['certificate-authority-data'],
});

/**
 * The header for a user with an `auth-provider`, which kubectl supports for OpenID Connect alone.
 * The package weighs 100 MB of memory, so it is loaded only here.
 */
export async function headerOfProvider(provider: JsonObject): Promise<string | undefined> {
  const { KubeConfig } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: [{ name: 'cluster', server: 'https://localhost' }],
    users: [{ name: 'user', authProvider: provider }],
    contexts: [{ name: 'context', cluster: 'cluster', user: 'user' }],
    currentContext: 'context',
  });
  const options = { headers: {} as Record<string, string> };
  await orAborted(config.applyToHTTPSOptions(options), AbortSignal.timeout(usualDeadlineMs()));
  return options.headers['Authorization'];
}
