/** `make test-e2e` refuses what cannot work, and passes in several subnets of a cloud. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DRAIN, EGRESS_IPCONFIG } from '../../../core/annotations.ts';
import { NODES } from '../../../core/kinds.ts';
import { makeUp, type Suite, type Up } from './site.ts';

/** The first two nodes share no subnet, as on a cluster across three zones. */
const subnets = { 'worker-1': 1, 'worker-2': 2, 'worker-3': 3, 'worker-4': 2 };
const nodes = Object.keys(subnets);
const TAINT = 'example.com/maintenance';

// Pools does not work on a cloud.
for (const way of ['assist', 'takeover'])
  describe(`make test-e2e across three zones of a cloud, in ${way}`, () => {
    let up: Up;
    let suite: Suite;
    const patch = (node: string, body: object) => suite.api.patch(`${NODES}/${node}`, body);
    const wordsFor = (...addresses: string[]) => [
      'test-e2e',
      suite.profile({ 'egressip.yaml': { nodes, addresses } }),
    ];

    before(async () => {
      up = await makeUp([`WAY=${way}`, 'PLATFORM_TYPE=AWS', `SLUICE_DRAIN_ON=cordon,${TAINT}`]);
      ({ suite } = up);
      await up.deleteSample();
      await up.labelRouters('worker-1', 'worker-2');
      for (const [node, subnet] of Object.entries(subnets)) {
        const config = [{ ifaddr: { ipv4: `10.0.${subnet}.0/24` }, capacity: { ipv4: 14 } }];
        await patch(node, {
          metadata: { annotations: { [EGRESS_IPCONFIG]: JSON.stringify(config) } },
        });
      }
    });
    after(() => up?.stop());

    it('passes with addresses in the one subnet that has two nodes', async () => {
      const notRun = /no cudnbgpconfig|no echo server|OVN-Kubernetes chooses|no commands/;
      const passed = way === 'assist' ? 1 : 7;
      await suite.assertPasses(
        [...wordsFor('10.0.2.200', '10.0.2.201'), 'TIMEOUT=20'],
        passed,
        notRun,
      );
    });

    if (way !== 'takeover') return;

    async function assertRefuses(words: readonly string[], why: RegExp) {
      const before = await suite.state();
      const { said, folder } = await suite.run([...words, 'TIMEOUT=3']);
      assert.deepEqual([folder, await suite.state()], ['', before], said);
      assert.match(said, why);
    }

    it('refuses an address that fewer than two nodes can host', async () => {
      await assertRefuses(wordsFor('10.0.1.200'), /addresses: only worker-1 can host 10.0.1.200/);
      await assertRefuses(wordsFor('10.0.2.200', '10.0.3.200'), /only worker-3 can host/);
      // The hosts have this network, but the cloud does not offer it.
      await assertRefuses(wordsFor('203.0.113.200'), /none of the nodes can host/);
    });

    const drained = (value: string | null) => ({ metadata: { annotations: { [DRAIN]: value } } });
    const taints = [{ key: TAINT, effect: 'NoSchedule' }];
    for (const [state, change, undo] of [
      ['drained', drained('true'), drained(null)],
      ['cordoned', { spec: { unschedulable: true } }, { spec: { unschedulable: null } }],
      ['drained by a taint', { spec: { taints } }, { spec: { taints: null } }],
    ] as const)
      it(`refuses a router or an egress node that is ${state}`, async () => {
        await patch('worker-2', change);
        try {
          const why = `worker-2 is ${state}$`;
          const onlyBgp = suite.profile({}, 'routers');
          rmSync(join(onlyBgp, 'egressip.yaml'));
          await assertRefuses(['test-e2e', onlyBgp], new RegExp(`NodeSelector: ${why}`, 'm'));
          await assertRefuses(wordsFor('10.0.2.200'), new RegExp(`nodes: ${why}`, 'm'));
        } finally {
          await patch('worker-2', undo);
        }
      });
  });
