/** Admission in pools: the policy, or a webhook that can fail. */
import type { JsonObject } from '../../core/json.ts';
import { creationDenial, WEBHOOK_EXPIRES, withPlaceholders } from '../../core/pools-admission.ts';
import type { KubeAnswer, KubeObject, KubeRequest } from '../../core/ports.ts';
import {
  keepingStatus,
  patchesEgressIP,
  webhookFailure,
  type WebhookState,
} from '../../dev/emulators/built-in/policy.ts';
import { success } from '../../simulation/api-server.ts';
import { mergePatch } from '../../simulation/patch.ts';

const EXPIRES: string = '2036-01-01T00:00:00.000Z';

export const isBuiltIn = (by: string): boolean => by.startsWith('built-in');

export class PoolsAdmission {
  readonly hasWebhook: boolean;
  /** The policy is always up. */
  state: WebhookState = 'up';
  readonly #sometimes: (what: string) => void;

  constructor(hasWebhook: boolean, sometimes: (what: string) => void) {
    this.hasWebhook = hasWebhook;
    this.#sometimes = sometimes;
  }

  /** Returns what is stored of a user's new EgressIP, or undefined if it is refused. */
  create(sent: JsonObject): JsonObject | undefined {
    if (this.state !== 'up') {
      this.#sometimes('a dead webhook refused a creation');
      return undefined;
    }
    if (this.hasWebhook && creationDenial(sent) !== undefined) return undefined;
    return withPlaceholders(sent);
  }

  /** Handles a request of the built-in controller. */
  keep(
    request: KubeRequest,
    stored: KubeObject | undefined,
    serve: (admitted: KubeRequest) => KubeAnswer,
  ): KubeAnswer {
    if (stored === undefined || !patchesEgressIP(request)) return serve(request);
    if (this.state === 'up') return serve(keepingStatus(request, () => stored));
    this.#sometimes('a dead webhook refused the built-in controller');
    return webhookFailure('keep', this.state);
  }

  /** Answers the publisher's dry run on its record. */
  probe(record: KubeObject): KubeAnswer {
    if (this.state !== 'up') return webhookFailure('probe', this.state);
    const annotations = this.hasWebhook ? { [WEBHOOK_EXPIRES]: EXPIRES } : {};
    return success(200, mergePatch(record, { metadata: { annotations } }) as KubeObject);
  }
}
