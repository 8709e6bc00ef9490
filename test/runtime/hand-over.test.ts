/** A leader that lacks a dependency gives way to a standby that has it, and to no other. */
import assert from 'node:assert/strict';
import { StaleWriter } from '../../core/ports.ts';
import { openLogger } from '../../runtime/logger.ts';
import { HandOver } from '../../runtime/standby/hand-over.ts';
import { Bench } from './lease-bench.ts';

const forever = new AbortController().signal;

for (const notifies of [true, false])
  describe(`the replicas of a component that ${notifies ? 'follow' : 'read'} their lease`, () => {
    let bench: Bench;
    /** Each replica that has led, in order. */
    let leaders: string[];
    /** `one api`: this replica does not reach that. */
    let cuts: Set<string>;
    let cloudCalls: number;
    const replicas = new Map<string, ReturnType<typeof start>>();

    /** What the supervisor does. */
    function start(name: string) {
      const lease = bench.replica(name);
      const isCut = (peer: string) => cuts.has(`${name} ${peer}`);
      const used = (peer: string) => ({
        name: peer,
        isLost: () => isCut(peer),
        isReached: () => !isCut(peer),
      });
      const cloud = {
        name: 'cloud',
        isLost: () => lease.leads && isCut('cloud'),
        test: async () => ++cloudCalls > 0 && !isCut('cloud'),
      };
      const logger = openLogger('watcher', 'silent');
      const handOver = new HandOver<null>(lease, [used('api'), used('nodes'), cloud], logger);
      const view = { isWarm: true, dryState: null, stateOfLog: () => null };
      const run = async () => {
        for (;;) {
          void handOver.standBy(view, forever);
          await lease.lead(forever);
          leaders.push(name);
          await handOver.lead(
            () => null,
            () => {},
            lease.over,
          );
          await lease.release();
        }
      };
      void run();
      return { lease, handOver, view };
    }

    async function pass(ms: number) {
      for (let left = ms; left > 0; left -= 250) {
        await bench.pass(250);
        assert.ok([...replicas.values()].filter(({ lease }) => lease.mayWrite()).length <= 1);
      }
    }

    beforeEach(async () => {
      [bench, leaders, cuts, cloudCalls] = [new Bench(), [], new Set(), 0];
      bench.notifies = notifies;
      replicas.clear();
      for (const name of ['one', 'two', 'three']) {
        replicas.set(name, start(name));
        await pass(1_000);
      }
      await pass(10_000);
    });

    for (const peer of ['api', 'nodes', 'cloud'])
      it(`hand over within 5 s to the only one that reaches the ${peer}`, async () => {
        cuts.add(`one ${peer}`).add(`two ${peer}`);
        await pass(5_000);
        assert.deepEqual(leaders, ['one', 'three']);
        cuts.clear();
        await pass(60_000);
        assert.deepEqual(leaders, ['one', 'three']);
      });

    it('keep their leader while none can work, and when the standbys recover first', async () => {
      for (const name of replicas.keys()) cuts.add(`${name} api`).add(`${name} cloud`);
      await pass(600_000);
      assert.ok(cloudCalls <= 2 * 21, `${cloudCalls} calls to the cloud`);
      cuts = new Set(['one api']);
      await pass(3_000);
      cuts.clear();
      await pass(60_000);
      assert.deepEqual(leaders, ['one']);
    });

    it('stop standing by without an error if that aborts a call to the cloud', async () => {
      for (const name of replicas.keys()) cuts.add(`${name} cloud`);
      const end = new AbortController();
      const test = async () => {
        end.abort(new StaleWriter('the stream was replaced'));
        throw end.signal.reason;
      };
      const { lease, view } = replicas.get('two') ?? assert.fail();
      const cloud = { name: 'cloud', isLost: () => false, test };
      const handOver = new HandOver<null>(lease, [cloud], openLogger('aws-sync', 'silent'));
      await Promise.all([handOver.standBy(view, end.signal), pass(10_000)]);
      assert.ok(end.signal.aborted);
      assert.deepEqual(leaders, ['one']);
    });

    it('do not trade one lack for another, but accept one that the leader has too', async () => {
      cuts.add('one api').add('two nodes').add('three nodes');
      await pass(60_000);
      assert.deepEqual(leaders, ['one']);
      cuts.add('one nodes');
      await pass(5_000);
      assert.equal(leaders.length, 2);
    });

    it('ignore a short loss, and a standby that is cold', async () => {
      cuts.add('one api');
      await pass(1_750);
      cuts.clear();
      await pass(10_000);
      for (const { view } of replicas.values()) view.isWarm = false;
      cuts.add('one api');
      await pass(60_000);
      assert.deepEqual(leaders, ['one']);
    });

    it('hand over ever more rarely if the fault follows the leader', async () => {
      for (let second = 0; second < 1_800; second++) {
        cuts = new Set([`${leaders.at(-1)} api`]);
        await pass(1_000);
      }
      assert.ok(leaders.length > 3 && leaders.length < 36, `${leaders.length} leaders`);
    });

    it('give the lease to an invited pod only if that pod can work', async () => {
      cuts.add('three api');
      await pass(1_000);
      replicas.get('one')?.handOver.invite('three');
      await pass(20_000);
      assert.deepEqual(leaders, ['one']);
      replicas.get('one')?.handOver.invite('two');
      await pass(3_000);
      assert.deepEqual(leaders, ['one', 'two']);
    });

    it('do not wait for a successor that has died', async () => {
      cuts.add('one api').add('three api');
      while (bench.stored.successor === undefined) await bench.pass(50);
      bench.freeze('two');
      await pass(5_000);
      assert.ok(['one', 'three'].some((name) => replicas.get(name)?.lease.mayWrite()));
    });

    it('all report NATS when it lacks a majority for longer than an election', async () => {
      const refusals = () => [...replicas.values()].map(({ lease }) => lease.refusal);
      bench.electedAtMs = bench.nowMs + 20_000;
      await pass(9_000);
      assert.deepEqual(refusals(), ['', '', '']);
      await pass(4_000);
      assert.deepEqual(refusals(), ['no answer', 'no leader', 'no leader']);
      await pass(8_000);
      assert.deepEqual(refusals(), ['', '', '']);
    });
  });
