/** The file systems and the settings of a node. */
import { hierarchies } from './cgroups.ts';
import type { Cluster } from './cluster.ts';
import { controlAddress, type Node } from './layout.ts';
import { cniFolder } from './programs.ts';

export const pauseImage = 'localhost/sluice-test-pause:1';

/** The kubelet demands these values, but they belong to the whole machine. It is shown copies. */
const sysctls: Readonly<Record<string, number>> = {
  'kernel/keys/root_maxbytes': 25_000_000,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
};

/** Shell commands for the new mount namespace of a node. Only its own sysctls stay writable. */
export function mounts(cluster: Cluster, { name }: Node): string[] {
  const cgroups = hierarchies().map(({ controllers }) => {
    const options = controllers.replace('name=', 'none,name=');
    const target = `/sys/fs/cgroup/${controllers.replace('name=', '')}`;
    return `-t cgroup -o X-mount.mkdir,${options} none ${target}`;
  });
  const copies = Object.entries(sysctls).map(([path, value], index) => {
    const copy = cluster.write(`${name}/sysctl-${index}`, `${value}\n`);
    return `--bind '${copy}' /proc/sys/${path}`;
  });
  return [
    '-t tmpfs none /run',
    ...['lib', 'log'].map((part) => `--bind '${cluster.path(name, part)}' /var/${part}`),
    '-t sysfs -o ro none /sys',
    '-t tmpfs none /sys/fs/cgroup',
    ...cgroups,
    ...['/proc/sys', '/proc/sys/net'].map((path) => `--bind ${path} ${path}`),
    '-o remount,bind,ro /proc/sys',
    ...copies,
    '--make-rshared /',
  ].map((words) => `mount --no-mtab ${words}`);
}

/** Returns the path of containerd's settings. */
export function writeRuntimeConfig(cluster: Cluster, { name, pods }: Node): string {
  const ipam = {
    type: 'host-local',
    // OVN-Kubernetes keeps the second address for the management port.
    ranges: [[{ subnet: `${pods}.0/24`, rangeStart: `${pods}.3` }]],
    routes: [{ dst: '0.0.0.0/0' }],
  };
  const plugins = [{ type: 'bridge', bridge: 'pods', hairpinMode: true, ipam }];
  cluster.write(`${name}/cni/pods.conflist`, { cniVersion: '1.0.0', name: 'pods', plugins });
  const lines = [
    'version = 2',
    // These would create a folder in /opt, and load a kernel module.
    'disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]',
    '[plugins."io.containerd.grpc.v1.cri"]',
    `sandbox_image = "${pauseImage}"`,
    `cni = { bin_dir = "${cniFolder}", conf_dir = "${cluster.path(name, 'cni')}" }`,
    'disable_apparmor = true',
    'restrict_oom_score_adj = true',
  ];
  return cluster.write(`${name}/containerd.toml`, lines.join('\n'));
}

export const writeKubeletConfig = (cluster: Cluster, { name }: Node): string =>
  cluster.write(`${name}/kubelet.json`, {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    authentication: { x509: { clientCAFile: cluster.path('tls.crt') } },
    clusterDomain: 'cluster.local',
    clusterDNS: [controlAddress],
    resolvConf: '',
    // The machine is shared: the kubelet neither changes it nor reacts to how full it is.
    protectKernelDefaults: true,
    makeIPTablesUtilChains: false,
    volumePluginDir: '/var/lib/plugins',
    oomScoreAdj: 0,
    failSwapOn: false,
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'memory.available': '0%' },
  });
