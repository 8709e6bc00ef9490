/** The place, the refusals and the operations of the emulated Google Cloud. */
import type { JsonObject } from '../../../core/json.ts';
import type { Reply } from '../https.ts';

export const PLACE = {
  project: 'shop',
  region: 'europe-west1',
  router: 'routes',
  hub: 'hub',
  spokePrefix: 'prod',
};

export const COMPUTE = `https://www.googleapis.com/compute/v1/projects/${PLACE.project}`;

/** Of Compute Engine. */
export const refusal = (status: number, reason: string, message = reason): Reply => ({
  status,
  headers: {},
  body: { error: { code: status, message, errors: [{ reason, message }] } },
});

/** Of the Network Connectivity Center. */
export const nccRefusal = (code: number, status: string, message = status): Reply => ({
  status: code,
  headers: {},
  body: { error: { code, message, status } },
});

export interface Operation {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  /** Runs at the end. */
  effect: (() => void) | undefined;
  readonly error: JsonObject | undefined;
  /** Of Compute Engine: the link of what it changes, and who asked for it. */
  origin?: { readonly targetLink: string; readonly user: string };
}

export class Operations {
  readonly #all = new Map<string, Operation>();
  readonly nowMs: () => number;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  /** By the ID of its request, so that a repeated one has no second effect. */
  start(requestId: string, ms: number, effect: () => void, error?: JsonObject): Operation {
    const name = `operation-${requestId || this.#all.size}`;
    const startMs = this.nowMs();
    const operation = this.#all.get(name) ?? { name, startMs, endMs: startMs + ms, effect, error };
    this.#all.set(name, operation);
    return operation;
  }

  get(name: string): Operation | undefined {
    return this.#all.get(name);
  }

  all(): readonly Operation[] {
    return [...this.#all.values()];
  }

  /** Ends those that are due. */
  settle(): void {
    const due = this.#all.values().filter(({ effect, endMs }) => effect && endMs <= this.nowMs());
    for (const operation of due.toArray().sort((a, b) => a.endMs - b.endMs)) {
      if (operation.error === undefined) operation.effect?.();
      operation.effect = undefined;
    }
  }
}
