/** `sluice plan`: what operators read before they touch a node, and the exit code for scripts. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { plan, type PlanAsk } from '../../cli/plan/plan.ts';
import type { Node } from '../../core/events/fact.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const ZONE = 'topology.kubernetes.io/zone';
const tier = (of: string, zone = 'eu-1a') => ({ tier: of, [ZONE]: zone });

/** Two production nodes in two zones, one staging node; each has an address. */
function scene(): Scene {
  return new Scene().see(
    synced('grpc'),
    seen(node('worker-2', 2, tier('production'))),
    seen(node('worker-3', 3, tier('production', 'eu-1b'))),
    seen(node('worker-5', 5, tier('staging', 'eu-1b'))),
    ...['worker-2', 'worker-3', 'worker-5'].map((name) => probe(name, true)),
    egressIP('prod-api', ['203.0.113.100'], where({ tier: 'production' })),
    egressIP('prod-web', ['203.0.113.101'], where({ tier: 'production' })),
    egressIP('staging', ['203.0.113.102'], where({ tier: 'staging' })),
  );
}

const nothing = { lose: [], label: [], unlabel: [], delete: [], files: [] } as const;

async function run(
  { events: stored, nowMs }: Scene,
  more: Partial<PlanAsk>,
): Promise<{ code: number; text: string }> {
  const screen = screenAt(nowMs);
  const settings = { excluded: undefined };
  const ask: PlanAsk = { ...nothing, output: 'table', settings, ...more };
  return { code: await plan(logOf(stored), ask, screen), text: screen.text() };
}

/** With a file that has this text. */
async function withFile<T>(text: string, use: (file: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'plan-'));
  const file = join(folder, 'file.yaml');
  await writeFile(file, text);
  try {
    return await use(file);
  } finally {
    await rm(folder, { recursive: true });
  }
}

const nodeYaml = (labels: string): string =>
  `apiVersion: v1\nkind: Node\nmetadata: { name: worker-5, labels: ${labels} }\n`;

const egressIPYaml = (name: string, address: string, of: string): string => `
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata: { name: ${name} }
spec:
  egressIPs: [${address}]
  namespaceSelector: {}
  egressNodeSelector: { matchLabels: { tier: ${of} } }
`;

