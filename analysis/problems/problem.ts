/** What a problem is, and what each kind of problem means for the verdict. */
import type { Advice, Instruction } from '../../core/shell.ts';

/** A problem gives exit code 1 and a red headline. A warning does not. */
export type Severity = 'problem' | 'warning';

/** The first word of its line in `sluice status`. */
export type Topic =
  | 'CLUSTER'
  | 'ADDRESSES'
  | 'ASSIST'
  | 'BUILT-IN'
  | 'NODES'
  | 'PROBER'
  | 'SELECTORS'
  | 'CLAIMS'
  | 'BGP';

export interface Kind {
  /** The text of a plan has the remedy too, because it names a value. */
  readonly showsRemedy?: boolean;
  /** What to do about each of its kind. It is too plain for the text of `status`. */
  readonly remedy?: string;
  /** One word in CamelCase, for programs. `tools/reference/reasons.ts` has its remedy. */
  readonly reason: string;
  readonly severity: Severity;
  readonly topic: Topic;
  /** For the headline of the page, given how many there are: `2 nodes down`. */
  readonly headline: (number: number) => string;
  /** It is a step of an ordinary change and ends by itself, so a plan does not report it. */
  readonly passes?: true;
  /** A node cannot do its work. A question about that node fails, even if this is a warning. */
  readonly disablesNode?: boolean;
  /** The log may be wrong about any object, so each question fails. */
  readonly concernsAll?: true;
  /** It also harms those pods of its EgressIP that it does not name. */
  readonly concernsAllPods?: true;
  /** A plan that causes it is not safe, even if it is a warning or its object is new. */
  readonly isUnsafe?: true;
  /** A plan causes it also where it only adds a node to it. */
  readonly isPerNode?: true;
  /** An object can have several, and a plan causes each that has a new cause. */
  readonly isPerCause?: true;
  /** A plan takes it for mended, so each plan warns of it. */
  readonly misleadsPlan?: true;
}

export interface Problem {
  readonly kind: Kind;
  /** `egressip/web`, `node/worker-1`, `component/watcher`. */
  readonly object: string;
  /** The egress IP, or the neighbor of a session; absent = the whole object. */
  readonly address?: string;
  /** A sentence that names the object, without a full stop. */
  readonly cause: string;
  /** The cause without the address and its EgressIP, for a card whose title names both. */
  readonly briefCause?: string;
  /** The reason of the refusal or condition behind it: `NodesFull` for `NoNode`. */
  readonly specificReason?: string;
  /** The cause without the object. Problems with the same one are shown as one entry. */
  readonly sharedCause?: string;
  /** The object at fault. If that has a problem with itself as `root`, they are one entry. */
  readonly root?: string;
  /** What a person can do: half a sentence that begins with a verb; absent = ask `why`. */
  readonly remedy?: Advice;
  /** The last clause of `cause`, where that is a message which ends with a command. */
  readonly offer?: Instruction;
  /** Where the remedy only refers to `sluice why`: the place of that answer on the map. */
  readonly explainedAt?: string;
  /** The EgressIPs and nodes that it concerns, for commands that are asked about some. */
  readonly egressIPs?: readonly string[];
  readonly nodes?: readonly string[];
  /** The BGP neighbors that it concerns. */
  readonly neighbors?: readonly string[];
  /** `NAMESPACE/NAME` of the pods that it concerns, where they are known. */
  readonly pods?: readonly string[];
  /** In milliseconds since 1970; absent = not known. */
  readonly sinceMs?: number;
}
