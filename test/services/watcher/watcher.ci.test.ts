/** The watcher keeps the state of the cluster on the log, and writes each fact once. */
import assert from 'node:assert/strict';
import type { Fact } from '../../../core/events/fact.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import { type Choose, every, seeded } from '../../../dev/every.ts';
import {
  CLAIMS,
  claimObject,
  EGRESSIPS,
  egressIPObject,
  gone,
  INFRASTRUCTURES,
  infrastructure,
  listed,
  NODES,
  nodeObject,
  noProbes,
  notServed,
  put,
  usualProbes,
  Watched,
} from './bench.ts';

const T0 = Date.UTC(2026, 0, 5, 10);

/** A kind with one object: the object in version `v`, and the fact about it. */
interface Sort {
  readonly collection: string;
  readonly topic: string;
  readonly name: string;
  object(uid: string, v: number): KubeObject;
  fact(uid: string, v: number): Fact;
}

const sorts: readonly Sort[] = [
  {
    collection: NODES,
    topic: 'node/a',
    name: 'a',
    object: (uid, v) => nodeObject('a', uid, v),
    fact: (uid, v) => {
      const annotations = {
        'k8s.ovn.org/node-primary-ifaddr': `{"ipv4":"172.16.0.${v}/16"}`,
        'k8s.ovn.org/node-subnets': `{"default":"10.128.${v}.0/24"}`,
      };
      const node = {
        name: 'a',
        uid,
        labels: { zone: `zone-${v}` },
        ready: true,
        annotations,
        providerID: '',
        internalIPs: [],
        externalIPs: [],
        drainReason: '' as const,
      };
      return { kind: 'NodeObserved', node };
    },
  },
  {
    collection: EGRESSIPS,
    topic: 'egressip/web',
    name: 'web',
    object: (uid, v) => egressIPObject('web', uid, `10.0.0.${v}`),
    fact: (uid, v) => ({
      kind: 'EgressIPObserved',
      egressIP: {
        name: 'web',
        uid,
        createdMs: T0,
        addresses: [`10.0.0.${v}`],
        nodeSelector: { matchLabels: {}, matchExpressions: [] },
        namespaceSelector: { matchLabels: {}, matchExpressions: [] },
        items: [],
        annotations: {},
        conditions: [],
      },
    }),
  },
  {
    collection: CLAIMS,
    topic: 'cloudprivateipconfig/10.0.0.1',
    name: '10.0.0.1',
    object: (uid, v) => claimObject('10.0.0.1', uid, `node-${v}`),
    fact: (uid, v) => ({
      kind: 'CloudPrivateIPConfigObserved',
      config: {
        name: '10.0.0.1',
        uid,
        owner: 'web',
        node: `node-${v}`,
        statusNode: `node-${v}`,
        assigned: 'True',
        message: 'done',
        sinceMs: T0,
        deleting: false,
      },
    }),
  },
];

const steps = ['change', 'replace', 'delete', 'miss', 'list', 'not served', 'restart'] as const;

/** A cluster, and a watch for each kind that delivers events after its list. */
class Small {
  readonly watched = new Watched(noProbes);
  readonly #there = new Map<Sort, { uid: string; v: number }>();
  readonly #following = new Set<Sort>();
  #count = 0;

  step(choose: Choose): void {
    const step = choose.one(steps);
    if (step === 'restart') {
      this.#following.clear();
      this.watched.restart();
    } else this.#happen(step, choose.one(sorts));
    for (const sort of this.#following) this.#check(sort);
  }

  #check(sort: Sort): void {
    const truth = this.#there.get(sort);
    const expected = truth && sort.fact(truth.uid, truth.v);
    const fact = this.watched.facts.get(sort.topic);
    // `specChanges` is about the way there, and no part of the state.
    const state =
      fact?.kind === 'EgressIPObserved' ? { kind: fact.kind, egressIP: fact.egressIP } : fact;
    assert.deepEqual(state, expected, sort.topic);
  }

  #happen(step: (typeof steps)[number], sort: Sort): void {
    const before = this.#there.get(sort);
    this.#count++;
    const now = { uid: before?.uid ?? `uid-${this.#count}`, v: this.#count % 200 };
    switch (step) {
      case 'list':
        return this.list(sort);
      case 'not served':
        return void this.watched.observe(notServed(sort.collection));
      case 'change':
        this.#there.set(sort, now);
        return this.#deliver(sort, put(sort.collection, sort.object(now.uid, now.v)));
      case 'replace': {
        const uid = `uid-${this.#count}`;
        this.#there.set(sort, { uid, v: now.v });
        this.#deliver(sort, put(sort.collection, sort.object(uid, now.v)));
        // The deletion of the old one arrives late.
        return this.#deliver(sort, gone(sort.collection, sort.name, before?.uid ?? 'never'));
      }
      case 'delete':
        this.#there.delete(sort);
        return this.#deliver(sort, gone(sort.collection, sort.name, now.uid));
      case 'miss':
        // It is deleted while no watch is open.
        this.#there.delete(sort);
        return void this.#following.delete(sort);
      default:
        assert.equal(step, 'restart', 'only the watcher restarts');
    }
  }

