/** The admission webhook of pools, for clusters without MutatingAdmissionPolicy. */
import { once } from 'node:events';
import type { Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { CertificateFolder } from '../../adapters/certificate-folder.ts';
import { exit } from '../shared/failure.ts';
import { MAX_CONNECTIONS, WebhookServer } from './server.ts';

const RELOAD_MS: number = 1_000;

interface Settings {
  /** The folder has tls.crt, tls.key and perhaps ca.crt. */
  readonly certificates: string;
  /** The API server expects this name in the certificate. */
  readonly host: string;
  /** By default it listens on all addresses. */
  readonly address: string | undefined;
  readonly port: number;
  readonly healthPort: number;
  /** After SIGTERM it serves so long, because the Service still leads here for a moment. */
  readonly drainMs: number;
}

function readSettings(): Settings {
  const { values } = parseArgs({
    options: {
      certificates: { type: 'string' },
      host: { type: 'string' },
      address: { type: 'string' },
      port: { type: 'string', default: '8443' },
      'health-port': { type: 'string', default: '8080' },
      'drain-seconds': { type: 'string', default: '10' },
    },
  });
  const integer = (name: keyof typeof values, most: number): number => {
    const text = values[name] ?? '';
    if (/^[1-9]\d*$/.test(text) && Number(text) <= most) return Number(text);
    throw new Error(`--${name} must be a whole number from 1 to ${most}`);
  };
  const { certificates, host, address } = values;
  if (!certificates || !host) throw new Error('--certificates=FOLDER and --host=NAME are required');
  return {
    certificates,
    host,
    address,
    port: integer('port', 65_535),
    healthPort: integer('health-port', 65_535),
    drainMs: integer('drain-seconds', 600) * 1_000,
  };
}

/** The lines look like those of the components, whose logger would cost too much memory here. */
function log(level: 'info' | 'warn' | 'error', msg: string): void {
  const line = { level, time: new Date().toISOString(), service: 'pools-webhook', msg };
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

function logExpiry({ current }: CertificateFolder): void {
  log('info', `serving a certificate that ends at ${new Date(current.expiresMs).toISOString()}`);
}

function keepReloading(folder: CertificateFolder, server: WebhookServer): void {
  let reported = '';
  setInterval(() => {
    try {
      const hasChanged = folder.reload(Date.now());
      reported = '';
      if (!hasChanged) return;
      server.use(folder.current);
      logExpiry(folder);
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== reported) log('warn', `the earlier certificate stays: ${problem}`);
      reported = problem;
    }
  }, RELOAD_MS);
}

function healthServerOf(server: WebhookServer): Server {
  // An import would also load Node's WebSocket client, which takes several MiB.
  const { createServer } = process.getBuiltinModule('node:http');
  const health = createServer(({ url }, response) => {
    if (url !== '/healthz' && url !== '/readyz') {
      response.writeHead(404).end('use /healthz or /readyz\n');
      return;
    }
    const reason = url === '/readyz' ? server.notReadyReason(Date.now()) : '';
    response.writeHead(reason === '' ? 200 : 503).end(`${reason || 'ok'}\n`);
  });
  health.maxConnections = MAX_CONNECTIONS;
  return health.setTimeout(5_000);
}

async function serve(settings: Settings): Promise<void> {
  const stopped = new Promise((resolve) => process.on('SIGTERM', resolve));
  const folder = new CertificateFolder(settings.certificates, { host: settings.host });
  const server = new WebhookServer(folder.current);
  await server.listen(settings.port, settings.address);
  await once(healthServerOf(server).listen(settings.healthPort, settings.address), 'listening');
  logExpiry(folder);
  keepReloading(folder, server);
  await stopped;
  log('info', `stopping in ${settings.drainMs / 1_000} s`);
  server.drain();
  await sleep(settings.drainMs);
  await server.close();
}

try {
  await serve(readSettings());
  process.exit(exit.fine);
} catch (error) {
  log('error', `the webhook cannot start: ${messageOf(error)}`);
  process.exit(exit.usage);
}
