/** The scenarios of egress IPs in each way: the address, a drain, and the loss of a node. */
import { canonicalAddress, familyOf } from '../../../core/address.ts';
import { DRAIN, EGRESS_ASSIGNABLE, HOST_CIDRS } from '../../../core/annotations.ts';
import { listOf, parseJson, textOf } from '../../../core/json.ts';
import { crdOf, kinds } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { Addresses, NAMESPACE, POOL } from './addresses.ts';
import { changeNode } from './changes.ts';
import { annotationsOf, labelsOf, nameOf } from './cluster.ts';
import { failOver } from './failover.ts';
import { possibleHosts, unfitnessOf } from './fitness.ts';
import { type Egress, EGRESS_FILE, type Refusal, wrong } from './profile.ts';
import { leftOut, type Part, type Scenario, type Site } from './scenario.ts';
import { selectorScenarios } from './selectors.ts';

const TITLE: string = 'egress IPs';
const CRDS: string = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/** It only reads. Throws Refusal if the profile does not fit the cluster. */
export async function egressPart(site: Site): Promise<Part> {
  const { egress } = site.profile;
  const { way } = site.sluice;
  if (egress === undefined) return leftOut(TITLE, `the profile has no ${EGRESS_FILE}`);
  if (way.isShadow) return leftOut(TITLE, 'Sluice runs in shadow mode');
  if (way.name === 'never') return leftOut(TITLE, 'Sluice runs only for BGP routing');
  requireFit(site, egress);
  const crd = await site.cluster.get(`${CRDS}/${crdOf(kinds.EgressIP)}`);
  const addresses = new Addresses(
    site,
    egress,
    JSON.stringify(crd ?? {}).includes('"egressNodeSelector"'),
  );
  const label = way.chooses === 'built-in' ? EGRESS_ASSIGNABLE : POOL;
  return {
    title: TITLE,
    actions: [
      `create EgressIPs with ${egress.addresses.join(', ')}, and the namespace ${NAMESPACE}`,
      `set the label ${label} on ${egress.nodes.join(', ')}, and move egress IPs off these nodes`,
      ...egress.echo.map((url) => `start pods that ask ${new URL(url).origin}`),
      ...(egress.power ? ["STOP one of these nodes with the profile's command, and start it"] : []),
    ],
    lasting: [],
    scenarios: [
      ...firstOfEachFamily(egress).flatMap((address) =>
        addressScenarios(site, egress, addresses, address),
      ),
      ...selectorScenarios(site, egress, addresses),
      {
        title: 'the address leaves a node that stops',
        run: () => failOver(site, egress, addresses),
      },
    ],
  };
}

function requireFit(site: Site, egress: Egress): void {
  const { profile, nodes, sluice } = site;
  const refusal = (field: string, problem: string): Refusal =>
    wrong(profile, EGRESS_FILE, field, problem);
  for (const name of egress.nodes) {
    const node = nodes.find((one) => nameOf(one) === name);
    if (node === undefined) throw refusal('nodes', `the cluster has no node ${name}`);
    const unfitness = unfitnessOf(site, node);
    if (unfitness !== '') throw refusal('nodes', unfitness);
  }
  const others = nodes.filter((node) => !egress.nodes.includes(nameOf(node)));
  const labelled = others.find((node) => EGRESS_ASSIGNABLE in labelsOf(node));
  if (labelled !== undefined && sluice.way.chooses === 'built-in')
    throw refusal('nodes', `add ${nameOf(labelled)}, or remove its label ${EGRESS_ASSIGNABLE}`);
  for (const address of egress.addresses) {
    const owner = nodes.find((node) => hostAddressesOf(node).includes(canonicalAddress(address)));
    if (owner !== undefined) throw refusal('addresses', `${address} belongs to ${nameOf(owner)}`);
  }
  // Only the scenarios with selectors use the second address of the list.
  const forSelectors = sluice.way.chooses === 'sluice' ? egress.addresses.slice(0, 2) : [];
  for (const address of [...firstOfEachFamily(egress), ...forSelectors]) {
    const [host, other] = possibleHosts(site, egress, [address]);
    if (other !== undefined) continue;
    const found = host === undefined ? 'none of the nodes' : `only ${host}`;
    throw refusal('addresses', `${found} can host ${address}. It needs two nodes in its subnet`);
  }
}

const firstOfEachFamily = ({ addresses }: Egress): readonly string[] =>
  [...Map.groupBy(addresses, familyOf).values()].map(([address = '']) => address);

const hostAddressesOf = (node: KubeObject): readonly string[] =>
  listOf(parseJson(annotationsOf(node)[HOST_CIDRS] ?? '')).map((cidr) =>
    canonicalAddress(textOf(cidr).replace(/\/\d+$/, '')),
  );

function addressScenarios(
  { cluster }: Site,
  egress: Egress,
  addresses: Addresses,
  address: string,
): readonly Scenario[] {
  const drain = async (host: string): Promise<void> => {
    await changeNode(cluster, host, { annotations: { [DRAIN]: 'true' } });
    await addresses.untilOn(
      'blue',
      egress.nodes.filter((node) => node !== host),
    );
  };
  const family = `IPv${familyOf(address)}`;
  return [
    {
      title: `an ${family} address gets a node, and leaves it in a drain`,
      run: async () => drain(await addresses.place(address)),
    },
    {
      title: `the echo server sees the ${family} address, also after a drain`,
      run: async () => {
        addresses.requireEcho(address);
        const host = await addresses.place(address);
        await addresses.assertSeen('blue');
        await drain(host);
        await addresses.assertSeen('blue');
      },
    },
  ];
}
