/** What aws-sync does with a peer of each state, owner and attributes, also in the emulated AWS. */
import assert from 'node:assert/strict';
import { defaultTimes } from '../../../services/aws-sync/actions.ts';
import { peerActionFor } from '../../../services/aws-sync/plan/create-peers.ts';
import type { Peer } from '../../../dev/emulators/aws/model.ts';
import { calls, OWNER, scene, standing } from './cluster.ts';
import { playBgp } from './played-bgp.ts';

const states = ['pending', 'available', 'deleting', 'deleted', 'failing', 'failed'] as const;
const owners = ['ours', 'untagged', 'other'] as const;
const policies = ['IfMatches', 'IfUntagged', 'Never'] as const;
type Owner = (typeof owners)[number];

/** The action for each state, if the peer is: ours, untagged, foreign, ours that differs. */
const spec: Readonly<Record<(typeof states)[number], readonly string[]>> = {
  pending: ['wait', 'adopt', 'conflict', 'wait'],
  available: ['keep', 'adopt', 'conflict', 'replace'],
  deleting: ['wait', 'wait', 'wait', 'wait'],
  deleted: ['', '', '', ''],
  failing: ['failing', 'failing', 'conflict', 'replace'],
  failed: ['replace', 'conflict', 'conflict', 'replace'],
};

describe('aws-sync, for a peer that already exists', () => {
  for (const state of states) {
    if (state === 'deleted') continue;
    it(`follows the table of actions: ${state}`, () => {
      const [ours, untagged, foreign, differs] = spec[state];
      assert.equal(peerActionFor(state, 'ours', false, 'IfMatches'), ours);
      assert.equal(peerActionFor(state, 'untagged', false, 'IfMatches'), untagged);
      assert.equal(peerActionFor(state, 'other', false, 'IfMatches'), foreign);
      assert.equal(peerActionFor(state, 'other', true, 'IfUntagged'), foreign);
      assert.equal(peerActionFor(state, 'ours', true, 'IfMatches'), differs);
    });
  }

  it('adopts untagged peers only if the policy allows it, and never those of others', () => {
    for (const state of states)
      for (const differs of [false, true])
        for (const policy of policies) {
          assert.notEqual(peerActionFor(state, 'other', differs, policy), 'adopt');
          assert.notEqual(peerActionFor(state, 'untagged', differs, 'Never'), 'adopt');
          assert.notEqual(peerActionFor(state, 'untagged', differs, policy), 'replace');
          if (differs)
            assert.notEqual(peerActionFor(state, 'untagged', true, 'IfMatches'), 'adopt');
        }
  });

  it('leaves a peer in an unknown state alone', () => {
    for (const owner of ['ours', 'untagged'] as const)
      assert.equal(peerActionFor('constructor', owner, false, 'IfMatches'), 'unknown');
  });
});

const tagsOf = (owner: Owner): Peer['tags'] =>
  owner === 'untagged' ? {} : { 'managed-by': owner === 'ours' ? OWNER : 'somebody/else' };

describe('aws-sync, before AWS', () => {
  for (const owner of owners)
    for (const differs of [false, true])
      it(`handles a peer with ${differs ? 'another' : 'its'} ASN (${owner})`, async () => {
        for (const state of states)
          for (const adoptionPolicy of policies) {
            const settings = { times: { ...defaultTimes, retryMs: 10_000 } };
            const s = scene({ size: { zones: 1, nodes: 1 }, aws: { adoptionPolicy }, settings });
            playBgp(s.bench);
            const place = s.made.endpoints[0]?.id ?? '';
            const peer = s.bench.region.peer(place, s.made.nodes[0]?.address ?? '', {
              state,
              tags: tagsOf(owner),
              asn: differs ? 64_999 : 65_001,
            });
            await s.bench.run(150_000);
            const title = `${state} ${owner} ${differs} ${adoptionPolicy}`;
            const live = s.bench.region.livePeers().filter((p) => p.endpointId === place);
            assert.equal(live.length, 1, title);
            const survives = live[0]?.id === peer.id;
            const isOurs = live[0]?.asn === 65_001 && live[0].tags['managed-by'] === OWNER;
            const isGood = isOurs && live[0]?.state === 'available';
            assert.equal(standing(s.bench) === 'True Reconciled', isGood, title);
            const mayAdopt =
              adoptionPolicy === 'IfUntagged' || (adoptionPolicy === 'IfMatches' && !differs);
            const isForeign = owner === 'other' || (owner === 'untagged' && !mayAdopt);
            if (isForeign && !['deleting', 'deleted'].includes(state)) {
              assert.ok(survives, title);
              assert.deepEqual(live[0]?.tags, tagsOf(owner), title);
              assert.equal(calls(s, 'CreateTags'), 0, title);
            }
            const keeps = owner !== 'other' && !isForeign && !differs;
            if (keeps && ['pending', 'available', 'failing'].includes(state))
              assert.ok(survives, title);
            s.bench.aws.check();
          }
      });
});
