/** Calls the webhook of pools on loopback, as the API server does. */
import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

export interface Reply {
  readonly status: number | undefined;
  readonly connection: string | undefined;
  readonly text: string;
}

export const reviewOf = (fields: object): string =>
  JSON.stringify({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: { uid: '1', kind: { kind: 'EgressIP' }, operation: 'CREATE', ...fields },
  });

/** The caller sends the body. */
export function begin(options: RequestOptions, more: Record<string, string> = {}): ClientRequest {
  const headers = { 'content-type': 'application/json', ...more };
  return request({ host: '127.0.0.1', method: 'POST', headers, ...options });
}

export async function replyTo(sent: ClientRequest): Promise<Reply> {
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const { statusCode: status, headers } = response;
  return { status, connection: headers.connection, text: await text(response) };
}

export const post = (options: RequestOptions, body: string): Promise<Reply> =>
  replyTo(begin(options).end(body));
