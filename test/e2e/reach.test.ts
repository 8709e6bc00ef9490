/** The life of the pod of `sluice reach` on a real kubelet, for a tenant, and without Sluice. */
import assert from 'node:assert/strict';
import { IMAGE } from '../../cli/reach/command.ts';
import { hub, until } from './cluster/cluster.ts';
import { loadCurl } from './cluster/images.ts';
import { controlAddress, egressAddress } from './cluster/layout.ts';
import { describeCluster } from './scene.ts';

const ADDRESS = egressAddress(50);
const SERVER = `require('http').createServer(({ socket }, to) => to.end(socket.remoteAddress))
  .listen(8099, '${controlAddress}')`;
const ECHO = `http://${controlAddress}:8099/`;
const REACH = `sluice reach claim/shop/web --kubeconfig ~/tenant --echo ${ECHO}`;
const RUNNING = `until kubectl -n shop get pods | grep Running >/dev/null; do sleep 0.3; done`;

/** The ReplicaSet wants no pod, so it would delete one that it adopts. */
const TENANT = `
kubectl create -f helm/sluice/crds/sluice.dev_egressipclaims.yaml
kubectl wait crd/egressipclaims.sluice.dev --for=condition=Established
kubectl create namespace shop
kubectl -n shop create -f - <<END
{apiVersion: sluice.dev/v1alpha1, kind: EgressIPClaim, metadata: {name: web},
  spec: {range: dmz, podSelector: {matchLabels: {app: web}}}}
END
kubectl -n shop patch egressipclaim web --subresource=status --type=merge \\
  -p '{"status": {"addresses": ["${ADDRESS}"]}}'
kubectl -n shop create -f - <<END
{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web},
  spec: {replicas: 0, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: none}]}}}}
END
kubectl -n shop create service clusterip web --tcp=80
kubectl -n shop create serviceaccount team
kubectl -n shop create role claims --verb=get,list --resource=egressipclaims
kubectl -n shop create rolebinding claims --role=claims --serviceaccount=shop:team
kubectl -n shop create rolebinding edit --clusterrole=edit --serviceaccount=shop:team
cp "$KUBECONFIG" ~/tenant
kubectl --kubeconfig ~/tenant config set-credentials admin \\
  --token="$(kubectl -n shop create token team)"
`.replaceAll('\n{', '\n---\n{');

describeCluster(
  'sluice reach on a real kubelet',
  { workers: 1, controlPlanes: 0, storage: false },
  (scene) => {
    const shell = (lines: string): Promise<string> => scene.cluster.shell(lines);
    const run = (more = ''): Promise<string> =>
      shell(`${REACH} ${more} 2>&1 && echo exit 0 || echo exit $?`);
    const untilNothingIsLeft = (): Promise<boolean> =>
      until(
        'no pod or Job is left',
        async () => (await shell('kubectl -n shop get pods,jobs -o name')) === '',
      );

    it('has a tenant with a claim, and a server', async () => {
      const { cluster } = scene;
      cluster.serve(hub, [process.execPath, '-e', SERVER]);
      await Promise.all([loadCurl(cluster, IMAGE), shell(TENANT)]);
      const may = 'kubectl --kubeconfig ~/tenant auth can-i';
      assert.equal(
        await shell(`${may} create jobs -n shop; ${may} list nodes 2>/dev/null || true`),
        'yes\nno\n',
      );
    });

    it('prints a manifest that fits the restricted profile, and creates nothing', async () => {
      const said = await shell(
        `${REACH} --dry-run |
          kubectl create --dry-run=server --warnings-as-errors -f -`,
      );
      assert.match(said, /^job\.batch\/sluice-reach-\w+ created \(server dry run\)/);
      assert.equal(await shell('kubectl -n shop get jobs -o name'), '');
    });

    it('fails while nothing rewrites the source, and removes the pod', async () => {
      assert.match(await run(), /not seen[^]*wrong source 10\.244\.\S+ the pod itself[^]*exit 1/);
      await untilNothingIsLeft();
    });

    it('exits with 0 once the node does', async () => {
      const rule = `type nat hook postrouting priority 90; tcp dport 8099 snat to ${ADDRESS};`;
      const lines = `ip address add ${ADDRESS}/32 dev lo
        nft 'table ip egress { chain out { ${rule} }; }'`;
      await scene.cluster.run(['sh', '-c', lines], '', 'worker-1');
      assert.match(await run(), /saw each address of claim\.shop\.web[^]*exit 0/);
      await untilNothingIsLeft();
    });

    it('has a pod without token or traffic, which ends with Ctrl-C', async () => {
      const said = await shell(`${REACH} --duration 30m 2>&1 & pid=$!
      ${RUNNING}; sleep 3
      kubectl -n shop get pods \\
        -o jsonpath='owner {..ownerReferences[*].kind}, volumes [{..volumes}]{"\\n"}'
      kubectl -n shop get endpointslices -o jsonpath='ready {..conditions.ready}{"\\n"}'
      kill -INT $pid; wait $pid || echo exit $?`);
      assert.match(
        said,
        /owner Job, volumes \[\]\nready false\nThe test is incomplete[^]*exit 130/,
      );
      await untilNothingIsLeft();
    });

    it('leaves nothing after kill -9', async () => {
      const said = await shell(`${REACH} & pid=$!
      until kubectl -n shop get jobs -o name | grep job; do sleep 0.1; done
      kill -9 $pid; ${RUNNING}`);
      assert.match(said, /^job\.batch\/sluice-reach-\w+\n$/);
      await untilNothingIsLeft();
    });

    it('names a missing image, a Service, a quota, and a missing right', async () => {
      assert.match(
        await run('--image localhost/none:1'),
        /the pod cannot run: \w*Image.*--image\nexit 69/,
      );
      const publish = (value: boolean): Promise<string> =>
        shell(
          `kubectl -n shop patch service web -p '{"spec": {"publishNotReadyAddresses": ${value}}}'`,
        );
      await publish(true);
      assert.match(await run(), /Service web would send traffic to the pod.*\nexit 69/);
      await publish(false);
      await shell(`kubectl -n shop create quota none --hard=pods=0
      kubectl -n shop wait quota/none --for=jsonpath='{.status.hard.pods}'=0`);
      assert.match(await run(), /the pod cannot run: .*exceeded quota: none.*\nexit 69/);
      await shell(`kubectl -n shop delete rolebinding edit
      kubectl -n shop create rolebinding view --clusterrole=view --serviceaccount=shop:team
      sleep 1`);
      assert.match(await run(), /cannot create a Job in shop: .*forbidden.*\nexit 69/);
      await untilNothingIsLeft();
    });
  },
);
