/** The rules of ranges and claims. */
import assert from 'node:assert/strict';
import { MOST_HOLDS } from '../../../core/events/claims.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { addressesOfRange } from '../../../services/assigner/claims/report.ts';
import { Claims } from '../../../services/assigner/claims/state.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { egressIP, node, seen, where } from '../../facts.ts';
import { withCapacity } from './capacity.ts';
import { ClaimBench, HOUR } from './claims-bench.ts';

const THREE = [['10.0.0.100-10.0.0.102']];
const [WEB, BANK] = ['shop:web', 'bank:web'];
const withWeb = (): ClaimBench => new ClaimBench().range(THREE).claim(WEB);

describe('a claim', () => {
  it('gets the lowest address that nobody has, and a restart writes nothing', () => {
    const site = new ClaimBench()
      .handMade('old', '10.0.0.3')
      .range([['10.0.0.0/29']])
      .claim(WEB);
    assert.equal(site.state(WEB), 'Assigned 10.0.0.4');
    assert.equal(site.counts(), 'Available 5 0 3');
    for (const first of ['watcher', 'assigner'] as const)
      assert.deepEqual(site.bench.replayFrom(first), []);
    assert.deepEqual(
      addressesOfRange(site.bench.state, 'dmz')?.map(({ address, owner }) => `${address} ${owner}`),
      [
        '10.0.0.0 network',
        '10.0.0.1 node/a',
        '10.0.0.2 node/b',
        '10.0.0.3 egressip/old',
        '10.0.0.4 claim/shop/web',
        '10.0.0.5-10.0.0.7 ',
      ],
    );
  });

  it('gets none beside an EgressIP that selects its namespace by a key alone', () => {
    const requirement = { key: 'kubernetes.io/metadata.name', operator: 'Exists', values: [] };
    const namespaceSelector = { matchLabels: {}, matchExpressions: [requirement] };
    const site = new ClaimBench().see(egressIP('all', ['10.0.0.3'], { namespaceSelector }));
    assert.deepEqual([...site.range(THREE).claim(WEB).egressIPs.keys()], ['all']);
    site.drop('EgressIP', 'all');
    assert.equal(site.state(WEB), 'Assigned 10.0.0.100');
  });

  it('gets one address of each group, also of a /64', () => {
    const nodes = [1, 2].map((at) => node(`n${at}`, at, { hosts: [`fd00::${at}/64`] }));
    const site = new ClaimBench(nodes).range([...THREE, ['fd00::/64']]).claim(WEB);
    assert.equal(site.state(WEB), 'Assigned 10.0.0.100 fd00::3');
    assert.equal(site.counts(), 'Available 5 0 1000000000000000');
  });

  it('waits until everything is listed, and the oldest comes first', () => {
    const site = new ClaimBench()
      .see({ kind: 'ClaimListObserved', listed: false })
      .range([['10.0.0.100']]);
    site.claim(WEB, { createdMs: 2 }).claim(BANK, { createdMs: 1 });
    assert.equal(site.egressIPs.size, 0);
    site.see({ kind: 'ClaimListObserved', listed: true });
    assert.deepEqual(
      [site.state(BANK), site.state(WEB), site.counts()],
      ['Assigned 10.0.0.100', 'RangeFull', 'Full 1 0 0'],
    );
    assert.equal(site.range(THREE).state(WEB), 'Assigned 10.0.0.101');
  });

  it('keeps its address when its range shrinks or goes, and when its EgressIP is deleted', () => {
    const site = withWeb().range([['10.0.0.102']]);
    assert.equal(site.state(WEB), 'Assigned OutsideRange 10.0.0.100');
    site.drop('Range', 'dmz').drop('EgressIP', 'claim.shop.web');
    assert.equal(site.state(WEB), 'Assigned RangeNotFound 10.0.0.100');
    assert.deepEqual(site.egressIPs.get('claim.shop.web')?.addresses, ['10.0.0.100']);
  });

  it('gets no EgressIP until nodes can host all its addresses', () => {
    const site = new ClaimBench([node('a', 1)]).range([['10.0.0.100'], ['10.0.0.200']]).claim(WEB);
    assert.deepEqual([site.state(WEB), site.egressIPs.size], ['NoNode', 0]);
    assert.equal(site.see(seen(node('b', 2))).state(WEB), 'Assigned 10.0.0.100 10.0.0.200');
  });

  it('skips what a cloud reserves, and counts the room that others are about to take', () => {
    const site = new ClaimBench([withCapacity(node('a', 9), { ipv4: 1 })], 'AWS').range([
      ['10.0.0.0/28'],
    ]);
    site.see(site.claimFact(WEB), site.claimFact(BANK));
    assert.deepEqual(
      [...site.egressIPs.values()].map((one) => one.addresses),
      [['10.0.0.4']],
    );
    assert.equal(site.state(BANK), 'NoNode');
  });

  it('is refused beside an EgressIP for the same pods, without its name', () => {
    const site = new ClaimBench().range(THREE).handMade('secret', '10.0.0.50', 'shop').claim(WEB);
    assert.equal(site.state(WEB), 'SelectsSamePods');
    assert.doesNotMatch(JSON.stringify(site.claims.get(WEB)), /secret/);
    assert.equal(site.drop('EgressIP', 'secret').state(WEB), 'Assigned 10.0.0.100');
  });

  it('cannot widen its pods to those of another claim', () => {
    const site = new ClaimBench().range(THREE, { maxPerNamespace: 3 });
    const pods = (app: string) => ({ podSelector: where({ app }) });
    site.see(
      site.claimFact(WEB, pods('web')),
      site.claimFact('shop:db', pods('db')),
      site.claimFact('shop:x', pods('db')),
    );
    assert.equal(site.state('shop:x'), 'SelectsSamePods');
    assert.equal(
      site.claim(WEB, { podSelector: undefined }).state(WEB),
      'SelectsSamePods 10.0.0.100',
    );
    assert.deepEqual(site.egressIPs.get('claim.shop.web')?.podSelector, where({ app: 'web' }));
    assert.equal(site.state('shop:db'), 'Assigned 10.0.0.101');
  });

  it('says why it is refused', () => {
    const site = withWeb().range([['10.0.0.110']], {
      name: 'vip',
      namespaceSelector: where({ vip: 'yes' }),
    });
    const invalid = {
      matchLabels: {},
      matchExpressions: [{ key: 'a', operator: 'In', values: [] }],
    };
    for (const [key, more, reason] of [
      ['a:x', { range: 'none' }, 'RangeNotFound'],
      ['b:x', { range: 'vip' }, 'NotAllowed'],
      ['shop:x', {}, 'TooManyClaims'],
      ['c:x', { podSelector: invalid }, 'InvalidSelector'],
      ['d:x', { addresses: ['10.0.0.110'] }, 'InvalidAddresses'],
      ['e:x', { addresses: ['10.0.0.100'] }, 'AddressUnavailable'],
      ['f:x', { addresses: ['10.0.0.102'] }, 'Assigned 10.0.0.102'],
    ] as const)
      assert.equal(site.claim(key, more).state(key), reason);
  });

  it('has the control characters of its selector escaped in the condition', () => {
    const site = new ClaimBench().range(THREE);
    site.claim(WEB, { podSelector: where({ '\u001b[31m\u202e\u009b': 'a\nb' }) });
    const [ready] = site.claims.get(WEB)?.status?.conditions ?? [];
    assert.equal(ready?.reason, 'InvalidSelector');
    assert.match(ready.message, /\\u001b\[31m\\u202e\\u009b/);
    assert.doesNotMatch(ready.message, /\p{C}/u);
  });
});

describe('a released address', () => {
  it('is recorded before its EgressIP goes, and held from then on', () => {
    const site = withWeb();
    site.isRangeStuck = true;
    assert.equal(site.drop('Claim', WEB).pass(HOUR).egressIPs.size, 1);
    site.isRangeStuck = false;
    site.range([['10.0.0.100']]).pass(HOUR / 2);
    assert.deepEqual([site.egressIPs.size, site.counts()], [0, 'Full 0 1 0']);
  });

  it('keeps its hold when the assigner restarts before the EgressIP is gone', () => {
    const site = withWeb();
    const decisions = site.bench.observe([{ kind: 'ClaimDeleted', name: WEB, uid: '' }]);
    const decided = decisions.find((one) => one.kind === 'RangeDecided');
    assert.equal(decided?.status.holds.length, 1);
    assert.deepEqual(site.bench.replay(), []);
  });

  for (const restarts of [false, true])
    it(`is held anew after the shortest use${restarts ? ', also through a restart' : ''}`, () => {
      const site = withWeb().drop('Claim', WEB).pass(40_000);
      site.seeAtOnce(site.claimFact(WEB));
      assert.equal(site.state(WEB), 'Assigned 10.0.0.100');
      site.seeAtOnce({ kind: 'ClaimDeleted', name: WEB, uid: '' });
      if (restarts) site.restart();
      site.claim(BANK, { addresses: ['10.0.0.100'] });
      assert.equal(site.pass(HOUR - 10_000).state(BANK), 'AddressUnavailable');
      assert.equal(site.pass(20_000).state(BANK), 'Assigned 10.0.0.100');
    });

  for (const hours of [0.5, 2])
    it(`is held from the end of a hand-over in an outage of ${hours} hours`, () => {
      const site = withWeb();
      site.delayed = [];
      site.range(THREE, { handOver: [{ address: '10.0.0.102', claim: WEB }] });
      assert.deepEqual(site.egressIPs.get('claim.shop.web')?.addresses, ['10.0.0.100']);
      assert.deepEqual(site.bench.replay(), []);
      site.restartAfter(hours * HOUR).claim(BANK, { addresses: ['10.0.0.100'] });
      assert.equal(site.state(WEB), 'Assigned 10.0.0.102');
      assert.deepEqual(site.bench.replay(), []);
      assert.equal(site.pass(HOUR - 10_000).state(BANK), 'AddressUnavailable');
      assert.equal(site.pass(20_000).state(BANK), 'Assigned 10.0.0.100');
    });

  it('is held from the end of a hand-over that is written late', () => {
    const site = withWeb();
    const writes: Fact[] = [];
    site.delayed = writes;
    site.range(THREE, { handOver: [{ address: '10.0.0.102', claim: WEB }] }).pass(30_000);
    site.delayed = undefined;
    assert.equal(site.see(...writes).state(WEB), 'Assigned 10.0.0.102');
    site.claim(BANK, { addresses: ['10.0.0.100'] });
    assert.equal(site.pass(HOUR - 15_000).state(BANK), 'AddressUnavailable');
    assert.equal(site.pass(20_000).state(BANK), 'Assigned 10.0.0.100');
  });

  it('asks a replay to judge its release at the same time, even without a decision', () => {
    const site = withWeb();
    site.delayed = [];
    const { state, log } = site.drop('Claim', WEB).bench;
    const service = assigner({ excluded: undefined });
    service.apply(state, log.add('watcher', { kind: 'ClaimDeleted', name: WEB, uid: '' }));
    const { events, more, dependsOnTime } = service.decide(state);
    assert.deepEqual([events, more, dependsOnTime], [[], false, true]);
  });

  it('does not count as recorded by a hold of all addresses that began earlier', () => {
    const site = withWeb().range(THREE, { record: 'complete uid-of-the-backup' }).pass(30_000);
    assert.equal(site.counts(), 'AllHeld 1 2 0');
    site.isRangeStuck = true;
    assert.equal(site.drop('Claim', WEB).egressIPs.size, 1);
  });

  it('returns to the same claim in the same namespace, and to others after its hold', () => {
    const site = withWeb().drop('Claim', WEB);
    assert.deepEqual([site.egressIPs.size, site.counts()], [0, 'Available 0 1 2']);
    assert.equal(site.claim(BANK).claim(WEB).state(WEB), 'Assigned 10.0.0.100');
    site.drop('Claim', WEB).claim(WEB, { namespaceUid: 'another' }).claim('c:x');
    assert.deepEqual(
      [site.state(WEB), site.state('c:x')],
      ['Assigned EarlierNamespace 10.0.0.102', 'RangeFull'],
    );
    assert.equal(site.pass(HOUR).state('c:x'), 'Assigned 10.0.0.100');
  });

  it('is held after an EgressIP of others, until an administrator ends that', () => {
    const site = new ClaimBench().range(THREE).handMade('old', '10.0.0.100', 'shop');
    site.claim(WEB, { addresses: ['10.0.0.100'] }).drop('EgressIP', 'old');
    assert.deepEqual([site.state(WEB), site.counts()], ['AddressUnavailable', 'Available 0 1 2']);
    assert.equal(site.range(THREE, { endHolds: ['10.0.0.100'] }).state(WEB), 'Assigned 10.0.0.100');
  });

  it('is free at once with holdFor 0s', () => {
    const site = withWeb().range(THREE, { holdForMs: 0 }).drop('Claim', WEB);
    assert.equal(site.claim(BANK).state(BANK), 'Assigned 10.0.0.100');
  });

  it('counts for its namespace, so a loop takes two addresses', () => {
    const site = new ClaimBench().range([['10.0.0.100-10.0.0.199']]);
    for (let at = 0; at < 20; at++) {
      site.claim(`shop:c${at}`).drop('Claim', `shop:c${at}`);
      site.claim('shop:c0', { addresses: [`10.0.0.${150 + at}`] }).drop('Claim', 'shop:c0');
    }
    assert.equal(site.counts(), 'Available 0 2 98');
  });

  it('holds all free addresses when the holds do not fit into the status', () => {
    const site = new ClaimBench([node('a', 1, { hosts: ['10.1.0.1/16'] })]).range([
      ['10.1.16.0/20'],
    ]);
    const keys = Array.from({ length: MOST_HOLDS + 1 }, (_, at) => `n${at}:web`);
    site.see(...keys.map((key) => site.claimFact(key)));
    site.isRangeStuck = true;
    site.see(...keys.map((name) => ({ kind: 'ClaimDeleted', name, uid: '' }) as const));
    const since = () => site.bench.state.claims.ranges.get('dmz')?.decided?.status.allHeldSinceMs;
    const first = since();
    site.isRangeStuck = false;
    site.range([['10.1.16.0/20']], { generation: 2 }).claim(WEB);
    assert.equal(since(), first, 'a slow write is not overtaken by a new time');
    assert.deepEqual(
      [site.egressIPs.size, site.counts(), site.state(WEB)],
      [0, 'TooManyHolds 0 4096 0', 'RangeFull'],
    );
    assert.equal(site.pass(HOUR).state(WEB), 'Assigned 10.1.16.0');
  });
});

describe('a claim that asks for an address', () => {
  const asks = (last: number) => ({ addresses: [`10.0.0.${last}`] });

  it('gets it before an older claim that takes any, in a rebuild', () => {
    const site = new ClaimBench().claim(BANK).claim(WEB, asks(100)).range(THREE);
    assert.deepEqual(
      [site.state(WEB), site.state(BANK)],
      ['Assigned 10.0.0.100', 'Assigned 10.0.0.101'],
    );
  });

  it('gets it at the end of its hold, or of its EgressIP', () => {
    for (const endHolds of [[], ['10.0.0.100']]) {
      const site = new ClaimBench()
        .range([['10.0.0.100']], { endHolds })
        .handMade('old', '10.0.0.100', 'shop');
      site.claim(BANK).claim(WEB, asks(100)).drop('EgressIP', 'old').pass(HOUR);
      assert.deepEqual([site.state(WEB), site.state(BANK)], ['Assigned 10.0.0.100', 'RangeFull']);
    }
  });

  it('reserves it while it waits, but no more than the limit of its namespace', () => {
    const site = new ClaimBench().range(THREE).handMade('old', '10.0.0.50', 'shop');
    for (const last of [100, 101, 102]) site.claim(`shop:c${last}`, asks(last));
    site.claim(BANK).claim('c:x').claim('d:x');
    assert.deepEqual(
      [BANK, 'c:x', 'd:x'].map((key) => site.state(key)),
      ['Assigned 10.0.0.101', 'Assigned 10.0.0.102', 'RangeFull'],
    );
    for (const last of [102, 101, 100]) site.drop('Claim', `shop:c${last}`);
    assert.equal(site.state('d:x'), 'Assigned 10.0.0.100');
  });

  it('is told if the range lacks it', () => {
    const { status } = new ClaimBench().range(THREE).claim(WEB, asks(200)).claims.get(WEB) ?? {};
    assert.match(status?.conditions[0]?.message ?? '', /^10.0.0.200 is not in range dmz/);
  });
});

describe('a claim that has its addresses', () => {
  it('names a group that it lacks, until it is handed an address of it', () => {
    const groups = [...THREE, ['10.0.0.200']];
    const site = withWeb().range(groups);
    assert.equal(site.state(WEB), 'Assigned MissingGroup 10.0.0.100');
    assert.match(JSON.stringify(site.claims.get(WEB)), /none of group g1; .*handOver/);
    site.range(groups, { handOver: [{ address: '10.0.0.200', claim: WEB }] });
    assert.equal(site.state(WEB), 'Assigned 10.0.0.100 10.0.0.200');
  });

  it('is not Ready while its node has not taken one up', () => {
    const site = withWeb();
    const name = site.egressIPs.get('claim.shop.web')?.items[0]?.node ?? '';
    const mismatches = [{ reason: 'NotTakenUp', address: '10.0.0.100' } as const];
    site.see({ kind: 'MismatchObserved', name, uid: '', mismatches, more: 0 });
    assert.equal(site.state(WEB), 'NotTakenUp 10.0.0.100');
    assert.equal(site.see({ kind: 'MismatchForgotten', name }).state(WEB), 'Assigned 10.0.0.100');
  });

  it('says what to do about a later EgressIP for its pods', () => {
    const site = withWeb().handMade('later', '10.0.0.50', 'shop');
    assert.match(
      JSON.stringify(site.claims.get(WEB)),
      /either address until you delete this claim/,
    );
  });

  it('takes an invalid selector out of its EgressIP', () => {
    const site = withWeb();
    const [known, podSelector] = [site.egressIPs.get('claim.shop.web'), where({ 'a b': 'x' })];
    assert.ok(known);
    site.see(site.claimFact(WEB, { podSelector }), {
      kind: 'EgressIPObserved',
      egressIP: { ...known, podSelector },
    });
    assert.equal(site.state(WEB), 'InvalidSelector 10.0.0.100');
    assert.deepEqual(
      site.egressIPs.get(known.name)?.podSelector,
      where({ 'sluice.dev/no-pod': 'true' }),
    );
  });
});

describe('a range', () => {
  it('is counted less often among many claims, but at once after a change of its spec', () => {
    const among = (size: number): Claims => {
      const claims = Object.assign(new Claims(), { rangesDueMs: Infinity });
      for (let at = 0; at < size; at++)
        claims.entries.set(`t${at}:web`, {
          key: `t${at}:web`,
          addresses: [],
          asked: [],
          nodes: [],
        });
      assert.equal(claims.nextRangesMs(61_000), Infinity);
      claims.recount();
      return claims;
    };
    assert.ok(among(3_999).nextRangesMs(61_000) <= 61_000);
    const many = among(10_000);
    assert.deepEqual(
      [60_000, 60_299, 60_300, 64_999].map((nowMs) => many.nextRangesMs(nowMs)),
      [60_000, 60_299, 65_000, 65_000],
    );
    many.changeLayout();
    many.recount();
    assert.equal(many.nextRangesMs(61_000), 0);
  });

  it('says what is wrong with it, and hurts no other', () => {
    const site = new ClaimBench().range(THREE);
    for (const [name, entry, expected] of [
      ['reversed', '10.0.0.120-10.0.0.110', /^Invalid .*write 10.0.0.110-10.0.0.120/],
      ['shifted', '10.0.0.130/28', /^Invalid .*write 10.0.0.128\/28/],
      ['younger', '10.0.0.102-10.0.0.103', /^Overlaps 10.0.0.102 .* range dmz; remove/],
      ['far', '192.0.2.0/24', /^Unreachable .*192.0.2.0-192.0.2.255; correct/],
    ] as const) {
      const [ready] = site.range([[entry]], { name }).ranges.get(name)?.status?.conditions ?? [];
      assert.match(`${ready?.reason} ${ready?.message}`, expected);
    }
    assert.equal(site.claim(BANK, { range: 'younger' }).state(BANK), 'Assigned 10.0.0.103');
    assert.equal(site.claim('c:x', { range: 'reversed' }).state('c:x'), 'RangeInvalid');
    assert.equal(site.counts(), 'Available 0 0 3');
  });
});
