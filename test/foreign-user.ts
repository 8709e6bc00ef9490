/** A user who works with three clouds, a cluster and NATS. One listener stands for all of them. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { toolCache } from '../dev/controlplane/cache.ts';
import { removeFolder, temporaryFolder } from '../dev/controlplane/leftovers.ts';

function filesFor(url: string) {
  const keys = 'aws_access_key_id = AKIAOFTHEUSER\naws_secret_access_key = secret';
  const profile = `region = eu-west-1\nendpoint_url = ${url}\nservices = own`;
  const services = ['ec2', 'sts'].map((name) => `${name} =\n  endpoint_url = ${url}`).join('\n');
  return {
    '.aws/config': [
      '[default]',
      profile,
      '[profile work]',
      profile,
      '[services own]',
      services,
    ].join('\n'),
    '.aws/credentials': `[default]\n${keys}\n[work]\n${keys}\n`,
    '.kube/config': JSON.stringify({
      clusters: [{ name: 'own', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'own', user: { token: 'secret' } }],
      contexts: [{ name: 'own', context: { cluster: 'own', user: 'own' } }],
      'current-context': 'own',
    }),
    'google.json': JSON.stringify({
      type: 'external_account',
      token_url: url,
      credential_source: { url },
    }),
  };
}

function variablesFor(home: string, url: string) {
  const endpoints = [
    ...['AWS_ENDPOINT_URL', 'AWS_ENDPOINT_URL_STS', 'AWS_ENDPOINT_URL_EC2'],
    ...['AWS_CONTAINER_CREDENTIALS_FULL_URI', 'GOOGLE_API_ENDPOINT'],
    ...['AZURE_AUTHORITY_HOST', 'AZURE_RESOURCE_MANAGER_ENDPOINT'],
    ...['HELM_KUBEAPISERVER', 'OTEL_EXPORTER_OTLP_ENDPOINT', 'HTTP_PROXY', 'HTTPS_PROXY'],
  ];
  return {
    ...Object.fromEntries(endpoints.map((name) => [name, url])),
    HOME: home,
    XDG_CACHE_HOME: dirname(dirname(toolCache())),
    NO_PROXY: '',
    no_proxy: '',
    AWS_PROFILE: 'work',
    AWS_CONFIG_FILE: undefined,
    AWS_SHARED_CREDENTIALS_FILE: undefined,
    AZURE_TENANT_ID: 'own',
    AZURE_CLIENT_ID: 'own',
    AZURE_CLIENT_SECRET: 'secret',
    GOOGLE_APPLICATION_CREDENTIALS: join(home, 'google.json'),
    KUBECONFIG: join(home, '.kube/config'),
    NATS_URL: url.replace('http', 'nats'),
    NATS_CREDS: join(home, 'missing.creds'),
    SLUICE_MODE: 'shadow',
  };
}

/** `requests` gets an entry for each connection: its first line, if it has sent one. */
export async function openForeignUser() {
  const requests: string[] = [];
  const listener = createServer((socket) => {
    const index = requests.push('a connection') - 1;
    socket.on('error', () => {}).setTimeout(1_000, () => socket.destroy());
    socket.once('data', (data) => {
      requests[index] = String(data).split('\r')[0] ?? '';
      socket.destroy();
    });
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const home = temporaryFolder();
  for (const [name, text] of Object.entries(filesFor(url))) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
  return {
    requests,
    env: variablesFor(home, url),
    async [Symbol.asyncDispose]() {
      await listener[Symbol.asyncDispose]();
      removeFolder(home);
    },
  };
}
