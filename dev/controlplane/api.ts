/** A small client of the API server for tests and the demo. */
import { Agent, request as httpsRequest } from 'node:https';
import { eventually, type Waiting } from './wait.ts';

/** The address and the credentials of an API server. `ca` is PEM. */
export interface ApiAddress {
  readonly server: string;
  readonly token: string;
  readonly ca: () => string;
}

export interface ApiAnswer {
  readonly status: number;
  // oxlint-disable-next-line no-explicit-any -- objects of any kind are read here, by tests
  readonly body: any;
}

export interface Api {
  /** One call; rejects only without an answer within 30 s. */
  call(method: string, path: string, body?: unknown, contentType?: string): Promise<ApiAnswer>;
  /** The body of a successful GET; throws with the server's message otherwise. */
  get(path: string): Promise<ApiAnswer['body']>;
  /** Server-side apply of a whole object, as `kubectl apply --server-side --force-conflicts`. */
  apply(object: ApiObject): Promise<ApiAnswer['body']>;
  /** A merge patch; throws when it is refused. */
  patch(path: string, body: unknown): Promise<ApiAnswer['body']>;
  delete(path: string): Promise<void>;
  close(): void;
}

export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

const json = 'application/json';
const mergePatch = 'application/merge-patch+json';
const applyPatch = 'application/apply-patch+yaml';
const BUSY_WAIT: Waiting = { everyMs: 200 };

/** Opens a client that keeps its connections and checks the server's certificate. */
export function openApi(address: ApiAddress, idleMs = 30_000): Api {
  // The server closes a connection after 90 idle seconds, also while a call is on its way.
  const agent = new Agent({ keepAlive: true, maxSockets: 16, timeout: idleMs });
  const call: Api['call'] = (method, path, body, contentType = json) =>
    oneCall(address, agent, { method, path, body, contentType });
  const must = async (
    method: string,
    path: string,
    body?: unknown,
    contentType?: string,
  ): Promise<ApiAnswer['body']> => {
    // The server answers 429 while it prepares the storage of a kind, and expects another attempt.
    const answer = await eventually(`the server takes ${method} ${path}`, BUSY_WAIT, async () => {
      const attempt: ApiAnswer = await call(method, path, body, contentType);
      return attempt.status !== 429 && attempt;
    });
    if (answer.status < 300) return answer.body;
    const why = answer.body?.message ?? JSON.stringify(answer.body);
    throw new Error(`${method} ${path}: ${answer.status} ${why}`);
  };
  return {
    call,
    get: (path) => must('GET', path),
    apply: (object) =>
      must('PATCH', `${pathOf(object)}?fieldManager=test&force=true`, object, applyPatch),
    patch: (path, body) => must('PATCH', path, body, mergePatch),
    delete: async (path) => {
      await must('DELETE', path);
    },
    close: () => agent.destroy(),
  };
}

export const EGRESS_IPS: string = '/apis/k8s.ovn.org/v1/egressips';

/** The path of an object; the plural is derived from its kind. */
export function pathOf(object: ApiObject): string {
  const { apiVersion, kind, metadata } = object;
  const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
  const plural = kind.replace(/y$/, 'ie').replace(/s?$/, 's');
  return `${root}${scope}/${plural.toLowerCase()}/${metadata.name}`;
}

interface Call {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  readonly contentType: string;
}

function oneCall(address: ApiAddress, agent: Agent, call: Call): Promise<ApiAnswer> {
  const data = call.body === undefined ? undefined : JSON.stringify(call.body);
  const headers = {
    authorization: `Bearer ${address.token}`,
    accept: json,
    ...(data === undefined ? {} : { 'content-type': call.contentType }),
    // Node sends the body of a DELETE without its length, which spoils the next call.
    ...(data === undefined ? {} : { 'content-length': Buffer.byteLength(data) }),
  };
  return new Promise((resolve, reject) => {
    const url = new URL(call.path, address.server);
    const options = { method: call.method, headers, agent, ca: address.ca(), timeout: 30_000 };
    const sent = httpsRequest(url, options, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('error', reject);
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, body: parsed(text) });
      });
    });
    sent.on('timeout', () => sent.destroy(new Error(`${call.method} ${call.path}: no answer`)));
    sent.on('error', reject);
    sent.end(data);
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
