/**
 * The annotation `sluice.dev/record`: a head, and a line for each address while there is room.
 * Version 0.4.0 reads only these. Where they do not say everything, packed lines follow.
 */
import { parseAddress } from '../../../core/address.ts';
import { timeText } from '../../../core/events/claim-status.ts';
import { LONGEST_RECORD, type Range, textOfClaimKey } from '../../../core/events/claims.ts';
import { parseTimeMs } from '../../../core/kube-object.ts';
import { pack, unpack } from './packed.ts';
import { type Tenancy, tenancyStates } from './state.ts';

/** Version 0.4.0 reads 100,000 characters, and must see that more follows. */
const MAX_PLAIN = 99_900;
/** Plain lines fill a record only up to this length, which leaves room for other annotations. */
const MAX_FILLED = 200_000;
const NONE = '-';

/** A record of `LONGEST_RECORD` characters has lost its end. */
export function recordText(uid: string, isComplete: boolean, all: readonly Tenancy[]): string {
  const head = `${isComplete ? 'complete' : 'partial'} ${uid || NONE}`;
  const named = all.filter(({ seal }) => seal === undefined);
  const lines = plainLines(named, MAX_PLAIN);
  if (lines.length === all.length) return head + lines.join('');
  const packed = pack(all);
  const plain = plainLines(named, Math.min(MAX_PLAIN, MAX_FILLED - packed.length));
  return (head + plain.join('') + packed).slice(0, LONGEST_RECORD);
}

function plainLines(tenancies: readonly Tenancy[], room: number): readonly string[] {
  const lines: string[] = [];
  let length = 0;
  for (const { address, state, claim, namespaceUid, keyDigest, sinceMs, createdMs } of tenancies) {
    const times = [sinceMs, createdMs].map((ms) => (ms ? timeText(ms) : ''));
    const words = [address, state, textOfClaimKey(claim), namespaceUid, keyDigest, ...times];
    const line = `\n${words.map((word) => word || NONE).join(' ')}`;
    length += line.length;
    if (length > room) break;
    lines.push(line);
  }
  return lines;
}

/** The head names the range for which the record was written. A lost log does not change that. */
export const isRestored = (range: Range | undefined): boolean =>
  Boolean(range?.record) && range?.record?.split(/\s+/, 2)[1] !== range?.uid;

/** Plain lines come last, because they know more of a tenant. Unreadable lines are skipped. */
export function* parseRecord(range: string, text: string, withUses: boolean): Generator<Tenancy> {
  for (const line of text.split('\n').reverse()) {
    const words = line.split(/\s+/).map((word) => (word === NONE ? '' : word));
    const [first = '', second, name = '', namespaceUid = '', digest, since, created] = words;
    const state = tenancyStates.find((known) => known === second);
    if (state === undefined || (state !== 'held' && !withUses)) continue;
    if (first === 'packed') yield* unpack(range, state, words);
    const address = parseAddress(first)?.text;
    const sinceMs = parseTimeMs(since);
    if (address === undefined || (state === 'held') !== sinceMs > 0) continue;
    const proof = { keyDigest: digest || undefined, createdMs: parseTimeMs(created) || undefined };
    yield { address, state, range, sinceMs, claim: name.replace('/', ':'), namespaceUid, ...proof };
  }
}
