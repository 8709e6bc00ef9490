/** The commands on ranges and claims, with the real services on a simulated cluster. */
import assert from 'node:assert/strict';
import { history } from '../../cli/history/history.ts';
import { targetOf } from '../../cli/history/target.ts';
import { plan } from '../../cli/plan/plan.ts';
import { programOf } from '../../cli/program.ts';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { warned } from '../../cli/shared/components.ts';
import { checked } from '../../cli/shared/connection.ts';
import { Failure } from '../../cli/shared/failure.ts';
import { joinNames, withNamespace } from '../../cli/shared/object-name.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';
import { ranges } from '../../cli/ranges/ranges.ts';
import { parseFilter, passes } from '../../cli/tail/filter.ts';
import { why } from '../../cli/why/why.ts';
import type { JsonObject } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, NODES, RANGES } from '../../core/kinds.ts';
import { failure } from '../../simulation/api-server.ts';
import { remove, setNamespace, tenantsWorld } from '../worlds/tenants.ts';
import type { World } from '../worlds/world.ts';
import { askAll, logAt } from './all-commands.ts';
import { planned } from './planned.ts';
import { screenAt } from './stage.ts';

const settings = { excluded: undefined };
const installed = ['watcher', 'assigner', 'publisher'] as const;
const apiVersion = 'sluice.dev/v1alpha1';

const range = (name: string, addresses: string, more: object = {}) => ({
  apiVersion,
  kind: 'EgressIPRange',
  metadata: { name },
  spec: {
    groups: [{ name: 'main', addresses: [addresses] }],
    namespaceSelector: { matchLabels: { egress: 'allowed' } },
    egressNodeSelector: {},
    ...more,
  },
});

const claim = (namespace: string, more: object = {}) => ({
  apiVersion,
  kind: 'EgressIPClaim',
  metadata: { name: 'web', namespace },
  spec: { range: 'dmz', ...more },
});

const DMZ = '203.0.113.100-203.0.113.150';

