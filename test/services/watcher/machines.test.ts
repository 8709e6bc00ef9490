/** The facts about Machines, when SLUICE_MACHINE_API comes and goes. */
import assert from 'node:assert/strict';
import { kinds } from '../../../core/kinds.ts';
import { listed, noProbes, Watched } from './bench.ts';

describe('the watcher and Machines', () => {
  it('withdraws those that it no longer watches, once', () => {
    const machine = { metadata: { name: 'm', uid: 'uid-m', resourceVersion: '1' } };
    const one = new Watched({ ...noProbes, watchesMachines: true });
    one.observe(listed(kinds.Machine.collection, [machine]));
    assert.equal(one.restart().log.get('machine/m')?.kind, 'MachineObserved');
    assert.equal(one.restart(noProbes).log.get('machine/m')?.kind, 'MachineDeleted');
    one.written = [];
    assert.deepEqual(one.restart(noProbes).written, []);
  });
});
