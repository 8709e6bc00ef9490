/** Who the user of a kubeconfig is, and as whom that user acts. */
import { resolve, sep } from 'node:path';
import { isObject, type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { orAborted } from '../../deadline.ts';
import { remembered, tokenFile } from '../in-cluster.ts';
import { type ClusterOptions, ExpiredLogin } from '../options.ts';
import { providerLogin, type User } from './client-node.ts';
import { type Entry, pemOf } from './files.ts';
import { loginDeadlineMs, pluginLogin } from './plugin.ts';

type Identity = Pick<ClusterOptions, 'cert' | 'key' | 'authorization' | 'headers'>;

/** As for kubectl, a plugin runs only without a token, a password and a certificate. */
export async function identityOf(entry: Entry<User>, cluster: JsonObject): Promise<Identity> {
  const { loaded: user, given, folder } = entry;
  const own = {
    cert: pemOf(folder, 'client-certificate', user.certData, user.certFile),
    key: pemOf(folder, 'client-key', user.keyData, user.keyFile),
    headers: impersonation(user, given),
  };
  const file = textOf(given['tokenFile']);
  if (file !== '') {
    const authorization = tokenFile(resolve(folder, file));
    await authorization(false);
    return { ...own, authorization };
  }
  const password = Buffer.from(`${user.username}:${user.password ?? ''}`).toString('base64');
  if (user.token) return { ...own, authorization: async () => `Bearer ${user.token}` };
  if (user.username) return { ...own, authorization: async () => `Basic ${password}` };
  if (isObject(user.authProvider)) {
    const provider = textOf(user.authProvider['name']);
    if (provider !== 'oidc') {
      const problem = `the auth-provider ${provider} of user ${user.name} is not supported`;
      throw new Error(`${problem}. Use a plugin, such as gke-gcloud-auth-plugin or kubelogin`);
    }
    const login = await providerLogin(user);
    const header = async (): Promise<string | undefined> =>
      (await orAborted(login(), AbortSignal.timeout(loginDeadlineMs()))).headers['Authorization'];
    const authorization = remembered(header);
    await authorization(false).catch((cause: unknown) => {
      const problem = `the login of user ${user.name} has expired, or cannot be renewed`;
      throw new ExpiredLogin(`${problem}. Run kubectl once, or log in again`, { cause });
    });
    return { ...own, authorization };
  }
  if (!isObject(user.exec) || own.cert !== undefined) return own;
  const command = textOf(user.exec['command']);
  if (command === '') throw new Error(`the plugin of user ${user.name} has no command`);
  // A name without a folder is looked up in PATH.
  const isPath = command.includes('/') || command.includes(sep);
  const exec = { ...user.exec, command: isPath ? resolve(folder, command) : command };
  const login = pluginLogin({ ...user, exec }, cluster);
  // It may return a certificate, which the connection needs from the start.
  const { cert, key } = await login(false);
  return {
    ...own,
    cert,
    key,
    authorization: async (fresh) => (await login(fresh)).headers['Authorization'],
  };
}

function impersonation(
  { name, impersonateUser }: User,
  given: JsonObject,
): ClusterOptions['headers'] {
  const texts = (value: unknown, field: string): string[] => {
    const all = listOf(value ?? []);
    if (Array.isArray(value ?? []) && all.every((one) => typeof one === 'string')) return [...all];
    throw new Error(
      `${field} of user ${name} must be text, or a list of texts for groups and extras`,
    );
  };
  const extra = isObject(given['as-user-extra']) ? given['as-user-extra'] : {};
  const all: readonly (readonly [string, string[]])[] = [
    ['impersonate-user', texts([impersonateUser ?? ''], 'as').filter(Boolean)],
    ['impersonate-uid', texts([given['as-uid'] ?? ''], 'as-uid').filter(Boolean)],
    ['impersonate-group', texts(given['as-groups'], 'as-groups')],
    ...Object.keys(extra).map((key): [string, string[]] => [
      `impersonate-extra-${encodeURIComponent(key).replace(/[()]/g, escaped)}`,
      texts(property(extra, key), 'as-user-extra'),
    ]),
  ];
  const headers = all.filter(([, values]) => values.length > 0);
  if (headers.length > 0 && !impersonateUser)
    throw new Error(`user ${name} has as-uid, as-groups or as-user-extra without as`);
  return Object.fromEntries(headers);
}

const escaped = (letter: string): string => `%${letter.charCodeAt(0).toString(16)}`;
