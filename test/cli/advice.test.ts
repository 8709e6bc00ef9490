/** The advice for an address without a node helps, and takes nothing from a working tenant. */
import assert from 'node:assert/strict';
import type { Labels } from '../../core/annotations.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { ask } from './direct/ask.ts';
import { egressIP, node, Scene, seen, synced, where } from './scene.ts';
import { logOf } from './stage.ts';

const [WEB, NEW] = ['203.0.113.100', '203.0.113.101'];

/** Node n has the nth labels. `web` works on worker-1, and then `new` is created. */
const sceneOf = (labels: readonly Labels[], address: string, selector: Labels): Scene =>
  new Scene()
    .see(synced(), ...labels.map((own, n) => seen(node(`worker-${n + 1}`, n + 1, own))))
    .see(egressIP('web', [WEB], where({ pool: 'dmz' })))
    .publish()
    .see(egressIP('new', [address], where(selector)));

async function adviceIn({ events, nowMs }: Scene, ...address: readonly string[]): Promise<string> {
  const words = ['why', 'new', ...address, '-o', 'json'];
  const { out, err } = await ask(words, { log: logOf(events), nowMs });
  assert.notEqual(out, '', err);
  return JSON.parse(out)[0].advice;
}

const nodeOf = ({ snapshot }: Scene, name: string, address: string): string | undefined =>
  snapshot.assigner.egressIPs.get(name)?.assignments.get(address)?.node;

describe('the advice for an address without a node', () => {
  for (const selector of [{ tier: 'gold' }, { pool: 'partners' }] as readonly Labels[])
    it(`places it with a command for ${JSON.stringify(selector)}, and moves no other`, async () => {
      const labels: readonly Labels[] = [{ pool: 'dmz' }, { pool: 'spare' }];
      const scene = sceneOf(labels, NEW, selector);
      const advice = await adviceIn(scene);
      const [, number, key = '', value = '', flag] =
        /kubectl label node worker-(\d) (\w+)=(\w+)( --overwrite)?$/.exec(advice) ??
        assert.fail(advice);
      const before = labels[Number(number) - 1] ?? {};
      assert.equal(flag !== undefined, key in before, 'kubectl needs --overwrite for a known key');
      scene.see(seen(node(`worker-${number}`, Number(number), { ...before, [key]: value })));
      assert.equal(nodeOf(scene, 'new', NEW), `worker-${number}`);
      assert.equal(nodeOf(scene, 'web', WEB), 'worker-1');
    });

  it('names the cost of a label that takes a node from a tenant, without a command', async () => {
    const advice = await adviceIn(sceneOf([{ pool: 'dmz' }], NEW, { pool: 'partners' }));
    assert.match(advice, /^Add an egress node/);
    assert.match(advice, /^At the cost of EgressIP web, .* worker-1 gets pool=partners\.$/m);
    assert.doesNotMatch(advice, /kubectl label/);
  });

  it("offers a tenant's spare node only after harmless advice, and says whose it is", async () => {
    const scene = sceneOf([{ pool: 'dmz' }, { pool: 'dmz' }], NEW, { pool: 'partners' });
    const advice = await adviceIn(scene);
    assert.match(advice, /^Add an egress node/);
    assert.match(advice, /^At the cost of a spare node of EgressIP web, .* if: worker-2 gets/m);
    assert.match(advice, /kubectl label node worker-2 pool=partners --overwrite$/);
  });

  it('names each EgressIP that would lose its spare node', async () => {
    const scene = sceneOf([{ pool: 'dmz' }, { pool: 'dmz' }], NEW, { pool: 'partners' });
    scene.see(seen(node('worker-2', 2, { pool: 'dmz' }, { ready: false })));
    scene.see(egressIP('mail', ['203.0.113.102'], where({ pool: 'dmz' }))).publish();
    scene.see(seen(node('worker-2', 2, { pool: 'dmz' })));
    assert.match(await adviceIn(scene), /^At the cost of a spare node of EgressIPs mail, web, it/m);
  });

  it('offers no drained node', async () => {
    const scene = sceneOf([{ pool: 'dmz' }, {}, {}], NEW, { tier: 'gold' });
    for (const n of [1, 2]) scene.see(seen(node(`worker-${n}`, n, {}, { drainReason: 'cordon' })));
    assert.equal(
      await adviceIn(scene),
      'It would be placed if: worker-3 gets tier=gold.\n' +
        'To label the node, run: kubectl label node worker-3 tier=gold',
    );
  });

  it('takes no other role for a misspelling of a role that no node has', async () => {
    const role = (name: string) => ({ [`node-role.kubernetes.io/${name}`]: '' });
    const labels = [{ pool: 'dmz', ...role('worker') }];
    assert.doesNotMatch(await adviceIn(sceneOf(labels, NEW, role('infra'))), /Did you mean/);
    assert.match(await adviceIn(sceneOf(labels, NEW, role('wroker'))), /Did you mean \S+worker/);
  });

  it('has no command that rewrites a label of Kubernetes', async () => {
    const zone = 'topology.kubernetes.io/zone';
    const scene = sceneOf([{ pool: 'dmz', [zone]: 'north' }], NEW, { [zone]: 'far-away' });
    assert.doesNotMatch(await adviceIn(scene), /kubectl label/);
  });

  it('has no command that invents a zone', async () => {
    const scene = sceneOf([{ pool: 'dmz' }, {}], NEW, { 'topology.kubernetes.io/zone': 'south' });
    assert.doesNotMatch(await adviceIn(scene), /kubectl label/);
  });

  it('has no command that takes a router from a hand-written FRRConfiguration', async () => {
    const scene = sceneOf([{ pool: 'dmz' }, { pool: 'routers' }], NEW, { pool: 'partners' });
    const spec = JSON.stringify({ nodeSelector: { matchLabels: { pool: 'routers' } } });
    const bench = BgpBench.withNodes('');
    const observed = bench.put('FRRConfiguration', 'leaf', { spec });
    const served = bench.log.flatMap(({ event }) => (event.kind === 'KindObserved' ? event : []));
    scene.see(...served, { kind: 'ObjectObserved', observed });
    const advice = await adviceIn(scene);
    assert.match(advice, /^At the cost of .*BGP routing/m);
    assert.doesNotMatch(advice, /kubectl label/);
  });

  it('names the cost if only several changes together would help', async () => {
    const [dmz, last] = [{ pool: 'dmz' }, '203.0.113.102'];
    const scene = sceneOf([dmz, dmz, dmz], NEW, { pool: 'partners' });
    scene.see(egressIP('new', [NEW, last], where({ pool: 'partners' })));
    const advice = await adviceIn(scene, last);
    assert.match(advice, /^At the cost of .*EgressIP web, 2 things are needed: worker-\d gets /m);
    assert.doesNotMatch(advice, /kubectl label/);
  });

  for (const [title, address] of [
    ['another EgressIP', WEB],
    ['a node', '203.0.113.1'],
  ] as const)
    it(`is to change the new EgressIP if the address belongs to ${title}`, async () => {
      const advice = await adviceIn(sceneOf([{ pool: 'dmz' }], address, { pool: 'dmz' }));
      assert.match(advice, /^Choose another address\.\n.*run: kubectl edit egressip new\b/);
    });

  it('is given for an address that is listed with a prefix length', async () => {
    const scene = sceneOf([{ pool: 'dmz' }], `${NEW}/32`, { pool: 'dmz' });
    assert.match(await adviceIn(scene, `${NEW}/32`), /^Correct the spec/);
  });
});