describe('commands on ranges and claims', () => {
  let world: World;
  let running: readonly string[];
  const log = () => logAt({ events: world.events, nowMs: world.nowMs, running, installed });

  async function run(command: (to: Terminal) => Promise<number>) {
    const screen = screenAt(world.nowMs);
    try {
      const code = await command(await warned(log(), { ...screen, err: () => {} }));
      return { code, text: screen.text() };
    } catch (error) {
      if (error instanceof Failure) return { code: error.exitCode, text: error.message };
      throw error;
    }
  }

  const list = (output: string, more: object = {}) =>
    run(async (to) => {
      const ask = { names: [], state: '', all: false, output, settings, ...more };
      return checked(await ranges(log(), ask, to), to);
    });
  const explain = (target: string, output: 'text' | 'json' = 'text') =>
    run((to) => why(log(), { target, address: undefined, output, all: false, settings }, to));
  const planDeleting = (...words: string[]) =>
    run((to) => {
      const ask = { lose: [], label: [], unlabel: [], files: [], delete: words, settings };
      return plan(log(), { ...ask, output: 'table' }, to);
    });
  const planApplying = (...objects: object[]) => planned(world.events, world.nowMs, objects);

  async function put(object: { kind: string; metadata: { name: string; namespace?: string } }) {
    const { name, namespace } = object.metadata;
    const [collection, key] = namespace ? [CLAIMS, `${namespace}/${name}`] : [RANGES, name];
    world.cluster.set(collection, key, object as JsonObject);
    await world.advance(5_000);
  }

  const release = (namespace: string) => remove(world, `${claimsIn(namespace)}/web`);

  // The EgressIP `shop` has the first address, blog the second, and the third is held.
  beforeEach(async () => {
    running = installed;
    world = await tenantsWorld(true);
    for (const name of ['blog', 'old', 'new'])
      await setNamespace(world, name, { egress: 'allowed', 'kubernetes.io/metadata.name': name });
    for (const object of [range('dmz', DMZ), claim('blog'), claim('old')]) await put(object);
    await release('old');
  });

  afterEach(() => world.end());

  it('lists used, held and free addresses with their owners', async () => {
    const { code, text } = await list('csv');
    assert.equal(code, 0);
    assert.deepEqual(text.replace(/2026-12-07T10:\d\d:\d\dZ/, 'TIME').split('\n'), [
      'range,group,address,state,owner,until',
      'dmz,main,203.0.113.100,used,egressip/shop,',
      'dmz,main,203.0.113.101,used,claim/blog/web,',
      'dmz,main,203.0.113.102,held,claim/old/web,TIME',
      'dmz,main,203.0.113.103-203.0.113.150,free,,',
      '',
    ]);
    assert.match((await list('table')).text, /^dmz +51 +2 +1 +48 +yes$/m);
    const [json] = JSON.parse((await list('json', { state: 'held' })).text);
    assert.deepEqual([json.ready, json.free, json.addresses.length], [true, 48, 1]);
    assert.match((await list('table', { names: ['dnz'] })).text, /Did you mean "?dmz/);
  });

  it('shows a /64 as one row, and keeps names text in CSV', async () => {
    const groups = [{ name: '=1+1,"x"', addresses: ['2001:db8::/64'] }];
    await put(range('1e5', '', { groups }));
    const { code, text } = await list('csv', { names: ['1e5'] });
    assert.equal(code, 1, 'no node has that network');
    const row = `'1e5,"'=1+1,""x""",2001:db8::-2001:db8::ffff:ffff:ffff:ffff,free,,`;
    assert.deepEqual(text.split('\n').slice(1), [row, '']);
    assert.equal((await explain('range/1e5')).code, 1);
    assert.equal((await explain('eipr/dmz')).code, 0);
  });

  it('gives no all-clear while a component is down', async () => {
    running = ['assigner', 'publisher'];
    assert.match((await list('table')).text, /no \(Unconfirmed\)/);
    for (const answer of [list('csv'), explain('claim/blog/web'), explain('range/dmz')])
      assert.equal((await answer).code, 1);
    running = ['watcher', 'publisher'];
    assert.notEqual((await list('csv')).code, 0);
  });

  it('names the claim or the hold of an address, an EgressIP and a namespace', async () => {
    const { code, text } = await explain('claim/blog/web');
    assert.equal(code, 0);
    assert.match(
      text,
      /^claim blog\/web is Ready.*\nFrom range dmz it has 203.0.113.101 on worker/,
    );
    for (const target of ['203.0.113.101', 'claim.blog.web', 'namespace/blog'])
      assert.match((await explain(target)).text, /belongs to claim blog\/web, of range dmz/);
    const held = await explain('203.0.113.102');
    assert.equal(held.code, 1);
    assert.match(held.text, /range dmz holds 203.0.113.102 until .*claim old\/web released it/);
  });

  it("only warns of a tenant's mistake, except where it is asked about", async () => {
    await put(claim('new', { range: 'none' }));
    const all = await askAll(log(), world.events, world.nowMs, 'claim/new/web', 'worker-1');
    assert.deepEqual([all.status.code, all.why.code], [0, 1]);
    assert.match(all.status.text, /CLAIMS +claim new\/web is not Ready \(RangeNotFound\)/);
    const [{ object }] = JSON.parse(all.json.text).problems;
    assert.equal(JSON.parse((await explain(object, 'json')).text).reason, 'RangeNotFound');
    assert.match((await explain('namespace/new')).text, /see sluice why claim\/new\/web/);
  });

  it('takes the names as kubectl has them', async () => {
    const { commands } = programOf(screenAt(0));
    for (const words of ['eipc web', 'claims/web', 'egressipclaim.sluice.dev/web']) {
      const [, target = ''] = joinNames(['why', ...words.split(' ')], commands);
      const named = withNamespace(target, { namespace: 'blog' });
      assert.deepEqual(named, ['egressipclaim/blog:web', { namespace: undefined }]);
    }
    assert.throws(() => withNamespace('claim/web', {}), /-n NAMESPACE/);
    const found = (word: string) => world.events.filter((one) => passes(parseFilter([word]), one));
    assert.ok(found('claim/old/web').length > 2);
    assert.equal(
      found('claim/web').length,
      found('eipc/old/*').length + found('claim/blog:web').length,
    );
    const ask = { sinceMs: undefined, atMs: undefined, output: 'text', settings } as const;
    const past = (name: string, more: object = {}) =>
      run((to) => history(log(), { ...ask, target: targetOf(name), ...more }, to));
    assert.match((await past('claim/old/web')).text, /gets 203.0.113.102.*releases/s);
    assert.match((await past('claim/old/web', { atMs: world.nowMs - 6_000 })).text, /web is Ready/);
  });

  it('predicts the address that a claim then gets', async () => {
    for (const [namespace, address] of [
      ['new', '203.0.113.103'],
      ['old', '203.0.113.102'],
    ] as const) {
      const { code, claims = [] } = await planApplying(claim(namespace));
      assert.deepEqual([code, claims[0]?.addresses], [0, [address]]);
      await put(claim(namespace));
      const { addresses, conditions } = JSON.parse(
        (await explain(`claim/${namespace}/web`, 'json')).text,
      );
      assert.deepEqual([addresses[0].address, conditions], [address, claims[0]?.conditions]);
    }
  });

  it('calls a plan unsafe only if an edit cuts traffic', async () => {
    const namespace = {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'blog', labels: { egress: 'no' } },
    };
    const nowhere = { egressNodeSelector: { matchLabels: { pool: 'none' } } };
    for (const [object, code, reasons] of [
      [claim('blog'), 0, []],
      [claim('bank'), 0, ['warning ClaimNotReady']],
      [namespace, 0, ['warning ClaimNotInRange']],
      [range('dmz', '203.0.113.110/31'), 0, ['warning ClaimNotInRange']],
      [range('other', '203.0.113.9-203.0.113.5'), 0, ['warning RangeNotReady']],
      [claim('blog', { podSelector: { matchLabels: { a: 'b' } } }), 2, ['problem PodsDeselected']],
      [
        range('dmz', DMZ, nowhere),
        2,
        ['problem NoNode', 'warning ClaimNotReady', 'warning RangeNotReady'],
      ],
    ] as const) {
      const found = await planApplying(object);
      assert.deepEqual([found.code, found.reasons], [code, reasons], JSON.stringify(object));
    }
    await assert.rejects(planApplying(claim('blog', { range: 'other' })), /cannot be changed/);
    await assert.rejects(planApplying(claim('blgo')), /there is no namespace "blgo"/);
    await assert.rejects(planApplying(claim('')), /needs a valid metadata.namespace/);
  });

  it('plans deletions', async () => {
    const { code, text } = await planDeleting('claim/blog/web');
    assert.equal(code, 0);
    assert.match(text, /1 is released.*blog:web +– +Deleted.*1 used, 2 held, 48 free/s);
    assert.match(
      (await planDeleting('range/dmz')).text,
      /^Nothing moves, 0 .*keeps its addresses/s,
    );
    assert.doesNotMatch((await planDeleting('egressip/claim.blog.web')).text, /released/);
  });

  it('lists for a firewall all addresses of claims, and nothing else', async () => {
    const rows = async () =>
      (await list('csv', { state: 'claimed' })).text.split('\n').slice(1, -1);
    await put(range('dmz', '203.0.113.0/24'));
    assert.deepEqual(await rows(), ['dmz,main,203.0.113.101,used,claim/blog/web,']);
    const outside = 'dmz,,203.0.113.101,used,claim/blog/web,';
    await put(range('dmz', '203.0.113.110/31'));
    assert.deepEqual(await rows(), [outside]);
    assert.ok((await list('csv', { state: 'used' })).text.includes(outside));
    await remove(world, `${RANGES}/dmz`);
    assert.deepEqual(await rows(), [outside]);
    assert.match((await explain('203.0.113.102')).text, /range dmz holds/);
    assert.match(
      (await explain('range/dmz')).text,
      /only the event log keeps the holds of 203.0.113.102/,
    );
  });

  it('calls a plan unsafe that ends a hold', async () => {
    const address = '203.0.113.102';
    for (const more of [
      { endHolds: [address] },
      { holdFor: '1h' },
      { holdFor: '0s' },
      { handOver: [{ address, claim: 'new/web' }] },
    ]) {
      const { code, reasons } = await planApplying(range('dmz', DMZ, more));
      assert.deepEqual([code, reasons[0]], [2, 'problem HoldEnds'], JSON.stringify(more));
    }
    assert.equal((await planApplying(range('dmz', DMZ, { holdFor: '200h' }))).code, 0);
    assert.match(
      (await planDeleting('range/dmz')).text,
      /Warning: range dmz is gone, so only the event log/,
    );
  });

  it('calls a plan unsafe that ends the hold of all addresses after a restore', async () => {
    const annotated = (annotations: object) => ({
      ...range('dmz', DMZ),
      metadata: { name: 'dmz', annotations },
    });
    world.patch(`${RANGES}/dmz`, annotated({ 'sluice.dev/record': 'complete another-uid' }));
    await world.advance(5_000);
    const [, since] = /end-all-held=(\S+Z)/.exec((await explain('range/dmz')).text) ?? [];
    const { code, reasons } = await planApplying(annotated({ 'sluice.dev/end-all-held': since }));
    assert.deepEqual([code, reasons[0]], [2, 'problem HoldEnds']);
  });

  it('gives no all-clear while an EgressIP outlives its claim', async () => {
    world.cluster.fault = ({ method }) =>
      method === 'DELETE' ? failure(403, 'a webhook says no') : undefined;
    await release('blog');
    await world.advance(60_000);
    const { status } = await askAll(log(), world.events, world.nowMs, 'claim.blog.web', 'worker-1');
    for (const { code, text } of [
      status,
      await explain('claim/blog/web'),
      await explain('claim.blog.web'),
    ]) {
      assert.match(text.replace(/\s+/g, ' '), /outlives claim blog\/web.*a webhook says no/);
      assert.equal(code, 1);
    }
    assert.deepEqual((await planApplying(claim('new'))).reasons, ['warning OutlivesClaim']);
  });

  it('rehearses from a dump without taking an address from its claim', async () => {
    const kinds = {
      Node: NODES,
      Namespace: NAMESPACES,
      EgressIP: EGRESSIPS,
      EgressIPRange: RANGES,
      EgressIPClaim: CLAIMS,
    };
    const items = Object.entries(kinds).flatMap(([kind, collection]) =>
      world.cluster.list(collection).map((one) => ({ ...one, kind })),
    );
    const claims = {
      'blog/web': { addresses: ['203.0.113.101'] },
      'old/web': { addresses: ['203.0.113.102'] },
    };
    const documents = [
      { settings: { start: new Date(world.nowMs).toISOString() } },
      { kind: 'List', items },
      {
        step: 'it returns',
        apply: claim('old'),
        advance: '2s',
        expect: { egressipclaims: claims, egressipranges: { dmz: { held: 0 } } },
      },
      { step: 'a wrong expectation fails', expect: { egressipranges: { dmz: { held: 1 } } } },
    ];
    const text = documents.map((one) => JSON.stringify(one)).join('\n---\n');
    assert.deepEqual(await rehearse(text, { print: () => {} }), { passed: 3, failed: 1 });
  });

  it('says so where claims are off', async () => {
    await world.end();
    world = await tenantsWorld();
    for (const { code, text } of [await list('csv'), await explain('range/dmz')])
      assert.deepEqual([code, /claims are off/.test(text)], [1, true]);
    await assert.rejects(planApplying(range('dmz', DMZ)), { exitCode: 69 });
  });
});
