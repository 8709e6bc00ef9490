/** Sluice starts in a cluster where another controller has assigned egress IPs. */
import assert from 'node:assert/strict';
import { type Services, startServices } from '../../dev/controlplane/services.ts';
import type { CrdShape } from '../../dev/controlplane/crd.ts';
import {
  assignable,
  egressIPObject,
  egressIPs,
  type Item,
  markKey,
  nodes,
} from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { egressIPController, tested } from '../../dev/ovnkube/choice.ts';
import type { EgressIPController } from '../../dev/ovnkube/program.ts';
import { steps } from '../hooks.ts';

/** An EgressIP of the other controller. */
interface Existing {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly items: readonly Item[];
  readonly mark?: string;
}

const item = (egressIP: string, node: string): Item => ({ egressIP, node });
const one = item('10.0.6.1', 'a3');

const existing: readonly Existing[] = [
  // Everything on one node: far from balanced, but valid.
  { name: 'whole', addresses: ['10.0.6.1'], items: [one], mark: '50007' },
  { name: 'whole-too', addresses: ['10.0.6.2'], items: [item('10.0.6.2', 'a3')], mark: '50001' },
  { name: 'unmarked', addresses: ['10.0.6.3'], items: [item('10.0.6.3', 'a3')] },
  {
    name: 'partly',
    addresses: ['10.0.6.4', '10.0.6.5'],
    items: [item('10.0.6.5', 'a3')],
    mark: '50002',
  },
  { name: 'astray', addresses: ['10.0.6.6'], items: [item('10.0.6.6', 'b1')], mark: '50000' },
  { name: 'stale', addresses: ['10.0.6.7'], items: [item('10.0.6.8', 'a3')], mark: '50003' },
  { name: 'odd-mark', addresses: ['10.0.6.9'], items: [item('10.0.6.9', 'a3')], mark: 'seven' },
  { name: 'same-mark', addresses: ['10.0.6.10'], items: [item('10.0.6.10', 'a3')], mark: '50007' },
];

const correct = ['whole', 'whole-too', 'odd-mark', 'same-mark'];

const users = { 'example.com/owner': 'team-a' };

async function createExisting(system: System, crd: CrdShape): Promise<void> {
  await system.pool('a', 'a1', 'a2', 'a3');
  await system.node('b1');
  for (const { name, addresses, items, mark } of existing) {
    const object = egressIPObject(name, addresses, { pool: 'a' });
    const annotations = { ...users, ...(mark !== undefined && { [markKey]: mark }) };
    const metadata = { ...object.metadata, annotations };
    await system.post(egressIPs, { ...object, metadata, status: { items } });
    if (crd === 'status')
      await system.api.patch(`${egressIPs}/${name}/status`, { status: { items } });
  }
}

const shapes: readonly CrdShape[] = ['plain', 'status'];
for (const crd of shapes) {
  describe(`Sluice in a cluster with existing assignments (CRD: ${crd})`, function () {
    let system: System;
    let found = 0;
    before(async () => {
      const createAll = async (opened: System): Promise<void> => {
        await createExisting(opened, crd);
        await opened.until('all are listed', () =>
          existing.every(({ name }) => opened.assignments(name) !== ''),
        );
        found = opened.egressIPs.history.length;
      };
      system = await openSystem({ crd, before: createAll });
      await system.untilAssigned('stale', /10\.0\.6\.7 on/);
      await system.untilAssigned('astray', /on a/);
      await system.untilAssigned('partly', /10\.0\.6\.4 on/);
      // Writes of conditions alone come last.
      await system.until('all have their conditions', () =>
        [...system.egressIPs.objects.values()].every(({ status }) =>
          JSON.stringify(status).includes('"type":"Assigned"'),
        ),
      );
      await system.untilIdle();
    });
    after(() => system.stop());

    const writesTo = (name: string): number => {
      const writes = system.egressIPs.history.slice(found);
      return writes.filter(({ object }) => object.metadata.name === name).length;
    };

    it('writes nothing but the conditions of EgressIPs that are correct', () => {
      for (const { name, items } of existing.filter((one) => correct.includes(one.name))) {
        assert.equal(writesTo(name), 1, name);
        const { status } = system.egressIPs.objects.get(name) ?? {};
        assert.deepEqual(status?.items, items);
        assert.match(JSON.stringify(status), /"type":"Assigned"/);
      }
    });

    it('creates no Event on EgressIPs that are correct', () => {
      for (const name of ['whole', 'whole-too', 'unmarked', 'odd-mark', 'same-mark'])
        assert.equal(
          system.eventsOn(name, 'Assigned').length + system.eventsOn(name, 'Moved').length,
          0,
        );
    });

    it('adds a missing mark and the conditions, and moves nothing', () => {
      const object = system.egressIPs.objects.get('unmarked');
      const mark = Number(object?.metadata.annotations?.[markKey]);
      assert.ok(mark >= 50_000 && mark <= 54_999);
      assert.ok(!existing.some((other) => other.mark === String(mark)));
      assert.equal(system.assignments('unmarked'), '10.0.6.3 on a3');
      assert.equal(writesTo('unmarked'), 2);
    });

    it('assigns only the missing address of an EgressIP, in one write', () => {
      assert.match(system.assignments('partly'), /^10\.0\.6\.4 on a[12], 10\.0\.6\.5 on a3$/);
      assert.equal(writesTo('partly'), 1);
    });

    it('moves what is on a node that does not match, and removes what is not in the spec', () => {
      assert.match(system.assignments('astray'), /^10\.0\.6\.6 on a[12]$/);
      assert.match(system.assignments('stale'), /^10\.0\.6\.7 on a[12]$/);
      assert.equal(writesTo('astray'), 1);
      assert.equal(writesTo('stale'), 1);
    });

    it('keeps existing marks and other annotations', () => {
      for (const { name, mark } of existing) {
        const { annotations = {} } = system.egressIPs.objects.get(name)?.metadata ?? {};
        assert.equal(annotations['example.com/owner'], 'team-a');
        if (mark !== undefined) assert.equal(annotations[markKey], mark);
      }
    });

    it('gives a new EgressIP its mark no later than its first node', async () => {
      await system.egressIP('fresh', ['10.0.6.20', '10.0.6.21'], { pool: 'a' });
      await system.untilAssigned('fresh', /10\.0\.6\.20 on a., 10\.0\.6\.21 on a./);
      const writes = system.egressIPs.history.filter(({ object }) => object.status?.items?.length);
      for (const { object } of writes.slice(-1))
        assert.match(object.metadata.annotations?.[markKey] ?? '', /^5/);
      const from = system.nodeOf('fresh', '10.0.6.20');
      await system.api.delete(`${nodes}/${from}`);
      await system.untilEvent('fresh', 'Moved', /10\.0\.6\.20 moved from/);
      await system.assertIdle(await system.untilIdle());
    });
  });
}

