/** The text of the annotation `sluice.dev/record`: a head, then one line for each address. */
import { parseAddress } from '../../../core/address.ts';
import { timeText } from '../../../core/events/claim-status.ts';
import { type Hold, LONGEST_RECORD, textOfClaimKey } from '../../../core/events/claims.ts';
import { parseTimeMs } from '../../../core/kube-object.ts';

/** By what a claim is known to be that of the same tenant. */
export interface Tenant extends Pick<Hold, 'claim' | 'namespaceUid'> {
  readonly keyDigest?: string | undefined;
  /** When its EgressIP was created, if that has no digest. */
  readonly createdMs?: number | undefined;
}

/** Who has or had an address. `sinceMs` is 0 unless it is held. */
export interface Tenancy extends Hold, Tenant {
  readonly state: (typeof states)[number];
  readonly range: string;
}

/** `refused` = by the cloud, so it is skipped. */
const states = ['held', 'used', 'refused'] as const;

export interface RangeRecord {
  /** Of the range for which it was written. Another one shows a restore. */
  readonly uid: string;
  /** Without that, no address is known to be free. */
  readonly isComplete: boolean;
  readonly tenancies: readonly Tenancy[];
}

const HEAD_LENGTH = 100;
const NONE = '-';

/** What does not fit is left out. */
export function recordText({ uid, isComplete, tenancies }: RangeRecord): string {
  if (tenancies.length === 0 && isComplete) return '';
  const lines: string[] = [];
  let length = HEAD_LENGTH;
  for (const one of tenancies) {
    const times = [one.sinceMs, one.createdMs].map((ms) => (ms ? timeText(ms) : ''));
    const words = [textOfClaimKey(one.claim), one.namespaceUid, one.keyDigest, ...times];
    const line = [one.address, one.state, ...words.map((word) => word || NONE)].join(' ');
    length += line.length + 1;
    if (length > LONGEST_RECORD) break;
    lines.push(line);
  }
  const extent = isComplete && lines.length === tenancies.length ? 'complete' : 'partial';
  return [`${extent} ${uid || NONE}`, ...lines].join('\n');
}

export const isPartial = (text: string): boolean => text !== '' && !text.startsWith('complete ');

/** A line that cannot be read makes the record incomplete. */
export function parseRecord(range: string, text = ''): RangeRecord {
  const wordsOf = (line: string): readonly string[] =>
    line.split(/\s+/).map((word) => (word === NONE ? '' : word));
  const [head = [], ...lines] = text.trim().split('\n').map(wordsOf);
  const tenancies = lines.flatMap((words): readonly Tenancy[] => {
    const [first = '', second, name = '', namespaceUid = '', digest, since, created] = words;
    const [address, state] = [parseAddress(first)?.text, states.find((one) => one === second)];
    const sinceMs = parseTimeMs(since);
    if (address === undefined || state === undefined || (state === 'held') !== sinceMs > 0)
      return [];
    const proof = { keyDigest: digest || undefined, createdMs: parseTimeMs(created) || undefined };
    return [
      { address, state, range, sinceMs, claim: name.replace('/', ':'), namespaceUid, ...proof },
    ];
  });
  const isComplete = !isPartial(text) && tenancies.length === lines.length;
  return { uid: head[1] ?? '', isComplete, tenancies };
}
