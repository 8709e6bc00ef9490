/** A CUDNBgpConfig or CUDNBgpRouting as the publisher knows it: its finalizer and its status. */
import { apiOfTopic, resourceKinds } from '../../../../core/events/apis.ts';
import type { AwsDecision } from '../../../../core/events/aws.ts';
import type {
  Api,
  BgpOutcome,
  Condition,
  ObservedStatus,
  Phase,
  Resource,
} from '../../../../core/events/bgp.ts';
import type { NewEvent } from '../../../../core/events/event.ts';
import { same } from '../../../../core/json.ts';
import { kinds } from '../../../../core/kinds.ts';
import type { TimedCondition } from '../../reconcile/conditions.ts';
import { becauseOf } from '../../reconcile/outcome.ts';
import { objectPath } from '../../reconcile/requests.ts';
import { EventSubject, type PendingEvents, type Regarding } from '../../state/event-subject.ts';
import type { Retry } from '../../state/retry.ts';
import { type Step, type Target, Writes } from '../../state/target.ts';
import { ROUTING_CONFLICT_LIMITS } from '../bgp-object/target.ts';

/** The object as last observed, or accepted from us since. */
export interface ObservedResource {
  readonly uid: string;
  readonly generation: number;
  readonly deleting: boolean;
  /** In the order of the object. */
  readonly finalizers: readonly string[];
  readonly status: ObservedStatus;
  /** It has `spec.aws`: aws-sync will add its conditions. */
  readonly aws: boolean;
}

/** What one service concluded about it. */
interface Conclusion {
  readonly sequence: number;
  readonly atMs: number;
  readonly uid: string;
  readonly generation: number;
  readonly phase: Phase;
  readonly conditions: readonly Condition[];
}

export interface BgpConclusion extends Conclusion {
  readonly finalizer: boolean;
  /** Another config counts. */
  readonly follows?: boolean;
  /** The references in the status of a BGPRouting, as canonical JSON. */
  readonly details?: string;
}

export interface AwsConclusion extends Conclusion {
  /** `status.aws` as canonical JSON. */
  readonly status: string;
  readonly released: boolean;
}

export type AwsDecided = Extract<AwsDecision, { kind: 'AwsDecided' }>;

export interface DesiredStatus {
  readonly phase: Phase;
  readonly observedGeneration: number;
  readonly conditions: readonly TimedCondition[];
  /** Canonical JSON; '' = none. */
  readonly aws: string;
}

/** A write to our finalizer, to the status, or to both. */
export interface BgpStatusStep extends Step {
  readonly finalizer: 'add' | 'remove' | undefined;
  /** undefined = the status stays. */
  readonly status: DesiredStatus | undefined;
}

interface PublishedResource {
  readonly wrote: string;
  readonly shadow?: boolean;
  readonly status?: DesiredStatus | undefined;
}

export class BgpStatusTarget extends EventSubject implements Target {
  readonly kind: Resource;
  readonly api: Api | undefined;
  readonly regarding: Regarding;
  readonly path: string;
  readonly writeClass = 'routingStatus';
  readonly writes = new Writes<BgpStatusStep>(ROUTING_CONFLICT_LIMITS);
  observed: ObservedResource | undefined = undefined;
  /** The object in the last fact about it. */
  confirmed: ObservedResource | undefined = undefined;
  conclusion: BgpConclusion | undefined = undefined;
  awsConclusion: AwsConclusion | undefined = undefined;
  /** The sequence on the stream of aws-sync whose Kubernetes Events were last recorded. */
  recordedAwsDecision = 0;
  /** The status that we wrote last: a late fact must not make its times younger. */
  written: DesiredStatus | undefined = undefined;
  /** What the server kept of `aws` in the last write: a CRD of others may lack a field. */
  pruned: { readonly sent: string; readonly kept: string } | undefined = undefined;
  /** Shadow mode: what was last reported, as text. */
  shadowed = '';

  constructor(kind: Resource, name: string) {
    super(name);
    const { apiVersion, collection } = kinds[resourceKinds[kind]];
    this.kind = kind;
    this.api = apiOfTopic(kind).api;
    this.regarding = { apiVersion, kind: resourceKinds[kind], action: 'RouteNetworks' };
    this.path = objectPath(collection, name);
  }

  get isObserved(): boolean {
    return this.observed === undefined || same(this.observed, this.confirmed);
  }

  get retries(): readonly Retry[] {
    return this.current === undefined ? [] : [this.writes.retry];
  }

  /** The decision, if it is on the object that is in the cluster now. */
  get current(): BgpConclusion | undefined {
    return this.observed !== undefined && this.conclusion?.uid === this.observed.uid
      ? this.conclusion
      : undefined;
  }

  get currentAws(): AwsConclusion | undefined {
    if (this.current?.follows === true) return undefined;
    return this.observed !== undefined && this.awsConclusion?.uid === this.observed.uid
      ? this.awsConclusion
      : undefined;
  }

  recorded(
    { decision, stream }: PendingEvents,
    summary: string,
    shadow: boolean,
  ): NewEvent | undefined {
    if (shadow) return undefined;
    if (stream === 'aws-sync') this.recordedAwsDecision = decision;
    else this.recordedDecision = Math.max(this.recordedDecision, decision);
    return this.published({ wrote: 'events' }, summary);
  }

  /** An outcome, with what still fails, if anything does. */
  published(
    { wrote, shadow = false, status = this.written }: PublishedResource,
    summary: string,
  ): NewEvent {
    const { kind, name, uid, recordedDecision, recordedAwsDecision } = this;
    const conflictingWriter = this.writes.conflict.writer;
    const event: BgpOutcome = {
      kind: 'ResourcePublished',
      resource: kind,
      name,
      uid,
      recordedDecision,
      recordedAwsDecision,
      phase: status?.phase ?? '',
      conditions: (status?.conditions ?? []).map((one) => ({
        type: one.type,
        status: one.status,
        reason: one.reason,
        message: one.message,
      })),
      wrote,
      shadow,
      ...this.writes.retry.outcome,
      ...(conflictingWriter !== '' && { conflictingWriter }),
    };
    const causes = [
      ...becauseOf('bgp', this.conclusion?.sequence),
      ...becauseOf('aws-sync', this.awsConclusion?.sequence),
    ];
    return { event, causes, summary };
  }
}
