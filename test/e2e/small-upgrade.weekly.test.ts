/** The small size keeps its history through upgrades, until the user asks for the restart. */
import assert from 'node:assert/strict';
import { Addresses } from './addresses.ts';
import { smallInAssist, startBuiltIn, untilStatusIsFine } from './assist.ts';
import { until } from './cluster/cluster.ts';
import { loadSluice, workTree } from './cluster/images.ts';
import { documented } from './documented.ts';
import { install, podsOf, untilHealthy } from './release.ts';
import { describeCluster } from './scene.ts';

const manual: string = 'docs/install/upgrade.md';
const upgrade: string = documented(manual, 'helm upgrade').replace('IMAGE', workTree.image);

describeCluster(
  'upgrades of the small size',
  { workers: 2, controlPlanes: 0, storage: false },
  (scene) => {
    const shell = (command: string): Promise<string> => scene.cluster.shell(command);
    const check = (): Promise<string> => shell('sluice check -o json || true');
    const oldestEvent = async (): Promise<string> =>
      (await shell('sluice tail --no-follow -o json')).split('\n')[0] ?? '';
    let oldest = '';

    async function untilWorking(): Promise<void> {
      await untilHealthy(scene.cluster);
      await untilStatusIsFine(scene.cluster);
      scene.assertNoMove();
    }

    async function assertKept(): Promise<void> {
      await untilWorking();
      assert.match(oldest, /"time"/);
      assert.equal(await oldestEvent(), oldest);
    }

    async function untilHistoryKeeps(days: number): Promise<void> {
      await until(`the history keeps ${days} days`, async () => {
        const server = (await podsOf(scene.cluster)).find(({ component }) => component === 'nats');
        const url = `http://${server?.address}:8222/jsz?streams=1&config=1`;
        return (await scene.cluster.run(['curl', '-sSf', url])).includes(
          `"max_age": ${days * 86_400e9}`,
        );
      });
    }

    /** An edit of a pod makes its kubelet renew the files at once, and not within a minute. */
    const renewFiles = (): Promise<string> =>
      shell('kubectl -n sluice annotate --overwrite pods --all at=$(date +%s)');

    function itUpgradesFrom(commit: string): void {
      it(`keep the oldest event of ${commit}, and say that a restart is due`, async () => {
        await install(scene.cluster, await loadSluice(scene.cluster, commit), smallInAssist);
        await untilWorking();
        oldest = await oldestEvent();
        const notes = await shell(`${upgrade} --set nats.history.maxAge=90d`);
        assert.match(notes, /RESTART OF NATS IS DUE[\s\S]*--archive/);
        await renewFiles();
        await assertKept();
        assert.match(await check(), /a restart is due[\s\S]*--archive/);
      });
    }

    it('begin beside the built-in controller', async () => {
      await startBuiltIn(scene.cluster);
      scene.addresses = new Addresses(scene.cluster);
      await scene.addresses.cover();
    });

    itUpgradesFrom('dbc25c0');

    it('give the old pod a longer history', async () => {
      // The container may end before the command in it does.
      await shell(`${documented(manual, '--signal')} || [ $? = 137 ]`);
      await untilHistoryKeeps(90);
      await assertKept();
    });

    it('end with an uninstall', () => scene.uninstall());

    itUpgradesFrom('7f9ff4d');

    it('archive everything, and restart NATS when asked', async () => {
      const archive = await shell(documented(manual, '--archive').replace(/>.*/, ''));
      assert.ok(archive.includes(JSON.parse(oldest).id));
      const restart = `${documented(manual, 'nats.restart')} --set nats.history.maxAge=`;
      assert.doesNotMatch(await shell(restart), /IS DUE/);
      await untilWorking();
      assert.doesNotMatch(await check(), /a restart is due/);
      assert.notEqual(await oldestEvent(), oldest);
      oldest = await oldestEvent();
    });

    it('give the new pod a longer history without a further step', async () => {
      assert.doesNotMatch(await shell(`${upgrade} --set nats.history.maxAge=60d`), /IS DUE/);
      await renewFiles();
      await untilHistoryKeeps(60);
      await assertKept();
    });

    it('keep the pod where Helm sees no cluster', async () => {
      const apply = (more: string): Promise<string> =>
        shell(`helm get values sluice -n sluice -o yaml |
        helm template sluice helm/sluice -n sluice -f - -s templates/nats.yaml \
          --set podLabels.a=b ${more} |
        kubectl apply --server-side --force-conflicts -f - 2>&1 || true`);
      assert.match(await apply(''), /erases-the-history/);
      assert.match(
        await apply('--set nats.keepPod=earlier'),
        /deployment.apps\/sluice-nats serverside-applied/,
      );
      await shell(
        'kubectl -n sluice wait deployment/sluice-nats --for=condition=Progressing=Unknown',
      );
      await untilStatusIsFine(scene.cluster);
      assert.equal(await oldestEvent(), oldest);
    });

    it('end with an uninstall again', () => scene.uninstall());
  },
);
