/** `--from`: the forms of the files, and what the commands say that they cannot know. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import { stringifyYaml } from '../../../adapters/yaml.ts';
import { assignable, egressIPObject, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { finish, start } from '../process.ts';
import { ask, zerosIn } from './ask.ts';

const labels = { [assignable]: '' };
const nodes = [nodeObject('n1', 1, { labels }), nodeObject('n2', 2, { labels })];
const web = {
  ...egressIPObject('web', ['10.0.1.1']),
  metadata: { name: 'web', annotations: { 'k8s.ovn.org/egressip-mark': '50000' } },
  spec: { egressIPs: ['10.0.1.1'], namespaceSelector: { matchLabels: { team: 'shop' } } },
  status: { items: [{ egressIP: '10.0.1.1', node: 'n1' }] },
};
const shop = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'shop', labels: { team: 'shop' } },
};
const cart = {
  ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'cart', namespace: 'shop' } },
  ...{ spec: { nodeName: 'n2' }, status: { phase: 'Running', podIPs: [{ ip: '10.244.0.5' }] } },
};
const listOf = (items: readonly object[], kind = 'List', apiVersion = 'v1'): string =>
  stringifyYaml({ apiVersion, kind, items });
const whole = listOf([...nodes, web, shop]);

/** As `oc adm must-gather` leaves it: below a folder that is named after its image. */
const image = 'must-gather.local.1/image-sha256-0a1b';
const mustGather: Readonly<Record<string, string>> = {
  'must-gather.local.1/timestamp': '2026-03-02 10:00:00',
  'must-gather.local.1/event-filter.html': '<html>',
  [`${image}/a-metrics/values.json`]: '{"broken',
  [`${image}/cluster-scoped-resources/core/nodes/n1.yaml`]: `---\n${stringifyYaml(nodes[0])}`,
  [`${image}/cluster-scoped-resources/core/nodes/n2.yaml`]: `---\n${stringifyYaml(nodes[1])}`,
  [`${image}/cluster-scoped-resources/k8s.ovn.org/egressips/web.yaml`]: stringifyYaml(web),
  [`${image}/namespaces/shop/shop.yaml`]: stringifyYaml(shop),
  [`${image}/namespaces/shop/core/pods.yaml`]: listOf([cart], 'PodList'),
  [`${image}/namespaces/shop/core/secrets.yaml`]: 'not: [read',
  [`${image}/namespaces/shop/pods/cart/app/app/logs/current.log`]: 'not: [read',
};

