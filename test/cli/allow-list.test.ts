/** `sluice allow-list` has each address that may leave the cluster, or prints nothing. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Fact } from '../../core/events/fact.ts';
import { omitted } from '../../core/limits.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { assignable, nodeObject } from '../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { range } from '../bench/measure.ts';
import { egressIP, node as anyNode } from '../facts.ts';
import { logAt } from './all-commands.ts';
import { ask } from './direct/ask.ts';
import { node, probe, Scene, seen, synced, where } from './scene.ts';
import { logOf } from './stage.ts';

const HEAD = 'address,egressIP,claim,assigned,namespaces,podSelector';
const listed: Fact = { kind: 'NamespaceListObserved', listed: true, tooComplex: false };
const namespace = (name: string, zone: string): Fact => ({
  kind: 'NamespaceLabelsObserved',
  namespace: { name, uid: name, labels: { zone } },
});
const pci = { namespaceSelector: where({ zone: 'pci' }) };

const cluster = (): Scene =>
  new Scene()
    .see(synced('grpc'), seen(node('worker-1', 1, { [assignable]: '' })), probe('worker-1', true))
    .see(namespace('pay', 'pci'), namespace('cards', 'pci'), namespace('dev', 'lab'), listed)
    .see(egressIP('trusted', ['203.0.113.10'], { ...pci, podSelector: where({ a: 'b', c: 'd' }) }))
    .publish();

const listOf = ({ events, nowMs }: Scene, ...words: readonly string[]) =>
  ask(['allow-list', ...words], { log: logOf(events), nowMs });

describe('sluice allow-list', () => {
  it('has each address with its namespaces and pods, also without a node', async () => {
    const scene = cluster();
    const row = (assigned: boolean) => `203.0.113.10,trusted,,${assigned},cards pay,"a=b,c=d"`;
    assert.deepEqual(await listOf(scene), { code: 0, out: `${HEAD}\n${row(true)}\n`, err: '' });
    scene.see(probe('worker-1', false)).publish();
    assert.deepEqual(await listOf(scene), { code: 0, out: `${HEAD}\n${row(false)}\n`, err: '' });
  });

  it("leaves out a node's address, that of another EgressIP, and other text", async () => {
    const wanted = ['203.0.113.1', '203.0.113.10', '=cmd()', '2001:DB8:0::1'];
    const scene = cluster().see(egressIP('9-wrong', wanted, { namespaceSelector: where({}) }));
    const { code, out, err } = await listOf(scene.publish(), '9-wrong');
    assert.deepEqual(
      [code, out],
      [0, `${HEAD}\n2001:db8::1,'9-wrong,,false,cards dev pay,every pod\n`],
    );
    assert.deepEqual(err.match(/\S+(?= of EgressIP 9-wrong is left out)/g), wanted.slice(0, 3));
    assert.deepEqual(await listOf(scene, 'trusted', 'typo'), {
      code: 1,
      out: '',
      err: 'sluice: there is no EgressIP typo\n',
    });
  });

  it('keeps an address in assist that its dead node still lists as its own', async () => {
    const platform = { platform: '', infrastructureName: '', beside: 'assist' } as const;
    const host = { labels: { [assignable]: '' }, network: '203.0.113', hosts: ['203.0.113.10/32'] };
    const scene = cluster()
      .see({ kind: 'PlatformObserved', ...platform }, seen(anyNode('worker-1', 1, host)))
      .see(seen(anyNode('worker-1', 1, { ...host, ready: false })))
      .see(egressIP('trusted', ['203.0.113.10', '203.0.113.1'], pci));
    const { out, err } = await listOf(scene);
    assert.equal(out, `${HEAD}\n203.0.113.10,trusted,,false,cards pay,every pod\n`);
    assert.match(err, /203\.0\.113\.1 of EgressIP trusted is left out/);
  });

  it('keeps an address that only the status has, and one of unknown pods', async () => {
    const tooLarge = { key: omitted(200, 100), operator: 'Exists', values: [] };
    const scene = cluster().seeUndecided(
      egressIP('trusted', [], { ...pci, items: [{ egressIP: '203.0.113.10', node: 'worker-1' }] }),
      egressIP('vast', ['203.0.113.11'], {
        namespaceSelector: { matchLabels: {}, matchExpressions: [tooLarge] },
      }),
    );
    const { code, out, err } = await listOf(scene);
    assert.deepEqual(out.trimEnd().split('\n').slice(1), [
      '203.0.113.10,trusted,,true,cards pay,every pod',
      '203.0.113.11,vast,,false,(unknown),(unknown)',
    ]);
    assert.deepEqual([code, /selectors of EgressIP vast/.test(err)], [0, true]);
  });

  it('prints nothing while the log lacks a part, or may be out of date', async () => {
    const { events, nowMs } = cluster();
    const without = (kind: string) => logOf(events.filter(({ event }) => event.kind !== kind));
    const only = (...running: readonly string[]) =>
      logAt({ events, nowMs, running, installed: ['watcher', 'assigner', 'publisher'] });
    for (const [log, why] of [
      [without(synced().kind), /has not listed/],
      [without(listed.kind), /does not have the namespaces/],
      [only('assigner', 'publisher'), /watcher is down/],
      [only('watcher', 'publisher'), /assigner is down/],
    ] as const)
      for (const format of ['csv', 'json']) {
        const { code, out, err } = await ask(['allow-list', '-o', format], { log, nowMs });
        assert.deepEqual([code, out], [69, '']);
        assert.match(err, why);
      }
    assert.equal((await ask(['allow-list'], { log: only('watcher', 'assigner'), nowMs })).code, 0);
  });

  it('refuses more than five million names of namespaces', async () => {
    const addresses = range(1_000).map((index) => `2001:db8::${index + 1}`);
    const scene = cluster()
      .seeUndecided(...range(1_300).map((index) => namespace(`n${index}`, 'pci')))
      .seeUndecided(...range(4).map((index) => egressIP(`many-${index}`, addresses, pci)));
    const { code, out, err } = await listOf(scene);
    assert.deepEqual([code, out, /5000000 are allowed/.test(err)], [64, '', true]);
  });

  describe('without an installation', () => {
    let folder = '';
    before(() => void (folder = temporaryFolder()));
    after(() => removeFolder(folder));

    const shop = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
    const others = [
      nodeObject('worker-1', 1, { labels: { [assignable]: '' } }),
      rangeObject('dmz', ['10.0.8.1-9']),
      { ...claimObject('shop', 'web', { range: 'dmz' }), status: { addresses: ['10.0.8.1'] } },
      {
        apiVersion: 'k8s.ovn.org/v1',
        kind: 'EgressIP',
        metadata: { name: 'all' },
        spec: { egressIPs: ['10.0.7.1'], namespaceSelector: {} },
        status: { items: [{ egressIP: '10.0.7.1', node: 'worker-1' }] },
      },
    ];
    const dumpOf = (items: readonly object[]): string =>
      JSON.stringify({ apiVersion: 'v1', items, kind: 'List' });

    function fromFiles(...texts: readonly string[]) {
      const files = texts.map((_, index) => join(folder, `${index}.json`));
      for (const [index, file] of files.entries()) writeFileSync(file, texts[index] ?? '');
      return ask(['allow-list', '-o', 'json', ...files.flatMap((file) => ['--from', file])]);
    }

    it('exits with 0, and has a claim whose EgressIP is missing', async () => {
      const { code, out, err } = await fromFiles(dumpOf([shop, ...others]));
      assert.deepEqual([code, err], [0, '']);
      const pods = { namespaces: ['shop'], podSelector: 'every pod' };
      assert.deepEqual(JSON.parse(out).addresses, [
        { address: '10.0.8.1', egressIP: '', claim: 'shop/web', assigned: false, ...pods },
        { address: '10.0.7.1', egressIP: 'all', claim: '', assigned: true, ...pods },
      ]);
    });

    it('holds a claim without an EgressIP to the rules of the other rows', async () => {
      const values = range(64).map((index) => `${index}`.padEnd(63, 'x'));
      const matchExpressions = range(16).map((n) => ({ key: `k${n}`, operator: 'In', values }));
      const claim = {
        ...claimObject('shop', 'api', { range: 'dmz', podSelector: { matchExpressions } }),
        status: { addresses: ['=cmd()', '10.0.7.1', '2001:DB8:0::1'] },
      };
      const { out, err } = await fromFiles(dumpOf([shop, claim, ...others]));
      const rows: readonly { claim: string }[] = JSON.parse(out).addresses;
      assert.deepEqual(
        rows.filter((row) => row.claim === 'shop/api'),
        [{ address: '2001:db8::1', egressIP: '', claim: 'shop/api', assigned: false }],
      );
      assert.deepEqual(err.match(/\S+(?= of claim shop.api is left out)/g), ['=cmd()', '10.0.7.1']);
      assert.match(err, /selector of claim shop.api is too large/);
    });

    it('prints nothing without the namespaces, or beside a file that is cut off', async () => {
      const cutOff = 'apiVersion: v1\nitems: []\n';
      for (const [texts, why] of [
        [[dumpOf(others)], /not all namespaces are known/],
        [[dumpOf([shop, ...others]), cutOff], /may be cut off/],
      ] as const) {
        const { code, out, err } = await fromFiles(...texts);
        assert.deepEqual([code, out], [69, '']);
        assert.match(err, why);
      }
    });
  });
});
