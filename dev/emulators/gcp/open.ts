/** Serves the emulated Google Cloud, with its logins: `const gcp = await openGcp(folder)`. */
import { generateKeyPairSync, randomUUID, verify } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOf } from '../../../core/json.ts';
import { ok, type Reply, serveHttps } from '../https.ts';
import { GcpEmulator } from './gcp.ts';

export interface Gcp {
  readonly cloud: GcpEmulator;
  /** For aws-sync: workload identity, the endpoint, and its CA. */
  readonly env: Readonly<Record<string, string>>;
  /** The token of the ServiceAccount, and a key that works instead of workload identity. */
  readonly files: { readonly token: string; readonly key: string };
  close(): Promise<void>;
}

const PROOF = 'the-right-proof';
const FEDERATED = 'federated-token';

/** Writes the CA and the credentials into `folder`. */
export async function openGcp(folder: string): Promise<Gcp> {
  const cloud = new GcpEmulator(Date.now);
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  const at = (name: string): string => join(folder, `gcp-${name}`);
  const { origin, close } = await serveHttps(at('ca.crt'), (request, form) => {
    const token = textOf(request.headers?.['authorization']).replace('Bearer ', '');
    if (request.url.endsWith('/v1/token')) return exchange(form);
    if (request.url.endsWith(':generateAccessToken') && token === FEDERATED) {
      const accessToken = randomUUID();
      cloud.tokens.add(accessToken);
      return ok({ accessToken, expireTime: new Date(Date.now() + 3_600_000).toISOString() });
    }
    const [head, claims, signature = ''] = token.split('.');
    const signed = Buffer.from(`${head}.${claims}`);
    if (verify('sha256', signed, publicKey, Buffer.from(signature, 'base64url')))
      cloud.tokens.add(token);
    return cloud.serve(request);
  });
  const account = 'sluice@shop.iam.gserviceaccount.com';
  const accounts = `${origin}/v1/projects/-/serviceAccounts`;
  const federation = {
    type: 'external_account',
    audience:
      '//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/a/providers/b',
    subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
    token_url: `${origin}/v1/token`,
    service_account_impersonation_url: `${accounts}/${account}:generateAccessToken`,
    credential_source: { file: at('token') },
  };
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' });
  const key = { type: 'service_account', client_email: account, private_key: pem };
  writeFileSync(at('token'), PROOF);
  writeFileSync(at('federation.json'), JSON.stringify(federation));
  writeFileSync(at('key.json'), JSON.stringify(key));
  const env = {
    GOOGLE_APPLICATION_CREDENTIALS: at('federation.json'),
    GOOGLE_API_ENDPOINT: origin,
    NODE_EXTRA_CA_CERTS: at('ca.crt'),
  };
  return { cloud, env, files: { token: at('token'), key: at('key.json') }, close };
}

const exchange = (form: URLSearchParams): Reply =>
  form.get('subject_token') === PROOF
    ? ok({ access_token: FEDERATED, token_type: 'Bearer', expires_in: 3_600 })
    : ok({ error: 'invalid_grant', error_description: 'The audience does not match.' }, 400);
