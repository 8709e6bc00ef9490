/** `--from` uses all input or names it, never mixes clusters, and can guard a pipeline. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import { stringifyYaml as yaml } from '../../../adapters/yaml.ts';
import { REMOVED_LABEL } from '../../../core/annotations.ts';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask } from './ask.ts';

type Files = Readonly<Record<string, string | Buffer>>;

const egressIP = (name: string, address: string, node?: string): object => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name },
  spec: { egressIPs: [address], namespaceSelector: { matchLabels: { team: name } } },
  ...(node !== undefined && { status: { items: [{ egressIP: address, node }] } }),
});
const namespace = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels: { team: name } },
});
const listOf = (...items: object[]): string => yaml({ apiVersion: 'v1', items, kind: 'List' });

const n1 = nodeObject('n1', 1, { labels: { [assignable]: '' } });
const n2 = nodeObject('n2', 2, { labels: { [assignable]: '' } });
const web = egressIP('web', '10.0.1.1', 'n1');
const mail = egressIP('mail', '192.0.2.7');
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'front', namespace: 'web' },
  spec: { nodeName: 'n1' },
};
const dump = listOf(n1, n2, web, namespace('web'), namespace('mail'));

function gather(root: string, nodes: object[], egressIPs: object[], type = 'OVNKubernetes'): Files {
  const scoped = `${root}/cluster-scoped-resources`;
  return {
    [`${root}/timestamp`]: '2026-03-02 10:00:00',
    [`${root}/audit/server.log`]: 'started',
    [`${root}/network_logs/ovnk_extras_store.tar.gz`]: 'damaged',
    [`${scoped}/core/nodes.yaml`]: listOf(...nodes),
    [`${scoped}/operator.openshift.io/networks/cluster.yaml`]: yaml({
      apiVersion: 'operator.openshift.io/v1',
      kind: 'Network',
      metadata: { name: 'cluster' },
      spec: { defaultNetwork: { type } },
    }),
    ...(egressIPs.length > 0 && { [`${scoped}/k8s.ovn.org/egressips.yaml`]: listOf(...egressIPs) }),
  };
}
const gathered = gather('mg', [n1, n2], [web]);

async function packed(files: Files): Promise<Buffer> {
  const pack = tar.pack();
  for (const [name, content] of Object.entries(files)) pack.entry({ name }, content);
  pack.finalize();
  return gzipSync(await buffer(pack));
}

/** In the line and in the answer, `@` is the folder of the files. */
async function assertAnswer(
  line: string,
  files: Files,
  code: number,
  expected: RegExp,
): Promise<string> {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  const words = line.split(' ').map((word) => word.replace('@', folder));
  const said = await ask(words).finally(() => removeFolder(folder));
  const text = (said.err + said.out).replaceAll(folder, '@');
  assert.match(text, expected);
  assert.equal(said.code, code, text);
  return text;
}

