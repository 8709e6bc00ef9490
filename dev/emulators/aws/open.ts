/** Serves the emulated AWS over HTTP: `const aws = await openAws()`. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { openClock } from '../../../adapters/clock.ts';
import type { Clock } from '../../../core/ports.ts';
import { signedBy } from './access.ts';
import { newCloud } from './cloud.ts';
import { AwsEmulator } from './control.ts';
import type { CloudOptions, Key } from './model.ts';
import { paramsOf, text } from './request.ts';
import { type Answer, type Call, serve } from './serve.ts';
import { ec2Failure, ec2Success, stsFailure, stsSuccess } from './xml.ts';

export interface AwsOptions {
  /** Defaults to the clock of the machine. */
  readonly clock?: Clock;
  readonly options?: Partial<CloudOptions>;
  readonly seed?: number;
  readonly port?: number;
}

export interface Aws {
  readonly url: string;
  readonly cloud: AwsEmulator;
  /** A key of the default account that never expires. */
  readonly key: Key;
  /** Configuration of an SDK client: `new EC2Client(aws.client)`. */
  readonly client: {
    readonly region: string;
    readonly endpoint: string;
    readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
  };
  /** The same as environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** Throws when an invariant was violated. */
  close(): Promise<void>;
}

/** An empty AWS on a port of the loopback address. */
export async function openAws(options: AwsOptions = {}): Promise<Aws> {
  const { clock = openClock(), port = 0 } = options;
  const cloud = new AwsEmulator(newCloud(options.seed, options.options), () => clock.nowMs());
  const key = cloud.key();
  const server = await serveAws(cloud, clock, port);
  const region = 'us-east-1';
  const close = async (): Promise<void> => {
    await server.close();
    cloud.check();
  };
  return {
    url: server.url,
    cloud,
    key,
    client: {
      region,
      endpoint: server.url,
      credentials: { accessKeyId: key.id, secretAccessKey: key.secret },
    },
    env: {
      AWS_ENDPOINT_URL: server.url,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: key.id,
      AWS_SECRET_ACCESS_KEY: key.secret,
    },
    close,
  };
}

// HTTP: requests are forms, answers are XML. Cut, hanging and slow replies are made here.

export interface HttpServer {
  /** `http://127.0.0.1:41234`: the endpoint of EC2 and STS, of all accounts and regions. */
  readonly url: string;
  close(): Promise<void>;
}

/** Serves on the loopback address; `port` 0 = any that is free. */
export async function serveAws(aws: AwsEmulator, clock: Clock, port: number): Promise<HttpServer> {
  const ending = new AbortController();
  const server = createServer((request, response) => {
    respond(aws, clock, ending.signal, request, response).catch((error: unknown) => {
      // A bug of the emulator must not look like an injected fault.
      response.writeHead(599).end(String(error instanceof Error ? error.stack : error));
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', resolve);
  });
  const { port: opened } = server.address() as AddressInfo;
  const close = (): Promise<void> => {
    ending.abort();
    return closed(server);
  };
  return { url: `http://127.0.0.1:${opened}`, close };
}

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

async function respond(
  aws: AwsEmulator,
  clock: Clock,
  signal: AbortSignal,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = await bodyOf(request);
  const answer = serve(aws.state, callOf(request, body), clock.nowMs());
  if (answer.afterMs > 0) await clock.sleep(answer.afterMs, signal);
  if (answer.delivery === 'hang') return;
  if (answer.delivery === 'cut') return void request.socket.destroy();
  response.writeHead(answer.status, { 'content-type': 'text/xml;charset=UTF-8' });
  response.end(xmlOf(answer));
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString();
}

/** Region and service are in the scope of the signature; one call of STS is not signed. */
function callOf(request: IncomingMessage, body: string): Call {
  const params = paramsOf(body);
  const signed = signedBy(request.headers.authorization ?? '');
  const host = /^(ec2|sts)\.([\w-]+)\.amazonaws\.com/.exec(request.headers.host ?? '');
  const unsigned = text(params, 'Version') === '2011-06-15' ? 'sts' : 'ec2';
  return {
    service: (signed?.service ?? host?.[1] ?? unsigned) === 'sts' ? 'sts' : 'ec2',
    region: signed?.region ?? host?.[2] ?? '',
    keyId: signed?.keyId ?? '',
    sessionToken: String(request.headers['x-amz-security-token'] ?? ''),
    params,
  };
}

export function xmlOf({ service, action, requestId, status, code, message, body }: Answer): string {
  if (service === 'sts')
    return code === ''
      ? stsSuccess(action, requestId, body)
      : stsFailure(requestId, status, code, message);
  return code === '' ? ec2Success(action, requestId, body) : ec2Failure(requestId, code, message);
}
