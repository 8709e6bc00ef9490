/** The adapter for Azure with the real login library, over HTTPS on loopback. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { openAzureCloud } from '../../adapters/azure/cloud.ts';
import { openClock } from '../../adapters/clock.ts';
import { azureKey } from '../../core/events/clouds.ts';
import { PLACE } from '../../dev/emulators/azure/azure.ts';
import { type Azure, openAzure, PROOF } from '../../dev/emulators/azure/open.ts';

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

  async function discover(env: Record<string, string>): Promise<string> {
    const cloud = openAzureCloud({ clock: openClock(), env: { ...azure.env, ...env } });
    const answer = await cloud.discover(azureKey(PLACE), [], new AbortController().signal, 'a/b');
    cloud.close();
    if ('value' in answer) return answer.value.endpoints.map(({ address }) => address).join();
    const { failureClass, code, message } = answer.failure;
    return `${failureClass} ${code}: ${message}`;
  }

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
