/** The watcher compares the egress IPs that each node lists with the statuses, in virtual time. */
import assert from 'node:assert/strict';
import { BRIDGE_EGRESS_IPS, SECONDARY_EGRESS_IPS } from '../../../core/annotations.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Input } from '../../../services/watcher/actions.ts';
import { watcher } from '../../../services/watcher/service.ts';
import { noProbes } from './bench.ts';

const [WEB, SIDE] = ['10.1.200.1', '172.20.0.9'];

interface Lists {
  readonly bridge?: readonly string[] | string;
  readonly secondary?: readonly string[];
}

function node(name: string, { bridge, secondary }: Lists, ready = true): KubeObject {
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': '{"ipv4":"10.1.0.1/16","ipv6":"fd00::1/64"}',
    'k8s.ovn.org/host-cidrs': '["10.1.0.1/16","fd00::1/64","172.20.0.1/24"]',
    ...(bridge && { [BRIDGE_EGRESS_IPS]: Array.isArray(bridge) ? JSON.stringify(bridge) : bridge }),
    ...(secondary && { [SECONDARY_EGRESS_IPS]: JSON.stringify(secondary) }),
  };
  const status = { conditions: [{ type: 'Ready', status: ready ? 'True' : 'Unknown' }] };
  return { metadata: { name, uid: name, resourceVersion: '1', annotations }, status } as KubeObject;
}

function egressIP(name: string, address: string, on: string, mark = '50000'): KubeObject {
  const annotations = { 'k8s.ovn.org/egressip-mark': mark };
  const metadata = { name, uid: name, resourceVersion: '1', annotations };
  const status = { items: [{ egressIP: address, node: on }] };
  return { metadata, spec: { egressIPs: [address] }, status } as KubeObject;
}

class Site {
  readonly log: Fact[] = [];
  readonly #service = watcher({ ...noProbes, platform: 'None' });
  #state = this.#service.initialState();
  #nowMs = 1_000_000;
  #wakeAtMs = 0;

  /** Also a restart: it replays the log, and lists the cluster. */
  start(nodes: readonly KubeObject[], egressIPs: readonly KubeObject[]): this {
    this.#state = this.#service.initialState();
    const basis = { stream: 'watcher', atMs: 0, causes: [], summary: '' } as const;
    for (const [sequence, event] of this.log.entries())
      this.#service.apply(this.#state, { ...basis, sequence, event });
    this.input({ kind: 'Replaced', collection: NODES, objects: nodes });
    this.input({ kind: 'Replaced', collection: EGRESSIPS, objects: egressIPs });
    return this;
  }

  put(object: KubeObject): void {
    this.input({ kind: 'Upserted', collection: 'spec' in object ? EGRESSIPS : NODES, object });
  }

  input(input: Input): void {
    this.#service.observe(this.#state, input);
    this.#cycle();
  }

