/** Events that a stolen login could write are ignored, or at least stop no service. */
import assert from 'node:assert/strict';
import { sources, whyIgnored } from '../../../core/events/accept.ts';
import {
  type Event,
  type ServiceName,
  serviceNames,
  type TooLarge,
} from '../../../core/events/event.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import type { Service } from '../../../core/service.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { awsSync } from '../../../services/aws-sync/service.ts';
import { bgp } from '../../../services/bgp/service.ts';
import { publisher } from '../../../services/publisher/service.ts';
import { BgpObjectTarget } from '../../../services/publisher/targets/bgp-object/target.ts';
import { absentFrom } from '../../../services/publisher/targets/egressip/items.ts';
import { egressIPRequests } from '../../../services/publisher/targets/egressip/requests.ts';
import { watcher } from '../../../services/watcher/service.ts';
import { oneOfEach, type Values } from '../../adapters/protobuf-samples.ts';
import { seeded } from '../../../dev/every.ts';
import { usualProbes } from '../watcher/bench.ts';
import { seeds } from '../../seeds.ts';

const SEEDS = seeds(60);
const NOW_MS = Date.UTC(2026, 0, 5, 10);

const texts = [
  ...['web', 'web', 'web', 'worker-1', 'cluster', 'cluster', 'prod', '203.0.113.7', 'fd00::7'],
  ...['', '..', '../../api/v1/secrets/x', 'a/b?c=d', 'é'.repeat(200), '{', '{"a":', 'null', '[]'],
  ...['Secret', 'Network', 'FRRConfiguration', 'ClusterUserDefinedNetwork', 'RouteAdvertisements'],
  ...['present', 'absent', 'cudnbgpconfig', 'cudnbgprouting', 'grpc', 'off', 'True', 'Ready'],
  ...['__proto__', 'constructor', 'cudnbgpconfig/cluster', 'cudnbgprouting/*', 'AWS', 'create'],
  ...['{"a":1}', '{"ovnKubernetesConfig":{}}', '10.0.0.0/8', '0.0.0.0/0', '999.1.1.1'],
];
/** Without these nearly everything would be refused. */
const valid = {
  object: ['Network', 'FRRConfiguration', 'ClusterUserDefinedNetwork', 'RouteAdvertisements'],
  resource: ['cudnbgpconfig', 'cudnbgprouting'],
  desired: ['present', 'absent', 'unmanaged'],
  probing: ['off', 'grpc'],
};
const served = ['networks', 'frrconfigurations', 'clusteruserdefinednetworks', 'cudnbgpconfigs'];

const wholes = [0, 1, 2, 50_000, NOW_MS, NOW_MS + 1_000, 9e15, -9e15, 2 ** 53 - 1, -1];

function hostile(seed: number): Values {
  const { one, next } = seeded(seed);
  const text = (): string => (next() < 0.6 ? one(['cluster', 'cluster', 'web']) : one(texts));
  const list = <T>(make: () => T): T[] => Array.from({ length: Math.floor(next() * 3) }, make);
  const labels = () => Object.fromEntries(list(() => [text(), text()])) as Record<string, string>;
  return { text, list, later: list, labels, whole: () => one(wholes), flag: () => next() < 0.5 };
}

const services: readonly (() => Service<unknown, never, object>)[] = [
  () => watcher(usualProbes),
  () => assigner({ excluded: undefined }),
  () => bgp(),
  () => awsSync(),
  () => publisher(),
].map((make) => make as unknown as () => Service<unknown, never, object>);

interface Given {
  readonly stream: ServiceName;
  readonly event: Event;
}

/** What each source could write with its own login, as far as it is accepted. */
function* accepted(seed: number): Generator<Given> {
  const values = hostile(seed);
  const { one } = seeded(seed);
  for (const plural of [...served, 'cudnbgproutings', 'routeadvertisements'])
    yield { stream: 'watcher', event: { kind: 'KindObserved', plural, served: true } };
  for (let round = 0; round < 3; round++)
    for (const made of Object.values(oneOfEach(values)))
      for (const stream of serviceNames) {
        const event = { ...made } as Event & Record<string, unknown>;
        for (const [key, all] of Object.entries(valid)) if (key in event) event[key] = one(all);
        const stored = { stream, event, atMs: NOW_MS, causes: [], summary: '' };
        if (whyIgnored(stored) === '') yield { stream, event };
      }
}

