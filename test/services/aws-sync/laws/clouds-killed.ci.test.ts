/** Kill -9 of aws-sync on Azure and Google Cloud: no peer is doubled, leaked or taken. */
import assert from 'node:assert/strict';
import type { Event } from '../../../../core/events/event.ts';
import * as azure from '../azure-bench.ts';
import { Killed } from '../bench.ts';
import { gone } from '../cluster.ts';
import * as gcp from '../gcp-bench.ts';
import { type JsonBench, MINUTE } from '../json-bench.ts';
import { playBgp } from '../played-bgp.ts';

interface Cloud {
  readonly bench: JsonBench & { node(number: number): Event };
  /** Exactly these nodes have peers, with this ASN, and the peer of another owner is as it was. */
  check(nodes: readonly number[], asn: number): void;
}

const clouds: Record<string, () => Cloud> = {
  Azure: () => {
    const bench = new azure.AzureBench(2);
    Object.assign(bench.azure, { writeMs: 8_000, pageSize: 10 });
    const foreign = { ...bench.azure.connect('other-bgp-10-0-7-1', '10.0.7.1') };
    const check: Cloud['check'] = (nodes, peerAsn) => {
      assert.deepEqual(bench.connections, [`${foreign.name} Succeeded`, ...azure.ours(...nodes)]);
      for (const one of bench.azure.connections.values())
        assert.deepEqual(one, one.name === foreign.name ? foreign : { ...one, peerAsn });
    };
    return { bench, check };
  },
  'Google Cloud': () => {
    const bench = new gcp.GcpBench(2, true).inherit(2);
    bench.gcp.writeMs = 500;
    bench.gcp.spokes.updateMs = 4_000;
    const foreign = gcp.foreignPeer('other', '10.0.7.1');
    bench.gcp.peers = [foreign, ...bench.gcp.peers];
    const check: Cloud['check'] = (nodes, peerAsn) => {
      assert.deepEqual(bench.peers, ['other', ...gcp.ours(...nodes)]);
      const members = nodes.map((number) => `worker-${number}`).join(' ');
      assert.deepEqual(bench.spokes, members === '' ? [] : [`prod-0: ${members}`]);
      for (const one of bench.gcp.peers)
        assert.deepEqual(one, one['name'] === 'other' ? foreign : { ...one, peerAsn });
    };
    return { bench, check };
  },
};

type Plot = readonly [(bench: Cloud['bench']) => void, nodes: readonly number[], asn: number];

const plots: Record<string, Plot> = {
  'a node that is replaced': [
    (bench) => bench.observe(gone('worker-1'), bench.node(7)),
    [2, 7],
    65_001,
  ],
  'another ASN': [(bench) => bench.edit({ localASN: 65_111 }), [1, 2], 65_111],
  'the end': [(bench) => bench.edit({ deleting: true }), [], 0],
};

/** Kills it around the write number `at`. Returns whether there were that many. */
async function play(
  cloud: Cloud,
  [plot, nodes, asn]: Plot,
  at: number,
  moment: string,
): Promise<boolean> {
  const { bench, check } = cloud;
  playBgp(bench);
  await bench.run(MINUTE);
  plot(bench);
  let [writes, hasKilled] = [0, false];
  bench.onCall = (when, method) => {
    if (when === 'before' && method !== 'GET') writes++;
    const now = method === 'GET' ? 'at the next read' : `${when} the effect`;
    if (hasKilled || writes !== at || now !== moment) return;
    hasKilled = true;
    bench.restart();
    throw new Killed();
  };
  await bench.run(10 * MINUTE);
  check(nodes, asn);
  assert.equal(bench.isReleased, nodes.length === 0);
  return hasKilled;
}

for (const [name, open] of Object.entries(clouds))
  describe(`aws-sync on ${name}, killed around any write`, () => {
    for (const [title, plot] of Object.entries(plots))
      for (const moment of ['before the effect', 'after the effect', 'at the next read'])
        it(`ends in the same state, killed ${moment}: ${title}`, async () => {
          let at = 1;
          while (await play(open(), plot, at, moment)) at++;
          assert.ok(at > 2, `${at} writes`);
        });
  });
