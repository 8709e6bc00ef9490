/** Kill -9 of aws-sync on Azure at any call: no connection is doubled, leaked or taken. */
import assert from 'node:assert/strict';
import { AzureBench, MINUTE, ours } from '../azure-bench.ts';
import { Killed } from '../bench.ts';
import { gone } from '../cluster.ts';

const plots: Record<string, readonly [(bench: AzureBench) => void, readonly number[], number]> = {
  'a node that is replaced': [
    (bench) => bench.observe(gone('worker-1'), bench.node(7)),
    [2, 7],
    65_001,
  ],
  'another ASN': [(bench) => bench.edit({ localASN: 65_111 }), [1, 2], 65_111],
  'the end': [(bench) => bench.edit({ deleting: true }), [], 0],
};

describe('aws-sync on Azure, killed at any call', () => {
  for (const [title, [plot, nodes, asn]] of Object.entries(plots))
    for (const moment of ['before', 'after'] as const)
      it(`ends in the same state, killed ${moment} the effect: ${title}`, async () => {
        /** Returns whether it came to that call before its last write. */
        async function play(at: number): Promise<boolean> {
          const bench = new AzureBench(2);
          const { azure } = bench;
          Object.assign(azure, { writeMs: 8_000, pageSize: 10 });
          const foreign = { ...azure.connect('other-bgp-10-0-7-1', '10.0.7.1') };
          await bench.run(MINUTE);
          plot(bench);
          let [calls, lastWrite] = [0, 0];
          bench.onCall = (when, method) => {
            if (when === 'before') calls++;
            if (method !== 'GET') lastWrite = calls;
            if (when !== moment || calls !== at) return;
            bench.restart();
            throw new Killed();
          };
          await bench.run(6 * MINUTE);
          const end = [`${foreign.name} Succeeded`, ...ours(...nodes)];
          assert.deepEqual(bench.connections, end, `killed at call ${at}`);
          for (const one of azure.connections.values())
            assert.deepEqual(one, one.name === foreign.name ? foreign : { ...one, peerAsn: asn });
          assert.equal(bench.last('AwsDecided')?.released, nodes.length === 0);
          return at <= lastWrite;
        }
        let at = 1;
        while (await play(at)) at++;
        assert.ok(at > 5, `${at} calls`);
      }).timeout(300_000);
});