describe('answers from files', () => {
  let folder = '';
  beforeEach(() => (folder = temporaryFolder()));
  afterEach(() => removeFolder(folder));

  function write(name: string, content: string | Buffer): string {
    const file = join(folder, name);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(file, content);
    return file;
  }

  function writeAll(files: Readonly<Record<string, string>>): string {
    for (const [name, text] of Object.entries(files)) write(`in/${name}`, text);
    return join(folder, 'in');
  }

  function archiveOf(files: Readonly<Record<string, string>>): Promise<Buffer> {
    const pack = tar.pack();
    for (const [name, text] of Object.entries(files)) pack.entry({ name }, text);
    pack.entry({ name: 'link.yaml', type: 'symlink', linkname: '/etc/passwd' });
    pack.finalize();
    return buffer(pack);
  }

  async function assertPlaced(from: string): Promise<string> {
    const { code, out, err } = await ask(['why', 'web', '--from', from]);
    assert.match(out, /^10\.0\.1\.1 of web is on n1\.[^]*^n2 .* may host it/m, err);
    assert.equal(code, 3);
    return err + out;
  }

  const forms: Readonly<Record<string, () => string | Promise<string>>> = {
    'one list': () => write('all.yaml', whole),
    'a compressed list': () => write('all.gz', gzipSync(whole)),
    'documents in one file': () =>
      write('all', [...nodes, web].map((one) => stringifyYaml(one)).join('---\n')),
    "the API server's own lists": () =>
      writeAll({
        'nodes.json': JSON.stringify({
          apiVersion: 'v1',
          kind: 'NodeList',
          items: nodes.map(({ metadata, status }) => ({ metadata, status })),
        }),
        'deep/egressips.yml': listOf([web], 'EgressIPList', web.apiVersion),
      }),
    'a must-gather': () => writeAll(mustGather),
    'a must-gather from tar': () => {
      execFileSync('tar', ['-czf', join(folder, 'mg.tgz'), '-C', writeAll(mustGather), '.']);
      return join(folder, 'mg.tgz');
    },
  };
  for (const [title, make] of Object.entries(forms))
    it(`reads ${title}`, async () => {
      assert.doesNotMatch(await assertPlaced(await make()), /cannot read|left out/);
    });

  it('reads an archive from a pipe, also for a pod', async () => {
    const child = start(['why', 'pod/shop/cart', '--from', '-'], {});
    child.stdin?.end(gzipSync(await archiveOf(mustGather)));
    const { code, out, err } = await finish(child);
    assert.match(out, /web[^]*10\.0\.1\.1/, err);
    assert.equal(code, 3);
  });

  it('gives no all-clear, in any command', async () => {
    const from = ['--from', write('all.yaml', whole)];
    for (const line of ['status', 'nodes', 'why node/n1', 'why namespace/shop', 'plan --lose n2']) {
      const { code, out, err } = await ask([...line.split(' '), ...from]);
      assert.match(err + out, /No node was probed, and there is no history/, line);
      assert.match(err + out, /unknown \(not in the files\): .*the cluster manager/, line);
      assert.equal(code, 3, line);
    }
    const { fine, direct, problems } = JSON.parse(
      (await ask(['status', '-o', 'json', ...from])).out,
    );
    assert.deepEqual([fine, direct, problems], [false, true, []]);
  });

  it('does not take a missing kind for an empty one', async () => {
    const cases = [
      ['status', [web], /every answer is unknown without the nodes/],
      ['status', nodes, /every answer is unknown without the egressips/],
      ['why namespace/shop', [...nodes, web], /labels of namespace shop are unknown/],
      ['why pod/shop/cart', [...nodes, web, shop], /pod shop\/cart is not in the files/],
      ['ranges', [...nodes, web], /ranges and claims are unknown/],
    ] as const;
    for (const [line, objects, message] of cases) {
      const { code, err } = await ask([
        ...line.split(' '),
        '--from',
        write('a.yaml', listOf(objects)),
      ]);
      assert.match(err, message);
      assert.equal(code, 69, line);
    }
  });

  it('knows that a must-gather has only some namespaces', async () => {
    const from = writeAll(mustGather);
    assert.doesNotMatch(await assertPlaced(from), /selects no namespace/);
    assert.equal((await ask(['why', 'namespace/other', '--from', from])).code, 69);
  });

  it('names what it cannot read, and uses the rest', async () => {
    const said = await assertPlaced(
      writeAll({
        'all.yaml': whole,
        'broken.yaml': 'items: [',
        'table.yaml': 'NAME STATUS\nn1 Ready\n',
        'wrong.yaml': stringifyYaml({ ...web, metadata: { name: 'x' }, spec: { egressIPs: 5 } }),
      }),
    );
    assert.match(said, /cannot read .*broken\.yaml/);
    assert.match(said, /table\.yaml has something else than objects/);
    assert.match(said, /EgressIP x in .*wrong\.yaml is left out/);
  });

  it('uses the start of an archive that ends too early', async () => {
    const bytes = await archiveOf({ 'all.yaml': whole, 'later.log': 'x'.repeat(200_000) });
    assert.match(
      await assertPlaced(write('cut.tar', bytes.subarray(0, 150_000))),
      /cannot read .*cut\.tar/,
    );
  });

  it('writes nothing and follows no link, whatever an archive or a folder says', async () => {
    const outside = join(folder, 'outside.yaml');
    const bytes = await archiveOf({ '../outside.yaml': whole, [outside]: whole });
    await assertPlaced(write('in/hostile.tar', bytes));
    assert.deepEqual(fs.readdirSync(folder, { recursive: true }), ['in', 'in/hostile.tar']);
    fs.rmSync(join(folder, 'in/hostile.tar'));
    fs.symlinkSync(write('other.yaml', whole), join(folder, 'in/link.yaml'));
    fs.symlinkSync(folder, join(folder, 'in/circle'));
    const { code, err } = await ask(['status', '--from', join(folder, 'in')]);
    assert.deepEqual([code, /circle \(it is a link/.test(err)], [64, true], err);
  });

  it('names a file that is too large, and reads on', async () => {
    const rest = gzipSync(await archiveOf({ 'all.yaml': whole }));
    const file = write('large.tgz', Buffer.concat([...(await zerosIn('b.yaml', 264)), rest]));
    assert.match(await assertPlaced(file), /large\.tgz:b\.yaml.* 256 MiB/);
  });

  it('refuses bad input with one sentence', async () => {
    const cases = [
      [[join(folder, 'none')], /cannot read .*none/],
      [[write('a.zip', 'PK\x03\x04rest')], /a zip file; unpack it/],
      [[write('empty.yaml', '')], /has no nodes and no EgressIPs/],
      [[write('bad.gz', Buffer.from([0x1f, 0x8b, 1, 2, 3]))], /cannot read .*bad\.gz/],
      [['a', '--direct'], /--from cannot be used with --direct/],
      [['a', '--watch'], /--from cannot be used with --watch/],
    ] as const;
    for (const [words, message] of cases) {
      const { code, out, err } = await ask(['status', '--from', ...words]);
      assert.match(err, message);
      assert.deepEqual([code, out, err.split('\n').length], [64, '', 2], err);
    }
  });
});