describe('sluice plan', () => {
  it('shows which addresses move or lose their node with a zone, and exits with 2', async () => {
    const { code, text } = await run(scene(), { lose: ['zone/eu-1b'] });
    assert.equal(
      text,
      `1 EgressIP keeps no address: staging.
1 address moves, 1 has no node, 2 status writes.
ADDRESS        EGRESSIP  FROM      TO        BECAUSE
203.0.113.101  prod-web  worker-3  worker-2  worker-3 is gone
203.0.113.102  staging   worker-5  –         no node matches tier=staging
`,
    );
    assert.equal(code, 2);
  });

  it('exits with 0 when every address finds another node', async () => {
    const { code, text } = await run(scene(), { lose: ['node/worker-3'] });
    assert.match(text, /^1 address moves, 1 status write\.\n/);
    assert.equal(code, 0);
  });

  it('says when nothing changes', async () => {
    const { code, text } = await run(scene(), { label: ['node/worker-2', 'colour=blue'] });
    assert.deepEqual([code, text], [0, 'Nothing moves, 0 status writes.\n']);
  });

  it('combines several losses', async () => {
    const { code, text } = await run(scene(), { lose: ['node/worker-2', 'node/worker-3'] });
    assert.match(text, /^Nothing moves, 2 have no node, 2 status writes\./);
    assert.equal(code, 2);
  });

  it('takes the name of a node without its kind when an option is repeated', async () => {
    for (const [option, label] of [
      ['label', 'tier=lab'],
      ['unlabel', 'tier'],
    ] as const) {
      const bare = await run(scene(), { [option]: ['worker-2', label, 'worker-5', label] });
      const full = await run(scene(), { [option]: ['worker-2', label, 'node/worker-5', label] });
      assert.deepEqual(bare, full);
      assert.match(bare.text, /staging +worker-5 +– +no node matches tier=staging/);
    }
  });

  it('shows the effect of a new and of a removed label', async () => {
    const taken = await run(scene(), { unlabel: ['node/worker-5', 'tier'] });
    assert.match(
      taken.text,
      /203\.0\.113\.102 +staging +worker-5 +– +no node matches tier=staging/,
    );
    assert.equal(taken.code, 2);
    const label = ['node/worker-2', 'tier=staging', 'note=b', 'node/worker-5', 'tier=x'];
    const moved = await run(scene(), { label });
    assert.match(
      moved.text,
      /203\.0\.113\.102 +staging +worker-5 +worker-2 +worker-5 does not match/,
    );
    assert.equal(moved.code, 0);
    const impossible = run(scene(), { label: ['node/worker-2', 'a/b/c=***'] });
    await assert.rejects(impossible, /invalid label "a\/b\/c=\*\*\*": .* is not a valid label key/);
  });

  it('assumes that a node that was never probed will answer', async () => {
    const { code, text } = await run(scene().see(seen(node('worker-9', 9))), {
      label: ['node/worker-9', 'tier=staging'],
      lose: ['node/worker-5'],
    });
    assert.match(text, /staging +worker-5 +worker-9 +worker-5 is gone/);
    assert.equal(code, 0);
  });

  it('applies a file: new addresses without a node do not make it fail', async () => {
    const text = [
      egressIPYaml('new', '203.0.113.110', 'production'),
      egressIPYaml('lost', '203.0.113.111', 'lab'),
    ].join('---');
    const ran = await withFile(text, (file) => run(scene(), { files: [file] }));
    assert.match(ran.text, /^Nothing moves, 1 gets a node, 1 has no node, 1 status write\./);
    assert.match(ran.text, /^203\.0\.113\.110 +new +– +worker-2 +–$/m);
    assert.match(ran.text, /^203\.0\.113\.111 +lost +– +– +no node matches tier=lab$/m);
    assert.equal(ran.code, 0);
  });

  it('applies a file to an existing object: a changed selector moves the address', async () => {
    const text = egressIPYaml('prod-web', '203.0.113.101', 'staging');
    const ran = await withFile(text, (file) => run(scene(), { files: [file] }));
    assert.match(ran.text, /prod-web +worker-3 +worker-5 +worker-3 does not match tier=staging/);
  });

  it('reads a selector from the annotation, which goes if a later file omits it', async () => {
    const bare = egressIPYaml('prod-web', '203.0.113.101', '').replace(/ +egressNodeSel.*\n/, '');
    const annotation = 'annotations: { sluice.dev/egress-node-selector: tier=staging }';
    const annotated = bare.replace('name: prod-web', `name: prod-web, ${annotation}`);
    const ran = await withFile(annotated, (file) => run(scene(), { files: [file] }));
    assert.match(ran.text, /prod-web +worker-3 +worker-5 +worker-3 does not match tier=staging/);
    const both = await withFile(`${annotated}---${bare}`, (file) =>
      run(scene(), { files: [file] }),
    );
    assert.match(both.text, /no node matches k8s.ovn.org\/egress-assignable/);
  });

  it('changes the labels of a node, but not its status', async () => {
    const text = nodeYaml('{ tier: lab }');
    const ran = await withFile(text, (file) => run(scene(), { files: [file] }));
    assert.match(ran.text, /staging +worker-5 +– +no node matches tier=staging/);
    const ready = `${nodeYaml('{ tier: staging }')}status: { conditions: [] }\n`;
    const same = await withFile(ready, (file) => run(scene(), { files: [file] }));
    assert.match(same.text, /^Nothing moves, 0 status writes/);
  });

  it('is not safe if an omitted label may go, unless the cluster shows that it stays', async () => {
    const planned = (applied: object | undefined, uid = node('worker-5', 5).uid) => {
      const known = node('worker-5', 5, tier('staging'));
      const last = JSON.stringify({ metadata: { labels: applied } });
      const annotations = {
        ...known.annotations,
        'kubectl.kubernetes.io/last-applied-configuration': last,
      };
      const live = { metadata: { uid, labels: known.labels, annotations } };
      const readLive = async () => new Map(applied && [['Node/worker-5', live]]);
      return withFile(nodeYaml('{ rack: a }'), (file) =>
        run(scene(), { files: [file], readLive, output: 'json' }),
      );
    };
    for (const unknown of [await planned(undefined), await planned({}, 'of-another-cluster')]) {
      assert.equal(unknown.code, 2);
      assert.match(unknown.text, /"safe": false/);
      assert.match(unknown.text, /worker-5 keeps the label tier.*102 of staging is no node/);
    }
    assert.equal((await planned({})).code, 0);
    const removed = await planned(tier('staging'));
    assert.equal(removed.code, 2);
    assert.match(removed.text, /no node matches tier=staging/);
  });

  it('is not safe if a working address is replaced by one that gets no node', async () => {
    for (const [address, code, row] of [
      ['203.0.113.102/32', 2, /^203.0.113.102\/32 +staging +– +– +\S/m],
      ['203.0.13.102', 2, /^203.0.13.102 +staging +– +– +\S/m],
      ['203.0.113.112', 0, /^203.0.113.112 +staging +– +worker-5/m],
    ] as const) {
      const text = egressIPYaml('staging', address, 'staging');
      const ran = await withFile(text, (file) => run(scene(), { files: [file] }));
      assert.match(ran.text, row);
      assert.equal(ran.code, code, address);
    }
  });

  it('deletes EgressIPs: their addresses are released, which does not make it fail', async () => {
    const { code, text } = await run(scene(), { delete: ['egressip/staging'] });
    assert.match(text, /^Nothing moves, 1 is released, 0 status writes\./);
    assert.match(text, /203\.0\.113\.102 +staging +worker-5 +– +the EgressIP is gone/);
    assert.equal(code, 0);
  });

  it('counts the capacity of nodes on a cloud', async () => {
    const cloud = (name: string, last: number, ipv4: number): Node => {
      const one = node(name, last, tier('production'));
      const config = [{ ifaddr: { ipv4: '203.0.113.0/24' }, capacity: { ipv4 } }];
      const key = 'cloud.network.openshift.io/egress-ipconfig';
      return { ...one, annotations: { ...one.annotations, [key]: JSON.stringify(config) } };
    };
    const addresses = ['203.0.113.100', '203.0.113.101', '203.0.113.102'];
    const tight = new Scene().see(
      synced(),
      { kind: 'PlatformObserved', platform: 'AWS', infrastructureName: '' },
      seen(cloud('worker-1', 1, 2)),
      seen(cloud('worker-2', 2, 2)),
      ...addresses.map((one, at) => egressIP(`e-${at}`, [one], where({ tier: 'production' }))),
    );
    const { code, text } = await run(tight, { lose: ['node/worker-1'] });
    assert.match(text, /^1 address moves, 1 has no node, 3 status writes\./);
    assert.match(text, /e-2 +worker-1 +– +every available node on its network is full$/m);
    assert.equal(code, 2);
  });

  it('writes the same as JSON', async () => {
    const { text } = await run(scene(), { lose: ['zone/eu-1b'], output: 'json' });
    const read = JSON.parse(text) as Record<string, unknown>;
    const { addresses, problems, withoutAddress, ...head } = read;
    assert.deepEqual(withoutAddress, ['staging']);
    assert.match(JSON.stringify(problems), /^\[\{"severity":"problem","reason":"NoNode"[^{]*\]$/);
    assert.deepEqual(head, { safe: false, moves: 1, unassigned: 1, statusWrites: 2, undecided: 0 });
    assert.deepEqual((addresses as unknown[])[0], {
      address: '203.0.113.101',
      egressIP: 'prod-web',
      from: 'worker-3',
      to: 'worker-2',
      what: 'moves',
      because: 'worker-3 is gone',
    });
  });

  it('says when the assigner is behind, and plans from its next state', async () => {
    const behind = scene().seeUndecided(
      seen(node('worker-3', 3, tier('production'), { ready: false })),
    );
    const { text } = await run(behind, { lose: ['node/worker-3'] });
    assert.match(text, /^This plan starts after 1 pending decision of the assigner\.$/m);
    assert.match(text, /^Nothing moves, 0 status writes\./);
  });

  const wrong: readonly (readonly [what: string, ask: Partial<PlanAsk>, message: RegExp])[] = [
    ['nothing', {}, /no change given/],
    [
      'an unknown node',
      { lose: ['node/worker-33'] },
      /no node "worker-33"\. Did you mean "worker-3"/,
    ],
    ['an unknown zone', { lose: ['zone/eu-1c'] }, /no zone "eu-1c"/],
    ['an unknown EgressIP', { delete: ['egressip/stagin'] }, /Did you mean "staging"/],
    ['a pod', { delete: ['pod/x'] }, /use egressip\/NAME, node\/NAME, /],
    ['a label of nobody', { label: ['tier=x'] }, /name the node first: --label node\/NAME tier=x$/],
    ['a node without labels', { label: ['node/worker-2'] }, /the label is missing$/],
    [
      'a label without value',
      { label: ['node/worker-2', 'tier'] },
      /use --label node\/NAME KEY=VALUE$/,
    ],
    ['a label that is not there', { unlabel: ['node/worker-2', 'x'] }, /has no label "x"/],
    ['no such file', { files: ['/nowhere.yaml'] }, /cannot read \/nowhere\.yaml/],
  ];
  for (const [what, ask, message] of wrong)
    it(`exits with 64 for ${what}`, async () => {
      await assert.rejects(run(scene(), ask), { exitCode: 64, message });
    });

  it('fails until the watcher has listed the whole cluster', async () => {
    const half = new Scene().see(seen(node('worker-1', 1)));
    const asked = run(half, { lose: ['node/worker-1'] });
    await assert.rejects(asked, { exitCode: 69, message: /has not listed the whole cluster/ });
  });
});