  #deliver(sort: Sort, event: WatchEvent): void {
    if (this.#following.has(sort)) this.watched.observe(event);
  }

  list(sort: Sort): void {
    const { uid, v } = this.#there.get(sort) ?? {};
    const objects = uid === undefined || v === undefined ? [] : [sort.object(uid, v)];
    this.watched.observe(listed(sort.collection, objects));
    this.#following.add(sort);
  }

  /** After all kinds are listed, the log must have the state of the cluster. */
  conclude(order: readonly Sort[] = sorts): void {
    for (const sort of order) this.list(sort);
    for (const sort of sorts) this.#check(sort);
    this.watched.written = [];
    this.watched.restart();
    for (const sort of order.toReversed()) this.list(sort);
    assert.deepEqual(this.watched.written, [], 'a restart writes nothing');
  }
}

describe('the watcher', function () {
  it('leaves the state of the cluster on the log after every short history', () => {
    const runs = every((choose) => {
      const small = new Small();
      if (choose.one([true, false])) for (const sort of sorts) small.list(sort);
      for (let step = 0; step < 3; step++) small.step(choose);
      small.conclude();
    });
    assert.equal(runs, 2 * (6 * 3 + 1) ** 3);
  });

  it('leaves the state of the cluster on the log after long random histories', () => {
    for (let seed = 1; seed <= 300; seed++) {
      const small = new Small();
      const choose = seeded(seed);
      for (let step = 0; step < 60; step++) small.step(choose);
      small.conclude();
    }
  });

  it('writes the same in whatever order the kinds are listed', () => {
    const lists: readonly WatchEvent[] = [
      ...sorts.map((sort) => listed(sort.collection, [sort.object('u', 7)])),
      listed(INFRASTRUCTURES, [infrastructure({ platform: 'GCP' })]),
    ];
    const outcomes = new Set<string>();
    const runs = every((choose) => {
      const watched = new Watched(usualProbes);
      const left = [...lists];
      while (left.length > 0) {
        const next = choose.one(left);
        left.splice(left.indexOf(next), 1);
        watched.observe(next);
      }
      assert.equal(watched.actions.length, 1);
      answerAll(watched, true);
      outcomes.add(JSON.stringify([...watched.facts]));
      assert.equal(watched.written.at(-1)?.[0], 'sync/cluster');
    });
    assert.deepEqual([runs, outcomes.size], [24, 1]);
  });

  it('reports the progress and the end of a CloudPrivateIPConfig', () => {
    const watched = new Watched(noProbes);
    const bare = {
      metadata: { name: '10.0.0.1', uid: 'u', resourceVersion: '1' },
      spec: { node: 'a' },
    } as KubeObject;
    const metadata = { ...bare.metadata, deletionTimestamp: '2026-01-05T10:00:00Z' };
    watched.observe(listed(CLAIMS, [bare]), put(CLAIMS, bare));
    watched.observe(put(CLAIMS, claimObject('10.0.0.1', 'u', 'a')));
    watched.observe(put(CLAIMS, { ...claimObject('10.0.0.1', 'u', 'a'), metadata } as KubeObject));
    watched.observe(gone(CLAIMS, '10.0.0.1', 'u'));
    const topic = 'cloudprivateipconfig/10.0.0.1';
    assert.deepEqual(
      watched.sentences.filter((sentence) => sentence.startsWith(topic)),
      [
        `${topic} appeared: without an owner on a, waiting for the cloud`,
        `${topic} is now for web, assigned on a`,
        `${topic} is now without an owner, is being released`,
        `${topic} is gone`,
      ],
    );
  });
});

/** Answers every probe so far. */
function answerAll(watched: Watched, answered: boolean): void {
  for (const action of watched.actions.splice(0)) {
    if (action.kind !== 'Probe') continue;
    const { probeId, request } = action;
    const { node, path } = request;
    const result = answered ? 'answered' : 'silent';
    watched.observe({ kind: 'Probed', node, path, probeId, result, because: 'it was asked' });
  }
}

