/** How the cluster manager assigns egress IPs. The rules are in docs/dev/built-in-controller.md. */
import assert from 'node:assert/strict';
import { HOST_CIDRS } from '../../core/annotations.ts';
import { egressIPs, markKey, nodeObject, nodes } from '../../dev/cluster/objects.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { BUILT_IN_LEASE } from '../../dev/emulators/built-in/requests.ts';
import { EgressScene, labelled } from './egress-scene.ts';

describe(`the contract for EgressIPs, with ${whichManager}`, function () {
  this.timeout(120_000);
  let scene: EgressScene;
  before(async () => {
    scene = await EgressScene.open({ probing: 'off' });
  });
  beforeEach(() => scene.reset());
  after(() => scene?.stop());

  const edit = (name: string, changes: object): Promise<unknown> =>
    scene.api.patch(`${egressIPs}/${name}`, changes);

  it('1: takes the least loaded labelled and Ready node, and never rebalances', async () => {
    await scene.node('unlabelled');
    await scene.node('not-ready', { labels: labelled, ready: false });
    await scene.startWith('a', 'b');
    const hosts: string[] = [];
    for (const n of [1, 2, 3, 4]) hosts.push(await scene.place(`e${n}`, `10.0.1.${n}`));
    for (const pair of [hosts.slice(0, 2), hosts.slice(2)])
      assert.deepEqual(pair.sort(), ['a', 'b']);
    await scene.assertNoReaction(() => scene.node('c', { labels: labelled }));
    assert.equal(await scene.place('e5', '10.0.1.5'), 'c');
  });

  it('1: gives a node one address of an EgressIP, and only one of its networks', async () => {
    await scene.node('second', { labels: labelled, networks: ['192.168.7.1/24'] });
    await scene.startWith('a');
    await scene.request('three', ['10.0.1.1', '10.0.1.2', '10.0.1.3']);
    await scene.untilAssigned('three', /^[\d.]+ on (a, [\d.]+ on second|second, [\d.]+ on a)$/);
    await scene.request('nowhere', ['172.20.0.1']);
    assert.equal(await scene.place('secondary', '192.168.7.10'), 'second');
    await scene.pause();
    assert.equal(scene.assignments('nowhere'), '');
  });

  it('1: skips an address of another EgressIP, and before 1.3 perhaps the others', async () => {
    await scene.startWith('a', 'b');
    await scene.place('first', '10.0.1.1');
    await scene.request('second', ['10.0.1.1', '10.0.1.2']);
    if (!tested.stopsAtConflict) await scene.untilAssigned('second', / on /);
    await scene.pause();
    assert.match(scene.assignments('second'), /^(10\.0\.1\.2 on .)?$/);
  });

  it('1: gives its Lease back when it is stopped', async () => {
    await scene.startWith('a');
    await scene.manager.stop();
    const { spec } = await scene.api.get(BUILT_IN_LEASE);
    assert.deepEqual([spec.holderIdentity, spec.leaseDurationSeconds], ['', 1]);
  });

  it('3: puts a removed mark back only before 1.3', async () => {
    await scene.startWith('a');
    await scene.place('e', '10.0.1.1');
    const changes = { metadata: { annotations: { [markKey]: null } } };
    await scene.untilSeen(scene.egressIPs, await scene.api.patch(`${egressIPs}/e`, changes));
    if (tested.restoresMarks) await scene.until('it is back', () => scene.markOf('e') === '50000');
    else await scene.pause();
    assert.equal(scene.markOf('e') !== undefined, tested.restoresMarks);
  });

  it('2, 3: writes status and mark with one patch, which replaces all annotations', async () => {
    await scene.startWith('a');
    const fromMs = Date.now();
    await scene.request('first', ['10.0.1.1'], { annotations: { 'example.com/owner': 'team' } });
    await scene.untilAssigned('first', '10.0.1.1 on a');
    await scene.pause();
    assert.deepEqual(scene.annotationsOf('first'), { [markKey]: '50000' });
    const verbs = scene.writes.filter(({ atMs }) => atMs > fromMs).map(({ verb }) => verb);
    assert.deepEqual(verbs, ['patch']);
    await scene.place('second', '10.0.1.2');
    assert.equal(scene.markOf('second'), '50001');
  });

  it('4: undoes the status of another writer, before 1.2 only an empty one', async () => {
    await scene.startWith('a', 'b');
    const own = await scene.place('e', '10.0.1.1');
    const items = [{ egressIP: '10.0.1.1', node: own === 'a' ? 'b' : 'a' }];
    if (tested.trustsStatuses) await scene.assertNoReaction(() => edit('e', { status: { items } }));
    for (const status of [{ items }, { items: [] }]) {
      await scene.untilSeen(scene.egressIPs, await scene.api.patch(`${egressIPs}/e`, { status }));
      await scene.untilAssigned('e', tested.trustsStatuses ? / on / : `10.0.1.1 on ${own}`);
    }
  });

  it('5: moves the addresses of a node that is unlabelled, not Ready or deleted', async () => {
    await scene.startWith('a', 'b', 'c', 'd');
    let host = await scene.place('e', '10.0.1.1');
    const losses: readonly ((node: string) => Promise<void>)[] = [
      (node) => scene.setLabel(node, false),
      (node) => scene.setReady(node, false),
      (node) => scene.api.delete(`${nodes}/${node}`),
    ];
    const hosts = new Set([host]);
    for (const lose of losses) {
      await lose(host);
      await scene.untilAssigned('e', new RegExp(`on [^${host}]$`));
      host = scene.nodeOf('e', '10.0.1.1');
      hosts.add(host);
    }
    assert.equal(hosts.size, 4);
  });

  it('5, 6: without a node it reports that and gives no mark, until a node is usable', async () => {
    await scene.startWith('a');
    await scene.place('old', '10.0.1.1');
    await scene.setLabel('a', false);
    await scene.untilAssigned('old', '');
    // A late event can make it write that status once more.
    await scene.pause();
    await scene.assertNoReaction(async () => {
      await scene.request('waiting', ['10.0.1.2']);
      await scene.untilEvent('waiting', 'NoMatchingNodeFound');
    });
    assert.deepEqual([scene.markOf('old'), scene.markOf('waiting')], ['50000', undefined]);
    await scene.setLabel('a', true);
    await scene.untilAssigned('old', '10.0.1.1 on a');
    await scene.untilAssigned('waiting', '10.0.1.2 on a');
  });

  it('9: only 1.2 chooses the nodes anew at its start', async () => {
    await scene.startWith('a');
    const numbers = [1, 2, 3, 4];
    for (const n of numbers) await scene.place(`e${n}`, `10.0.1.${n}`);
    await scene.startWith('b');
    await scene.pause();
    const hosts = numbers.map((n) => scene.nodeOf(`e${n}`, `10.0.1.${n}`));
    assert.equal(hosts.sort().join(''), tested.reassignsAtStart ? 'aabb' : 'aaaa');
  });

  it('9: at its start it adopts valid statuses, moves the others, and adds marks', async () => {
    await scene.node('unlabelled');
    const marked = (mark: string): Record<string, string> => ({ [markKey]: mark });
    await scene.request('kept', ['10.0.1.1'], { node: 'a', annotations: marked('50000') });
    await scene.request('unmarked', ['10.0.1.2'], { node: 'a' });
    await scene.request('moved', ['10.0.1.3'], {
      node: 'unlabelled',
      annotations: marked('50007'),
    });
    const free = tested.reassignsAtStart ? 'a' : 'b';
    await scene.startWith(...new Set(['a', free]));
    await scene.untilAssigned('moved', `10.0.1.3 on ${free}`);
    await scene.until('the mark is added', () => scene.markOf('unmarked') !== undefined);
    assert.deepEqual(
      ['kept', 'unmarked', 'moved'].map((name) => [scene.assignments(name), scene.markOf(name)]),
      [
        ['10.0.1.1 on a', '50000'],
        ['10.0.1.2 on a', '50001'],
        [`10.0.1.3 on ${free}`, '50007'],
      ],
    );
    await scene.pause();
    if (!tested.reassignsAtStart) await scene.assertNoReaction(() => scene.manager.restart());
  });

  describe('12: while a node lacks host-cidrs', () => {
    const repair = (): Promise<unknown> =>
      scene.api.patch(`${nodes}/joining`, {
        metadata: { annotations: { [HOST_CIDRS]: '["10.0.0.250/16"]' } },
      });

    /** The address leaves its node, and gets no other. Returns the node that it has left. */
    async function strand(labels: Readonly<Record<string, string>>): Promise<string> {
      await scene.startWith('a', 'b');
      const host = await scene.place('e', '10.0.1.1');
      const node = nodeObject('joining', 250, { labels });
      const { [HOST_CIDRS]: _, ...annotations } = node.metadata.annotations ?? {};
      await scene.post(nodes, { ...node, metadata: { ...node.metadata, annotations } });
      await scene.pause();
      assert.equal(scene.nodeOf('e', '10.0.1.1'), host);
      await scene.setLabel(host, false);
      await scene.untilAssigned('e', '');
      await scene.pause();
      return host;
    }

    it('assigns nothing, and after the repair of that node waits for another label', async () => {
      const host = await strand({});
      await scene.assertNoReaction(() => scene.request('new', ['10.0.1.2']));
      await scene.assertNoReaction(() => scene.setLabel(host, true));
      await scene.assertNoReaction(repair);
      await scene.setLabel('joining', true);
      for (const name of ['e', 'new']) await scene.untilAssigned(name, / on /);
    });

    it('retries nothing after the deletion of that node', async () => {
      await strand({});
      await scene.assertNoReaction(() => scene.api.delete(`${nodes}/joining`));
      await edit('e', { metadata: { labels: { edited: 'yes' } } });
      await scene.untilAssigned('e', / on /);
    });

    it('retries after the repair of that node if it has the label', async () => {
      await strand(labelled);
      await repair();
      await scene.untilAssigned('e', / on /);
    });
  });

  describe('13: an EgressIP with an invalid address', () => {
    it('gets no node, and a mark only at a start', async () => {
      await scene.startWith('a', 'b');
      await scene.assertNoReaction(() => scene.request('typo', ['10.0.1.1', '10.0.1.256']));
      await scene.manager.restart();
      await scene.until('the mark is added', () => scene.markOf('typo') !== undefined);
      assert.equal(scene.assignments('typo'), '');
    });

    it('keeps its valid address on an unusable node, until it is corrected', async () => {
      await scene.startWith('a', 'b');
      const host = await scene.place('e', '10.0.1.1');
      await scene.assertNoReaction(() => edit('e', { spec: { egressIPs: ['10.0.1.1', 'typo'] } }));
      await scene.assertNoReaction(() => scene.setReady(host, false));
      await edit('e', { spec: { egressIPs: ['10.0.1.1'] } });
      await scene.untilAssigned('e', new RegExp(`on [^${host}]$`));
    });
  });
});
