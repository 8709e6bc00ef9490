/** Starts the servers of the control plane, and checks whether they are ready. */
import { generateKeyPairSync, randomInt } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringifyYaml } from '../../adapters/yaml.ts';
import { type Api, openApi } from './api.ts';
import { auditArgs, auditLogIn } from './audit.ts';
import { type Child, type ChildSpec, newChild } from './child.ts';
import { RARE_GC } from './go-module.ts';
import { answers } from './http.ts';
import { freePort } from './port.ts';
import { Refusals } from './refusals.ts';
import { reportedVersion } from './versions.ts';
import { MAX_WAIT_MS } from './wait.ts';

/** A user of the API server, known by a bearer token. */
export interface User {
  readonly name: string;
  readonly token: string;
  readonly groups: readonly string[];
  /** The user name that roles and policies see; default `name`. */
  readonly actsAs?: string;
}

/** A server, started or not. */
export interface Server {
  readonly url: string;
  readonly child: Child;
  readonly refusals?: Refusals;
}

export interface KubeServer extends Server {
  /** PEM; readable once the server has started. */
  readonly ca: () => string;
  readonly api: Api;
  readonly refusals: Refusals;
  readonly serveMutatingPolicy: () => Promise<void>;
  /** Another server on the same etcd, with the same certificate and users. It is not started. */
  readonly another: (flags: readonly string[]) => Promise<Server>;
}

/** etcd without fsync: its data need not survive a power cut. */
export async function etcd(command: string, folder: string): Promise<Server> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const peers = `http://127.0.0.1:${await freePort()}`;
  const args = [
    `--data-dir=${join(folder, 'etcd')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peers}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=default=${peers}`,
    '--unsafe-no-fsync=true',
    '--log-level=warn',
  ];
  const ready = (): Promise<boolean> => answers(`${url}/health`);
  return { url, child: server({ name: 'etcd', command, args, ready }, folder) };
}

/**
 * kube-apiserver with RBAC on; it makes its own certificate, which clients can check. `audit` names
 * the users whose changes are written down.
 */
export async function kubeApiserver(
  command: string,
  folder: string,
  etcdUrl: string,
  users: readonly User[],
  audit: readonly string[] = [],
  mutatingPolicy: boolean = true,
): Promise<KubeServer> {
  const port = await freePort();
  const url = `https://127.0.0.1:${port}`;
  const ca = (): string => readFileSync(join(folder, 'certs', 'apiserver.crt'), 'utf8');
  const token = users[0]?.token ?? '';
  const api = openApi({ server: url, token, ca });
  const version = await reportedVersion('kube-apiserver', command);
  // The API server calls the webhook at the address of its Service. A /24 would run out.
  const services = mutatingPolicy ? '10.0.0.0/16' : `127.${randomInt(128, 255)}.0.0/16`;
  const lasting = [
    `--service-cluster-ip-range=${services}`,
    `--etcd-servers=${etcdUrl}`,
    `--secure-port=${port}`,
    ...apiserverArgs(folder, users),
    ...auditArgs(folder, audit),
  ];
  const args = [
    ...lasting,
    ...(mutatingPolicy ? featureArgs(version) : argsWithoutPolicy(version)),
  ];
  const refusals = new Refusals(auditLogIn(folder));
  const ready = async (): Promise<boolean> => {
    const askedAtMs = Date.now();
    const hasStarted = await isReady(api);
    refusals.noteReadiness(hasStarted, askedAtMs);
    return hasStarted;
  };
  // The API server would send its calls of a webhook to the machine's proxy.
  const env = { NO_PROXY: '*', ...RARE_GC };
  const child = server({ name: 'kube-apiserver', command, args, env, ready }, folder);
  const serveMutatingPolicy = (): Promise<void> => {
    args.splice(lasting.length, Infinity, ...featureArgs(version));
    return child.restart();
  };
  const another = async (flags: readonly string[]): Promise<Server> => {
    const otherPort = await freePort();
    const otherUrl = `https://127.0.0.1:${otherPort}`;
    const otherApi = openApi({ server: otherUrl, token, ca });
    const spec = {
      name: `kube-apiserver-${otherPort}`,
      command,
      // Of two equal flags, the last one counts.
      args: [...args, `--secure-port=${otherPort}`, ...flags],
      env,
      ready: () => isReady(otherApi),
    };
    return { url: otherUrl, child: server(spec, folder) };
  };
  return { url, ca, api, refusals, child, serveMutatingPolicy, another };
}

