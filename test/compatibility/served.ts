/** The surface that needs a running cluster: `sluice check`, the routes of `sluice ui`. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { finish } from '../cli/process.ts';
import type { ControlPlane } from '../../dev/controlplane/controlplane.ts';
import { MAX_WAIT_MS } from '../../dev/controlplane/wait.ts';
import { fieldsOf } from './surface.ts';

const routesAt = (nowMs: number): readonly string[] => [
  '/',
  '/page.js',
  '/page.css',
  '/api/live',
  `/api/live?from=${nowMs - 1_000}&speed=2`,
  '/api/map',
  `/api/map?at=${nowMs}`,
  `/api/timeline?from=${nowMs - 600_000}&to=${nowMs}`,
  '/api/why?target=egressip/web&address=10.0.9.1',
  '/api/why?target=node/a1',
  '/api/why?target=cudnbgprouting/shop',
  '/api/plan?lose=node/a1',
  '/api/plan?delete=cudnbgprouting/shop',
  '/api/history?object=egressip/web',
];

async function firstEventOf({ body }: Response): Promise<string> {
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part;
    const [, data] = /^data: (.*)\n/m.exec(text) ?? [];
    if (data !== undefined) return data;
  }
  throw new Error('the stream ended without an event');
}

/** `route /api/map?at application/json`, and a line for each field of the answer. */
async function routeAt(url: URL): Promise<string[]> {
  const response = await fetch(url, { signal: AbortSignal.timeout(MAX_WAIT_MS) });
  if (!response.ok) throw new Error(`${url.href}: ${response.status} ${await response.text()}`);
  const [type = ''] = response.headers.get('Content-Type')?.split(';') ?? [];
  const text = await (type === 'text/event-stream' ? firstEventOf(response) : response.text());
  return [
    `route ${url.pathname}${url.search.replace(/=[^&]*/g, '')} ${type}`,
    ...(url.pathname.startsWith('/api/') ? fieldsOf(url.pathname, text) : []),
  ];
}

export async function servedBy(checkout: string, plane: ControlPlane): Promise<string[]> {
  const env = { NATS_URL: plane.natsUrl, KUBECONFIG: plane.kubeconfig };
  const sluice = (line: string): ChildProcessWithoutNullStreams =>
    spawn(process.execPath, [join(checkout, 'cli/sluice.ts'), ...line.split(' ')], { env });
  const checked = fieldsOf('check', (await finish(sluice('check -o json'))).out);
  using ui = sluice('ui --no-browser --no-token --port 0');
  for await (const address of createInterface({ input: ui.stdout })) {
    const routes = routesAt(Date.now()).map((route) => routeAt(new URL(route, address)));
    return [...checked, ...(await Promise.all(routes)).flat()];
  }
  throw new Error('sluice ui ended without an address');
}
