/**
 * Decides what the demo, the tests and `make up` take from the environment of their user. None of
 * them may reach that user's clouds, cluster or NATS by accident.
 */

/** The variables that lead to something of the user. Proxies and mirrors are not among them. */
const userVariables = {
  // AWS_PORT and AWS_TOPOLOGY are settings of the emulator.
  clouds: /^(AWS_(?!PORT$|TOPOLOGY$)|AZURE_|GOOGLE_|GCE_|GCLOUD_|CLOUDSDK_)/,
  cluster: /^(KUBECONFIG$|KUBERC$|KUBERNETES_|HELM_(KUBE|NAMESPACE$|DRIVER))/,
  nats: /^NATS_/,
  settings: /^(SLUICE|OTEL)_/,
} as const;

export type UserVariables = keyof typeof userVariables;

/** Debian's policy reserves this path, so that it never exists. */
export const NO_HOME: string = '/nonexistent';

/** Without these, SDKs and tools would read their files in the home folder. */
const replacements: Readonly<Partial<Record<UserVariables, NodeJS.ProcessEnv>>> = {
  clouds: {
    AWS_CONFIG_FILE: `${NO_HOME}/.aws/config`,
    AWS_SHARED_CREDENTIALS_FILE: `${NO_HOME}/.aws/credentials`,
  },
  cluster: { KUBECONFIG: `${NO_HOME}/.kube/config`, KUBERC: 'off' },
};

/** Our servers listen here. Node knows no CIDRs in NO_PROXY, so the usual address stands alone. */
const LOOPBACK: readonly string[] = ['localhost', '127.0.0.1', '127.0.0.0/8', '::1'];

/** Returns the environment without the user's variables, except for the `kept` ones. */
export function isolatedEnvironment(
  env: NodeJS.ProcessEnv,
  kept: readonly UserVariables[] = [],
): NodeJS.ProcessEnv {
  const hidden = (Object.keys(userVariables) as UserVariables[]).filter(
    (group) => !kept.includes(group),
  );
  const isHidden = (name: string): boolean =>
    hidden.some((group) => userVariables[group].test(name));
  return Object.fromEntries([
    ...Object.entries(env).filter(([name]) => !isHidden(name)),
    ...hidden.flatMap((group) => Object.entries(replacements[group] ?? {})),
    ...Object.entries(proxyExceptions(env)),
    // Without credentials, the SDK of AWS would ask the metadata address of the machine.
    ['AWS_EC2_METADATA_DISABLED', 'true'],
  ]);
}

/** Programs differ in which spelling they prefer, so both get all exceptions. */
function proxyExceptions({ NO_PROXY = '', no_proxy = '' }: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const hosts = new Set([...NO_PROXY.split(','), ...no_proxy.split(','), ...LOOPBACK]);
  hosts.delete('');
  const value = hosts.has('*') ? '*' : [...hosts].join(',');
  return { NO_PROXY: value, no_proxy: value };
}

/** Each program that starts servers calls this first. It covers its own SDKs and its children. */
export function isolateProcess(kept: readonly UserVariables[] = []): void {
  const isolated = isolatedEnvironment(process.env, kept);
  for (const name of Object.keys(process.env)) if (!(name in isolated)) delete process.env[name];
  Object.assign(process.env, isolated);
}
