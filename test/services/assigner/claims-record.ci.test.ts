/** The record of a range says who has each address, at every size. */
import assert from 'node:assert/strict';
import { digestOf, sealOf } from '../../../core/events/claim-status.ts';
import { LONGEST_RECORD, MOST_GROUPS, MOST_HOLDS } from '../../../core/events/claims.ts';
import { parseRecord, recordText } from '../../../services/assigner/claims/record.ts';
import type { Tenancy } from '../../../services/assigner/claims/state.ts';

const CLAIMS = 10_000;
const addressAt = (group: number, at: number): string =>
  `2001:db8:aaaa:bbb${group}:cccc:dddd:eeee:${(at + 1).toString(16)}`;

/** Tenants with the longest names. Every sixth has left, until the status is full of holds. */
function tenancies(groups: number, addressOf = addressAt): readonly Tenancy[] {
  const holds = Math.floor(MOST_HOLDS / groups);
  return Array.from({ length: CLAIMS + holds }, (_, at) => {
    const isHeld = at % 6 === 0 && at < 6 * holds;
    const tenant = {
      claim: `${String(at).padEnd(63, 'n')}:${'c'.repeat(63)}`,
      namespaceUid: String(at).padEnd(36, 'u'),
      keyDigest: digestOf(String(at)),
      range: 'dmz',
      state: isHeld ? 'held' : 'used',
      sinceMs: isHeld ? 1.8e12 + 1_000 * at : 0,
    } as const;
    return Array.from({ length: groups }, (__, group) => ({
      ...tenant,
      address: addressOf(group, at),
    }));
  }).flat();
}

const factsOf = (all: Iterable<Tenancy>): ReadonlySet<string> =>
  new Set([...all].map((last) => [last.address, last.state, last.sinceMs, sealOf(last)].join()));

describe('the record of a range', () => {
  const shuffled = (group: number, at: number): string =>
    addressAt(group, (at * 7_919 ** group) % 12_007);

  for (const [groups, order, addressOf] of [
    [1, 'in order', addressAt],
    [MOST_GROUPS, 'in order', addressAt],
    [3, 'shuffled', shuffled],
  ] as const)
    it(`has room for 10,000 claims and their holds, in ${groups} groups, ${order}`, () => {
      const all = tenancies(groups, addressOf);
      const text = recordText('uid', true, all);
      assert.ok(Buffer.byteLength(text) < LONGEST_RECORD);
      assert.equal(
        factsOf(parseRecord('dmz', text, true)).symmetricDifference(factsOf(all)).size,
        0,
      );
    });

  it('says nothing false where its end is cut off', () => {
    const scattered = (_: number, at: number): string =>
      `fd00${digestOf(`${at}`).replaceAll(/(...)./g, ':f$1')}:1:1`;
    const all = tenancies(1, scattered);
    const text = recordText('uid', true, all);
    assert.equal(text.length, LONGEST_RECORD);
    const read = factsOf(parseRecord('dmz', text, true));
    assert.ok(read.size > CLAIMS / 2 && read.isSubsetOf(factsOf(all)));
  });

  it('skips packed lines that are damaged', () => {
    for (const rest of ['', 'x ;', '-1 ;', '1 ~5;', '1 ,zzzzzzzzzz;', '1 ,5', '1 ?;,5;'])
      assert.deepEqual(
        [...parseRecord('dmz', `complete uid\npacked used ${rest}`, true)],
        [],
        rest,
      );
  });
});
