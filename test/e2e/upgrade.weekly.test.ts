/** What docs/install/upgrade.md promises, from each release, with history, probes and BGP. */
import assert from 'node:assert/strict';
import { GENERATED } from '../../dev/emulators/ovnk/objects.ts';
import { Addresses } from './addresses.ts';
import { type Cluster, until } from './cluster/cluster.ts';
import { loadSluice, workTree } from './cluster/images.ts';
import { documentedBlock } from './documented.ts';
import { install, podsOf, untilHealthy } from './release.ts';
import { advertise, applyRoutingCrds, createRouting, routedObjects } from './routing.ts';
import { describeCluster } from './scene.ts';

const upgrades = [
  ['d081064', '--reuse-values'],
  ['7d24fca', '--reset-then-reuse-values'],
  ['2639ebb', '--reset-then-reuse-values'],
  ['758a263', '--reset-then-reuse-values'],
  ['291cde7', '--reset-then-reuse-values'],
  ['dbc25c0', '--reset-then-reuse-values'],
  ['7f9ff4d', '--reset-then-reuse-values'],
  ['22a8335', '--reset-then-reuse-values'],
  ['179860f', '--reset-then-reuse-values'],
  ['8f238fc', '--reset-then-reuse-values'],
  ['ff87891', '--reset-then-reuse-values'],
  ['9b9efd9', '--reset-then-reuse-values'],
  ['7e31c54', '--reset-then-reuse-values'],
  ['7a0b666', '--reset-then-reuse-values'],
  ['d2fe2ed', '--reset-then-reuse-values'],
  ['4c75e0b', '--reset-then-reuse-values'],
  ['d9be7d3', '--reset-then-reuse-values'],
] as const;

const eventsOf = async (cluster: Cluster): Promise<string[]> =>
  (await cluster.shell('sluice tail --since 1d --no-follow -o json')).trim().split('\n');

const natsPodsOf = (cluster: Cluster, field: string): Promise<string> =>
  cluster.shell(
    'kubectl -n sluice get pods -l app.kubernetes.io/component=nats ' +
      `-o jsonpath='{.items[*].${field}}'`,
  );

const phaseOf = (cluster: Cluster): Promise<string> =>
  cluster.shell("kubectl get cudnbgprouting prod -o jsonpath='{.status.phase}'");

async function acceptRouting(cluster: Cluster): Promise<void> {
  await until('the network is Ready and advertised', async () => {
    await advertise(cluster);
    const isGenerated = (await routedObjects(cluster)).some((line) => line.includes(GENERATED));
    return isGenerated && (await phaseOf(cluster)) === 'Ready';
  });
  await advertise(cluster);
}

for (const [commit, flag] of upgrades)
  describeCluster(
    `an upgrade from ${commit}`,
    { workers: 3, controlPlanes: 0, storage: true },
    (scene) => {
      /** Runs commands that restart pods. Events, addresses and the network must stay. */
      async function assertLosesNothing(commands: string): Promise<void> {
        const { cluster } = scene;
        const [before, routed] = [await eventsOf(cluster), await routedObjects(cluster)];
        for (const stream of ['watcher', 'assigner', 'bgp', 'publisher'])
          assert.ok(
            before.some((line) => line.includes(`"${stream}"`)),
            `no event of ${stream}`,
          );
        const uids = () => natsPodsOf(cluster, 'metadata.uid');
        const images = () => natsPodsOf(cluster, 'spec.containers[0].image');
        const nats = { uids: await uids(), images: await images() };
        await cluster.shell(commands);
        await scene.assertRecovers();
        // From the last release, only a new image may restart NATS.
        if (commit === upgrades.at(-1)?.[0] && (await images()) === nats.images)
          assert.equal(await uids(), nats.uids);
        const after = new Set(await eventsOf(cluster));
        assert.deepEqual(
          before.filter((line) => !after.has(line)),
          [],
        );
        assert.ok(after.size > before.length, 'the history no longer grows');
        assert.deepEqual(await routedObjects(cluster), routed);
        assert.equal(await phaseOf(cluster), 'Ready');
        const record = await cluster.get('/api/v1/namespaces/sluice/configmaps/sluice-log');
        assert.equal(JSON.parse(record.data.log).rollbacks, 0);
        console.log(`      ${before.length} events are the same`);
      }

      it('begins with the old version at work', async () => {
        const { cluster } = scene;
        await applyRoutingCrds(cluster);
        await install(cluster, await loadSluice(cluster, commit));
        scene.addresses = new Addresses(cluster);
        await scene.addresses.cover();
        // Only the first release advertised public subnets by default.
        await createRouting(cluster, commit === 'd081064' ? '198.51.100.0/24' : undefined);
        await acceptRouting(cluster);
      });

      it(`loses nothing with ${flag}`, async () => {
        const commands = ['k8s.ovn.org_egressips', 'helm upgrade']
          .map((words) => documentedBlock('docs/install/upgrade.md', words))
          .join('');
        await assertLosesNothing(
          commands.replace(/--reset\S+/, flag).replace('IMAGE', workTree.image),
        );
        await scene.assertHelmTestPasses();
      });

      it('fails over when a node stops answering probes', async () => {
        const { cluster, addresses } = scene;
        // Single replicas would stop with their node, so only the port of the probes is cut.
        const rule = 'chain input { type filter hook input priority 0; tcp dport 9107 drop; }';
        await cluster.run(['nft', '-f', '-'], `table inet cut {\n${rule}\n}\n`, 'worker-2');
        await addresses.untilGoneFrom('worker-2');
        scene.assertNoMove('worker-2');
        await cluster.run(['nft', 'delete', 'table', 'inet', 'cut'], '', 'worker-2');
        await untilHealthy(cluster);
      });

      if (commit !== 'd081064')
        it('loses nothing in a rollback', () =>
          assertLosesNothing(documentedBlock('docs/install/upgrade.md', 'helm rollback')));
      else
        it('loses nothing when the store is enlarged, and NATS gets a reloader', async () => {
          const { cluster } = scene;
          const secret = await cluster.get('/api/v1/namespaces/sluice/secrets/sluice-nats-tls');
          await cluster.apply([{ ...secret, metadata: { name: 'own', namespace: 'sluice' } }]);
          const commands = documentedBlock('docs/operate/alerts.md', '--cascade=orphan').trim();
          await assertLosesNothing(`${commands} --set nats.tls.existingSecret=own`);
          for (const { name } of (await podsOf(cluster)).filter((pod) => pod.component === 'nats'))
            await until(`${name} has reloaded`, async () => {
              const log = await cluster.shell(`kubectl -n sluice logs ${name}`);
              return /Max Storage: +16\.00 GB[\s\S]*Reloaded server configuration/.test(log);
            });
        });
    },
  );
