/** Starts etcd, the API server, the controllers, the scheduler and DNS. */
import { randomUUID } from 'node:crypto';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { type Cluster, hub, until } from './cluster.ts';
import { apiServer, controlAddress, serviceNetwork } from './layout.ts';
import { flags } from './shell.ts';

const podSecurity = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AdmissionConfiguration',
  plugins: [
    {
      name: 'PodSecurity',
      configuration: {
        apiVersion: 'pod-security.admission.config.k8s.io/v1',
        kind: 'PodSecurityConfiguration',
        defaults: { enforce: 'restricted' },
      },
    },
  ],
};

export async function startControlPlane(cluster: Cluster): Promise<void> {
  // One key serves the API, logs in at the kubelets, and signs tokens.
  const [certificate, key] = [cluster.path('tls.crt'), cluster.path('tls.key')];
  await cluster.run([
    ...['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key],
    ...['-out', certificate, '-subj', '/O=system:masters/CN=kube-apiserver', '-addext'],
    `subjectAltName=IP:${controlAddress},IP:10.96.0.1,DNS:kubernetes.default.svc`,
  ]);
  const etcd = (await findTools(['etcd'])).get('etcd') ?? '';
  cluster.serve(hub, [etcd, `--data-dir=${cluster.path('etcd')}`, '--unsafe-no-fsync']);
  const api = flags({
    'etcd-servers': 'http://127.0.0.1:2379',
    'advertise-address': controlAddress,
    'service-cluster-ip-range': serviceNetwork,
    // The hub has no kube-proxy, so the API server itself chooses a pod of a webhook.
    'enable-aggregator-routing': true,
    'token-auth-file': writeLogins(cluster),
    'authorization-mode': 'Node,RBAC',
    'admission-control-config-file': cluster.write('admission.json', podSecurity),
    'tls-cert-file': certificate,
    'tls-private-key-file': key,
    'kubelet-client-certificate': certificate,
    'kubelet-client-key': key,
    'kubelet-preferred-address-types': 'InternalIP',
    'service-account-issuer': 'https://kubernetes.default.svc',
    'service-account-key-file': key,
    'service-account-signing-key-file': key,
  });
  cluster.serve(hub, ['kube-apiserver', ...api]);
  await until('the API server is ready', () => cluster.run(cluster.request('/readyz')));

  const kubeconfig = cluster.path('admin.kubeconfig');
  const alone = flags({ kubeconfig, 'leader-elect': false, 'secure-port': 0 });
  const controllers = flags({
    'root-ca-file': certificate,
    'service-account-private-key-file': key,
    'use-service-account-credentials': true,
    'flex-volume-plugin-dir': cluster.path('plugins'),
  });
  cluster.serve(hub, ['kube-controller-manager', ...alone, ...controllers]);
  cluster.serve(hub, ['kube-scheduler', ...alone]);
  // kubeadm also lets answers live for 30 s.
  const zone = `kubernetes cluster.local {\nkubeconfig ${kubeconfig} e2e\nttl 30\n}`;
  cluster.serve(hub, ['coredns', '-conf', cluster.write('Corefile', `. {\n${zone}\ncache 30\n}`)]);
}

/** Writes a kubeconfig for the administrator and for each node; returns the file of tokens. */
function writeLogins(cluster: Cluster): string {
  const server = { server: apiServer, 'certificate-authority': cluster.path('tls.crt') };
  const login = (name: string, user: string, group: string, token: string): string => {
    cluster.write(`${name}.kubeconfig`, {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'e2e', cluster: server }],
      users: [{ name, user: { token } }],
      contexts: [{ name: 'e2e', context: { cluster: 'e2e', user: name } }],
      'current-context': 'e2e',
    });
    return `${token},${user},${name},${group}\n`;
  };
  const admin = login('admin', 'admin', 'system:masters', cluster.description.token);
  const nodes = cluster.nodes.map(({ name }) =>
    login(name, `system:node:${name}`, 'system:nodes', randomUUID()),
  );
  return cluster.write('tokens.csv', admin + nodes.join(''));
}
