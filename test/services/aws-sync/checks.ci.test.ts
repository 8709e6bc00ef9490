/** AWS: source/destination checks are off where pods' addresses pass (UT-AWS-14 to 16). */
import assert from 'node:assert/strict';
import { calls, gone, message, node, scene, standing } from './cluster.ts';

const MINUTE = 60_000;
const CALL = 'ModifyNetworkInterfaceAttribute';
const isOff = (s: ReturnType<typeof scene>, eni: string): boolean =>
  s.bench.region.interfaces.find(({ id }) => id === eni)?.sourceDestCheck === false;

describe('the source/destination check', () => {
  it('is turned off once at the primary interface of each router node', async () => {
    const s = scene();
    await s.bench.run(10 * MINUTE);
    assert.ok(s.made.nodes.every(({ eni }) => isOff(s, eni)));
    assert.equal(calls(s, CALL), 3);
  });

  it('costs no call if it is off already, and is turned off if it is unknown', async () => {
    const s = scene({ size: { nodes: 0 } });
    const subnet = s.made.subnets[0]?.id ?? '';
    const off = s.bench.region.instance({ subnet, sourceDestCheck: false });
    const unknown = s.bench.region.instance({ subnet, sourceDestCheck: 'unknown' });
    s.bench.observe(node('worker-8', off), node('worker-9', unknown));
    await s.bench.run(30_000);
    assert.equal(calls(s, CALL), 1);
  });

  it('is only changed at device 0 of network card 0', async () => {
    const s = scene({ size: { nodes: 0 } });
    const machine = s.bench.region.instance({ subnet: s.made.subnets[0]?.id ?? '', secondary: 1 });
    s.bench.region.setInterface(machine.eni, { cardIndex: 1 });
    s.bench.observe(node('worker-9', machine));
    await s.bench.run(30_000);
    assert.equal(calls(s, CALL), 0);
    assert.match(message(s.bench, 'NodeInventoryComplete'), /primary network/);
  });

  it('of other nodes is kept unless the scope is AllNodes', async () => {
    for (const [sourceDestCheckScope, count] of [
      ['RouterNodes', 3] as const,
      ['AllNodes', 4] as const,
    ]) {
      const s = scene({ aws: { sourceDestCheckScope } });
      const other = s.bench.region.instance({ subnet: s.made.subnets[0]?.id ?? '' });
      s.bench.observe(node('worker-9', other, { labels: {} }));
      await s.bench.run(2 * MINUTE);
      assert.equal(calls(s, CALL), count, sourceDestCheckScope);
      assert.equal(s.bench.region.livePeers().length, 6);
    }
  });

  it('is turned off although other instances or interfaces are gone', async () => {
    const s = scene();
    s.bench.region.setInstance(s.made.nodes[0]?.id ?? '', { state: 'terminated' });
    let isFirst = true;
    s.bench.network.onCall = (moment, action) => {
      if (moment !== 'before' || action !== CALL || !isFirst) return;
      isFirst = false;
      s.bench.region.forget(s.made.nodes[1]?.eni ?? '');
    };
    await s.bench.run(2 * MINUTE);
    assert.ok(isOff(s, s.made.nodes[2]?.eni ?? ''));
    assert.ok(calls(s, CALL) <= 3, 'no hot loop');
  });

  it('is turned off again within 90 seconds', async () => {
    const s = scene();
    await s.bench.run(2 * MINUTE);
    s.bench.region.sourceDestCheck(s.made.nodes[0]?.id ?? '', true);
    await s.bench.until('it is off', 90_000, () => isOff(s, s.made.nodes[0]?.eni ?? ''));
  });

  it('is reported, and turned off ever less often, if a tool keeps turning it on', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    for (let minute = 0; minute < 120; minute++) {
      s.bench.region.sourceDestCheck(s.made.nodes[0]?.id ?? '', true);
      await s.bench.run(MINUTE);
    }
    const reverts = calls(s, CALL) - 3;
    assert.ok(reverts >= 4 && reverts <= 9, `${reverts} in two hours`);
    assert.equal(standing(s.bench), 'False AWSReconcileFailed');
    const reading = s.bench.metrics.find(({ name }) => name.includes('reverts'));
    assert.equal(reading?.value, reverts);
  });

  it('is restored on request if aws-sync had turned it off', async () => {
    const s = scene({ aws: { restoreSourceDestCheck: true } });
    const subnet = s.made.subnets[0]?.id ?? '';
    const off = s.bench.region.instance({ subnet, sourceDestCheck: false });
    s.bench.observe(node('worker-9', off));
    await s.bench.run(MINUTE);
    const first = s.made.nodes[0];
    if (first !== undefined) s.bench.observe(node('worker-0', first, { labels: {} }));
    s.bench.observe(node('worker-9', off, { labels: {} }));
    await s.bench.run(3 * MINUTE);
    assert.equal(isOff(s, first?.eni ?? ''), false);
    assert.ok(isOff(s, off.eni));
    assert.equal(calls(s, CALL), 4);
  });

  it('is restored for a node that was deleted and registers again', async () => {
    const s = scene({ aws: { restoreSourceDestCheck: true } });
    const machine = s.made.nodes[0] ?? assert.fail('no node');
    await s.bench.run(MINUTE);
    s.bench.observe(gone('worker-0'));
    await s.bench.run(10 * MINUTE);
    s.bench.restart();
    s.bench.observe(node('worker-0', machine, { uid: 'again', labels: {} }));
    await s.bench.run(3 * MINUTE);
    assert.equal(isOff(s, machine.eni), false);
  });

  it('is restored later if AWS refuses the first attempt', async () => {
    const s = scene({ aws: { restoreSourceDestCheck: true } });
    const machine = s.made.nodes[0] ?? assert.fail('no node');
    await s.bench.run(MINUTE);
    s.bench.aws.deny(CALL);
    s.bench.observe(node('worker-0', machine, { labels: {} }));
    await s.bench.run(3 * MINUTE);
    assert.ok(isOff(s, machine.eni));
    s.bench.aws.allow(CALL);
    await s.bench.run(3 * MINUTE);
    assert.equal(isOff(s, machine.eni), false);
  });

  it('delays new peers while the permission for it is missing', async () => {
    const s = scene();
    s.bench.aws.deny(CALL);
    await s.bench.run(2 * MINUTE);
    assert.equal(standing(s.bench), 'False AWSReconcileFailed');
    assert.match(message(s.bench), /0 of 9 .* ready, 6 pending, 3 failed/);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 0);
    assert.ok(calls(s, CALL) <= 3 * 5, 'every 30 s, not more often');
    s.bench.aws.allow(CALL);
    await s.bench.run(1.5 * MINUTE);
    assert.equal(standing(s.bench), 'True Reconciled');
    s.bench.observe(gone('worker-0'));
  });
});
