/** The adapters for Azure and Google Cloud with the real login libraries, on loopback. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { openAzureCloud } from '../../adapters/azure/cloud.ts';
import type { OpenCloud } from '../../adapters/cloud/by-place.ts';
import { openClock } from '../../adapters/clock.ts';
import { openGcpCloud } from '../../adapters/gcp/cloud.ts';
import { azureKey, gcpKey } from '../../core/events/clouds.ts';
import { PLACE } from '../../dev/emulators/azure/azure.ts';
import { type Azure, openAzure, PROOF } from '../../dev/emulators/azure/open.ts';
import { PLACE as GOOGLE } from '../../dev/emulators/gcp/conventions.ts';
import { type Gcp, openGcp } from '../../dev/emulators/gcp/open.ts';

async function addressesOf(cloud: OpenCloud, key: string): Promise<string> {
  const answer = await cloud.discover(key, [], new AbortController().signal, 'a/b');
  cloud.close();
  if ('value' in answer) return answer.value.endpoints[0]?.address ?? '';
  const { failureClass, code, message } = answer.failure;
  return `${failureClass} ${code}: ${message}`;
}

describe('the login at Azure', () => {
  const usual = getCACertificates();
  let folder: string;
  let azure: Azure;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sluice-azure-'));
    azure = await openAzure(folder);
    setDefaultCACertificates([readFileSync(azure.env['NODE_EXTRA_CA_CERTS'] ?? '', 'utf8')]);
  });

  after(async () => {
    setDefaultCACertificates(usual);
    await azure.close();
    rmSync(folder, { recursive: true });
  });

  const discover = (env: Record<string, string>): Promise<string> =>
    addressesOf(
      openAzureCloud({ clock: openClock(), env: { ...azure.env, ...env } }),
      azureKey(PLACE),
    );

  it('works with workload identity, and with a client secret', async () => {
    assert.equal(await discover({}), '10.0.1.4');
    assert.equal(await discover({ AZURE_CLIENT_SECRET: PROOF }), '10.0.1.4');
  });

  it('reads the Secret of OpenShift once it is there', async () => {
    const env = { AZURE_FEDERATED_TOKEN_FILE: '', AZURE_CREDENTIALS_FOLDER: folder };
    assert.match(await discover(env), /^environment /);
    writeFileSync(join(folder, 'azure_client_secret'), `${PROOF}\n`);
    assert.equal(await discover(env), '10.0.1.4');
  });

  it('names a refusal and its remedy, in the same words each time', async () => {
    assert.equal(
      await discover({ AZURE_CLIENT_SECRET: 'wrong' }),
      'identity AADSTS700213: No matching credential. ' +
        '(check the tenant, the client and its secret or federated credential)',
    );
    const missing = { AZURE_FEDERATED_TOKEN_FILE: join(folder, 'none') };
    assert.match(await discover(missing), /^identity NoTokenFile/);
  });

  it('sends no token without TLS', async () => {
    const plain = { AZURE_RESOURCE_MANAGER_ENDPOINT: 'http://127.0.0.1:1' };
    assert.match(await discover(plain), /^configuration .* is not an HTTPS URL/);
  });
});

describe('the login at Google Cloud', () => {
  const usual = getCACertificates();
  let folder: string;
  let gcp: Gcp;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sluice-gcp-'));
    gcp = await openGcp(folder);
    setDefaultCACertificates([readFileSync(gcp.env['NODE_EXTRA_CA_CERTS'] ?? '', 'utf8')]);
  });

  after(async () => {
    setDefaultCACertificates(usual);
    await gcp.close();
    rmSync(folder, { recursive: true });
  });

  function discover(file = gcp.env['GOOGLE_APPLICATION_CREDENTIALS']): Promise<string> {
    const env = { ...gcp.env, GOOGLE_APPLICATION_CREDENTIALS: file };
    return addressesOf(openGcpCloud({ clock: openClock(), random: () => 0, env }), gcpKey(GOOGLE));
  }

  it('works with workload identity, and with a key', async () => {
    assert.equal(await discover(), '10.0.0.5');
    assert.equal(await discover(gcp.files.key), '10.0.0.5');
  });

  it('has no credentials without its file, and takes a token only from a file', async () => {
    const file = join(folder, 'other.json');
    for (const none of ['', file]) assert.match(await discover(none), /^environment /);
    const source = { executable: { command: 'true' } };
    writeFileSync(file, JSON.stringify({ type: 'external_account', credential_source: source }));
    assert.match(await discover(file), /^identity InvalidCredentials/);
  });

  it('refuses the credentials of a sovereign cloud', async () => {
    const file = join(folder, 'sovereign.json');
    const key = JSON.parse(readFileSync(gcp.files.key, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...key, universe_domain: 'cloud.example' }));
    assert.match(await discover(file), /^configuration OtherUniverse: .* not supported$/);
  });

  it('names a refusal and its remedy', async () => {
    writeFileSync(gcp.files.token, 'wrong');
    assert.match(await discover(), /^identity .*The audience does not match.*workloadIdentityUser/);
  });
});
