/** Whether a range contains addresses of Services or of MetalLB, which no component watches. */
import {
  type Finding,
  ok,
  type Owner,
  ownerOf,
  problem,
  sharedAddresses,
  unread,
} from '../../analysis/check.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { kinds } from '../../core/kinds.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

const CHECK = 'ranges';
const SHOWN = 5;

const at = (object: unknown, ...path: string[]): readonly unknown[] =>
  listOf(property(object, ...path));

const sources = {
  range: {
    path: `/apis/${kinds.EgressIPRange.apiVersion}/${kinds.EgressIPRange.plural}`,
    entries: (range: unknown) => at(range, 'spec', 'groups').flatMap((one) => at(one, 'addresses')),
  },
  Service: {
    path: '/api/v1/services',
    entries: (service: unknown) => [
      ...at(service, 'spec', 'externalIPs'),
      ...at(service, 'spec', 'clusterIPs'),
      property(service, 'spec', 'loadBalancerIP'),
      ...at(service, 'status', 'loadBalancer', 'ingress').map((one) => property(one, 'ip')),
    ],
  },
  "MetalLB's pool": {
    path: '/apis/metallb.io/v1beta1/ipaddresspools',
    entries: (pool: unknown) => at(pool, 'spec', 'addresses'),
  },
} as const;

interface Listed {
  readonly owners: readonly Owner[];
  readonly failures: readonly Finding[];
}

export async function rangeFindings(get: Get): Promise<readonly Finding[]> {
  const ranges = await list(get, 'range');
  if (ranges.owners.length === 0) return ranges.failures;
  const others = await Promise.all([list(get, "MetalLB's pool"), list(get, 'Service')]);
  const failures = [ranges, ...others].flatMap((one) => one.failures);
  const shared = others
    .flatMap(({ owners }) => owners)
    .flatMap((one) => sharedAddresses(ranges.owners, one));
  if (shared.length === 0)
    return failures.length > 0
      ? failures
      : [ok(CHECK, 'none contains an address of a Service or of MetalLB')];
  const more = shared.length > SHOWN ? `; and ${shared.length - SHOWN} more` : '';
  const advice = 'remove these addresses from the range, or from the Service or pool';
  return [problem(CHECK, shared.slice(0, SHOWN).join('; ') + more, advice), ...failures];
}

async function list(get: Get, kind: keyof typeof sources): Promise<Listed> {
  const { path, entries } = sources[kind];
  const { items, failure } = await listAll(get, path, (object) => {
    const names = ['namespace', 'name'].map((key) => textOf(property(object, 'metadata', key)));
    const name = `${kind} ${names.filter(Boolean).join('/')}`;
    return ownerOf(name, entries(object).map(textOf));
  });
  return { owners: items, failures: failure === undefined ? [] : [unread(CHECK, failure)] };
}
