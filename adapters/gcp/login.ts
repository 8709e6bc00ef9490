/** Tokens for Google Cloud (package `google-auth-library`), loaded at the first login. */
import { readFile } from 'node:fs/promises';
import { Agent, type AgentOptions } from 'node:https';
import type { AuthClient } from 'google-auth-library';
import { isObject, parseJson, property, textOf } from '../../core/json.ts';
import { proxyEnvOf } from '../cloud/network.ts';
import { failed, type Login } from '../cloud/json-client.ts';
import { plain } from './failure.ts';

const ACTION = 'login';
const scopes = ['https://www.googleapis.com/auth/cloud-platform'];

/** `file` is GOOGLE_APPLICATION_CREDENTIALS. */
export function loginOf(file: string): Login {
  let client: AuthClient | undefined;
  return {
    forget: () => void (client = undefined),
    token: async () => {
      client ??= await clientOf(file);
      try {
        const headers = await client.getRequestHeaders();
        return (headers.get('authorization') ?? '').replace('Bearer ', '');
      } catch (error) {
        throw refusal(error);
      }
    },
  };
}

/** Never the library's default chain: it would ask the metadata address, or run a program. */
async function clientOf(file: string): Promise<AuthClient> {
  const text = file === '' ? '' : await readFile(file, 'utf8').catch(() => '');
  if (text === '') throw failed('environment', ACTION, 'NoCredentials', 'there are no credentials');
  const json = parseJson(text);
  // In a bundle, a CommonJS package has only its default export.
  const { IdentityPoolClient, JWT } = (await import('google-auth-library')).default;
  const field = (...path: readonly string[]): string => textOf(property(json, ...path));
  if (field('type') === 'service_account') {
    const client = new JWT({ email: field('client_email'), key: field('private_key'), scopes });
    // As Google's own clients do: the key signs the token, and no login server is asked.
    const keyId = field('private_key_id');
    return Object.assign(client, { keyId, useJWTAccessWithScope: true });
  }
  const source = property(json, 'credential_source');
  if (
    field('type') !== 'external_account' ||
    !isObject(source) ||
    !field('credential_source', 'file')
  ) {
    const message = 'the file must be a key of a service account, or name the file of a token';
    throw failed('identity', ACTION, 'InvalidCredentials', message);
  }
  const impersonation = field('service_account_impersonation_url');
  // The library's own agent for proxies cannot be loaded from a bundle.
  const agent = new Agent({ proxyEnv: proxyEnvOf(), timeout: 20_000 } as AgentOptions);
  const client = new IdentityPoolClient({
    audience: field('audience'),
    subject_token_type: field('subject_token_type'),
    credential_source: { file: field('credential_source', 'file') },
    ...(field('token_url') !== '' && { token_url: field('token_url') }),
    ...(impersonation !== '' && { service_account_impersonation_url: impersonation }),
    // A call has 30 s, and a request that outlives it would hold up all later ones.
    transporterOptions: { timeout: 10_000, agent },
    scopes,
  });
  // The exchange of the token has a transporter of its own, which ignores those options.
  Object.assign(client['stsCredential'], { transporter: client.transporter });
  return client;
}

function refusal(error: unknown): Error {
  const { message, config, status = 0 } = error as Error & { config?: unknown; status?: number };
  if (status >= 500 || status === 429 || (status === 0 && config !== undefined))
    return failed('network', ACTION, 'LoginFailed', plain(message));
  const remedy = 'check the key, or the pool and the role roles/iam.workloadIdentityUser';
  return failed('identity', ACTION, 'LoginRefused', `${plain(message)} (${remedy})`);
}
