/** Tokens for Google Cloud (package `google-auth-library`), loaded at the first login. */
import { readFile } from 'node:fs/promises';
import type { AuthClient } from 'google-auth-library';
import { isObject, parseJson, property, textOf } from '../../core/json.ts';
import { failed, type Login } from '../cloud/json-client.ts';
import { LoginRequests } from '../cloud/login-requests.ts';
import { plain } from './failure.ts';

const ACTION = 'login';
const scopes = ['https://www.googleapis.com/auth/cloud-platform'];

/** `file` is GOOGLE_APPLICATION_CREDENTIALS. */
export function loginOf(file: string): Login {
  const requests = new LoginRequests();
  let client: AuthClient | undefined;
  return {
    forget: () => void (client = undefined),
    token: async () => {
      client ??= await clientOf(file, requests);
      requests.failure = undefined;
      try {
        const headers = await client.getRequestHeaders();
        return (headers.get('authorization') ?? '').replace('Bearer ', '');
      } catch (error) {
        throw requests.failure ?? refusal(error);
      }
    },
  };
}

/** Never the library's default chain: it would ask the metadata address, or run a program. */
async function clientOf(file: string, requests: LoginRequests): Promise<AuthClient> {
  const text = file === '' ? '' : await readFile(file, 'utf8').catch(() => '');
  if (text === '') throw failed('environment', ACTION, 'NoCredentials', 'there are no credentials');
  const json = parseJson(text);
  // In a bundle, a CommonJS package has only its default export.
  const { IdentityPoolClient, JWT } = (await import('google-auth-library')).default;
  const field = (...path: readonly string[]): string => textOf(property(json, ...path));
  if (!['', 'googleapis.com'].includes(field('universe_domain'))) {
    const message = 'the credentials are those of a sovereign cloud, which is not supported';
    throw failed('configuration', ACTION, 'OtherUniverse', message);
  }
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
  const client = new IdentityPoolClient({
    audience: field('audience'),
    subject_token_type: field('subject_token_type'),
    credential_source: { file: field('credential_source', 'file') },
    ...(field('token_url') !== '' && { token_url: field('token_url') }),
    ...(impersonation !== '' && { service_account_impersonation_url: impersonation }),
    // The library is kept from its own agent for proxies, which a bundle cannot load.
    transporterOptions: { fetchImplementation: fetchOf(requests), noProxy: [/^/] },
    scopes,
  });
  // The exchange of the token has a transporter of its own, which ignores those options.
  Object.assign(client['stsCredential'], { transporter: client.transporter });
  return client;
}

const fetchOf =
  (requests: LoginRequests): typeof fetch =>
  async (url, { method = 'GET', headers, body } = {}) => {
    const { status, text } = await requests.send({
      method,
      url: url instanceof Request ? url.url : url.toString(),
      headers: Object.fromEntries(new Headers(headers)),
      text: (await new Response(body).text()) || undefined,
    });
    return new Response(text, { status, headers: { 'content-type': 'application/json' } });
  };

function refusal(error: unknown): Error {
  const { message } = error as Error;
  const remedy = 'check the key, or the pool and the role roles/iam.workloadIdentityUser';
  return failed('identity', ACTION, 'LoginRefused', `${plain(message)} (${remedy})`);
}
