/** Where Sluice assigns, a typo in an `egressNodeSelector` costs no address, and is reported. */
import assert from 'node:assert/strict';
import type { Condition } from '../../core/events/bgp.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { sluiceCrd } from '../../dev/emulators/network-operator.ts';
import { evidence } from '../../services/publisher/report/objections.ts';
import { notesIn } from '../worlds/assist.ts';
import { World } from '../worlds/world.ts';
import { askAll, type Asked } from './all-commands.ts';
import { logOf } from './stage.ts';

const WEB = `${EGRESSIPS}/web`;

for (const way of ['ask', 'pools'] as const)
  describe(`an invalid egressNodeSelector in the way ${way}`, () => {
    let world: World;
    afterEach(() => world.end());

    function select(operator: string): void {
      const matchExpressions = [{ key: 'tier', operator, values: ['production'] }];
      world.patch(WEB, { spec: { egressNodeSelector: { matchExpressions } } });
    }

    const ask = (): Promise<Asked> =>
      askAll(logOf(world.events), world.events, world.nowMs, 'web', 'a');

    beforeEach(async () => {
      world = new World({ way: wayOf(way) });
      for (const node of ['a', 'b']) world.node(node, { labels: { tier: 'production' } });
      world.placed('web', 1, 'a');
      select('In');
      if (way === 'ask')
        world.answers.set(evidence.crd, {
          status: 200,
          body: sluiceCrd(),
          message: '',
          retryAfterMs: 0,
        });
      world.builtIn.isNeutralised = true;
      if (way === 'pools') world.builtIn.start();
      world.start();
      await world.advance(15_000);
      assert.equal((await ask()).status.code, 0);
      select('in');
      await world.advance(15_000);
    });

    it('leaves the address on its node, also through a restart and a loss of the log', async () => {
      assert.equal(world.nodesOf('web'), 'a');
      assert.deepEqual(await world.writesOf(() => world.restart()), []);
      assert.deepEqual(await world.writesOf(() => world.log.lose()), []);
      assert.equal(world.nodesOf('web'), 'a');
    });

    it('gives an Event and exit code 1 until it is corrected, which moves nothing', async () => {
      const cause = /egressNodeSelector is invalid: tier: unknown operator "in"/;
      assert.match(notesIn(world, 'InvalidSelector'), cause);
      const { status, why, plan } = await ask();
      for (const { code, text } of [status, why]) {
        assert.match(text.replace(/\s+/g, ' '), cause);
        assert.equal(code, 1);
      }
      assert.equal(plan.code, 2, plan.text);
      await world.writesOf(() => select('In'));
      assert.deepEqual([world.nodesOf('web'), (await ask()).status.code], ['a', 0]);
    });

    if (way === 'ask')
      it('is not Ready until it is corrected', async () => {
        const ready = () =>
          Object(world.cluster.get(EGRESSIPS, 'web'))
            .status.conditions.filter(({ type }: Condition) => type === 'Ready')
            .map(({ status, reason }: Condition) => `${status} ${reason}`);
        assert.deepEqual(ready(), ['False InvalidSelector']);
        await world.writesOf(() => select('In'));
        assert.deepEqual(ready(), ['True Assigned']);
      });

    it('leaves the address to a node that reboots or is drained', async () => {
      for (const isReady of [false, true]) {
        world.patch(`${NODES}/a/status`, { status: readiness(isReady) });
        await world.advance(60_000);
        assert.equal(world.nodesOf('web'), 'a');
      }
      await world.writesOf(() => world.drain('a'));
      assert.equal(world.nodesOf('web'), 'a');
      await world.writesOf(() => select('In'));
      assert.equal(world.nodesOf('web'), 'b');
    });

    it('gives a new address no node, and releases one that leaves the spec', async () => {
      await world.writesOf(() =>
        world.patch(WEB, { spec: { egressIPs: ['10.0.1.1', '10.0.1.2'] } }),
      );
      assert.equal(world.nodesOf('web'), 'a');
      await world.writesOf(() => world.patch(WEB, { spec: { egressIPs: ['10.0.1.2'] } }));
      assert.equal(world.nodesOf('web'), '');
    });

    it('keeps the address from another EgressIP, and not on a deleted node', async () => {
      const spec = { egressIPs: ['10.0.1.1'], namespaceSelector: {}, egressNodeSelector: {} };
      await world.writesOf(() => world.egressIP('other', [], { spec }));
      assert.deepEqual([world.nodesOf('web'), world.nodesOf('other')], ['a', '']);
      await world.writesOf(() => world.delete(`${NODES}/a`));
      assert.equal(world.nodesOf('web'), '');
    });
  });
