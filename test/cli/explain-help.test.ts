/** What would place an address: changes that are proved to suffice. */
import assert from 'node:assert/strict';
import { explain } from '../../analysis/why.ts';
import type { Fact } from '../../core/events/fact.ts';
import { changes, explained, IP, onProduction, production, verdicts } from './explained.ts';
import { egressIP, node, probe, Scene, seen, synced } from './scene.ts';

/** The node after these facts, '' for none: the judge of whether a change suffices. */
function homeAfter(scene: Scene, facts: readonly Fact[], name = 'web', address = IP): string {
  scene.see(...facts);
  return scene.snapshot.assigner.egressIPs.get(name)?.assignments.get(address)?.node ?? '';
}

describe('what would place an egress IP', () => {
  const stuck = (): Scene =>
    new Scene().see(
      synced(),
      seen(node('worker-1', 1)),
      seen(node('worker-2', 2, production, { ready: false })),
      seen(node('worker-3', 3, {}, { ready: false })),
      egressIP('web', [IP], onProduction),
    );

  it('lists single changes only: a node that needs two changes is left out', () => {
    assert.deepEqual(changes(explained(stuck())), [
      'worker-2 becomes ready',
      'worker-1 gets tier=production',
    ]);
  });

  it('works: the node that becomes ready gets the address', () => {
    assert.equal(homeAfter(stuck(), [seen(node('worker-2', 2, production))]), 'worker-2');
  });

  it('works: the node that gets the label gets the address', () => {
    assert.equal(homeAfter(stuck(), [seen(node('worker-1', 1, production))]), 'worker-1');
  });

  it('says that a node which is not probed now must also answer', () => {
    const scene = new Scene().see(
      synced('grpc'),
      seen(node('worker-1', 1)),
      seen(node('worker-2', 2, production)),
      probe('worker-2', false),
      egressIP('web', [IP], onProduction),
    );
    assert.deepEqual(changes(explained(scene)), [
      'worker-2 answers its probe',
      'worker-1 gets tier=production and answers its probe',
    ]);
    assert.equal(homeAfter(scene, [probe('worker-2', true)]), 'worker-2');
  });

  it('knows selectors of every operator', () => {
    const selector = {
      matchLabels: { tier: 'production' },
      matchExpressions: [
        { key: 'zone', operator: 'In', values: ['a', 'b'] },
        { key: 'gateway', operator: 'Exists', values: [] },
        { key: 'old', operator: 'DoesNotExist', values: [] },
        { key: 'gpu', operator: 'NotIn', values: ['yes'] },
      ],
    };
    const scene = new Scene().see(
      synced(),
      seen(node('worker-1', 1, { old: 'x', gpu: 'yes' })),
      egressIP('web', [IP], selector),
    );
    assert.deepEqual(changes(explained(scene)), [
      'worker-1 gets tier=production and gets zone=a and gets gateway and loses old and loses gpu',
    ]);
    const labels = { tier: 'production', zone: 'a', gateway: '' };
    assert.equal(homeAfter(scene, [seen(node('worker-1', 1, labels))]), 'worker-1');
  });

  it('is empty where a selector contradicts itself', () => {
    const never = {
      matchLabels: { tier: 'a' },
      matchExpressions: [{ key: 'tier', operator: 'In', values: ['b'] }],
    };
    const scene = new Scene().see(
      synced(),
      seen(node('worker-1', 1)),
      egressIP('web', [IP], never),
    );
    assert.deepEqual(changes(explained(scene)), []);
  });

  it('offers no node that another address of the EgressIP would get first', () => {
    const first = '203.0.113.99';
    const scene = new Scene().see(
      synced(),
      seen(node('worker-1', 1, production, { ready: false })),
      egressIP('web', [first, IP], onProduction),
    );
    assert.deepEqual(changes(explained(scene, 'web', first)), ['worker-1 becomes ready']);
    assert.deepEqual(changes(explained(scene, 'web', IP)), []);
  });

  it('offers another node where every matching node has an address of the EgressIP', () => {
    const scene = new Scene().see(
      synced(),
      seen(node('worker-1', 1, production)),
      seen(node('worker-2', 2)),
      egressIP('web', ['203.0.113.99', IP], onProduction),
    );
    const explanation = explained(scene);
    assert.equal(explanation.description, 'NeedsAnotherNode (has 1 node, needs 2)');
    assert.deepEqual(verdicts(explanation), [
      'worker-1: hosts 203.0.113.99 of the same EgressIP',
      'worker-2: does not match tier=production',
    ]);
    assert.deepEqual(changes(explanation), ['worker-2 gets tier=production']);
    assert.equal(homeAfter(scene, [seen(node('worker-2', 2, production))]), 'worker-2');
  });

  it('is the end of a conflict with a host address', () => {
    const own = { 'k8s.ovn.org/host-cidrs': JSON.stringify(['203.0.113.2/24', `${IP}/24`]) };
    const plain = node('worker-2', 2, production);
    const conflicting = { ...plain, annotations: { ...plain.annotations, ...own } };
    const scene = new Scene().see(
      synced(),
      seen(node('worker-1', 1, production)),
      seen(conflicting),
      egressIP('web', [IP], onProduction),
    );
    const explanation = explained(scene);
    assert.equal(explanation.description, 'HostConflict (worker-2)');
    assert.equal(explanation.because, 'it is a host address of worker-2');
    assert.equal(verdicts(explanation)[0], 'worker-1: the address belongs to worker-2');
    assert.deepEqual(changes(explanation), [`worker-2 no longer has ${IP} as a host address`]);
    assert.equal(homeAfter(scene.see(seen(plain)).wait(60_000), []), 'worker-1');
  });

  it('is the release by the EgressIP that holds the address', () => {
    const scene = new Scene()
      .see(synced(), seen(node('worker-1', 1, production)), egressIP('old', [IP], onProduction))
      .see(egressIP('web', [IP], onProduction));
    const explanation = explained(scene);
    assert.equal(explanation.description, 'AddressInUse (old)');
    assert.equal(explanation.because, 'it belongs to EgressIP old on worker-1');
    assert.deepEqual(verdicts(explanation), ['worker-1: EgressIP old has the address']);
    assert.deepEqual(changes(explanation), [`old no longer lists ${IP}`]);
    assert.equal(homeAfter(scene, [egressIP('old', [], onProduction)]), 'worker-1');
  });

  it('is found for each of 1,000 nodes', () => {
    const nodes = Array.from({ length: 1_000 }, (_, index) => seen(node(`worker-${index}`, 7)));
    const scene = new Scene().see(synced(), ...nodes, egressIP('web', [IP], onProduction));
    assert.equal(explain(scene.snapshot, 'web', IP).remedies.length, 1_000);
  });
});
