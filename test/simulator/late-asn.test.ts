/** A new ASN that the neighbors learn router by router, judged by the sessions that they have. */
import assert from 'node:assert/strict';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';

const OLD_ASN = 65_001;
const NEW_ASN = 65_010;
/** A step-in that nothing accepts lasts three minutes. A reload and a connection follow. */
const MAX_SECONDS = 210;

function expectAsn({ external }: Racks, node: string, asn: number) {
  for (const neighbor of [FIRST, SECOND]) external.expectedAsns.set(`${node} ${neighbor}`, asn);
  external.stir();
}

async function untilNewAsn({ external, state }: Racks, node: string) {
  const hasIt = () =>
    external.frr.speakers.get(node)?.running.some(({ localAsn }) => localAsn === NEW_ASN);
  for (let seconds = 0; !hasIt(); seconds++) {
    assert.ok(seconds < 600, `${node} does not get its turn`);
    await state.run(1_000);
  }
}

describe('a new ASN that the neighbors of the last router expect late', () => {
  const histories = { 'as the first edit': {}, 'after an earlier edit': { connectSeconds: 5 } };
  for (const [history, earlier] of Object.entries(histories))
    for (const lateSeconds of [150, 200])
      it(`costs it ${MAX_SECONDS} s at most: ${lateSeconds} s late, ${history}`, async () => {
        const racks = await routedRacks(['n1', 'n4']);
        for (const node of ['n1', 'n4']) expectAsn(racks, node, OLD_ASN);
        racks.edit(earlier);
        await racks.pass(40);

        racks.edit({ ...earlier, localASN: NEW_ASN });
        await untilNewAsn(racks, 'n1');
        expectAsn(racks, 'n1', NEW_ASN);
        await untilNewAsn(racks, 'n4');
        assert.equal(await racks.outageSeconds(lateSeconds / 60), 0);
        expectAsn(racks, 'n4', NEW_ASN);

        const seconds = await racks.outageSeconds(4, [FIRST, SECOND], 2);
        assert.ok(seconds <= MAX_SECONDS, `${seconds} s without both sessions`);
        assert.equal(await racks.outageSeconds(10, [FIRST, SECOND], 2), 0);
        racks.assertFinished();
      });
});
