/** A file as PowerShell saves it reads like a clean one. `shipped.ts` has that form of archives. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCursor } from '../../cli/tail/cursor.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { ask } from './direct/ask.ts';

const dump = globSync('test/field-reports/dumps/*.yaml').sort()[0] ?? '';

const controlPlane = `apiVersion: apps/v1
kind: Deployment
metadata: {name: ovnkube-control-plane}
spec:
  template:
    spec:
      containers:
      - {name: ovnkube, env: [{name: OVN_EGRESSIP_ENABLE, value: "true"}]}
`;

describe('a file in UTF-16 with a byte order mark and CRLF', () => {
  let folder = '';
  before(() => void (folder = temporaryFolder()));
  after(() => removeFolder(folder));

  /** Returns what `read` makes of the clean file, after comparing it with both byte orders. */
  async function readAlike<Result>(text: string, read: (file: string) => Promise<Result>) {
    const file = join(folder, 'given.yaml');
    const wide = () => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    writeFileSync(file, text);
    const clean = await read(file);
    for (const bytes of [wide(), wide().swap16()]) {
      writeFileSync(file, bytes);
      assert.deepEqual(await read(file), clean);
    }
    return clean;
  }

  for (const [command, source, expected] of [
    ['status --from FILE', dump, /web/],
    ['why web --from FILE', dump, /web/],
    ['nodes --from FILE', dump, /NODE/],
    [`plan --from ${dump} -f FILE`, 'examples/dual-stack.yaml', /2001:db8/],
    ['rehearse FILE', 'test/stories/dual-stack.yaml', /ok/i],
    ['convert --to v1beta1 -f FILE', 'examples/bgp-bare-metal.yaml', /kind: BGPRouting/],
  ] as const)
    it(`gives the same answer to ${command.replace(dump, 'DUMP')}`, async () => {
      const { out, err } = await readAlike(readFileSync(source, 'utf8'), (file) =>
        ask(command.replace('FILE', file).split(' '), Date.parse('2027-01-01')),
      );
      assert.match(out, expected, err);
    });

  it('gives the same manifests to post-render', async () => {
    const rendered = await readAlike(controlPlane, async (file) => {
      const input = readFileSync(file);
      return String(
        spawnSync(process.execPath, ['cli/sluice.ts', 'post-render'], { input }).stdout,
      );
    });
    assert.match(rendered, /value: "false"/);
  });

  it('names the same server as a kubeconfig', async () => {
    const server = `https://127.0.0.1:${await freePort()}`;
    const kubeconfig = `current-context: a
contexts: [{name: a, context: {cluster: a, user: a}}]
clusters: [{name: a, cluster: {server: "${server}"}}]
users: [{name: a, user: {token: a}}]
`;
    const { err } = await readAlike(kubeconfig, (file) =>
      ask(['status', '--direct', '--kubeconfig', file]),
    );
    assert.ok(err.includes(new URL(server).host), err);
  });

  it('has the same position as a cursor file', async () => {
    const cursor = { created: 'today', position: 7, id: '', streams: {} };
    assert.deepEqual(await readAlike(`${JSON.stringify(cursor)}\n`, readCursor), cursor);
  });
});
