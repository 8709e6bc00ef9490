/** The gate of `sluice plan` for an EgressIP that is replaced under another name. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask } from './ask.ts';

const egressIP = (name: string, podSelector: object) => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name },
  spec: { egressIPs: ['10.0.1.1'], namespaceSelector: { matchLabels: { a: 'b' } }, podSelector },
});

describe('a rename that also changes a selector', () => {
  let folder = '';
  before(() => void (folder = temporaryFolder()));
  after(() => removeFolder(folder));

  function save(name: string, ...items: readonly object[]): string {
    const path = join(folder, name);
    writeFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return path;
  }

  it('fails the gate for problems', async () => {
    const dump = save(
      'dump.json',
      nodeObject('n1', 1, { labels: { [assignable]: '' } }),
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels: { a: 'b' } } },
      { ...egressIP('web', {}), status: { items: [{ egressIP: '10.0.1.1', node: 'n1' }] } },
    );
    const successor = save('new.json', egressIP('shop', { matchLabels: { app: 'cart' } }));
    const change = ['--delete', 'egressip/web', '-f', successor];
    const { code, out } = await ask(['plan', ...change, '--from', dump, '--fail-on', 'problem']);
    assert.equal(code, 2, out);
    assert.match(out, /nodes would remember the deleted web/);
  });
});
