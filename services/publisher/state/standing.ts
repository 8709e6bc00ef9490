/** What the publisher knows of the built-in controller, and what follows for its writes. */
import type { WayReported, WebhookHealth } from '../../../core/events/outcome.ts';
import type { KubeAnswer } from '../../../core/ports.ts';
import type { BuiltIn } from '../../../core/ways.ts';

/** Why only BGP routing is written, whatever the way allows. */
export interface Pause {
  /** `repair`: writing resumes by itself when the cause has gone. */
  readonly until: 'confirmation' | 'repair';
  readonly because: string;
}

export interface Objection {
  /** Stored with `about` when a person confirms it: neither may be renamed. */
  readonly kind: 'controller' | 'lease' | 'rollout' | 'old-crd' | 'unread';
  /** The namespace of the other controller, or ''. */
  readonly about: string;
  readonly text: string;
}

export interface Found {
  /** A person can accept these. */
  readonly objections: readonly Objection[];
  readonly refusals: readonly string[];
}

/** Changes to the data of the ConfigMap; null deletes a key. */
export type RecordChanges = Readonly<Record<string, string | null>>;

export interface EvidenceSettings {
  /** The path of the ConfigMap that remembers a takeover, or ''. */
  readonly record: string;
  /** SLUICE_PLATFORM_TYPE. */
  readonly platform: string;
  /** SLUICE_REQUIRE_POLICY. */
  readonly requiresPolicy: boolean;
}

/** The dry runs of a failover. */
class DryRuns {
  isDue = false;
  isRunning = false;
  /** When a round has last passed. */
  passedMs = -Infinity;
  /** The next round begins with the object of this name, or the one after it. */
  nextName = '';
  hasFailed = false;
  /** As in `WayReported`. */
  refusal: string | undefined;
}

export class Standing {
  /** Undefined = it reads no evidence, and writes all that its way allows. */
  settings: EvidenceSettings | undefined;
  /** Nothing is written before the evidence that the way needs has been read. */
  awaitsEvidence = false;
  pause: Pause | undefined;
  /** Undefined until all evidence has been read once. */
  found: Found | undefined;
  builtIn: BuiltIn = 'unknown';
  /** The CRD of EgressIP is known to have `egressNodeSelector`. */
  keepsSelectors: boolean = false;
  /** As in `WayReported`. */
  poolsLeaderMs: number | undefined;

  /** The way is pools, and the cluster has the configuration of its webhook. */
  hasWebhook = false;
  /** Undefined until that webhook has been probed. */
  webhook: WebhookHealth | undefined;
  isProbeDue = false;
  didProbePass = false;
  readonly dryRuns = new DryRuns();

  /** The final answers of a look that has not got all of them yet. */
  answers = new Map<string, KubeAnswer>();
  /** Infinity = a look is under way. */
  lookAtMs = 0;

  /** The data of the ConfigMap at the start. */
  record: Readonly<Record<string, unknown>> = {};
  /** The keys of the objections that a person has accepted; undefined before a takeover. */
  accepted: readonly string[] | undefined;
  /** The value of the key `accepted`, saved or not. */
  acceptedText = '';
  unsaved: RecordChanges | undefined;
  /** Infinity = it is being saved. */
  saveAtMs = 0;

  /** The last report on the log. */
  reported: WayReported | undefined;
  /** The time of the report that this run has found, if pools ran then without naming a leader. */
  poolsReportedMs = 0;
}
