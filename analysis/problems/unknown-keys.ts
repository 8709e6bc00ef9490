/** Annotations under `sluice.dev/` that Sluice ignores, because no release has them. */
import type { WithUnknownKeys } from '../../core/events/annotated.ts';
import type { Event } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { count } from '../../core/sentences.ts';
import { keysInsteadOf } from '../../core/unknown-keys.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem, Topic } from './problem.ts';

const kindIn = (topic: Topic): Kind => ({
  reason: 'UnknownAnnotation',
  severity: 'warning',
  topic,
  headline: (number) => count(number, 'unknown annotation'),
  showsRemedy: true,
  isPerCause: true,
});

function annotatedIn(event: Event): readonly [Topic, WithUnknownKeys] | undefined {
  if (event.kind === 'NodeObserved') return ['NODES', event.node];
  if (event.kind === 'EgressIPObserved') return ['ADDRESSES', event.egressIP];
  if (event.kind === 'BgpConfigObserved') return ['BGP', event.config];
  if (event.kind === 'BgpRoutingObserved') return ['BGP', event.routing];
  if (event.kind === 'RangeObserved') return ['CLAIMS', event.range];
  return event.kind === 'ClaimObserved' ? ['CLAIMS', event.claim] : undefined;
}

function remedyFor(key: string, topic: string): string {
  const keys = keysInsteadOf(key, topic);
  if (keys.length === 0) return 'remove it';
  return `remove it, or plan its change to ${keys.join(' or ')}`;
}

export function unknownKeyProblems(snapshot: Snapshot): readonly Problem[] {
  return [...snapshot].flatMap(({ event }) => {
    const [topic, { unknownKeys } = {}] = annotatedIn(event) ?? [];
    if (topic === undefined || !unknownKeys || (topic === 'BGP' && snapshot.isBgpOff)) return [];
    const { kind, name } = topicOf(event);
    const isClaim = event.kind === 'ClaimObserved';
    const object = `${kind}/${isClaim ? `${event.claim.namespace}/${event.claim.name}` : name}`;
    return unknownKeys.split(',').map(
      (key): Problem => ({
        kind: kindIn(topic),
        object,
        cause: `${object} has the annotation ${key}, which Sluice does not know`,
        sharedCause: `Sluice does not know the annotation ${key} of a ${kind}`,
        remedy: remedyFor(key, kind),
        ...(kind === 'egressip' && { egressIPs: [name] }),
      }),
    );
  });
}
