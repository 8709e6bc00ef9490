/** Checks every write that the cluster accepted: did the decision that it refers to ask for it? */
import { canonicalAddress } from '../../core/address.ts';
import { addressOfCloudName } from '../../core/cloud-private-ip.ts';
import type { BgpDecision } from '../../core/events/bgp.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { writtenParts } from '../../core/events/outcome.ts';
import { type Finding, findingOn, objectOf } from './finding.ts';

/** How the writes that follow from one service's decisions are checked. */
interface Rules {
  readonly service: ServiceName;
  learn(decision: StoredEvent): void;
  /** The sequence of the decision that an outcome refers to; 0 = none. */
  decisionOf(outcome: StoredEvent): number;
  /** What is wrong with the write, or ''; undefined where nothing was written. */
  problemOf(outcome: StoredEvent, decision: number): string | undefined;
}

class WriteCheck {
  readonly findings: Finding[] = [];
  /** How many writes were checked. */
  count = 0;
  readonly #rules: Rules;
  #firstDecision = Number.POSITIVE_INFINITY;
  #lastDecision = 0;
  #lastOutcome = 0;
  readonly #waiting: StoredEvent[] = [];

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  add(stored: StoredEvent): void {
    const { stream, sequence } = stored;
    if (stream === this.#rules.service && sequence > this.#lastDecision) {
      this.#lastDecision = sequence;
      this.#firstDecision = Math.min(this.#firstDecision, sequence);
      this.#rules.learn(stored);
    }
    if (stream === 'publisher' && sequence > this.#lastOutcome) {
      this.#lastOutcome = sequence;
      this.#waiting.push(stored);
    }
    // The history mixes the streams: an outcome can come before the decision that it refers to.
    while (
      this.#waiting[0] !== undefined &&
      this.#rules.decisionOf(this.#waiting[0]) <= this.#lastDecision
    )
      this.#check(this.#waiting.shift() as StoredEvent);
  }

  /** To be called at the end of the log: no more decisions follow. */
  end(): void {
    for (const stored of this.#waiting.splice(0)) this.#check(stored);
  }

  #check(outcome: StoredEvent): void {
    const decision = this.#rules.decisionOf(outcome);
    // Nothing is known about decisions from before the log begins.
    if (decision > 0 && decision < this.#firstDecision) return;
    const problem = this.#rules.problemOf(outcome, decision);
    if (problem === undefined) return;
    this.count++;
    if (problem === '') return;
    const why =
      decision === 0
        ? 'it names no decision'
        : `${this.#rules.service} ${decision} did not decide that`;
    this.findings.push(findingOn('write', outcome, `${problem}, but ${why}`));
  }
}

/** How many decisions on each object are remembered: a write may be for an earlier one. */
const MAX_DECISIONS = 256;

function remember<T>(decisions: Map<string, Map<number, T>>, key: string, at: number, one: T) {
  const known = decisions.get(key) ?? new Map<number, T>();
  decisions.set(key, known.set(at, one));
  const [oldest = 0] = known.keys();
  if (known.size > MAX_DECISIONS) known.delete(oldest);
}

const assignerCauseOf = ({ causes }: StoredEvent): number =>
  causes.find(({ stream }) => stream === 'assigner')?.sequence ?? 0;

/** Writes of EgressIPs and CloudPrivateIPConfigs. */
export function egressIPWrites(): WriteCheck {
  /** EgressIP → sequence → `ADDRESS on NODE`. */
  const decisions = new Map<string, Map<number, ReadonlySet<string>>>();
  return new WriteCheck({
    service: 'assigner',
    learn: ({ sequence, event }) => {
      if (event.kind !== 'EgressIPDecided' && event.kind !== 'EgressIPForgotten') return;
      const placements = event.kind === 'EgressIPDecided' ? event.placements : [];
      const places = placements.map(({ address, node }) => `${address} on ${node}`);
      remember(decisions, event.name, sequence, new Set(places));
    },
    decisionOf: assignerCauseOf,
    problemOf: (outcome, decision) => {
      const write = writeOf(outcome);
      if (write === undefined) return undefined;
      const own = [...(decisions.get(write.egressIP) ?? [])].filter(([at]) => at <= decision);
      const undecided = write.places.filter((place) => !own.some(([, all]) => all.has(place)));
      if (undecided.length > 0) return `wrote ${undecided.join(', ')}`;
      return own.some(([at]) => at === decision) ? '' : 'wrote it';
    },
  });
}

interface Write {
  readonly egressIP: string;
  /** `ADDRESS on NODE`. */
  readonly places: readonly string[];
}

/** Undefined where nothing was written. */
function writeOf({ event }: StoredEvent): Write | undefined {
  if (event.kind === 'EgressIPPublished') {
    const { name, wrote, shadow, items } = event;
    const parts = writtenParts(wrote);
    if (shadow || !parts.some((part) => part === 'status' || part === 'mark')) return undefined;
    const written = parts.includes('status') ? items : [];
    const places = written.map(({ egressIP, node }) => `${canonicalAddress(egressIP)} on ${node}`);
    return { egressIP: name, places };
  }
  if (event.kind !== 'CloudPrivateIPConfigPublished' || event.failure !== '') return undefined;
  const { name, owner, node, wrote } = event;
  if (wrote !== 'create' && wrote !== 'move') return undefined;
  return {
    egressIP: owner,
    places: [`${addressOfCloudName(name)?.text ?? name} on ${node}`],
  };
}

/** Assist: writes of the label of a node. */
export function labelWrites(): WriteCheck {
  /** Node → sequence → what should become of the label; undefined = left alone. */
  const decisions = new Map<string, Map<number, string | undefined>>();
  return new WriteCheck({
    service: 'assigner',
    learn: ({ sequence, event }) => {
      if (event.kind === 'NodeDecided')
        remember(decisions, event.name, sequence, event.label?.action);
    },
    decisionOf: assignerCauseOf,
    problemOf: ({ event }, decision) => {
      if (event.kind !== 'NodePublished' || !event.label?.wrote) return undefined;
      const { wrote } = event.label;
      const action = decisions.get(event.name)?.get(decision);
      if (wrote === (action === 'keep' ? 'restore' : action)) return '';
      return wrote === 'add' ? 'added the label' : `${wrote}d the label`;
    },
  });
}

type Desired = Extract<BgpDecision, { kind: 'ObjectDecided' }>['desired'];

/** Writes of the objects that bgp decides on. */
export function bgpWrites(): WriteCheck {
  /** Object → sequence → what was desired. */
  const decisions = new Map<string, Map<number, Desired>>();
  return new WriteCheck({
    service: 'bgp',
    learn: ({ sequence, event }) => {
      if (event.kind === 'ObjectDecided')
        remember(decisions, objectOf(event), sequence, event.desired);
    },
    decisionOf: ({ event }) => (event.kind === 'ObjectPublished' ? event.decision : 0),
    // An outcome refers to the last decision, but the write may have begun for an earlier one.
    problemOf: ({ event }, decision) => {
      if (event.kind !== 'ObjectPublished' || event.wrote === '' || event.shadow) return undefined;
      const own = decisions.get(objectOf(event));
      const needed = event.wrote === 'delete' ? 'absent' : 'present';
      const isDesired = own
        ?.entries()
        .some(([at, desired]) => at <= decision && desired === needed);
      const isFine = own?.has(decision) === true && isDesired === true;
      return isFine ? '' : `the ${event.wrote} was carried out`;
    },
  });
}
