/** An address that Sluice would refuse gets a warning when another controller has assigned it. */
import assert from 'node:assert/strict';
import { GATEWAY_CONFIG } from '../../core/annotations.ts';
import { node } from '../facts.ts';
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
