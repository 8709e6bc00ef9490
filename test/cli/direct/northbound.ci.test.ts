/** `--from` compares the northbound databases with the statuses. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { mapOf, recordOf, schema, type TableRow, transactionOf } from '../../northbound/file.ts';
import {
  dumpAt,
  joinAddress,
  LAYER2,
  linkAddress,
  nat,
  nodeOf,
  type Owner,
  port,
  reroute,
  topologyOf,
  transitAddress,
  webOn,
} from '../../northbound/rows.ts';
import { ask } from './ask.ts';
import { objectOf } from './hand-written.ts';

const MINUTE_MS = 60_000;
const DUMPED_MS = Date.UTC(2026, 0, 5, 10);
const EARLY_MS = DUMPED_MS - 60 * MINUTE_MS;
const COPIED_MS = DUMPED_MS + 2 * MINUTE_MS;
const ADDRESS = '10.0.9.1';

/** cart runs on n1, and till on n2, which hosts the address. */
const cart = { pod: 'shop/cart', address: '10.128.1.5' };
const till = { pod: 'shop/till', address: '10.128.2.5' };
const toHost = reroute(cart, transitAddress(2));
const ofTill = [reroute(till, joinAddress(2)), nat(till, ADDRESS)];
const ofHost = [...ofTill, nat(cart, ADDRESS)];
const ofOldHost = [reroute(cart, joinAddress(1)), nat(cart, ADDRESS), nat(till, ADDRESS)];

const nodes = [1, 2, 3].map(nodeOf);
const web = webOn('n2', ADDRESS, EARLY_MS);
const shop = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };

function podOn(
  nodeName: string,
  { pod = '', address, network = 'default' }: Owner,
  phase = 'Running',
) {
  const networks = { [network]: { ip_addresses: [`${address}/24`], role: 'primary' } };
  const annotations = { 'k8s.ovn.org/pod-networks': JSON.stringify(networks) };
  const [namespace, name] = pod.split('/');
  const metadata = { namespace, name, annotations };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName }, status: { phase } };
}
const pods = [podOn('n1', cart), podOn('n2', till)];

const frozen = (number: number, rows: readonly TableRow[]): string =>
  recordOf(schema) + transactionOf(EARLY_MS, [...topologyOf(number), ...rows]);
const database = (number: number, rows: readonly TableRow[], later = ''): string =>
  frozen(number, rows) + later + transactionOf(COPIED_MS, []);
const dump = (...objects: object[]): string => dumpAt(DUMPED_MS, [...nodes, shop, ...objects]);

const healthy = {
  'dump.json': dump(web, ...pods),
  'n1.db': database(1, [toHost]),
  'n2.db': database(2, ofHost),
  'n3.db': database(3, []),
};