async function isReady(api: Api): Promise<boolean> {
  const answer = await api.call('GET', '/readyz').catch(() => undefined);
  return answer?.status === 200;
}

/** From 1.36, MutatingAdmissionPolicy is on by default. */
function argsWithoutPolicy(version = ''): string[] {
  if (/^1\.3[0-5]\./.test(version)) return [];
  const prefix = 'admissionregistration.k8s.io/v1/mutatingadmission';
  return [
    '--disable-admission-plugins=MutatingAdmissionPolicy',
    `--runtime-config=${prefix}policies=false,${prefix}policybindings=false`,
  ];
}

/** Pools need MutatingAdmissionPolicy, which is beta and off by default in these versions. */
function featureArgs(version = ''): string[] {
  if (!/^1\.3[45]\./.test(version)) return [];
  return [
    '--feature-gates=MutatingAdmissionPolicy=true',
    '--runtime-config=admissionregistration.k8s.io/v1beta1=true',
  ];
}

function apiserverArgs(folder: string, users: readonly User[]): string[] {
  const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const secret = join(folder, 'service-account.key');
  const publicKey = join(folder, 'service-account.pub');
  writeFileSync(secret, keys.privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 });
  writeFileSync(publicKey, keys.publicKey.export({ type: 'spki', format: 'pem' }));
  const tokens = join(folder, 'tokens.csv');
  const rows = users.map(({ name, token, groups, actsAs = name }) => {
    return `${token},${actsAs},${name},"${groups.join(',')}"\n`;
  });
  writeFileSync(tokens, rows.join(''), { mode: 0o600 });
  return [
    '--bind-address=127.0.0.1',
    // Otherwise it needs a default route, which a network namespace may lack.
    '--advertise-address=127.0.0.1',
    `--cert-dir=${join(folder, 'certs')}`,
    '--authorization-mode=RBAC',
    `--token-auth-file=${tokens}`,
    '--disable-admission-plugins=ServiceAccount',
    '--service-account-issuer=https://kubernetes.default.svc',
    `--service-account-key-file=${publicKey}`,
    `--service-account-signing-key-file=${secret}`,
    // The Endpoints of the `kubernetes` Service must not contain a loopback address.
    '--endpoint-reconciler-type=none',
    '--profiling=false',
  ];
}

/** nats-server with JetStream. `config` is more text for its configuration file. */
export async function nats(command: string, folder: string, config = ''): Promise<Server> {
  const port = await freePort();
  const monitor = await freePort();
  const file = join(folder, 'nats.conf');
  const lines = [
    `listen: "127.0.0.1:${port}"`,
    `http: "127.0.0.1:${monitor}"`,
    'server_name: "test"',
    `jetstream { store_dir: "${join(folder, 'nats')}" }`,
    config,
  ];
  writeFileSync(file, lines.join('\n'));
  const ready = (): Promise<boolean> => answers(`http://127.0.0.1:${monitor}/healthz`);
  const child = server({ name: 'nats-server', command, args: ['-c', file], ready }, folder);
  return { url: `nats://127.0.0.1:${port}`, child };
}

function server(spec: Omit<ChildSpec, 'logFile' | 'readyWithinMs'>, folder: string): Child {
  const logs = join(folder, 'log');
  mkdirSync(logs, { recursive: true });
  const logFile = join(logs, `${spec.name}.log`);
  return newChild({ ...spec, logFile, readyWithinMs: MAX_WAIT_MS });
}

// The text of a kubeconfig file with one cluster and one user.

/** `ca` is PEM; the file carries it, so that clients check the server's certificate. */
export function kubeconfigText(access: { server: string; token: string; ca: string }): string {
  const name = 'sluice';
  const authority = Buffer.from(access.ca).toString('base64');
  return stringifyYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name, cluster: { server: access.server, 'certificate-authority-data': authority } },
    ],
    users: [{ name, user: { token: access.token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });
}
