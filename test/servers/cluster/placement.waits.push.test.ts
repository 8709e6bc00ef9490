/** egressNodeSelector on a real API server: the end-to-end tests of OKEP-6800. */
import assert from 'node:assert/strict';
import { assignable, egressIPs, nodes } from '../../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { fixture } from '../../fixture.ts';
import { afterEachTest } from '../../hooks.ts';

describe('an EgressIP', () => {
  let system: System;
  fixture(
    async () => {
      system = await openSystem();
    },
    () => system.stop(),
  );
  afterEachTest(() => system.clear());

  it('is assigned only to nodes that its selector matches', async () => {
    await system.node('in', { labels: { zone: 'dmz' } });
    await system.node('out', { labels: { zone: 'internal', [assignable]: '' } });
    await system.egressIP('subset', ['10.0.1.1', '10.0.1.2'], { zone: 'dmz' });
    await system.untilAssigned('subset', /^10\.0\.1\.[12] on in$/);
    await system.untilEvent('subset', 'UnassignedRequest');
  });

  it('without a selector is assigned to nodes labelled egress-assignable', async () => {
    await system.node('plain');
    await system.node('labelled', { labels: { [assignable]: '' } });
    await system.egressIP('default', ['10.0.1.3']);
    await system.untilAssigned('default', '10.0.1.3 on labelled');
    await system.label('labelled', { [assignable]: null });
    await system.untilAssigned('default', '');
    await system.label('plain', { [assignable]: 'true' });
    await system.untilAssigned('default', '10.0.1.3 on plain');
  });

  it('with an empty selector is assigned to any node', async () => {
    await system.node('any');
    await system.egressIP('all', ['10.0.1.4'], {});
    await system.untilAssigned('all', '10.0.1.4 on any');
  });

  it('has another warning when matching nodes exist but are not ready', async () => {
    await system.node('down', { labels: { zone: 'c' }, ready: false });
    await system.egressIP('waiting', ['10.0.1.6'], { zone: 'c' });
    await system.untilEvent('waiting', 'NoAvailableNode', /not ready/);
    await system.setReady('down', true);
    await system.untilAssigned('waiting', '10.0.1.6 on down');
  });

  for (const { loss, by } of [
    { loss: 'loses its label', by: (node: string) => system.label(node, { zone: null }) },
    { loss: 'is not ready', by: (node: string) => system.setReady(node, false) },
    { loss: 'is deleted', by: (node: string) => system.api.delete(`${nodes}/${node}`) },
  ]) {
    it(`moves in one write to another matching node when its node ${loss}`, async () => {
      for (const name of ['one', 'two']) await system.node(name, { labels: { zone: 'd' } });
      await system.node('other', { labels: { zone: 'e', [assignable]: '' } });
      await system.egressIP('failing', ['10.0.1.7'], { zone: 'd' });
      await system.untilAssigned('failing', /on (one|two)$/);
      await system.untilIdle();
      const from = system.nodeOf('failing', '10.0.1.7');
      const to = from === 'one' ? 'two' : 'one';
      const { egressIPs: writes } = await system.writeCounts();
      await by(from);
      await system.untilAssigned('failing', `10.0.1.7 on ${to}`);
      await system.untilEvent('failing', 'Moved', new RegExp(`from ${from} to ${to}`));
      assert.equal((await system.untilIdle()).egressIPs, (writes ?? 0) + 1);
      await system.label(to, { zone: null });
      await system.untilAssigned('failing', '');
    });
  }

  it('stays when another node gets a matching label; a new EgressIP uses that node', async () => {
    await system.pool('f', 'old');
    await system.node('new');
    await system.egressIP('first', ['10.0.1.8'], { pool: 'f' });
    await system.untilAssigned('first', '10.0.1.8 on old');
    await system.untilEvent('first', 'Assigned');
    const before = await system.untilIdle();
    await system.label('new', { pool: 'f' });
    // Nodes and EgressIPs reach the watcher on different watches.
    await system.untilWritten('watcher', before);
    await system.egressIP('second', ['10.0.1.9'], { pool: 'f' });
    await system.untilAssigned('second', '10.0.1.9 on new');
    assert.equal(system.assignments('first'), '10.0.1.8 on old');
    const writes = system.egressIPs.history.slice(before['egressIPs']);
    assert.deepEqual(
      new Set(writes.map(({ object }) => object.metadata.name)),
      new Set(['second']),
    );
  });

  it('is not written when its new selector matches its node, too', async () => {
    await system.node('i1', { labels: { pool: 'i', all: '' } });
    await system.node('i2', { labels: { all: '' } });
    await system.egressIP('staying', ['10.0.1.18'], { pool: 'i' });
    await system.untilAssigned('staying', '10.0.1.18 on i1');
    await system.untilEvent('staying', 'Assigned');
    const before = await system.untilIdle();
    await system.egressIP('staying', ['10.0.1.18'], { all: '' });
    await system.untilWritten('watcher', before);
    const after = await system.untilIdle();
    // The one write is the operator's own.
    assert.equal(after['egressIPs'], (before['egressIPs'] ?? 0) + 1);
    assert.equal(after['events'], before['events']);
    assert.equal(system.assignments('staying'), '10.0.1.18 on i1');
  });

  it('follows labels and selector that change at the same time', async () => {
    for (const name of ['j1', 'j2']) await system.node(name, { labels: { pool: name } });
    await system.egressIP('both-change', ['10.0.1.19'], { pool: 'j1' });
    await system.untilAssigned('both-change', '10.0.1.19 on j1');
    await Promise.all([
      system.label('j1', { pool: 'none' }),
      system.egressIP('both-change', ['10.0.1.19'], { pool: 'j2' }),
    ]);
    await system.untilAssigned('both-change', '10.0.1.19 on j2');
    const all = system.egressIPs.history.map(({ object }) => object);
    const mine = all.filter(({ metadata }) => metadata.name === 'both-change');
    assert.ok(mine.every(({ status }) => (status?.items?.length ?? 0) <= 1));
  });

  it('is not written when another one is created, moved or deleted', async () => {
    for (const name of ['m1', 'm2']) await system.node(name, { labels: { pool: 'm', [name]: '' } });
    await system.egressIP('other', ['10.0.1.21'], { m1: '' });
    await system.untilAssigned('other', '10.0.1.21 on m1');
    await system.untilEvent('other', 'Assigned');
    await system.untilIdle();
    const version = system.egressIPs.objects.get('other')?.metadata.resourceVersion;
    await system.egressIP('busy', ['10.0.1.22'], { m1: '' });
    await system.untilAssigned('busy', '10.0.1.22 on m1');
    await system.egressIP('busy', ['10.0.1.22'], { m2: '' });
    await system.untilAssigned('busy', '10.0.1.22 on m2');
    await system.api.delete(`${egressIPs}/busy`);
    await system.untilIdle();
    assert.equal(system.egressIPs.objects.get('other')?.metadata.resourceVersion, version);
  });

  it('can share its nodes with EgressIPs of other selectors', async () => {
    await system.node('s', { labels: { pool: 'staging', any: '' } });
    await system.node('p', { labels: { pool: 'production', any: '' } });
    await system.egressIP('staging', ['10.0.1.10'], { pool: 'staging' });
    await system.egressIP('production', ['10.0.1.11'], { pool: 'production' });
    await system.egressIP('both', ['10.0.1.12', '10.0.1.13'], { any: '' });
    await system.untilAssigned('staging', '10.0.1.10 on s');
    await system.untilAssigned('production', '10.0.1.11 on p');
    await system.untilAssigned('both', /^10\.0\.1\.12 on (s|p), 10\.0\.1\.13 on (?!\1)(s|p)$/);
  });

  it('has one address per node, and the rest once more nodes exist', async () => {
    await system.pool('g', 'g1', 'g2');
    await system.egressIP('many', ['10.0.1.14', '10.0.1.15', '10.0.1.16'], { pool: 'g' });
    await system.untilAssigned('many', /^[^,]+ on g1, [^,]+ on g2$|^[^,]+ on g2, [^,]+ on g1$/);
    await system.untilEvent('many', 'UnassignedRequest', /10\.0\.1\.16/);
    await system.pool('g', 'g3');
    await system.untilAssigned('many', /10\.0\.1\.16 on g3/);
  });
});