describe('the northbound databases', () => {
  let folder = '';
  beforeEach(() => void (folder = temporaryFolder()));
  afterEach(() => removeFolder(folder));

  function write(files: Record<string, string>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
      utimesSync(join(folder, name), 0, new Date(COPIED_MS));
    }
  }

  async function judge(path = folder) {
    const { code, out, err } = await ask(['status', '-o', 'json', '--from', path]);
    assert.ok(out, err);
    const problems: { reason: string; object: string; pods?: string[] }[] =
      JSON.parse(out).problems;
    const found = problems
      .filter((problem) => problem.pods)
      .map((problem) => `${problem.reason} ${problem.object} ${problem.pods?.join()}`);
    return { code, found, out };
  }

  const blueCart = { ...cart, network: LAYER2 };
  const blueTill = { ...till, network: LAYER2 };
  const blue = {
    'dump.json': dump(web, podOn('n1', blueCart), podOn('n2', blueTill)),
    'n1.db': database(1, [reroute(blueCart, linkAddress(2))]),
    'n2.db': database(
      2,
      [blueCart, blueTill].map((owner) => reroute(owner, linkAddress(2))),
    ),
  };
  const redCart = { ...cart, network: 'red' };
  const redTransit = port('red_rtots-n1', `${transitAddress(1)}/16`);
  const laterMs = DUMPED_MS + MINUTE_MS;
  const stale = ['StaleNAT node/n1 shop/cart', 'WrongReroute node/n1 shop/cart'];
  const doubt = 'NorthboundDoubt node/n1 shop/cart';

  const heir = { ...cart, pod: 'bank/safe' };
  const labels = { app: 'till' };
  const onlyTill = {
    ...web,
    spec: { egressIPs: [ADDRESS], podSelector: { matchLabels: labels }, namespaceSelector: {} },
  };
  const tillPod = podOn('n2', till);
  const labelledTill = { ...tillPod, metadata: { ...tillPod.metadata, labels } };
  const ofEgressService: TableRow = [
    'Logical_Router_Policy',
    { ...toHost[1], priority: 101, external_ids: mapOf({ EgressSVC: 'shop/front' }) },
  ];
  const renewed = { spec: { renewTime: new Date(laterMs).toISOString() } };
  const lease = objectOf('coordination.k8s.io/v1', 'Lease', 'n1', renewed, {
    namespace: 'kube-node-lease',
  });

  const cases: readonly [
    title: string,
    files: Record<string, string>,
    code: number,
    found: string[],
  ][] = [
    ['nothing in a healthy cluster', {}, 3, []],
    ['a node that hangs since before a move', { 'n1.db': frozen(1, ofOldHost) }, 1, stale],
    [
      'that also without the pods',
      { 'n1.db': frozen(1, ofOldHost), 'dump.json': dump(web) },
      1,
      stale,
    ],
    [
      'a node without the address',
      { 'n1.db': database(1, [reroute(cart, transitAddress(2), transitAddress(3))]) },
      1,
      ['WrongReroute node/n1 shop/cart'],
    ],
    [
      'that also in the rows of release 1.0',
      { 'n1.db': database(1, [reroute({ address: cart.address }, transitAddress(3))]) },
      1,
      ['WrongReroute node/n1 shop/cart'],
    ],
    [
      'that also in a Layer3 network',
      { 'n1.db': database(1, [redTransit, reroute(redCart, transitAddress(3))]) },
      1,
      ['WrongReroute node/n1 shop/cart'],
    ],
    [
      'a deleted node as next hop',
      { 'n1.db': database(1, [reroute(cart, transitAddress(9))]) },
      1,
      ['DeadReroute node/n1 shop/cart'],
    ],
    [
      'a policy without a next hop',
      { 'n1.db': database(1, [reroute(cart)]) },
      1,
      ['DeadReroute node/n1 shop/cart'],
    ],
    ['a pod without NAT', { 'n2.db': database(2, ofTill) }, 1, ['MissingNAT node/n2 shop/cart']],
    [
      'a selected pod without rules',
      { 'n1.db': database(1, []) },
      1,
      ['MissingReroute node/n1 shop/cart'],
    ],
    [
      'the rules of a pod that is gone',
      { 'dump.json': dump(web, podOn('n2', till)) },
      3,
      ['StalePodRules node/n1 shop/cart', 'StalePodRules node/n2 shop/cart'],
    ],
    [
      'nothing for a pod that has ended',
      {
        'dump.json': dump(
          web,
          ...pods,
          podOn('n3', { pod: 'shop/job', address: '10.128.3.5' }, 'Succeeded'),
        ),
      },
      3,
      [],
    ],
    [
      'only the node that keeps the reroute of a pod which is no longer selected',
      {
        'dump.json': dump(onlyTill, podOn('n1', cart), labelledTill),
        'n2.db': database(2, ofTill),
      },
      1,
      ['UnwantedRules node/n1 shop/cart'],
    ],
    [
      'only the node that keeps the reroute of a finished pod',
      {
        'dump.json': dump(web, podOn('n1', cart, 'Succeeded'), podOn('n2', till)),
        'n2.db': database(2, ofTill),
      },
      3,
      ['StalePodRules node/n1 shop/cart'],
    ],
    [
      'the pod that has inherited the address of a finished one',
      {
        'dump.json': dump(
          web,
          podOn('n1', cart, 'Succeeded'),
          podOn('n2', till),
          podOn('n1', heir),
        ),
      },
      1,
      ['UnwantedRules node/n1 shop/cart,bank/safe', 'UnwantedRules node/n2 shop/cart,bank/safe'],
    ],
    [
      'the host of a secondary address that lacks its policy for a remote pod',
      {
        'dump.json': dump(webOn('n2', '172.20.9.1', EARLY_MS), ...pods),
        'n2.db': database(2, [reroute(till, '10.128.2.2')]),
      },
      1,
      ['MissingReroute node/n2 shop/cart'],
    ],
    [
      'a reroute of higher priority',
      { 'n1.db': database(1, [toHost, ofEgressService]) },
      3,
      ['OverriddenReroute node/n1 shop/cart'],
    ],
    [
      'a fresh fault, if a Lease dates the dump',
      {
        'dump.json': dump(web, ...pods, lease),
        'n1.db': database(1, [toHost], transactionOf(DUMPED_MS + 10_000, [], [toHost])),
      },
      1,
      ['MissingReroute node/n1 shop/cart'],
    ],
    ['nothing in a user-defined network, which has no NAT', blue, 3, []],
    [
      'only the local pod of a Layer2 network',
      {
        ...blue,
        'n1.db': frozen(
          1,
          [blueCart, blueTill].map((owner) => reroute(owner, linkAddress(1))),
        ),
      },
      1,
      ['WrongReroute node/n1 shop/cart'],
    ],
    [
      'nothing on a secondary host network, which has no NAT',
      {
        'dump.json': dump(webOn('n2', '172.20.9.1', EARLY_MS), ...pods),
        'n2.db': database(
          2,
          [cart, till].map((owner) => reroute(owner, '10.128.2.2')),
        ),
      },
      3,
      [],
    ],
    [
      'a doubt for a move after the dump',
      { 'n1.db': database(1, [toHost], transactionOf(laterMs, ofOldHost, [toHost])) },
      3,
      [doubt, doubt],
    ],
    [
      'a doubt for a pod that ended after the dump',
      { 'n1.db': database(1, [toHost], transactionOf(laterMs, [], [toHost])) },
      3,
      [doubt],
    ],
    [
      'a doubt for a compaction after the dump',
      { 'n1.db': recordOf(schema) + transactionOf(laterMs, topologyOf(1)) },
      3,
      [doubt],
    ],
    [
      'a doubt for a move after the copies',
      { 'dump.json': dump(web), 'n1.db': database(1, ofOldHost), 'n2.db': database(2, []) },
      3,
      [doubt, doubt],
    ],
    [
      'a doubt for a file that is cut off before the dump',
      { 'n1.db': database(1, ofOldHost).slice(0, -9) },
      3,
      [doubt, doubt],
    ],
    [
      'what stands before a later cut',
      { 'n1.db': `${database(1, ofOldHost)}OVSDB JSON 9` },
      1,
      stale,
    ],
  ];

  for (const [title, files, code, found] of cases)
    it(`show ${title}`, async () => {
      write({ ...healthy, ...files });
      const { out, ...verdict } = await judge();
      assert.deepEqual(verdict, { code, found }, out);
      const screen = await ask(['status', '--from', folder]);
      assert.equal(/^VERDICT +no problem found/.test(screen.out), found.length === 0, screen.out);
    });

  it('show doubts if the files have lost their times', async () => {
    write({ ...healthy, 'n1.db': frozen(1, ofOldHost) });
    const copied = new Date(COPIED_MS + 30 * MINUTE_MS);
    for (const name of Object.keys(healthy)) utimesSync(join(folder, name), 0, copied);
    assert.deepEqual((await judge()).found, [doubt, doubt]);
  });

  it('name a second owner to each pod of its address', async () => {
    write({ ...healthy, 'n1.db': frozen(1, ofOldHost) });
    const { code, out } = await ask(['why', 'pod/shop/till', '--from', folder]);
    assert.match(out, /n1 has NAT .* which it does not host/);
    assert.equal(code, 1);
  });

  it('count as checked in part without the pods', async () => {
    write({ ...healthy, 'dump.json': dump(web) });
    const { out } = await ask(['status', '--from', folder]);
    assert.match(out, /^CHECKED .*a part of OVN's rules/m);
  });

  it('show a doubt for a file that was copied before the others saw a move', async () => {
    write({
      ...healthy,
      'n1.db': frozen(1, ofOldHost),
      'n2.db': database(2, [], transactionOf(laterMs, ofHost)),
    });
    assert.deepEqual((await judge()).found, stale);
    utimesSync(join(folder, 'n1.db'), 0, new Date(DUMPED_MS));
    assert.deepEqual((await judge()).found, [doubt, doubt]);
  });

  for (const question of [
    'status',
    'why web',
    `why ${ADDRESS}`,
    'why pod/shop/cart',
    'why namespace/shop',
    'why node/n1',
  ])
    it(`give ${question} the node, the pod, the effect, a command and the remedy`, async () => {
      write({ ...healthy, 'n1.db': frozen(1, ofOldHost) });
      const { code, out, err } = await ask([...question.split(' '), '--from', folder]);
      assert.match(out, /n1 reroutes shop\/cart to itself, .*no reply/, out + err);
      assert.match(
        out,
        /ovn-nbctl find Logical_Router_Policy 'match="ip4.src == 10.128.1.5"'.*restart/,
      );
      assert.equal(code, 1);
      const json = await ask([...question.split(' '), '-o', 'json', '--from', folder]);
      assert.match(json.out, /"cause": "n1 reroutes shop\/cart.*\n *"remedy": "confirm/);
      assert.doesNotMatch(json.out, /"next"/);
    });

  it('blame no pod and no node that works', async () => {
    write({ ...healthy, 'n1.db': frozen(1, [reroute(cart, joinAddress(1))]) });
    for (const target of ['pod/shop/till', 'node/n2']) {
      const { code, out } = await ask(['why', target, '--from', folder]);
      assert.equal(code, 3, out);
      assert.doesNotMatch(out, /cart/);
    }
  });

  for (const question of ['status', 'why web', 'why pod/shop/cart', 'why node/n2'])
    it(`count as checked in ${question} only where they were read`, async () => {
      write(healthy);
      const words = [...question.split(' '), '--from'];
      const { out } = await ask([...words, folder]);
      assert.match(out, /^checked.*OVN's rules on 3 nodes; not probes.*\nnext.*sluice reach/im);
      const json = await ask([...words, join(folder, 'dump.json'), '-o', 'json']);
      const [{ next }] = [JSON.parse(json.out)].flat();
      assert.deepEqual(next.checked, ['assignments']);
      assert.deepEqual(next.notChecked, [
        'probes',
        "OVN's rules",
        "pods' former EgressIPs",
        'firewalls',
        'real traffic',
      ]);
      assert.match(next.steps.join(), /must-gather/);
    });

  for (const [text, note] of [
    ['', /n2_nbdb is unknown: it is empty/],
    [recordOf({ ...schema, name: 'OVN_Southbound' }), /its schema is not OVN_Northbound/],
    [recordOf(schema).replace('JSON', 'CLUSTER'), /it is a clustered database/],
    [recordOf(schema), /it names no node/],
    [database(7, []), /its node n7 is not in the files/],
  ] as const)
    it(`are unknown, and named: ${note.source}`, async () => {
      write({ 'dump.json': healthy['dump.json'], 'n1.db': healthy['n1.db'], n2_nbdb: text });
      const { found, out } = await judge();
      assert.deepEqual(found, []);
      assert.match(out, note);
      assert.match(out, /the northbound database of 2 nodes is unknown: n2, n3/);
      assert.equal((await ask(['status', '--fail-on', 'problem', '--from', folder])).code, 3);
    });

  describe('with the rules of an EgressIP that is not in the files', () => {
    const other = { ...webOn('n3', '10.0.9.2', EARLY_MS), metadata: { name: 'other' } };
    const inspected = {
      'cluster-scoped-resources/core/nodes.yaml': dumpAt(DUMPED_MS, nodes),
      'cluster-scoped-resources/k8s.ovn.org/egressips/other.yaml': JSON.stringify(other),
    };
    const operator = objectOf('operator.openshift.io/v1', 'Network', 'cluster');
    const gathered = {
      ...inspected,
      'cluster-scoped-resources/operator.openshift.io/networks/cluster.yaml':
        JSON.stringify(operator),
    };
    const damaged = { ...gathered, 'cluster-scoped-resources/k8s.ovn.org/egressips/web.yaml': '{' };
    beforeEach(() => write({ 'n1.db': database(1, ofOldHost) }));

    for (const [title, files] of Object.entries({
      'a list': { 'dump.json': dump(other) },
      'a list with the pods': { 'dump.json': dump(other, ...pods) },
      'objects that were inspected by name': inspected,
      'a damaged must-gather': damaged,
    }))
      it(`show a doubt beside ${title}`, async () => {
        write(files);
        const { out, ...verdict } = await judge();
        assert.deepEqual(verdict, { code: 3, found: [doubt, doubt] }, out);
        assert.match(out, /the files may have only some EgressIPs/);
        assert.match(out, /kubectl get egressip web/);
      });

    it('show a fault in a whole must-gather', async () => {
      write(gathered);
      const { out, ...verdict } = await judge();
      assert.deepEqual(verdict, { code: 1, found: stale }, out);
    });
  });

  for (const [start, found] of [
    ['10:55:00.5 +0100 CET', ['MissingReroute node/n1 shop/cart']],
    ['09:45:00.5 +0000 UTC', [doubt]],
  ] as const)
    it(`are read from a packed must-gather that began at ${start}`, async () => {
      write({
        'mg/timestamp': `2026-01-05 ${start} m=+0.1\n`,
        'mg/cluster-scoped-resources/core/nodes.yaml': dumpAt(DUMPED_MS, nodes),
        'mg/cluster-scoped-resources/k8s.ovn.org/egressips/web.yaml': JSON.stringify(web),
        'mg/namespaces/shop/shop.yaml': JSON.stringify(shop),
        'mg/namespaces/shop/core/pods.yaml': dumpAt(DUMPED_MS, pods),
        'mg/network_logs/other.log': 'text',
        'ovnk_database_store/ovnkube-node-a_nbdb': database(
          1,
          [toHost],
          transactionOf(DUMPED_MS - 10 * MINUTE_MS, [], [toHost]),
        ),
        'ovnk_database_store/ovnkube-node-a_sbdb': 'OVSDB JSON',
        'ovnk_database_store/ovnkube-node-b_nbdb': healthy['n2.db'],
      });
      const pack = (...args: string[]) => execFileSync('tar', ['-czf', ...args], { cwd: folder });
      pack('mg/network_logs/ovnk_database_store.tar.gz', 'ovnk_database_store');
      pack('mg.tgz', 'mg');
      const verdict = await judge(join(folder, 'mg.tgz'));
      assert.deepEqual(verdict.found, found, verdict.out);
      assert.doesNotMatch(verdict.out, /sbdb/);
    });
});
