/** The SDK's way to AWS: through the proxy, and only replies of AWS itself. */
import { proxyEnvOf, secureAgentOf } from '../cloud/network.ts';

class UnexpectedReply extends Error {
  override readonly name = 'UnexpectedReply';
}

interface Limits {
  readonly requestTimeout: number;
  readonly connectionTimeout: number;
}

/** As in the SDK's own agent. */
const MAX_SOCKETS: number = 50;

/**
 * The options of the SDK's HTTP handler, which reads none of these variables itself. The exchange
 * of a token for credentials uses the same handler. @throws InvalidEnvironment
 */
export function transportOf({
  requestTimeout,
  connectionTimeout,
}: Limits): Record<string, unknown> {
  const proxyEnv = proxyEnvOf();
  // The agent's own limit closes a tunnel that the proxy never completes.
  const timeout = 2 * requestTimeout;
  // An emulator on this machine is out of a proxy's reach.
  const NO_PROXY = `localhost,127.0.0.1,${proxyEnv.NO_PROXY}`;
  const httpAgent = { proxyEnv: { ...proxyEnv, NO_PROXY }, timeout };
  const httpsAgent = secureAgentOf(timeout, MAX_SOCKETS);
  return { requestTimeout, connectionTimeout, throwOnRequestTimeout: true, httpAgent, httpsAgent };
}

/** Several times a page of 1,000 instances. */
const LARGEST_BYTES = 64 * 1024 * 1024;

interface Reply {
  readonly statusCode: number;
  body: AsyncIterable<Uint8Array> | Uint8Array;
}

/** Where `checkReply` goes: between the connection and the SDK's parser. */
export const beforeParsing = { step: 'deserialize', priority: 'low', name: 'checkReply' } as const;

/**
 * A middleware. The SDK takes any 2xx for a success, so an empty body or the page of a proxy would
 * be an empty list, or a change that was made. A reply of AWS is one element `…Response`.
 */
export const checkReply =
  <Request, Result extends { readonly response: unknown }>(
    next: (request: Request) => Promise<Result>,
  ) =>
  async (request: Request): Promise<Result> => {
    const result = await next(request);
    const reply = result.response as Reply;
    const body = await bytesOf(reply.body);
    reply.body = body;
    const isWhole = /<(\/\w+Response|\w+Response[^<>]*\/)>\s*$/.test(
      body.subarray(-200).toString(),
    );
    if (isWhole || reply.statusCode >= 300) return result;
    const what = body.length === 0 ? 'is empty' : 'is not the XML of AWS';
    throw new UnexpectedReply(`the reply ${what}: check the endpoint and the proxy`);
  };

async function bytesOf(body: Reply['body']): Promise<Buffer> {
  if (body instanceof Uint8Array) return Buffer.from(body);
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > LARGEST_BYTES) throw new UnexpectedReply('the reply is larger than 64 MiB');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
