/** Hostile objects and stolen logins: none may delay the failover of another tenant. */
import assert from 'node:assert/strict';
import { namespace } from '../chart/installed.ts';
import { tokenOf } from '../chart/pods.ts';
import { egressIPs, type Item, nodes } from '../../dev/cluster/objects.ts';
import { type ApiObject, openApi, pathOf } from '../../dev/controlplane/api.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { logins, steal } from './logins.ts';
import { messagesOf } from './messages.ts';
import { assistedNodes, harmfulToNodes, usualForNodes } from './node-writes.ts';
import { families } from './objects.ts';
import { openSite, type Site, victim } from './site.ts';
import {
  forbidden,
  foreign,
  foreignNetwork,
  harmful,
  network,
  offerNetwork,
  usual,
  write,
} from './writes.ts';

const mergePatch = 'application/merge-patch+json';
/** How many hostile objects exist at the same time. */
const TOGETHER = 20;

describe('the failover of a tenant takes less than 5 s', function () {
  this.timeout(170_000);
  let site: Site;
  let tried = 0;

  before(async () => {
    site = await openSite();
    await site.begin();
  });
  after(async () => {
    if (site !== undefined) console.log(site.table());
    await site?.end();
  });

  /** Creates the object under a name of its own; returns its path when it was accepted. */
  async function attack(object: ApiObject): Promise<string | undefined> {
    tried++;
    const { metadata } = object;
    const name = metadata.name === 'x' ? `x-${tried}` : metadata.name;
    const own = { ...object, metadata: { ...metadata, name } };
    const path = pathOf(own);
    const collection = path.slice(0, path.lastIndexOf('/'));
    const { api } = site.cluster;
    const { status } = await api.call('POST', collection, own);
    if (status !== 409) return status === 201 ? path : undefined;
    const patched = await api.call('PATCH', path, own, mergePatch);
    return patched.status === 200 ? path : undefined;
  }

  for (const [family, objects] of Object.entries(families))
    it(`during an attack with ${family}`, async () => {
      const all = [...objects()];
      assert.ok(all.length >= 50);
      let accepted = 0;
      let slowest = 0;
      for (let from = 0; from < all.length; from += TOGETHER) {
        const made = await Promise.all(all.slice(from, from + TOGETHER).map(attack));
        const paths = made.filter((path) => path !== undefined);
        accepted += paths.length;
        slowest = Math.max(slowest, await site.failsOver());
        for (const path of new Set(paths)) await site.cluster.api.call('DELETE', path);
      }
      slowest = Math.max(slowest, await site.failsOver());
      site.count(family, all.length, accepted, slowest);
    });

  it('when another tenant writes the address into its own status', async () => {
    const items: Item[] = [{ egressIP: victim.address, node: 'safe-1' }];
    const { api } = site.cluster;
    await site.cluster.egressIP('thief', ['10.0.200.9'], { pool: 'none' });
    const path = `${egressIPs}/thief`;
    const { status, body } = await api.call('PATCH', path, { status: { items } }, mergePatch);
    assert.equal(status, 422, JSON.stringify(body));
    assert.match(body.message, /can only be written by the control plane/);
    site.count('a status with the address of another', 1, 0, await site.failsOver());
  });

  it('when the token of the publisher is stolen', async () => {
    const { plane } = site.installed;
    for (const object of foreign) await plane.api.apply(object);
    const token = await tokenOf(plane.api, namespace, 'sluice-publisher');
    const api = openApi({ server: plane.server, token, ca: () => plane.ca });
    try {
      await offerNetwork(plane.api);
      for (const [what, one] of Object.entries(harmful)) {
        const { status, body } = await write(api, one);
        assert.equal(status, 422, `${what}: ${JSON.stringify(body)}`);
        assert.match(body.message, /The publisher may /, what);
      }
      for (const [what, one] of Object.entries(usual)) {
        const { status, body } = await write(api, one);
        assert.ok(status < 300, `${what}: ${status} ${body?.message}`);
      }
    } finally {
      api.close();
    }
    const tried = Object.keys(harmful).length;
    site.count('writes with the token of the publisher', tried, 0, await site.failsOver());
  });

  for (const login of logins)
    it(`when the login ${login} is used for hostile events`, async () => {
      const { api } = site.cluster;
      const uidOf = async (path: string): Promise<string> => (await api.get(path)).metadata.uid;
      const before = await api.get(network);
      const messages = messagesOf(login, {
        network: before.metadata.uid,
        foreignCudn: await uidOf(foreignNetwork),
        thief: await uidOf(`${egressIPs}/thief`),
      });
      assert.ok(messages.length >= 50);
      const attacker = await steal(site.installed, login);
      await attacker.send(messages);
      await attacker.close();
      const tookMs = await site.failsOver();
      assert.deepEqual((await api.get(network)).spec, before.spec);
      await uidOf(foreignNetwork);
      for (const path of forbidden) assert.equal((await api.call('GET', path)).status, 404, path);
      assert.ok(!site.cluster.assignments('thief').includes(victim.address));
      site.count(`messages with the login ${login}`, messages.length, 0, tookMs);
    });

  // Last, because it stops the publisher, which would restore the labels of these nodes.
  describe('and in assist, the token of the publisher', () => {
    it('moves only the label of a node into its record and back', async () => {
      const { plane } = site.installed;
      await site.installed.components.get('publisher')?.child.stop();
      const { status, err } = await site.installed.upgrade({ 'config.SLUICE_TAKE_OVER': 'assist' });
      assert.equal(status, 0, err);
      for (const node of assistedNodes) await plane.api.apply(node);
      const token = await tokenOf(plane.api, namespace, 'sluice-publisher');
      const api = openApi({ server: plane.server, token, ca: () => plane.ca });
      try {
        await eventually('the policy applies', { withinMs: 60_000, everyMs: 100 }, async () => {
          const cordon = { spec: { unschedulable: true } };
          const answer = await api.call('PATCH', `${nodes}/plain?dryRun=All`, cordon, mergePatch);
          return answer.status === 422;
        });
        for (const [what, [node, body]] of Object.entries(harmfulToNodes))
          await assert.rejects(api.patch(`${nodes}/${node}`, body), /The publisher may /, what);
        for (const [node, body] of Object.values(usualForNodes))
          await api.patch(`${nodes}/${node}`, body);
        for (const path of [`${nodes}/plain/status`, `${egressIPs}/${victim.name}`])
          await assert.rejects(api.patch(path, { status: {} }), /: 403 /, path);
        await assert.rejects(api.delete(`${nodes}/plain`), /: 403 /);
        const claim = usual['a CloudPrivateIPConfig'];
        assert.equal(claim && (await write(api, claim)).status, 403);
      } finally {
        api.close();
      }
    });
  });
});