  /** What it reports about lists in this time. */
  pass(ms: number): readonly string[] {
    const [from, endMs] = [this.log.length, this.#nowMs + ms];
    while (this.#wakeAtMs <= endMs) {
      this.#nowMs = this.#wakeAtMs;
      this.#cycle();
    }
    this.#nowMs = endMs;
    return this.log.slice(from).flatMap((fact) => {
      if (fact.kind === 'MismatchForgotten') return `${fact.name} agrees`;
      if (fact.kind !== 'MismatchObserved') return [];
      return `${fact.name} ${fact.mismatches.map((one) => `${one.reason} ${one.address}`).join()}`;
    });
  }

  metric(reason: string): number | undefined {
    const all = [...(this.#service.metrics?.(this.#state) ?? [])];
    return all.find(({ labels }) => labels?.['reason'] === reason)?.value;
  }

  #cycle(): void {
    this.#service.advanceTime(this.#state, this.#nowMs);
    for (let more = true; more;) {
      const output = this.#service.decide(this.#state);
      this.log.push(...output.events.map(({ event }) => event as Fact));
      [more, this.#wakeAtMs] = [output.more, output.wakeAtMs];
    }
  }
}

describe("a node's own list of egress IPs", () => {
  const pair = [node('a', { bridge: [WEB] }), node('b', { bridge: [] })];

  it('causes a warning 30 s after a move that neither node follows, until each does', () => {
    const site = new Site().start(pair, [egressIP('web', WEB, 'a')]);
    assert.deepEqual(site.pass(60_000), []);
    site.put(egressIP('web', WEB, 'b'));
    assert.deepEqual(site.pass(29_999), []);
    assert.deepEqual(site.pass(1_001), [`a StillHeld ${WEB}`, `b NotTakenUp ${WEB}`]);
    assert.deepEqual([site.metric('StillHeld'), site.metric('NotTakenUp')], [1, 1]);
    site.put(node('b', { bridge: [WEB] }));
    assert.deepEqual(site.pass(10_000), ['b agrees']);
    site.put(node('a', { bridge: [] }));
    assert.deepEqual(site.pass(1_000), ['a agrees']);
    assert.deepEqual([site.metric('StillHeld'), site.metric('NotTakenUp')], [0, 0]);
  });

  it('says nothing where it is missing or invalid, or would not have the address', () => {
    const nodes = [
      node('none', {}),
      node('other', { secondary: [] }),
      node('broken', { bridge: '["10.1.9.9",7]' }),
      node('text', { bridge: 'null' }),
      node('unmarked', { bridge: [] }),
      node('six', { bridge: ['FD00:0::9'] }),
    ];
    const egressIPs = nodes.map(({ metadata: { name } }, index) => {
      const address = name === 'six' ? 'fd00::0:9' : `10.1.200.${index}`;
      return egressIP(name, address, name, name === 'unmarked' ? '' : '50001');
    });
    assert.deepEqual(new Site().start(nodes, egressIPs).pass(120_000), []);
  });

  it('does not count while the node is dead, and gets 30 s when it is back', () => {
    const site = new Site().start([pair[0]!], [egressIP('web', WEB, 'a')]);
    site.pass(5_000);
    site.put(node('a', { bridge: [WEB] }, false));
    site.put(egressIP('web', WEB, 'b'));
    assert.deepEqual(site.pass(600_000), []);
    site.put(pair[0]!);
    assert.deepEqual([site.pass(29_000), site.pass(20_000)], [[], [`a StillHeld ${WEB}`]]);
    site.input({ kind: 'Deleted', collection: NODES, name: 'a', uid: 'a' });
    assert.deepEqual(site.pass(2_000), ['a agrees']);
  });

  it('is only doubted if it differed before Sluice came, also after an outage or a restart', () => {
    const web = [egressIP('web', WEB, 'b')];
    const site = new Site().start(pair, web);
    assert.deepEqual(site.pass(60_000), [`a StaleEntry ${WEB}`, `b MissingEntry ${WEB}`]);
    assert.deepEqual([site.metric('StillHeld'), site.metric('NotTakenUp')], [0, 0]);
    assert.deepEqual(site.start(pair, web).pass(60_000), []);
    site.put(node('a', { bridge: [WEB] }, false));
    site.pass(60_000);
    site.put(pair[0]!);
    assert.deepEqual(site.pass(60_000), [`a StaleEntry ${WEB}`]);
  });

  it('is not doubted on a secondary network, where no release has a known fault', () => {
    const site = new Site().start([node('a', { secondary: [SIDE] })], []);
    assert.deepEqual(site.pass(60_000), [`a StillHeld ${SIDE}`]);
  });

  it('shows an address whose EgressIP is gone', () => {
    const site = new Site().start(pair, [egressIP('web', WEB, 'a')]);
    site.pass(5_000);
    site.input({ kind: 'Deleted', collection: EGRESSIPS, name: 'web', uid: 'web' });
    assert.deepEqual(site.pass(31_000), [`a StillHeld ${WEB}`]);
  });

  it('lacks an address on a secondary network without a fault, unless it was in use', () => {
    const nodes = [node('a', { secondary: [] }), node('b', { secondary: [] })];
    const site = new Site().start(nodes, [egressIP('side', SIDE, 'a')]);
    assert.deepEqual(site.pass(60_000), [`a NotInUse ${SIDE}`]);
    site.put(node('a', { secondary: [SIDE] }));
    assert.deepEqual(site.pass(60_000), ['a agrees']);
    site.put(nodes[0]!);
    site.put(egressIP('side', SIDE, 'b'));
    assert.deepEqual(site.pass(60_000), [`b NotTakenUp ${SIDE}`]);
  });

  describe('on a secondary network', () => {
    const idle = (name: string) => node(name, { secondary: [] });
    const dead = node('a', { secondary: [SIDE] }, false);

    /** A pod runs, and node a has its address. */
    function inUse(): Site {
      const nodes = [node('a', { secondary: [SIDE] }), idle('b'), idle('c')];
      const site = new Site().start(nodes, [egressIP('side', SIDE, 'a')]);
      site.pass(600_000);
      return site;
    }

    it('raises the alarm if an address that was in use fails over, and is not taken up', () => {
      const site = inUse();
      site.put(dead);
      site.pass(12_000);
      site.put(egressIP('side', SIDE, 'b'));
      assert.deepEqual(site.pass(60_000), [`b NotTakenUp ${SIDE}`]);
    });

    for (const isDeleted of [false, true])
      it(`raises none long after the last user ${isDeleted ? 'was deleted' : 'died'}`, () => {
        const site = inUse();
        site.put(dead);
        if (isDeleted) site.input({ kind: 'Deleted', collection: NODES, name: 'a', uid: 'a' });
        site.pass(60_000);
        site.put(egressIP('side', SIDE, 'b'));
        assert.deepEqual(site.pass(60_000), [`b NotInUse ${SIDE}`]);
      });

    it('raises none if the last pod ends just after the new node has listed the address', () => {
      const site = inUse();
      site.put(egressIP('side', SIDE, 'b'));
      site.put(idle('a'));
      site.put(node('b', { secondary: [SIDE] }));
      site.put(idle('b'));
      assert.deepEqual(site.pass(60_000), [`b NotInUse ${SIDE}`]);
    });

    it('ends the alarm with the drain that it advises, if the pod ended during the move', () => {
      const site = inUse();
      site.put(dead);
      site.put(egressIP('side', SIDE, 'b'));
      site.pass(60_000);
      site.put(egressIP('side', SIDE, 'c'));
      assert.deepEqual(site.pass(60_000), ['b agrees', `c NotInUse ${SIDE}`]);
    });
  });

  it('is reported once across restarts, and corrected if it changed meanwhile', () => {
    const web = [egressIP('web', WEB, 'b')];
    const site = new Site().start(pair, [egressIP('web', WEB, 'a')]);
    site.pass(5_000);
    site.put(web[0]!);
    assert.equal(site.pass(60_000).length, 2);
    assert.deepEqual(site.start(pair, web).pass(120_000), []);
    assert.equal(site.metric('StillHeld'), 1);
    const later = site.start([node('b', { bridge: [WEB] })], web).pass(2_000);
    assert.deepEqual(later.toSorted(), ['a agrees', 'b agrees']);
  });

  describe('in a move of 1,200 addresses', () => {
    const addresses = Array.from({ length: 1_200 }, (_, at) => `10.1.${at >> 7}.${(at % 128) + 2}`);
    const placed = (on: string) => addresses.map((one, at) => egressIP(`e${at}`, one, on));
    const before = [node('a', { bridge: addresses }), node('b', { bridge: [] })];

    it('writes nothing if the nodes follow', () => {
      const site = new Site().start(before, placed('a'));
      const from = site.log.length;
      for (const [at, moved] of placed('b').entries()) {
        site.put(moved);
        site.pass(50);
        site.put(node('a', { bridge: addresses.slice(at + 1) }));
        site.put(node('b', { bridge: addresses.slice(0, at + 1) }));
      }
      site.pass(60_000);
      const kinds = new Set(site.log.slice(from).map(({ kind }) => kind));
      assert.deepEqual([...kinds], ['EgressIPObserved']);
    });

    it('writes one fact for each node in 10 s if they do not, and none after a restart', () => {
      const site = new Site().start(before, placed('a'));
      site.pass(5_000);
      const during = placed('b').flatMap((moved) => (site.put(moved), site.pass(50)));
      const facts = during.length + site.pass(60_000).length;
      assert.ok(facts <= 2 * (60 / 10 + 2), `${facts} facts`);
      assert.deepEqual([site.metric('StillHeld'), site.metric('NotTakenUp')], [1_200, 1_200]);
      assert.deepEqual(site.start(before, placed('b')).pass(120_000), []);
    });
  });
});
