/** The seven end-to-end scenarios of OKEP-6800, in its order. They need pools or a takeover. */
import { EGRESSIPS } from '../../../core/kinds.ts';
import { type Addresses, nodesIn } from './addresses.ts';
import type { Cluster } from './cluster.ts';
import { possibleHosts } from './fitness.ts';
import { echoFor, type Egress } from './profile.ts';
import { needs, type Scenario, type Site } from './scenario.ts';

/** A wrong move would come within this time. */
const STEADY_MS: number = 3_000;

export function selectorScenarios(
  site: Site,
  egress: Egress,
  addresses: Addresses,
): readonly Scenario[] {
  const { cluster, sluice } = site;
  const [first = '', second] = egress.addresses;
  const [one = '', two = '', three] = possibleHosts(site, egress, [first]);

  /** Returns the second address, and two nodes that can host both addresses. */
  function withSecond(): Readonly<Record<'address' | 'left' | 'right', string>> {
    needs(second, 'the profile has only one address');
    const [left = '', right] = possibleHosts(site, egress, [first, second]);
    needs(right, `no two nodes can host both ${first} and ${second}`);
    return { address: second, left, right };
  }

  /** Begins with the address on `host`, which alone is in the pool a. `other` is in the pool b. */
  async function beginOn(host: string, other: string, address: string = first): Promise<void> {
    await addresses.begin({ [host]: 'a', [other]: 'b' });
    await addresses.create('blue', address, 'a');
    await addresses.untilOn('blue', [host]);
  }

  const scenarios: Readonly<Record<string, Scenario['run']>> = {
    'an address goes only to a node that its selector matches': async () => {
      await addresses.begin({ [one]: 'b', [two]: 'a' });
      await eachStatus(
        cluster,
        `only ${two}`,
        (nodes) => nodes.every((node) => node === two),
        async () => {
          await addresses.create('blue', first, 'a');
          await addresses.untilOn('blue', [two]);
          await addresses.staysOn('blue', two, STEADY_MS);
        },
      );
    },
    'an address leaves a node that loses its label': async () => {
      await beginOn(one, two);
      await addresses.label(two, 'a');
      await addresses.label(one, undefined);
      await addresses.untilOn('blue', [two]);
    },
    'a node that gets the label gets the next address': async () => {
      const { address, left, right } = withSecond();
      await beginOn(left, right);
      await addresses.label(right, 'a');
      await addresses.staysOn('blue', left, STEADY_MS);
      await addresses.create('green', address, 'a');
      await addresses.untilOn('green', [right]);
    },
    'the echo server sees an address that a selector restricts': async () => {
      const address = egress.addresses.find((some) => echoFor(egress, some)) ?? first;
      addresses.requireEcho(address);
      const [host = '', other = ''] = possibleHosts(site, egress, [address]);
      await beginOn(host, other, address);
      await addresses.assertSeen('blue');
      await addresses.staysOn('blue', host, STEADY_MS);
    },
    'two EgressIPs keep to their own pools': async () => {
      const { address, left, right } = withSecond();
      await addresses.begin({ [left]: 'b', [right]: 'a' });
      await addresses.create('blue', first, 'a');
      await addresses.create('green', address, 'b');
      await addresses.untilOn('blue', [right]);
      await addresses.untilOn('green', [left]);
      await addresses.staysOn('blue', right, STEADY_MS);
    },
    'an address follows a new selector': async () => {
      await beginOn(one, two);
      await addresses.select('blue', 'b');
      await addresses.untilOn('blue', [two]);
    },
    'a label and a selector that change together leave the address on one node': async () => {
      await beginOn(one, two);
      if (three !== undefined) await addresses.label(three, 'a');
      await eachStatus(
        cluster,
        'at most one node',
        (nodes) => nodes.length <= 1,
        async () => {
          await Promise.all([addresses.label(one, undefined), addresses.select('blue', 'b')]);
          await addresses.untilOn('blue', [two]);
          await addresses.staysOn('blue', two, STEADY_MS);
        },
      );
    },
  };
  return Object.entries(scenarios).map(([title, run]) => ({
    title,
    run: () => {
      needs(sluice.way.chooses === 'sluice', 'in assist, OVN-Kubernetes chooses the nodes');
      return run();
    },
  }));
}

/** Judges each version of each status during the work, so that a short fault is seen too. */
async function eachStatus(
  cluster: Cluster,
  expected: string,
  holds: (nodes: readonly string[]) => boolean,
  work: () => Promise<void>,
): Promise<void> {
  const done = new AbortController();
  const listed = Promise.withResolvers<void>();
  let found: readonly string[] | undefined;
  const watch = async (): Promise<void> => {
    for await (const events of cluster.api.watch(
      EGRESSIPS,
      AbortSignal.any([done.signal, cluster.signal]),
    )) {
      listed.resolve();
      const versions = events.flatMap((event) => (event.kind === 'Upserted' ? event.object : []));
      found ??= versions.map(nodesIn).find((nodes) => !holds(nodes));
    }
  };
  const watching = watch();
  try {
    await Promise.race([listed.promise, watching]);
    await work();
  } finally {
    done.abort();
    await watching;
  }
  if (found)
    throw new Error(`Expected ${expected} in each status, but found ${found.join(' and ')}`);
}