describe('the input of --from', () => {
  const STATUS = 'status --from @';
  const CHECK = `${STATUS} --fail-on problem`;
  const used: Record<string, Files> = {
    'appended objects': { a: listOf(n1), b: yaml(mail) + yaml(web) },
    'appended lists': { a: listOf(n1) + listOf(mail, web) + listOf(namespace('web')) },
    'a file beside a must-gather': { ...gathered, 'z.yaml': listOf(mail) },
    'a file at the top of a must-gather': { ...gathered, 'mg/z.yaml': listOf(mail, web) },
    'a subfolder of a must-gather': {
      ...gathered,
      'mg/mine/new/z.yaml': yaml(mail),
      'mg/addon/state.json': '{"up": true}',
      'mg/addon/run.log': 'apiVersion: [',
      'mg/addon/system.journal': 'LPKSHHRH',
      'mg/run.log.bz2': 'BZh11AY&SY',
      'mg/insights-data/config/egressip.yaml': yaml(egressIP('web', '10.0.1.1', 'n2')),
    },
    'a text file from PowerShell': { dump, 'a.txt': Buffer.from(`\uFEFF${yaml(mail)}`, 'utf16le') },
    'a folder named namespaces': { dump, 'namespaces/mail/egress/ip.yaml': yaml(mail) },
    'a terminal session': {
      a: `$ oc get no\n${listOf(n1)}[me@box ~]$ oc get eip\n${listOf(mail, web)}[me@box ~]$ `,
    },
    'two images of one must-gather': {
      timestamp: '2026',
      ...gather('a-sha256-1', [n1], []),
      ...gather('b-sha256-2', [n1], [web, mail]),
    },
    'a support bundle': {
      'sluice/check.txt': 'ok',
      'sluice/versions.json': '{}',
      'sluice/objects/version.json': '{}',
      'sluice/objects/all.json': listOf(n1, web, mail),
      'sluice/pods/a.log': 'started',
    },
  };
  for (const [title, files] of Object.entries(used))
    it(`uses ${title}, also in nested archives`, async () => {
      const nested = { 'case.tgz': await packed({ 'inner.tgz': await packed(files) }) };
      for (const form of [files, nested])
        assert.doesNotMatch(
          await assertAnswer(STATUS, form, 1, /1 of 2 assigned[^]*mail/),
          /left out|cannot read/,
        );
    });

  it('names a damaged file in a subfolder of a must-gather', () =>
    assertAnswer(CHECK, { ...gathered, 'mg/mine/z.yaml': 'apiVersion: [' }, 3, /mine\/z\.yaml/));

  it('names a damaged file whose name only resembles that of a log', () => {
    const cut = gzipSync(yaml(mail)).subarray(0, 30);
    return assertAnswer(CHECK, { ...gathered, 'mg/shop.logs.json.gz': cut }, 3, /shop\.logs/);
  });

  it('uses each --from', () =>
    assertAnswer('status --from @/a --from @/dump', { a: yaml(mail), dump }, 1, /mail/));

  it('reads on after files of an archive that it has only begun', async () => {
    const noise = gzipSync(randomBytes(3_000_000));
    const cut = (await packed({ noise })).subarray(0, 500_000);
    await assertAnswer(CHECK, { a: await packed({ noise, cut, dump }) }, 3, /cannot read @\/a:cut/);
  });

  it('limits the nesting of archives', async () => {
    let files: Files = { a: yaml(mail) };
    for (let depth = 0; depth < 4; depth++) files = { a: await packed(files) };
    await assertAnswer(CHECK, { ...files, dump }, 3, /inside 3 other archives; unpack/);
  });

  it('names what it leaves out, and then passes no check', async () => {
    await assertAnswer(CHECK, gathered, 0, /all assigned/);
    for (const [text, message] of [
      ['NAME EGRESSIPS', /a\.yaml has something else than objects/],
      ['', /a\.yaml .* is empty/],
      [dump.replace('kind: List', ''), /a\.yaml may be cut off/],
      ['kind: A\nkind: B\nspec: 1\nspec: 2\n', /a\.yaml:4:1 repeats the key "spec"/],
      [listOf(nodeObject('n3', 3)), /a\.yaml list different nodes/],
    ] as const)
      await assertAnswer(CHECK, { dump, 'a.yaml': text }, 3, message);
  });

  const withUid = (uid: string): string => yaml({ ...n1, metadata: { ...n1.metadata, uid } });
  const mixed: Record<string, Files> = {
    'two must-gathers': { ...gather('a', [n1, n2], [web]), ...gather('b', [n1], [web]) },
    'a deleted EgressIP': { ...gather('a', [n1], [web]), ...gather('b', [n1], []) },
    'two dumps': { a: listOf(n1, web), b: listOf(n2, mail) },
    'two folders': {
      'a/n': listOf(n1),
      'a/e': listOf(web),
      'b/n': listOf(n2),
      'b/e': listOf(mail),
    },
    'an address that moved': { a: dump, b: yaml(egressIP('web', '10.0.1.1', 'n2')) },
    'two nodes of one name': { a: withUid('1'), b: withUid('2') },
    'nodes of two years': { a: yaml(n1).replace(/20\d\d-/g, '2020-'), b: yaml(n2) },
  };
  for (const [title, files] of Object.entries(mixed))
    it(`refuses to mix ${title}`, () =>
      assertAnswer('plan --lose n1 --from @', files, 64, /@\/a\S* and @\/b\S* show two clusters/));

  it('asks for a namespace that a must-gather lacks, and then uses it', async () => {
    const inspected = {
      'later/namespaces/web/web.yaml': yaml(namespace('web')),
      'later/namespaces/web/core/pods.yaml': listOf(pod),
    };
    for (const line of ['why pod/web/front --from @', 'why namespace/web --from @']) {
      await assertAnswer(line, gathered, 69, /oc adm inspect ns\/web/);
      for (const added of [inspected, { z: listOf(namespace('web'), pod) }])
        await assertAnswer(line, { ...gathered, ...added }, 3, /10\.0\.1\.1/);
    }
  });

  it('answers for a must-gather without an EgressIP, unless it is damaged', async () => {
    const files = gather('mg', [n1], []);
    for (const line of ['status', 'nodes', 'plan --lose n1'])
      await assertAnswer(`${line} --from @`, files, 3, /this must-gather has no EgressIP/);
    const broken = { ...files, 'mg/cluster-scoped-resources/k8s.ovn.org/egressips/a.yaml': '[' };
    await assertAnswer(STATUS, broken, 69, /without the egressips.*a\.yaml/);
  });

  it('does not blame the cluster for what it cannot judge', async () => {
    const cleaned = dump.replace(/10\.0\.(\d)\.(\d)/g, 'x-ipv4-00000000$1$2-x');
    await assertAnswer(STATUS, { cleaned }, 69, /obfuscated.* web is on n1/);
    const unnamed = cleaned.replace('name: n1', 'name: ""');
    await assertAnswer(STATUS, { unnamed }, 69, /or missing\); Node .* is left out/);
    const nodeless = listOf({ ...n1, metadata: {} }, mail);
    await assertAnswer(STATUS, { nodeless }, 69, /without the nodes .* is left out/);
    const old = listOf(n1, mail).replace('host-cidrs', 'host-addresses');
    await assertAnswer(STATUS, { old }, 69, /too old.* mail has 1 address without a node/);
    const other = gather('mg', [{ ...n1, metadata: { name: 'n1' } }], [], 'OpenShiftSDN');
    await assertAnswer(STATUS, other, 69, /runs OpenShiftSDN, not OVN-Kubernetes/);
    await assertAnswer(STATUS, { dump, a: yaml(egressIP('mail', 'x.x.x.x')) }, 1, /InvalidAddress/);
  });

  it('knows assist by a label that it has removed', async () => {
    const dead = nodeObject('n2', 2, { ready: false, annotations: { [REMOVED_LABEL]: '' } });
    await assertAnswer(
      `${STATUS} -o json`,
      { a: listOf(n1, dead, web) },
      3,
      /"failover": "assisted"/,
    );
  });

  it('checks a pull request with the command of the manual', async () => {
    const page = readFileSync(new URL('../../../docs/guide/plan.md', import.meta.url), 'utf8');
    const [, command = ''] = /^sluice (plan .*--fail-on.*)$/m.exec(page) ?? [];
    const line = command.replace(/dump\.yaml|manifests/g, '@/$&');
    const withAddress = (address: string): Files => ({
      'dump.yaml': dump,
      'manifests/mail.yaml': yaml(egressIP('mail', address)),
    });
    const good = withAddress('10.0.1.2');
    await assertAnswer(`${line} -o json`, good, 0, /"safe": true/);
    await assertAnswer(line.replace('problem', 'warning'), good, 0, /10\.0\.1\.2/);
    for (const address of ['10.0.1.1', '10.0.0.2', '10.0.1.300', '192.0.2.7']) {
      await assertAnswer(line, withAddress(address), 2, /mail/);
      await assertAnswer(line.replace(' --fail-on problem', ''), withAddress(address), 3, /mail/);
    }
    const joined = yaml(mail) + yaml(egressIP('mail', '10.0.1.2'));
    await assertAnswer(line, { ...good, 'manifests/mail.yaml': joined }, 3, /is repeated/);
    await assertAnswer(
      line.replace(' -R', ''),
      { ...good, 'manifests/a/b.yaml': yaml(mail) },
      3,
      /left out without -R/,
    );
  });

  it('fails on a warning only when asked to', async () => {
    const cordoned = listOf({ ...n1, spec: { unschedulable: true } }, n2, web);
    await assertAnswer(CHECK, { cordoned }, 0, /cordoned/);
    await assertAnswer(`${STATUS} --fail-on warning`, { cordoned }, 1, /cordoned/);
    await assertAnswer(`${STATUS} --fail-on warning`, { dump }, 0, /all assigned/);
    await assertAnswer(CHECK, { dump, a: yaml(mail) }, 1, /mail/);
    const files = { dump, a: yaml({ ...n1, spec: { unschedulable: true } }) };
    await assertAnswer('plan --from @/dump -f @/a --fail-on problem', files, 0, /cordoned/);
    await assertAnswer('plan --from @/dump -f @/a --fail-on warning', files, 2, /cordoned/);
  });
});
