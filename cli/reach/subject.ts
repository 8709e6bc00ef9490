/** Which EgressIP is tested, and from which namespace, as far as the caller may read them. */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { egressIPOf, namespaceLabelsOf } from '../../analysis/plan.ts';
import { matchesOf, podSelectionOf } from '../../analysis/why.ts';
import { egressIPNameOf } from '../../core/events/claims.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { property } from '../../core/json.ts';
import { claimsIn, EGRESSIPS, NAMESPACES } from '../../core/kinds.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import { list } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import { claimNamed, parseObjectName } from '../shared/object-name.ts';

export interface Subject {
  readonly egressIP: EgressIP;
  readonly namespace: Namespace;
  /** All that the caller can see. */
  readonly all: readonly EgressIP[];
  /** False = they were made from the claims of the namespace, so their nodes are unknown. */
  readonly hasStatus: boolean;
}

const isSilence = (status: number, message: string): boolean =>
  status === 0 && !/certificate/i.test(message);

export const refused = (what: string, { status, message }: KubeAnswer): Failure =>
  new Failure(
    exit.unavailable,
    `cannot ${what}: ${isSilence(status, message) ? 'no answer: ' : ''}${message}`,
  );

/** Lists collections for a caller who may lack rights. */
export class Reader {
  readonly cluster: OpenCluster;
  readonly signal: AbortSignal;
  /** By collection. A kind that the cluster does not have is empty instead. */
  readonly unread = new Map<string, KubeAnswer>();

  constructor(cluster: OpenCluster, signal: AbortSignal) {
    this.cluster = cluster;
    this.signal = signal;
  }

  readonly list = (collection: string): Promise<readonly KubeObject[]> =>
    this.cluster.list(collection, this.signal).catch((error: unknown) => {
      if (!(error instanceof KubeFailure)) throw error;
      if (error.answer.status !== 404) this.unread.set(collection, error.answer);
      return [];
    });

  /** Throws Failure 69 if the collection could not be listed. */
  require(collection: string, what: string): void {
    const answer = this.unread.get(collection);
    if (answer !== undefined) throw refused(what, answer);
  }
}

/** `given` is `-n`, and `current` the namespace of the context. Throws Failure. */
export async function subjectOf(
  reader: Reader,
  target: string,
  given: string,
  current: string,
): Promise<Subject> {
  const { kind, name } = parseObjectName(target);
  const claim = kind === 'egressipclaim' ? claimNamed(name) : undefined;
  const place = kind === 'namespace' ? name : (claim?.namespace ?? given);
  if (
    !(claim || kind === 'namespace' || kind === 'egressip') ||
    !/^[a-z0-9-]{0,63}$/.test(place) ||
    name === ''
  )
    throw new Failure(
      exit.usage,
      `"${target}" is no namespace, EgressIP or claim with valid names`,
    );
  const listed = await reader.list(EGRESSIPS);
  const hasStatus = reader.unread.get(EGRESSIPS)?.status !== 403 || kind === 'egressip';
  const all = (hasStatus ? listed : await ofClaims(reader, place)).map(egressIPOf);
  if (hasStatus) reader.require(EGRESSIPS, 'list the EgressIPs');
  if (kind === 'namespace') {
    const namespace = await namespaceOf(reader, place, hasStatus);
    const found = matchesOf(all, namespace, undefined).matching.map((one) => one.egressIP);
    if (found.length === 0) reader.require(EGRESSIPS, `find a claim in ${place}, or the EgressIPs`);
    const egressIP = theOne(found, `EgressIP selects namespace ${place}`, `NAME -n ${place}`);
    return { egressIP, namespace, all, hasStatus };
  }
  const wanted = claim === undefined ? name : egressIPNameOf(claim);
  const egressIP = all.find((one) => one.name === wanted);
  if (egressIP === undefined || egressIP.addresses.length === 0)
    throw new Failure(exit.notFine, `${target} does not exist, or has no address`);
  const { invalid = 'its selectors are too large' } = podSelectionOf(egressIP) ?? {};
  if (invalid !== '') throw new Failure(exit.notFine, `${target} selects no pod: ${invalid}`);
  const candidates = place
    ? [await namespaceOf(reader, place, hasStatus)]
    : (await reader.list(NAMESPACES)).map(namespaceLabelsOf);
  reader.require(NAMESPACES, 'choose a namespace without -n');
  const found = candidates.filter((one) => matchesOf([egressIP], one, undefined).matching.length);
  const what = `namespace${place && ` named ${place}`} is selected by ${target}`;
  const namespace = found.find((one) => one.name === current) ?? theOne(found, what, '-n NAME');
  return { egressIP, namespace, all, hasStatus };
}

function theOne<T extends { name: string }>(found: readonly T[], what: string, how: string): T {
  const [first] = found;
  if (first === undefined) throw new Failure(exit.notFine, `no ${what}`);
  if (found.length === 1) return first;
  const names = list(found.map(({ name }) => name));
  throw new Failure(exit.usage, `more than one ${what}: ${names}`, `Choose one with ${how}`);
}

/** The EgressIP of a claim needs no label but the name. */
async function namespaceOf(
  { cluster, signal }: Reader,
  name: string,
  needsLabels: boolean,
): Promise<Namespace> {
  const answer = await cluster.get(`${NAMESPACES}/${name}`, signal);
  if (answer.status === 200) return namespaceLabelsOf(answer.body as KubeObject);
  if (answer.status !== 403 || needsLabels) throw refused(`read namespace ${name}`, answer);
  return { name, uid: '', labels: { 'kubernetes.io/metadata.name': name } };
}

/** The EgressIPs that the claims of a namespace stand for. */
async function ofClaims(reader: Reader, namespace: string): Promise<readonly KubeObject[]> {
  const claims = await reader.list(claimsIn(namespace));
  reader.require(claimsIn(namespace), `list the EgressIPs, or the claims in ${namespace}`);
  return claims.map(({ metadata, spec, status }) => ({
    metadata: { ...metadata, name: egressIPNameOf({ namespace, name: metadata.name }) },
    spec: { egressIPs: property(status, 'addresses'), podSelector: property(spec, 'podSelector') },
  }));
}
