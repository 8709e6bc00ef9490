/** Unusual pods raise no alarm about the rules of OVN, and a node that hangs raises few. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { range } from '../../bench/measure.ts';
import { mapOf, recordOf, schema, type TableRow, transactionOf } from '../../northbound/file.ts';
import {
  dumpAt,
  joinAddress,
  nat,
  nodeOf,
  port,
  reroute,
  topologyOf,
  transitAddress,
  webOn,
} from '../../northbound/rows.ts';
import { ask } from './ask.ts';

const DUMPED_MS = Date.UTC(2026, 0, 5, 10);
const EARLY_MS = DUMPED_MS - 3_600_000;
const COPIED_MS = DUMPED_MS + 600_000;
const ADDRESS = '10.0.9.1';
const ALARM = /rules of OVN/;

const shop = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
const cart = { pod: 'shop/cart', address: '10.128.1.5' };
const web = webOn('n2', ADDRESS, EARLY_MS);

const egressIP = (name: string, address: string): object => ({
  ...webOn('n2', address, EARLY_MS),
  metadata: { name },
});

const primary = (network: string, ip: string): object => ({
  [network]: { ip_addresses: [`${ip}/24`], role: 'primary' },
});

function podOn(nodeName: string, name: string, ip: string, networks?: object): object {
  const text = JSON.stringify(networks ?? primary('default', ip));
  const metadata = { namespace: 'shop', name, annotations: { 'k8s.ovn.org/pod-networks': text } };
  const status = { phase: 'Running', podIPs: [{ ip }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName }, status };
}

/** `rows` has the rules of n1, n2 and n3. */
async function statusOf(objects: readonly object[], rows: readonly TableRow[][]): Promise<string> {
  const folder = temporaryFolder();
  const all = [...[1, 2, 3].map(nodeOf), shop, ...objects];
  writeFileSync(join(folder, 'dump.json'), dumpAt(DUMPED_MS, all));
  for (const number of [1, 2, 3]) {
    const rules = transactionOf(EARLY_MS, [...topologyOf(number), ...(rows[number - 1] ?? [])]);
    const text = recordOf(schema) + rules + transactionOf(COPIED_MS, []);
    writeFileSync(join(folder, `n${number}.db`), text);
  }
  const { out, err } = await ask(['status', '--from', folder]).finally(() => removeFolder(folder));
  assert.match(out, /^VERDICT/, err);
  assert.doesNotMatch(out, /left out|is unknown/);
  return out;
}

const verdictOf = async (...given: Parameters<typeof statusOf>): Promise<string> =>
  (await statusOf(...given)).split('\n')[0] ?? '';

describe('an alarm about the rules of OVN', () => {
  for (const network of ['default', 'shop/forged'])
    it(`does not follow from a forged address in the network ${network}`, async () => {
      const pod = podOn('n1', 'cart', cart.address, primary(network, '10.128.1.99'));
      const rows = [[reroute(cart, transitAddress(2))], [nat(cart, ADDRESS)]];
      assert.doesNotMatch(await verdictOf([web, pod], rows), ALARM);
    });

  it('does not follow from the two pods of a migrating virtual machine', async () => {
    const { address } = cart;
    const pods = [podOn('n1', 'source', address), podOn('n3', 'target', address)];
    const toHost = [reroute({ address }, transitAddress(2))];
    const rows = [toHost, [nat({ address }, ADDRESS)], toHost];
    assert.doesNotMatch(await verdictOf([web, ...pods], rows), ALARM);
  });

  it('needs each of overlapping EgressIPs to call for a rule', async () => {
    const objects = [web, podOn('n1', 'cart', cart.address)];
    assert.match(await verdictOf([...objects, egressIP('zone', '10.0.9.2')], []), ALARM);
    assert.doesNotMatch(await verdictOf([...objects, egressIP('zone', 'fd00::9')], []), ALARM);
  });

  it('does not depend on the spelling of IPv6 addresses', async () => {
    const owner = { ...cart, address: 'fd01::5' };
    const objects = [egressIP('web', 'FD00:0::9'), podOn('n2', 'cart', 'fd01:0::5')];
    const rows = [port('rtoj-GR_n2', 'fd98::3/64'), reroute(owner, 'fd98:0::3')];
    assert.doesNotMatch(await verdictOf(objects, [[], [...rows, nat(owner, 'fd00::9')]]), ALARM);
    assert.match(await verdictOf(objects, [[], [...rows, nat(owner, 'fd00::8')]]), ALARM);
  });

  it('is one entry for each reason, for a node that hangs with 100 EgressIPs', async () => {
    const objects = range(100).map((index) => egressIP(`e${index}`, `10.0.9.${index}`));
    const stale = range(100).flatMap((index) => {
      const owner = { address: `10.128.1.${index}` };
      const name = `e${index}_shop/p${index}`;
      const ids = mapOf({ 'k8s.ovn.org/name': name, 'k8s.ovn.org/owner-type': 'EgressIP' });
      const rules = [reroute(owner, joinAddress(1)), nat(owner, `10.0.9.${index}`)];
      return rules.map(([table, row]): TableRow => [table, { ...row, external_ids: ids }]);
    });
    const lines = (await statusOf(objects, [stale])).match(/^NODES .*/gm) ?? [];
    assert.equal(lines.length, 2, lines.join('\n'));
    for (const line of lines)
      assert.match(
        line,
        /n1 .* affects 100 EgressIPs, for shop\/p0, .* 95 more.*ovn-nbctl.*restart/,
      );
  });
});
