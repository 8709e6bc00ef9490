/** Serves the emulated Azure with its login: `const azure = await openAzure(folder)`. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Reply, serveHttps } from '../https.ts';
import { AzureEmulator } from './azure.ts';

export interface Azure {
  readonly cloud: AzureEmulator;
  /** For aws-sync: workload identity, the endpoints, and their CA. */
  readonly env: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

const TENANT = '00000000-0000-0000-0000-000000000002';

/** The login accepts it as the token of a ServiceAccount, and as a client secret. */
export const PROOF = 'the-right-proof';

/** Writes the CA and the token into `folder`. */
export async function openAzure(folder: string): Promise<Azure> {
  const cloud = new AzureEmulator(Date.now);
  const [caFile, tokenFile] = [join(folder, 'azure-ca.crt'), join(folder, 'azure-token')];
  const { origin, close } = await serveHttps(caFile, (request, form) => {
    const url = new URL(request.url);
    return url.pathname.startsWith(`/${TENANT}/`) ? login(cloud, url, form) : cloud.serve(request);
  });
  writeFileSync(tokenFile, PROOF);
  const env = {
    AZURE_TENANT_ID: TENANT,
    AZURE_CLIENT_ID: 'sluice',
    AZURE_FEDERATED_TOKEN_FILE: tokenFile,
    AZURE_AUTHORITY_HOST: origin,
    AZURE_RESOURCE_MANAGER_ENDPOINT: origin,
    NODE_EXTRA_CA_CERTS: caFile,
  };
  return { cloud, env, close };
}

/** Microsoft Entra ID, as far as a client with its own credentials needs it. */
function login(cloud: AzureEmulator, { origin, pathname }: URL, form: URLSearchParams): Reply {
  const base = `${origin}/${TENANT}`;
  if (pathname.endsWith('/openid-configuration')) {
    const body = {
      issuer: `${base}/v2.0`,
      token_endpoint: `${base}/oauth2/v2.0/token`,
      authorization_endpoint: `${base}/oauth2/v2.0/authorize`,
      jwks_uri: `${base}/discovery/v2.0/keys`,
    };
    return { status: 200, headers: {}, body };
  }
  const isRight =
    (form.get('client_assertion') ?? form.get('client_secret')) === PROOF &&
    form.get('grant_type') === 'client_credentials' &&
    form.get('scope') === `${origin}/.default`;
  if (!isRight) {
    const description = `AADSTS700213: No matching credential. Trace ID: ${randomUUID()}`;
    const body = { error: 'invalid_client', error_description: description };
    return { status: 401, headers: {}, body };
  }
  const token = randomUUID();
  cloud.tokens.add(token);
  const body = { token_type: 'Bearer', expires_in: 3_599, access_token: token };
  return { status: 200, headers: {}, body };
}