describe('a takeover from the built-in controller, and the way back', function () {
  steps();
  let system: System;
  let builtIn: EgressIPController;
  let sluice: Services | undefined;
  const labels = { [assignable]: '' };

  before(async () => {
    system = await openSystem({ names: [] });
    builtIn = egressIPController(system.plane, system.plane.builtInKubeconfig, { probing: 'off' });
    await system.node('lan-1', { labels });
    await system.node('lan-2');
    await system.pool('dmz', 'dmz-1');
  });
  after(async () => {
    await builtIn?.stop();
    await sluice?.stop();
    await system?.stop();
  });

  async function runSluice(env: Readonly<Record<string, string>>): Promise<void> {
    await sluice?.stop();
    const names = ['watcher', 'assigner', 'publisher'] as const;
    sluice = await startServices({ plane: system.plane, names, env });
    await sluice.ready();
  }

  /** Each node that the address of an EgressIP was ever on. */
  const nodesOf = (name: string): readonly string[] => {
    const own = system.egressIPs.history.filter(({ object }) => object.metadata.name === name);
    const all = own.map(({ object }) => object.status?.items?.[0]?.node ?? '');
    return [...new Set(all.slice(all.findIndex(Boolean)))];
  };

  it('moves no address, and then serves pools', async () => {
    await runSluice({ SLUICE_MODE: 'shadow' });
    const before = await system.untilIdle();
    await system.egressIP('old', ['10.0.6.30']);
    await system.untilWritten('assigner', before);
    await system.untilIdle();
    // Sluice has chosen lan-1. The built-in controller adopts another choice at its start.
    await system.label('lan-2', labels);
    await system.plane.builtIn.patch(`${egressIPs}/old`, {
      status: { items: [item('10.0.6.30', 'lan-2')] },
    });
    // 1.2 adopts nothing, so it gets no choice, which Sluice must not see.
    await sluice?.stop();
    if (tested.reassignsAtStart) await system.label('lan-1', { [assignable]: null });
    await builtIn.restart();
    await system.label('lan-1', labels);
    await runSluice({ SLUICE_MODE: 'shadow', SLUICE_TAKE_OVER: 'assist' });
    await system.untilIdle();
    await builtIn.stop();
    await runSluice({ SLUICE_TAKE_OVER: 'confirmed' });
    await system.egressIP('pooled', ['10.0.6.31'], { pool: 'dmz' });
    await system.untilAssigned('pooled', '10.0.6.31 on dmz-1');
    await system.untilIdle();
    assert.deepEqual(nodesOf('old'), ['lan-2']);
  });

  it('hands back without a move or a duplicate mark, as the manual says', async () => {
    if (!tested.obeysSelectors) await system.label('dmz-1', labels);
    await runSluice({ SLUICE_MODE: 'shadow' });
    await builtIn.restart();
    await system.egressIP('later', ['10.0.6.32']);
    await system.untilAssigned('later', /on /);
    await system.untilIdle();
    const hosts = [nodesOf('old'), nodesOf('pooled')];
    if (tested.reassignsAtStart) assert.ok(!hosts.flat().includes(''), hosts.join());
    else assert.deepEqual(hosts, [['lan-2'], ['dmz-1']]);
    const marks = [...system.egressIPs.objects.values()].flatMap(
      ({ metadata }) => metadata.annotations?.[markKey] ?? [],
    );
    assert.equal(new Set(marks).size, 3);
  });

  it('leaves a controller that fails over, from 1.5 on within the pools', async () => {
    await system.pool('dmz', 'dmz-2');
    await system.setReady('dmz-1', false);
    await system.untilAssigned('pooled', tested.obeysSelectors ? /on dmz-2/ : /on lan-/);
    system.assertAddressesUnique();
  });
});
