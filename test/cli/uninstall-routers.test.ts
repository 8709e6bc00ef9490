/** An uninstall in the middle of a rollout leaves each router with one set of settings. */
import assert from 'node:assert/strict';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { restoreRouters } from '../../cli/uninstall/routers.ts';
import {
  ADVERTISED,
  BGP_MANAGER,
  CLOSED,
  HOSTNAME,
  MANAGED_BY,
  ROUTE_ADVERTISEMENTS,
  TURN_PREFIX,
} from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { NODES } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';

const HOME = 'cudn-bgp-rack';
const NEXT = `cudn-bgp-next-1f.${HOME}`;
const closed = [{ key: CLOSED, operator: 'In', values: ['true'] }];
const only = (...values: string[]): object[] => [{ key: HOSTNAME, operator: 'In', values }];
const turnOfA = { [`${TURN_PREFIX}a`]: '1f.IPv4' };
const nodes = ['a', 'b'].map((host) => ({
  metadata: { name: `${host}.example`, labels: { [HOSTNAME]: host, rack: '1' } },
}));

/** The two objects differ only in the password, which the webhook of frr-k8s does not compare. */
function frr(name: string, matchExpressions: object[], labels: object = {}): object {
  const passwordSecret = { name: name === NEXT ? 'new' : 'old' };
  const neighbors = [{ address: '10.0.1.1', asn: 64_512, passwordSecret }];
  return {
    metadata: { name, labels: { [MANAGED_BY]: BGP_MANAGER, [ADVERTISED]: 'true', ...labels } },
    spec: {
      nodeSelector: { matchLabels: { rack: '1' }, matchExpressions },
      bgp: { routers: [{ asn: 65_001, neighbors }] },
    },
  };
}

/** Returns the terms that one round writes, by object. */
async function round(objects: object[]): Promise<{ written: object; lines: readonly string[] }> {
  const written: Record<string, unknown> = {};
  const cluster = {
    list: async (collection: string) => (collection === NODES ? nodes : objects),
    request: async ({ path, body }: KubeRequest) => {
      const name = path.replace(/\?.*/, '').replace(/.*\//, '');
      written[name] = property(body, 'spec', 'nodeSelector', 'matchExpressions');
      return { status: 200 };
    },
  } as unknown as OpenCluster;
  return { written, lines: await restoreRouters(cluster, 'frr', new AbortController().signal) };
}

const undone = [frr(NEXT, closed, turnOfA), frr(HOME, only('b'), turnOfA)];

const cases: Record<string, [found: object[], written: object]> = {
  'returns a node that is in no object': [
    [frr(HOME, only('b'), turnOfA)],
    { [HOME]: only('a', 'b') },
  ],
  'is done when that node is back': [[frr(HOME, only('a', 'b'), turnOfA)], {}],
  'opens an empty home for its last node only': [
    [frr(HOME, closed, turnOfA), frr(NEXT, only('b'))],
    { [HOME]: only('a') },
  ],
  'does not spread a stopped edit': [[frr(HOME, only('b'), turnOfA), frr(NEXT, only('a'))], {}],
  'sees that labels select the node': [[frr(HOME, closed, turnOfA), frr(NEXT, [])], {}],
  'keeps a home closed that has no turn': [[frr(HOME, closed), frr(NEXT, [])], {}],
  'prefers the working settings in an undo': [undone, { [HOME]: only('a', 'b') }],
  'does so if the temporary object has them': [
    [frr(HOME, closed, turnOfA), frr(NEXT, only('b'), turnOfA)],
    { [NEXT]: only('a', 'b') },
  ],
  'ends a drain at the same time': [
    [
      frr(HOME, [...only('b'), { key: HOSTNAME, operator: 'NotIn', values: ['b'] }], turnOfA),
      frr(`cudn-bgp-drained.${HOME}`, only('b')),
    ],
    { [HOME]: only('a', 'b') },
  ],
};

describe('an uninstall during a rollout', () => {
  for (const [title, [found, written]] of Object.entries(cases))
    it(title, async () => assert.deepEqual((await round(found)).written, written));

  it('waits for a copy with other settings', async () => {
    const annotations = { [ROUTE_ADVERTISEMENTS]: `ours/${NEXT}/a.example` };
    const { written, lines } = await round([
      ...undone,
      { metadata: { name: 'ovnk-generated-1', annotations } },
    ]);
    assert.deepEqual(written, {});
    assert.match(lines.join(), /waits until OVN-Kubernetes deletes/);
  });
});
