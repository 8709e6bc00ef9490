/** The annotations by which a restored claim shows what it had, and that it is no stranger's. */
import { hash } from 'node:crypto';
import { MOST_GROUPS, type Receipt, restoreAnnotations } from './events/claims.ts';
import { property, textOf } from './json.ts';
import { atMost } from './limits.ts';
import type { KubeObject } from './ports.ts';

const LONGEST_ADDRESS = 64;
const DIGEST_DIGITS = 20;

/** A claim without a key will get its uid as one, which only those know who can read the claim. */
export function receiptOf({ metadata }: KubeObject): Receipt {
  const text = (name: string): string => textOf(property(metadata, 'annotations', name));
  const key = text(restoreAnnotations.key);
  const addresses = text(restoreAnnotations.addresses).match(/[^\s,]+/g) ?? [];
  return {
    keyDigest: hash('sha256', key || textOf(metadata.uid)).slice(0, DIGEST_DIGITS),
    hasKey: key !== '',
    addresses: atMost(addresses, MOST_GROUPS, LONGEST_ADDRESS),
  };
}
