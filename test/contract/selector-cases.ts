/**
 * What `egressNodeSelector` means, as situations that OVN-Kubernetes 1.5 also tests. They run with
 * its cluster manager alone, and with Sluice in each way in which it assigns. No case has a tie.
 */
import { EGRESS_ASSIGNABLE, type Labels } from '../../core/annotations.ts';
import type { NodeOptions } from '../../dev/cluster/objects.ts';

/** Each action waits until the cluster has stored it. */
export interface Stage {
  addNode(name: string, options: NodeOptions): Promise<unknown>;
  /** null removes a label. */
  label(node: string, labels: Readonly<Record<string, string | null>>): Promise<unknown>;
  setReady(node: string, isReady: boolean): Promise<unknown>;
  deleteNode(name: string): Promise<unknown>;
  /** Creates the EgressIP, or replaces its selector. Without one, the field is left out. */
  request(name: string, addresses: readonly string[], selector?: object): Promise<unknown>;
  deleteEgressIP(name: string): Promise<unknown>;
  /** The controller that assigns is down during the work. */
  whileStopped(work: () => Promise<unknown>): Promise<unknown>;
  /** The EgressIPs reach these nodes, and stay there: `{ web: 'a b' }`. */
  expect(hosts: Readonly<Record<string, string>>): Promise<unknown>;
  /** The work takes no address of the EgressIP from its node, not even for a moment. */
  expectNoMove(name: string, work: () => Promise<unknown>): Promise<unknown>;
}

const ONE = ['10.0.1.1'];
const TWO = ['10.0.1.2'];
const PAIR = ['10.0.1.3', '10.0.1.4'];
const RED: Labels = { pool: 'red' };
const BLUE: Labels = { pool: 'blue' };

const having = (matchLabels: Labels): object => ({ matchLabels });
const where = (key: string, operator: string, ...values: readonly string[]): object => ({
  matchExpressions: [{ key, operator, ...(values.length > 0 && { values }) }],
});

async function addNodes(stage: Stage, nodes: Readonly<Record<string, Labels>>): Promise<void> {
  for (const [name, labels] of Object.entries(nodes)) await stage.addNode(name, { labels });
}

