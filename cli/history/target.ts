/** The object that `sluice history` was asked about, and the events that belong to it. */
import { serviceNames } from '../../core/events/event.ts';
import { token, topicOf } from '../../core/events/subject.ts';
import { topicsAbout } from '../../core/kinds.ts';
import { didYouMean } from '../../core/names.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn, parseObjectName } from '../shared/object-name.ts';
import { type Readable, readToEnd } from '../shared/read.ts';

export interface Target {
  readonly kind: string;
  readonly name: string;
  /** The kinds of subjects with its events, its own first. */
  readonly kinds: readonly string[];
  /** Canonical, if the target may mean an address. */
  readonly address?: string;
}

/** It stands for the question without a target, which asks for the incidents. */
export const WHOLE_CLUSTER: Target = { kind: 'cluster', name: '', kinds: [] };

const kinds = [
  ...(['egressip', 'cudnbgprouting', 'cudnbgpconfig', 'node'] as const),
  ...(['cloudprivateipconfig', 'namespace', 'bgprouting', 'bgpcloudconfiguration'] as const),
  ...(['egressipclaim', 'egressiprange'] as const),
];

/** `egressip/web`, `web` for the same, `node/worker-1`, an address. Throws Failure 64. */
export function targetOf(text: string): Target {
  const { kind, name } = parseObjectName(text);
  const address = addressIn(text);
  // An EgressIP may have an IPv4 address as its name.
  if (address !== undefined)
    return { kind, name, kinds: /^[\d.]+$/.test(text) ? topicsOf('egressip') : [], address };
  const own = kinds.find((one) => one === kind);
  if (own !== undefined && /^[a-z0-9.:-]+$/.test(name)) return { kind, name, kinds: topicsOf(own) };
  const hint = own === undefined ? didYouMean(kind, kinds) : '';
  const known = [...kinds.map((one) => `${one}/NAME`), 'an address'];
  throw new Failure(exit.usage, `"${text}" has no history.${hint} Allowed: ${known.join(', ')}`);
}

const topicsOf = (kind: (typeof kinds)[number]): readonly string[] =>
  kind === 'egressip' ? [kind, 'selection'] : topicsAbout(kind);

/** The subjects of its events, without the service at the beginning. */
export const subjectsOf = ({ kinds: own, name }: Target): readonly string[] =>
  own.map((kind) => `${kind}.${token(name)}`);

/** A Failure 1 for an object without events, with a similar name if there is one. */
export async function unknownObject(
  log: Readable,
  { kind, name }: Target,
  signal: AbortSignal,
): Promise<Failure> {
  const names = new Set<string>();
  const last = { streams: serviceNames, from: 'last-per-subject' } as const;
  for await (const { event } of readToEnd(log, last, signal)) {
    const topic = topicOf(event);
    if (topic.kind === kind) names.add(topic.name);
    // A name alone is taken for that of an EgressIP.
    else if (topic.name === name && kinds.some((one) => one === topic.kind))
      names.add(`${topic.kind}/${name}`);
  }
  const other = [...names].find((one) => one.endsWith(`/${name}`));
  const hint = other === undefined ? didYouMean(name, names) : ` Did you mean ${other}?`;
  return new Failure(exit.notFine, `the log has no event about ${kind}/${name}.${hint}`);
}