/** Feeds a service, and returns the paths of the requests that it would make. */
function live(make: () => Service<unknown, never, object>, seed: number): readonly string[] {
  const service = make();
  const state = service.initialState();
  const paths: string[] = [];
  if (service.name === 'publisher')
    service.observe(state, { kind: 'CrdRead', statusSubresource: false, atMs: NOW_MS } as never);
  let sequence = 0;
  for (const { stream, event } of accepted(seed)) {
    if (!service.subscribes.includes(stream)) continue;
    const summary = { atMs: NOW_MS, causes: [], summary: '' };
    service.apply(state, { stream, sequence: ++sequence, event, ...summary });
    for (let cycles = 0; cycles < 200; cycles++) {
      const { actions, more } = service.decide(state);
      for (const action of actions) {
        const done = {
          kind: 'RequestsDone',
          action,
          result: 'done',
          atMs: NOW_MS,
          tookMs: 1,
        };
        const isWrite = pathsOf(action).length > 0 && 'requests' in action;
        paths.push(...pathsOf(action));
        if (isWrite) service.observe(state, { ...done, message: '', version: '' } as never);
      }
      if (!more) break;
    }
  }
  return paths;
}

const pathsOf = (action: object): readonly string[] => {
  const { requests = [], request, readFirst } = action as Readonly<Record<string, unknown>>;
  const all = [...(requests as KubeRequest[]), request, readFirst] as (KubeRequest | undefined)[];
  return all.flatMap((one) => (typeof one === 'object' ? [one.path] : []));
};

describe('an event on the log', () => {
  it('is accepted from one component only', () => {
    for (const event of Object.values(oneOfEach({ ...hostile(1), text: () => 'web' }))) {
      const from = serviceNames.filter((stream) => {
        const why = whyIgnored({ stream, event, atMs: 0, causes: [], summary: '' });
        return !why.includes('may not write');
      });
      assert.deepEqual(from, event.kind === 'TooLarge' ? serviceNames : [sources[event.kind]]);
    }
  });

  it('is refused with an invalid name, kind of object, time or number', () => {
    const why = (event: Exclude<Event, TooLarge>, atMs = NOW_MS): string =>
      whyIgnored({ stream: sources[event.kind], event, atMs, causes: [], summary: '' });
    const gone = { kind: 'ObjectDeleted', object: 'Network', name: 'cluster', uid: '' } as const;
    assert.equal(why(gone), '');
    assert.equal(why({ ...gone, name: '../secrets/x' }), 'ObjectDeleted has an invalid name');
    assert.equal(
      why({ ...gone, object: 'Secret' as 'Network' }),
      'ObjectDeleted has an invalid object',
    );
    for (const atMs of [8.64e15, 9e15])
      assert.equal(why(gone, atMs), 'ObjectDeleted has an invalid time');
    const forgotten = { kind: 'EgressIPForgotten', name: 'web', uid: '', mark: 9e15 } as const;
    assert.match(why({ ...forgotten, markSerial: 0 }), /invalid number/);
  });

  it('cannot lead to another API path by its name', () => {
    const name = '../../../api/v1/secrets?x';
    const [write] = egressIPRequests(name, 'uid', { items: [] }, 0, true);
    const looks = [absentFrom(name, ''), new BgpObjectTarget('Network', name)];
    for (const { path } of [...looks, ...(write === undefined ? [] : [write])])
      assert.match(path, /\/\.\.%2F\.\.%2F\.\.%2Fapi%2Fv1%2Fsecrets%3Fx/);
  });

  for (const make of services)
    it(`cannot stop a service: ${make().name}`, () => {
      for (let seed = 1; seed <= SEEDS; seed++)
        for (const path of live(make, seed))
          assert.match(
            path,
            /^\/apis?(\/[a-z0-9%][a-zA-Z0-9.%_-]*)+(\?[a-zA-Z=&]+)?$/,
            `seed ${seed}`,
          );
    });
});
