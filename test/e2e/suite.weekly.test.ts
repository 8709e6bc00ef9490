/** `make test-e2e` against the chart on real kubelets, with a loss of power. */
import assert from 'node:assert/strict';
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { repository } from '../../dev/controlplane/go-module.ts';
import { powerBy } from '../servers/suite/site.ts';
import { egressAddress } from './cluster/layout.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { install } from './release.ts';
import { describeCluster } from './scene.ts';

describeCluster(
  'make test-e2e on kubelets',
  { workers: 3, controlPlanes: 0, storage: true },
  (scene) => {
    it('passes, and moves the address of a node that loses power', async () => {
      const { cluster } = scene;
      await install(cluster);
      const power = powerBy(cluster.folder, (verb, node) =>
        verb === 'stop' ? powerOff(cluster, node) : powerOn(cluster, node),
      );
      const addresses = [egressAddress(50), egressAddress(51)];
      mkdirSync(cluster.path('profile'));
      cluster.write('profile/egressip.yaml', { nodes: cluster.workers, addresses, power });
      const objects =
        'kubectl get egressips,namespaces -o name; kubectl get nodes -o jsonpath={..labels}';
      const before = await cluster.shell(objects);
      await cluster.shell(`make -s -C ${repository} test-e2e ~/profile RESULTS=$HOME/results \\
      CONTEXT="$(kubectl config current-context)" 2>&1`);
      const summary = readFileSync(
        globSync(cluster.path('results', '*', 'summary.txt'))[0]!,
        'utf8',
      );
      console.log(summary);
      assert.match(
        summary,
        /^passed .* a node that stops\n +on worker-\d [^]*^8 passed, 0 failed/m,
      );
      assert.equal(await cluster.shell(objects), before);
    });
  },
);
