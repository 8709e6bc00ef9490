/** The status of a claim, or of a range. */
import type { Condition } from '../../../../core/events/bgp.ts';
import type { ClaimStatus, RangeStatus } from '../../../../core/events/claims.ts';
import { type JsonObject, property, same } from '../../../../core/json.ts';
import { conditionsOf } from '../../../../core/kube-object.ts';
import type { KubeObject, KubeRequest } from '../../../../core/ports.ts';
import { conditionBody, timedCondition } from '../../reconcile/conditions.ts';
import { mergePatch } from '../../reconcile/requests.ts';
import { type ClaimStep, ClaimTarget } from './target.ts';

interface Format<Status> {
  readonly read: (status: unknown) => Status | undefined;
  readonly fields: (status: Status) => JsonObject;
}

interface Shape<Status> {
  readonly uid: string;
  readonly status?: Status | undefined;
}

export class StatusTarget<Status extends ClaimStatus | RangeStatus> extends ClaimTarget<
  Shape<Status>
> {
  readonly #format: Format<Status>;

  constructor(names: ConstructorParameters<typeof ClaimTarget>[0], format: Format<Status>) {
    super(names);
    this.#format = format;
  }

  protected read({ metadata, status }: KubeObject): Shape<Status> {
    return { uid: metadata.uid, status: this.#format.read(status) };
  }

  stepTo({ uid, status }: Shape<Status>, nowMs: number): ClaimStep | undefined {
    const { known, path } = this;
    if (status === undefined || known?.uid !== uid) return undefined;
    const fields = this.#format.fields(status);
    // As a fact will show it, within the limits for what is read.
    if (same(known.status, this.#format.read(fields))) return undefined;
    const patchOf = (current: unknown): readonly KubeRequest[] => {
      const before = conditionsOf(property(current, 'status'));
      const conditions = status.conditions.map((one) =>
        conditionBody(timedCondition(one, status.observedGeneration, nowMs, before)),
      );
      return [
        mergePatch(`${path}/status`, { metadata: { uid }, status: { ...fields, conditions } }),
      ];
    };
    // No fact has the time of a condition, so one that keeps its status is read first.
    const isKept = (one: Condition): boolean =>
      status.conditions.some((other) => other.type === one.type && other.status === one.status);
    const readsFirst = known.status?.conditions.some(isKept) === true;
    const write = { requests: patchOf(undefined), ...(readsFirst && { requestsFor: patchOf }) };
    return { uid, content: JSON.stringify([uid, fields]), write };
  }
}
