/** What the policy or the webhook of pools does to a write of the built-in controller. */
import type { JsonObject } from '../../../core/json.ts';
import { EGRESSIPS } from '../../../core/kinds.ts';
import { keptUpdate } from '../../../core/pools-admission.ts';
import type { KubeAnswer, KubeObject, KubeRequest } from '../../../core/ports.ts';
import { failure } from '../../../simulation/api-server.ts';
import { jsonPatch } from '../../../simulation/patch.ts';

/** A webhook that is down refuses the connection, and one that hangs never answers. */
export type WebhookState = 'up' | 'down' | 'hanging';

export const WEBHOOK_TIMEOUT_MS: number = 1_000;

/** The API server gives this answer if an entry of the configuration fails closed. */
export function webhookFailure(entry: 'keep' | 'new' | 'probe', state: WebhookState): KubeAnswer {
  const cause = state === 'hanging' ? 'context deadline exceeded' : 'connection refused';
  const call = `failed calling webhook "${entry}.sluice.dev": failed to call webhook`;
  return failure(500, `Internal error occurred: ${call}: ${cause}`);
}

export const patchesEgressIP = ({ method, path }: KubeRequest): boolean =>
  method === 'PATCH' && path.startsWith(`${EGRESSIPS}/`);

/** The patch of an EgressIP, changed so that the stored status and annotations stay. */
export function keepingStatus(
  request: KubeRequest,
  egressIP: (name: string) => KubeObject | undefined,
): KubeRequest {
  if (!patchesEgressIP(request)) return request;
  const stored = egressIP(request.path.slice(EGRESSIPS.length + 1));
  if (stored === undefined) return request;
  const kept = keptUpdate(jsonPatch(stored, request.body) as JsonObject, stored);
  const body = Object.entries(kept).map(([key, value]) => ({ op: 'add', path: `/${key}`, value }));
  return { ...request, body };
}