export const selectorCases: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'waits for a node that is added, matches and is Ready': async (stage) => {
    await stage.request('web', ONE, having(RED));
    await addNodes(stage, { other: BLUE, labelled: { [EGRESS_ASSIGNABLE]: '' } });
    await stage.addNode('a', { labels: RED, ready: false });
    await stage.expect({ web: '' });
    await stage.setReady('a', true);
    await stage.expect({ web: 'a' });
  },

  'follows deleted nodes until none is left, and takes the next that is added': async (stage) => {
    await addNodes(stage, { a: RED, other: BLUE });
    await stage.request('web', ONE, having(RED));
    await stage.expect({ web: 'a' });
    await stage.expectNoMove('web', () => addNodes(stage, { b: RED }));
    await stage.deleteNode('a');
    await stage.expect({ web: 'b' });
    await stage.deleteNode('b');
    await stage.expect({ web: '' });
    await addNodes(stage, { c: RED });
    await stage.expect({ web: 'c' });
  },

  'gives each node one address of a pair, as labels come and go': async (stage) => {
    await addNodes(stage, { a: RED, b: RED });
    await stage.request('pair', PAIR, having(RED));
    await stage.expect({ pair: 'a b' });
    for (const node of ['a', 'b']) await stage.label(node, { pool: null });
    await stage.expect({ pair: '' });
    await stage.label('b', RED);
    await stage.expect({ pair: 'b' });
    await stage.expectNoMove('pair', () => stage.label('a', RED));
    await stage.expect({ pair: 'a b' });
  },

  'follows an edit only if its node no longer matches': async (stage) => {
    await addNodes(stage, { a: { ...RED, tier: 'gold' }, b: BLUE });
    await stage.request('web', ONE, having(RED));
    await stage.expect({ web: 'a' });
    await stage.expectNoMove('web', async () => {
      await stage.label('a', { rack: 'r1' });
      await stage.label('b', { tier: 'gold' });
      await stage.request('web', ONE, having({ tier: 'gold' }));
    });
    await stage.request('web', ONE, having(BLUE));
    await stage.expect({ web: 'b' });
    await stage.request('web', ONE, having({ pool: 'none' }));
    await stage.expect({ web: '' });
  },

  'keeps pools apart, also when a node changes its pool': async (stage) => {
    await addNodes(stage, { a: RED, b: { pool: 'none' } });
    await stage.request('red', ONE, having(RED));
    await stage.request('blue', TWO, having(BLUE));
    await stage.expect({ red: 'a', blue: '' });
    await stage.label('a', BLUE);
    await stage.expect({ red: '', blue: 'a' });
    await stage.expectNoMove('blue', () => stage.label('b', RED));
    await stage.expect({ red: 'b', blue: 'a' });
  },

  'reserves no node, and frees the address of a deleted EgressIP': async (stage) => {
    await addNodes(stage, { a: { ...RED, tier: 'gold' }, b: BLUE });
    await stage.request('red', ONE, having(RED));
    await stage.request('gold', TWO, having({ tier: 'gold' }));
    await stage.expect({ red: 'a', gold: 'a' });
    await stage.expectNoMove('gold', () => stage.deleteEgressIP('red'));
    await stage.request('blue', ONE, having(BLUE));
    await stage.expect({ blue: 'b' });
  },

  'means the egress label if it is left out, and every node if it is empty': async (stage) => {
    await addNodes(stage, { plain: {} });
    await stage.request('omitted', ONE);
    await stage.request('empty', TWO, {});
    await stage.expect({ omitted: '', empty: 'plain' });
    await addNodes(stage, { labelled: { [EGRESS_ASSIGNABLE]: 'any-value' } });
    await stage.expect({ omitted: 'labelled', empty: 'plain' });
    await stage.request('empty', TWO);
    await stage.expect({ empty: 'labelled' });
  },

  'knows the four operators, and joins them with matchLabels': async (stage) => {
    await addNodes(stage, { a: { ...RED, fast: '' }, b: BLUE, c: { tier: 'gold' } });
    await stage.request('in', ['10.0.2.1'], where('pool', 'In', 'blue', 'green'));
    await stage.request('not-in', ['10.0.2.2'], where('pool', 'NotIn', 'red', 'blue'));
    await stage.request('exists', ['10.0.2.3'], where('fast', 'Exists'));
    await stage.request('absent', ['10.0.2.4'], where('pool', 'DoesNotExist'));
    await stage.expect({ in: 'b', 'not-in': 'c', exists: 'a', absent: 'c' });
    await stage.label('a', { tier: 'gold' });
    await stage.request('both', PAIR, { ...having({ tier: 'gold' }), ...where('pool', 'Exists') });
    await stage.expect({ both: 'a' });
    await stage.label('b', { tier: 'gold' });
    await stage.expect({ both: 'a b' });
  },

  'that is invalid gets no node, loses none, and stops no other': async (stage) => {
    await addNodes(stage, { a: RED });
    await stage.request('typo', ONE, where('pool', 'in', 'red'));
    await stage.request('web', TWO, having(RED));
    await stage.expect({ typo: '', web: 'a' });
    await stage.expectNoMove('web', async () => {
      await stage.request('web', TWO, where('pool', 'In'));
      await stage.setReady('a', false);
    });
    await stage.setReady('a', true);
    await stage.request('typo', ONE, where('pool', 'In', 'red'));
    await stage.expect({ typo: 'a', web: 'a' });
  },

  'is checked at a start, which moves only what no longer matches': async (stage) => {
    await addNodes(stage, { a: { ...RED, tier: 'gold' }, b: {} });
    await stage.request('red', ONE, having(RED));
    await stage.request('gold', TWO, having({ tier: 'gold' }));
    await stage.expect({ red: 'a', gold: 'a' });
    await stage.expectNoMove('gold', () =>
      stage.whileStopped(async () => {
        await stage.label('a', { pool: null });
        await stage.label('b', RED);
      }),
    );
    await stage.expect({ red: 'b', gold: 'a' });
  },

  'holds for IPv6 and for both families in one EgressIP': async (stage) => {
    await stage.addNode('a', { labels: RED, ipv6: 'fd00:1::1/64' });
    await stage.addNode('b', { labels: BLUE, ipv6: 'fd00:1::2/64' });
    await stage.addNode('c', { labels: BLUE, ipv6: 'fd00:1::3/64' });
    await stage.request('six', ['fd00:1::100'], having(RED));
    await stage.request('dual', [...ONE, 'fd00:1::101'], having(BLUE));
    await stage.expect({ six: 'a', dual: 'b c' });
  },

  'needs a node that also has the secondary network of the address': async (stage) => {
    await stage.addNode('selected', { labels: RED });
    await stage.addNode('connected', { labels: BLUE, networks: ['192.168.7.1/24'] });
    await stage.request('web', ['192.168.7.10'], having(RED));
    await stage.expect({ web: '' });
    await stage.addNode('both', { labels: RED, networks: ['192.168.7.2/24'] });
    await stage.expect({ web: 'both' });
  },
};

interface Version {
  readonly status?: { readonly items?: readonly { node: string; egressIP: string }[] };
}

/** The assignments of the first version that a later one lacks. */
export function lostIn(versions: readonly Version[]): readonly string[] {
  const [first = [], ...later] = versions.map(({ status }) =>
    (status?.items ?? []).map(({ egressIP, node }) => `${egressIP} on ${node}`),
  );
  return first.filter((item) => later.some((items) => !items.includes(item)));
}
