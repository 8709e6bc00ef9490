/** An upgrade replaces all egress nodes beside assist, and nobody labels the new ones. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE, type Labels, REMOVED_LABEL } from '../../core/annotations.ts';
import { nodes } from '../../dev/cluster/objects.ts';
import { openApi } from '../../dev/controlplane/api.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { whichManager } from '../../dev/ovnkube/choice.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { assertNoMove, assertNoWrite, patientProbes } from '../servers/cluster/beside-steps.ts';
import { steps } from '../hooks.ts';

const SELECTOR: string = 'example.com/pool in (a, b), egress=true,worker=,zone';
const withoutZone: Labels = { 'example.com/pool': 'b', egress: 'true', worker: '' };
const pool: Labels = { ...withoutZone, zone: 'east' };

/** Each fails one term of the selector. */
const outsiders: Readonly<Record<string, Labels>> = {
  'other-pool': { ...pool, 'example.com/pool': 'c' },
  'other-value': { ...pool, egress: 'false' },
  'not-empty': { ...pool, worker: 'yes' },
  'no-zone': withoutZone,
};

describe(`assist while all egress nodes are replaced, with ${whichManager}`, function () {
  steps();
  let site: Site;

  before(async () => {
    const old = { ...pool, ...assignable };
    site = await Site.open({
      way: 'assist',
      nodes: { 'old-1': old, 'old-2': old, 'old-3': old, ...outsiders },
      builtInProbes: true,
      values: {
        ...patientProbes,
        'config.SLUICE_EGRESS_NODES': SELECTOR,
        'config.SLUICE_DRAIN_ON': 'cordon',
      },
    });
    await site.request('web', ['10.0.1.1']);
    // This one needs every egress node, so no step passes without the new one.
    await site.request('triple', ['10.0.2.1', '10.0.2.2', '10.0.2.3']);
    await site.untilPlaced();
    await assertNoMove(site, () => site.install());
  });
  after(() => site?.stop());

  const isLabelled = (name: string): boolean =>
    site.nodes.objects.get(name)?.metadata.labels?.[EGRESS_ASSIGNABLE] !== undefined;

  const cordon = (name: string): Promise<unknown> =>
    site.api.patch(`${nodes}/${name}`, { spec: { unschedulable: true } });

  async function register(name: string): Promise<void> {
    await site.post(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name, labels: pool } });
    await site.untilAtRest();
    assert.equal(isLabelled(name), false);
  }

  async function boot(name: string, number: number): Promise<void> {
    await site.addNode(name, number, pool);
    await site.setReady(name, true);
    await site.untilEvent(name, 'LabelAdded');
  }

  async function terminate(name: string): Promise<void> {
    site.port(name).silence();
    await site.api.delete(`${nodes}/${name}`);
  }

  async function assertNoGap(step: () => Promise<void>): Promise<void> {
    const { length } = site.moves;
    await step();
    const gaps = site.moves.slice(length).filter(({ to }) => to === '');
    assert.deepEqual(gaps, []);
  }

  it('moves the addresses without a gap if the new node comes first', () =>
    assertNoGap(async () => {
      await register('new-1');
      await boot('new-1', 11);
      await cordon('old-1');
      await site.untilPlaced('old-1');
      await terminate('old-1');
    }));

  it('keeps the addresses on a cordoned node until the new one works', () =>
    assertNoGap(async () => {
      await cordon('old-2');
      await site.untilEvent('old-2', 'LabelKept');
      await register('new-2');
      await boot('new-2', 12);
      await site.untilPlaced('old-2');
      await terminate('old-2');
    }));

  it('finds a node for the addresses of one that goes before the new one works', async () => {
    await register('new-3');
    await terminate('old-3');
    await site.untilAtRest();
    await boot('new-3', 13);
    await site.untilPlaced('old-3');
  });

  it('ends at rest, with each address on a new node and no other node labelled', async () => {
    const successors = ['new-1', 'new-2', 'new-3'];
    await site.untilAtRest();
    await assertNoWrite(site);
    assert.equal(site.addressesOn(...successors).length, 4);
    assert.deepEqual([...site.nodes.objects.keys()].filter(isLabelled).sort(), successors);
  });

  it('has a policy that lets the publisher label no other node', async () => {
    const { plane } = site;
    await register('spare');
    plane.expectRefusal(/:sluice-publisher /);
    const token = await tokenOf(site.api, 'sluice', 'sluice-publisher');
    const api = openApi({ server: plane.server, token, ca: () => plane.ca });
    const patch = (name: string, labels: Labels, annotations: Labels = {}): Promise<unknown> =>
      api.patch(`${nodes}/${name}?dryRun=All`, { metadata: { labels, annotations } });
    const denied = /The publisher may /;
    try {
      await patch('spare', assignable);
      await assert.rejects(patch('spare', { [EGRESS_ASSIGNABLE]: 'yes' }), denied);
      await assert.rejects(patch('spare', assignable, { [REMOVED_LABEL]: '' }), denied);
      for (const name of Object.keys(outsiders)) {
        await assert.rejects(patch(name, assignable), denied, name);
        await assert.rejects(patch(name, { ...pool, ...assignable }), denied, name);
      }
    } finally {
      api.close();
    }
  });
});
