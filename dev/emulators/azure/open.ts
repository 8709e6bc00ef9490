/** Serves the emulated Azure over HTTPS, with its login: `const azure = await openAzure(folder)`. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseJson } from '../../../core/json.ts';
import { loopbackCertificate } from '../frrk8s/webhook.ts';
import { AzureEmulator, type Reply } from './azure.ts';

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
  const { ca, ...pair } = loopbackCertificate();
  const server = createServer(pair, (request, response) => {
    void text(request).then(
      (sent) => {
        const { method = 'GET', headers } = request;
        const url = `https://${headers.host}${request.url}`;
        const reply = request.url?.startsWith(`/${TENANT}/`)
          ? login(cloud, new URL(url), new URLSearchParams(sent))
          : cloud.serve({ method, url, headers, body: parseJson(sent) });
        response.writeHead(reply.status, { 'content-type': 'application/json', ...reply.headers });
        response.end(JSON.stringify(reply.body));
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [caFile, tokenFile] = [join(folder, 'azure-ca.crt'), join(folder, 'azure-token')];
  writeFileSync(caFile, ca);
  writeFileSync(tokenFile, PROOF);
  const env = {
    AZURE_TENANT_ID: TENANT,
    AZURE_CLIENT_ID: 'sluice',
    AZURE_FEDERATED_TOKEN_FILE: tokenFile,
    AZURE_AUTHORITY_HOST: origin,
    AZURE_RESOURCE_MANAGER_ENDPOINT: origin,
    NODE_EXTRA_CA_CERTS: caFile,
  };
  const close = async (): Promise<void> => {
    server.close().closeAllConnections();
    await once(server, 'close');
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
