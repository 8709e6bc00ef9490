/** Tokens for Azure Resource Manager (package `@azure/identity`), loaded at the first login. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TokenCredential, TokenCredentialOptions } from '@azure/identity';
import { failed, type Login } from '../cloud/json-client.ts';
import { LoginRequests } from '../cloud/login-requests.ts';
import { plain } from './failure.ts';

type Env = Readonly<Record<string, string | undefined>>;

const ACTION = 'login';

export function loginOf(env: Env, endpoint: string): Login {
  const requests = new LoginRequests();
  let credential: TokenCredential | undefined;
  return {
    forget: () => void (credential = undefined),
    token: async (abortSignal) => {
      credential ??= await credentialOf(env, requests);
      requests.failure = undefined;
      try {
        return (await credential.getToken(`${endpoint}/.default`, { abortSignal }))?.token ?? '';
      } catch (error) {
        throw requests.failure ?? refusal(error);
      }
    },
  };
}

/** Never the library's default chain: it would ask the metadata address. */
async function credentialOf(env: Env, requests: LoginRequests): Promise<TokenCredential> {
  const [tenantId = '', clientId = '', secret = '', tokenFilePath = ''] = await Promise.all(
    ['TENANT_ID', 'CLIENT_ID', 'CLIENT_SECRET', 'FEDERATED_TOKEN_FILE'].map((name) =>
      valueOf(env, `AZURE_${name}`),
    ),
  );
  if (tenantId === '' || clientId === '' || secret + tokenFilePath === '')
    throw failed('environment', ACTION, 'NoCredentials', 'there are no credentials');
  const { ClientSecretCredential, WorkloadIdentityCredential } = await import('@azure/identity');
  const authorityHost = env['AZURE_AUTHORITY_HOST'];
  const options = {
    ...transportOf(requests),
    retryOptions: { maxRetries: 0 },
    disableInstanceDiscovery: true,
    ...(authorityHost && { authorityHost }),
  };
  try {
    return secret === ''
      ? new WorkloadIdentityCredential({ ...options, tenantId, clientId, tokenFilePath })
      : new ClientSecretCredential(tenantId, clientId, secret, options);
  } catch (error) {
    throw failed('identity', ACTION, 'InvalidCredentials', plain((error as Error).message));
  }
}

const transportOf = (requests: LoginRequests): TokenCredentialOptions => ({
  // Never used. Without one the library parses the proxy variables, by rules of its own.
  proxyOptions: { host: 'http://localhost', port: 1 },
  httpClient: {
    sendRequest: async (request) => {
      const { method, url, headers, body } = request;
      // The library asks for compressed replies, which only its own client unpacks.
      headers.delete('accept-encoding');
      const text = typeof body === 'string' && body !== '' ? body : undefined;
      const reply = await requests.send({ method, url, headers: headers.toJSON(), text });
      // Its type of headers has no public constructor, and a login needs none of a reply's.
      for (const name of Object.keys(headers.toJSON())) headers.delete(name);
      return { request, status: reply.status, headers, bodyAsText: reply.text };
    },
  },
});

/** The variable, or the file of that name in lower case in a mounted Secret of OpenShift. */
async function valueOf(env: Env, name: string): Promise<string> {
  const folder = env['AZURE_CREDENTIALS_FOLDER'];
  if (env[name] || !folder) return env[name] ?? '';
  return (await readFile(join(folder, name.toLowerCase()), 'utf8').catch(() => '')).trim();
}

/** The library wraps every failure alike, and keeps only the codes in its message. */
function refusal(error: unknown): Error {
  const { message } = error as Error;
  const [, code, text = ''] = /(AADSTS\d+): (.*?)(?: Trace ID|$)/m.exec(message) ?? [];
  const remedy = 'check the tenant, the client and its secret or federated credential';
  if (code !== undefined) return failed('identity', ACTION, code, `${plain(text)} (${remedy})`);
  if (message.includes('ENOENT'))
    return failed('identity', ACTION, 'NoTokenFile', 'the file with the token does not exist');
  return failed('network', ACTION, 'LoginFailed', plain(message));
}