describe('the platform', () => {
  const both = [listed(NODES, []), listed(EGRESSIPS, [])];
  const clouds = ['AWS', 'Azure', 'GCP', 'OpenStack'];
  const synced = (watched: Watched): unknown => {
    const fact = watched.log.get('sync/cluster');
    return fact?.kind === 'Synced' ? fact.kinds : undefined;
  };
  const platform = (watched: Watched): unknown => {
    const fact = watched.log.get('platform/cluster');
    return fact?.kind === 'PlatformObserved' ? fact.platform : undefined;
  };

  for (const cloud of clouds) {
    it(`${cloud} requires a list of CloudPrivateIPConfigs`, () => {
      const watched = new Watched(noProbes).observe(...both);
      assert.equal(watched.notReadyReason, 'the platform of the cluster');
      const status = { platformStatus: { type: cloud }, platform: 'ignored' };
      watched.observe(listed(INFRASTRUCTURES, [infrastructure(status)]));
      assert.deepEqual([platform(watched), synced(watched)], [cloud, undefined]);
      watched.observe(notServed(CLAIMS));
      assert.deepEqual(
        [synced(watched), watched.notReadyReason],
        [undefined, 'the list of cloudprivateipconfigs'],
      );
      watched.observe(listed(CLAIMS, []));
      assert.deepEqual(synced(watched), ['nodes', 'egressips', 'cloudprivateipconfigs']);
      assert.equal(watched.notReadyReason, '');
    });
  }

  for (const other of ['aws', 'None', 'BareMetal', 'VSphere', 'External', '']) {
    it(`"${other}" counts as bare metal`, () => {
      const watched = new Watched(noProbes).observe(...both);
      watched.observe(listed(INFRASTRUCTURES, [infrastructure({ platform: other })]));
      assert.deepEqual(platform(watched), other || 'None');
      assert.deepEqual(synced(watched), ['nodes', 'egressips']);
    });
  }

  it('is reported before everything is synchronized', () => {
    const watched = new Watched(noProbes).observe(...both, notServed(INFRASTRUCTURES));
    assert.deepEqual(
      watched.written.map(([topic]) => topic),
      ['platform/cluster', 'sync/cluster'],
    );
  });

  it('is None until Infrastructures are served', () => {
    const watched = new Watched(noProbes).observe(...both, notServed(INFRASTRUCTURES));
    assert.equal(platform(watched), 'None');
    const status = { platformStatus: { type: 'AWS' } };
    watched.observe(put(INFRASTRUCTURES, infrastructure({ platform: 'GCP' }, 'another')));
    assert.equal(platform(watched), 'None');
    watched.observe(listed(INFRASTRUCTURES, [infrastructure(status)]));
    assert.equal(platform(watched), 'AWS');
    assert.deepEqual(synced(watched), ['nodes', 'egressips'], 'until the claims are complete');
    watched.observe(listed(CLAIMS, []));
    assert.deepEqual(synced(watched), ['nodes', 'egressips', 'cloudprivateipconfigs']);
  });

  it('is kept while a starting API server does not serve Infrastructures yet', () => {
    const watched = new Watched(noProbes).observe(...both);
    watched.observe(listed(INFRASTRUCTURES, [infrastructure({ platform: 'AWS' })]));
    watched.observe(notServed(INFRASTRUCTURES));
    assert.equal(platform(watched), 'AWS');
    watched.restart().observe(notServed(INFRASTRUCTURES));
    assert.equal(platform(watched), 'AWS');
    watched.observe(gone(INFRASTRUCTURES, 'cluster', 'infra'));
    assert.equal(platform(watched), 'None');
  });

  it('can be set in the settings', () => {
    const watched = new Watched({ ...noProbes, platform: 'OpenStack' }).observe(...both);
    assert.deepEqual([platform(watched), synced(watched)], ['OpenStack', undefined]);
    watched.observe(listed(CLAIMS, []));
    assert.equal(watched.notReadyReason, '');
  });
});

describe('an object that changes and changes back between two cycles', () => {
  const web = (node: string): KubeObject => {
    const items = [{ egressIP: '10.0.0.1', node }];
    return { ...egressIPObject('web', 'uid-web', '10.0.0.1'), status: { items } };
  };
  const node = (ready: string): KubeObject => nodeObject('a', 'uid-a', 1, ready);
  /** The kinds of the facts that follow when the watch delivers these events together. */
  function reported(...events: readonly WatchEvent[]): string[] {
    const watched = new Watched({ ...noProbes, platform: 'None' });
    watched.observe(listed(NODES, [node('True')]), listed(EGRESSIPS, [web('a')]));
    watched.written = [];
    watched.mayRepeat = true;
    watched.observe(...events).observe();
    return watched.written.map(([, { kind }]) => kind);
  }

  it('is reported again if it is an EgressIP: the publisher may have written it', () => {
    const events = [put(EGRESSIPS, web('b')), put(EGRESSIPS, web('a'))];
    assert.deepEqual(reported(...events), ['EgressIPObserved']);
    assert.deepEqual(reported(put(EGRESSIPS, web('a')), put(EGRESSIPS, web('a'))), []);
  });

  it('is not reported again if it is a Node: Sluice does not write Nodes', () => {
    assert.deepEqual(reported(put(NODES, node('False')), put(NODES, node('True'))), []);
  });
});
