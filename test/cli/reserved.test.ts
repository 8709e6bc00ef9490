/** An address that Sluice would refuse gets a warning when another controller has assigned it. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, GATEWAY_CONFIG } from '../../core/annotations.ts';
import type { Fact } from '../../core/events/fact.ts';
import { overviewOf } from '../../services/assigner/headroom/overview.ts';
import { node } from '../facts.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { givenConfig } from '../services/bgp/givens.ts';
import { ask } from './direct/ask.ts';
import { egressIP, probe, Scene, seen, synced } from './scene.ts';
import { logOf } from './stage.ts';

const hosts = ['2001:db8::9/64', '2001:db8:1::1/127'];
const plain = node('w1', 11, { network: '203.0.113', hosts });
const gateway = JSON.stringify({ default: { 'next-hops': ['203.0.113.1'] } });
const host = { ...plain, annotations: { ...plain.annotations, [GATEWAY_CONFIG]: gateway } };

async function answerOn(address: string, words: readonly string[]): Promise<string> {
  const web = egressIP('web', [address], undefined, [{ egressIP: address, node: 'w1' }]);
  const scene = new Scene().see(synced('grpc'), seen(host), probe('w1', true), web).publish();
  const { items } = scene.snapshot.assigner.egressIPs.get('web')?.observed ?? assert.fail();
  assert.deepEqual(items, [{ egressIP: address, node: 'w1' }], 'it stays assigned');
  return (await ask(words, { log: logOf(scene.events), nowMs: scene.nowMs })).out;
}

describe('an assigned address that is reserved', () => {
  for (const [address, role] of [
    ['203.0.113.1', 'gateway of w1'],
    ['203.0.113.0', 'network address'],
    ['203.0.113.255', 'broadcast address'],
    ['2001:db8::', 'network address'],
  ] as const)
    it(`is reported: ${address} is the ${role}`, async () => {
      for (const words of [['status'], ['why', 'web']]) {
        const text = (await answerOn(address, words)).replaceAll(/\s+/g, ' ');
        assert.ok(text.includes(`${address} of web is the ${role}`), text);
      }
      assert.match(await answerOn(address, ['status', '-o', 'json']), /"ReservedAddress"/);
    });

  for (const address of ['203.0.113.2', '2001:db8::ffff:ffff:ffff:ffff', '2001:db8:1::'])
    it(`is not assumed of ${address}`, async () => {
      assert.doesNotMatch(await answerOn(address, ['status', '-o', 'json']), /ReservedAddress/);
    });
});

describe('an assigned address of a BGP neighbor', () => {
  const address = '203.0.113.2';
  const zones = [{ nodeSelector: {}, neighbors: [{ address, remoteASN: 65_000 }] }];
  const config = givenConfig({ zones });
  const spec = JSON.stringify({ bgp: { routers: [{ neighbors: [{ address }] }] } });
  const observed = BgpBench.withNodes('').put('FRRConfiguration', 'leaf', { spec });
  const sources: Readonly<Record<string, readonly [Fact, Fact]>> = {
    'the config': [
      { kind: 'BgpConfigObserved', config },
      { kind: 'BgpConfigDeleted', name: config.name, uid: config.uid },
    ],
    'an FRRConfiguration': [
      { kind: 'ObjectObserved', observed },
      { kind: 'ObjectDeleted', object: 'FRRConfiguration', name: 'leaf', uid: observed.uid },
    ],
  };

  for (const [source, [creation, deletion]] of Object.entries(sources))
    it(`is reported while ${source} has that neighbor, also in a short reading`, async () => {
      const web = egressIP('web', [address], undefined);
      const labelled = { ...host, labels: { [EGRESS_ASSIGNABLE]: '' } };
      const scene = new Scene().see(synced(), seen(labelled), web, creation).publish();
      const textOf = async (...words: readonly string[]): Promise<string> =>
        (await ask(words, { log: logOf(scene.events), nowMs: scene.nowMs })).out;
      const warning = /203\.0\.113\.2 of web is the address of a BGP neighbor/;
      assert.match(await textOf('status'), warning);
      assert.match(await textOf('why', 'web'), warning);
      assert.deepEqual(overviewOf(scene.snapshot.decided, [])?.unusual, ['web']);
      scene.see(deletion);
      assert.doesNotMatch(await textOf('status'), warning);
      assert.deepEqual(overviewOf(scene.snapshot.decided, [])?.unusual, []);
    });
});
