/** `sluice rebalance` on a real API server, judged by the statuses and the owners of the fields. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type OpenCluster, openCluster } from '../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../adapters/kubernetes/kubeconfig.ts';
import { HOSTNAME } from '../../core/annotations.ts';
import { AVOID_LINE } from '../../core/avoid.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { type RunningCloud, startCloud } from '../../dev/controlplane/cloud-controller.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { steps } from '../hooks.ts';
import { Site } from '../servers/cluster/beside-site.ts';
import { patientProbes } from '../servers/cluster/beside-steps.ts';

interface Owned {
  readonly metadata: { name: string; annotations: object; managedFields: { fieldsV1: object }[] };
  readonly spec: object;
}

/** The last node of each pool is empty at first. Each name begins with that of its pool. */
const pools = { a: [11, 0], b: [7, 6, 0], c: [11, 0], d: [8, 0] };
const nodesOf = (pool: keyof typeof pools) => pools[pool].map((_, at) => `${pool}${at + 1}`);
const names = Object.keys(pools) as (keyof typeof pools)[];

for (const isCloud of [false, true])
  describe(`sluice rebalance ${isCloud ? 'on a cloud ' : ''}with ${whichManager}`, function () {
    if (!tested.obeysSelectors) return;
    steps();
    let site: Site;
    let cloud: RunningCloud | undefined;

    /** Those of pool b have no `matchExpressions`. */
    function apply(pool: string, number: number, query = '', more: object[] = []) {
      const name = `${pool}-${number}`;
      const terms = pool === 'b' ? more : [AVOID_LINE, ...more];
      const object = egressIPObject(name, [`10.0.${'abcd'.indexOf(pool) + 1}.${number}`]);
      const selector = {
        matchLabels: { pool },
        ...(terms.length > 0 && { matchExpressions: terms }),
      };
      const body = {
        ...object,
        spec: { ...(object['spec'] as object), egressNodeSelector: selector },
      };
      const path = `${egressIPs}/${name}?fieldManager=owner${query}`;
      return site.api.call('PATCH', path, body, 'application/apply-patch+yaml');
    }

    before(async () => {
      const labelled = names.flatMap((pool) =>
        nodesOf(pool).map((node) => [node, { pool, [HOSTNAME]: node }]),
      );
      const nodes = Object.fromEntries(labelled);
      const values = patientProbes;
      site = await Site.open({ way: 'assist', nodes, builtInProbes: false, values, isCloud });
      if (isCloud) cloud = await startCloud(site.plane.kubeconfig, { delayMs: 200 });
      const empty = names.map((pool) => nodesOf(pool).at(-1) ?? '');
      for (const node of empty) await site.setReady(node, false);
      for (const pool of names)
        for (let number = pools[pool].reduce((sum, one) => sum + one); number > 0; number--)
          await apply(pool, number);
      await site.install();
      await site.untilPlaced();
      for (const node of empty) await site.setReady(node, true);
      await eventually('the nodes answer', { everyMs: 500 }, async () => {
        return /BALANCE +4 pools/.test((await site.sluice('status')).out);
      });
    });
    after(async () => {
      await cloud?.stop();
      await site?.stop();
    });

    const loads = (pool: keyof typeof pools) =>
      nodesOf(pool)
        .map((node) => site.addressesOn(node).length)
        .sort((a, b) => b - a);

    /** All that is not the cluster manager's to change. */
    async function objects() {
      const { items } = await site.api.get(egressIPs);
      return (items as Owned[]).map(({ metadata: { name, annotations, managedFields }, spec }) => {
        const owners = managedFields.filter(({ fieldsV1 }) => !('f:status' in fieldsV1));
        return { name, annotations, spec, owners };
      });
    }

    /** Returns how many addresses have got a node. Only a cloud leaves one without it meanwhile. */
    async function rebalance(pool: string): Promise<number> {
      const { length } = site.moves;
      const { code, out, err } = await site.sluice(`rebalance -l pool=${pool}`);
      assert.equal(code, 0, out + err);
      await site.untilAtRest(500);
      const moves = site.moves.slice(length);
      let withoutNode = 0;
      for (const { from, to } of moves) {
        withoutNode += Number(to === '') - Number(from === '');
        assert.ok(withoutNode <= Number(isCloud), JSON.stringify(moves));
      }
      return moves.filter(({ to }) => to !== '').length;
    }

    it('makes 6 and 5 of 11 and 0, and 5, 4 and 4 of 7, 6 and 0', async () => {
      const before = await objects();
      assert.deepEqual([await rebalance('a'), loads('a')], [5, [6, 5]]);
      assert.deepEqual(loads('b'), [7, 6, 0]);
      assert.deepEqual([await rebalance('b'), loads('b')], [4, [5, 4, 4]]);
      assert.deepEqual(await objects(), before);
    });

    it('works beside an owner that applies its files by force all the time', async () => {
      let isApplying = true;
      const owner = (async () => {
        for (let turn = 0; isApplying; turn++) {
          assert.equal((await apply('c', (turn % 11) + 1, '&force=true')).status, 200);
          await sleep(5);
        }
      })();
      const moves = await rebalance('c').finally(() => (isApplying = false));
      await owner;
      assert.deepEqual([moves, loads('c')], [5, [6, 5]]);
    });

    it('leaves each address a node if it is killed after any write, and mends that', async () => {
      const before = await objects();
      for (const last of [1, 2]) {
        const real = openCluster(await kubeconfig(site.plane.kubeconfig));
        let writes = 0;
        const dead = () => Promise.reject(new Error('killed'));
        const cluster: OpenCluster = {
          ...real,
          get: (...all) => (writes < last ? real.get(...all) : dead()),
          async request(...all) {
            const answer = await real.request(...all);
            if (answer.status === 200) writes++;
            return answer;
          },
        };
        await site.sluice('rebalance -l pool=d', { cluster }).catch(() => undefined);
        assert.equal(writes, last);
        await site.untilAtRest(1_000);
        await site.untilPlaced();
        const status = await site.sluice('status');
        assert.equal(status.code, 1);
        assert.match(status.out, /has not restored the selector of d-/);
        assert.match((await site.sluice('rebalance -l pool=a')).out, /^Restored d-/);
        assert.deepEqual(await objects(), before);
      }
      await rebalance('d');
      assert.deepEqual(loads('d'), [4, 4]);
    });

    it('lets the owner apply another selector without force', async () => {
      const more = [{ key: 'retired', operator: 'DoesNotExist' }];
      for (const pool of names)
        for (let number = 1; number <= 8; number++)
          assert.equal((await apply(pool, number, '&dryRun=All', more)).status, 200);
      assert.doesNotMatch(JSON.stringify(await objects()), /rebalanc/);
    });
  });
