/** What a role cannot read is unknown, never absent. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { EGRESSIPS, NAMESPACES, NODES } from '../../../core/kinds.ts';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask } from './ask.ts';

const web = {
  metadata: { name: 'web', annotations: { 'sluice.dev/egress-node-selector': 'pool=dmz' } },
  spec: { egressIPs: ['10.0.1.1'], namespaceSelector: {} },
  status: { items: [{ egressIP: '10.0.1.1', node: 'dmz' }] },
};
const lists: Readonly<Record<string, readonly { metadata: { name: string } }[]>> = {
  [NODES]: [
    nodeObject('dmz', 1, { labels: { pool: 'dmz' } }),
    nodeObject('shared', 2, { labels: { [assignable]: '' } }),
  ],
  [EGRESSIPS]: [web],
  [NAMESPACES]: [{ metadata: { name: 'shop' } }],
};

/** The output of the command, for a role that may not read the paths with this word. */
async function without(forbidden: string, line: string): Promise<string> {
  const server = createServer(({ url = '' }, response) => {
    const items = lists[url.replace(/\?.*/, '')]?.map((item) => ({
      ...item,
      metadata: { ...item.metadata, uid: item.metadata.name, resourceVersion: '1' },
    }));
    response.statusCode = url.includes(forbidden) ? 403 : items ? 200 : 404;
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const folder = temporaryFolder();
  const file = join(folder, 'kubeconfig');
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: `http://127.0.0.1:${port}` } }],
    users: [{ name: 'test', user: {} }],
  };
  writeFileSync(file, JSON.stringify(kubeconfig));
  try {
    const { out, err } = await ask([...line.split(' '), '--direct', '--kubeconfig', file]);
    assert.notEqual(out, '', err);
    return out;
  } finally {
    server.close();
    removeFolder(folder);
  }
}

describe('a role with few rights', () => {
  it('is not told who assigns, if it may not read the admission policies', async () => {
    const status = JSON.parse(await without('admission', 'status -o json'));
    assert.deepEqual([status.chosenBy, status.failover], ['unknown', 'unknown']);
    assert.doesNotMatch(await without('admission', 'status'), /takes no part|does not match/);
    const why = await without('admission', 'why web');
    assert.match(why, /^dmz .* hosts it\nshared .* depends on whether Sluice assigns$/m);
    assert.doesNotMatch(why, /chose this node/);
    const plan = JSON.parse(await without('admission', 'plan --lose dmz -o json'));
    assert.equal(plan.failover, 'unknown');
  });

  it('is told, if it sees that there are none', async () => {
    assert.match(await without('nothing', 'why web'), /chose this node[^]*but does not match/);
  });

  it('learns which checks were skipped', async () => {
    const skipped = async (forbidden: string): Promise<unknown> =>
      JSON.parse(await without(forbidden, 'status -o json')).unchecked;
    const probes = { subject: 'whether the nodes answer', lacks: ['probes'] };
    const rules = { subject: 'the rules of OVN', lacks: ['northbound'] };
    const components = { subject: 'Sluice itself', lacks: ['components'] };
    const events = { subject: "pods' former EgressIPs", lacks: ['events'] };
    const selectors = { subject: 'selectors', lacks: ['namespaces'] };
    assert.deepEqual(await skipped('nothing'), [probes, rules, components]);
    assert.deepEqual(await skipped(NAMESPACES), [probes, rules, events, selectors, components]);
  });
});
