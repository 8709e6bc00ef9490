/** The pinned Go modules under `tools/`: which version of a tool they name, and how it is built. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The top of the work tree, without a slash at the end. */
export const repository = join(import.meta.dirname, '..', '..');

/** With rarer garbage collection, a program of Go trades memory for time. */
export const RARE_GC: NodeJS.ProcessEnv = { GOGC: process.env['GOGC'] ?? '400' };

/** One tool: the folder of its `go.mod` under `tools/`, and its main package. */
export interface ToolSource {
  readonly name: string;
  readonly module: string;
  readonly package: string;
  /** How long a build takes on two processors with empty caches, in seconds. */
  readonly seconds: number;
  /** What the linker is to write into the binary, for a version such as `v1.36.3`. */
  readonly linkerFlags?: (version: string) => readonly string[];
  /** A tool that everybody has already is taken from PATH, and built only where it is missing. */
  readonly fromPath?: boolean;
  /** A tool that is of use only beside this program is built unasked only where there is one. */
  readonly beside?: string;
  /** Takes minutes to build: only `make tools` and CI do it. Its tests are skipped without it. */
  readonly onRequest?: boolean;
  /** How many packages are compiled at once; by default as many as there are processors. */
  readonly jobs?: number;
  /** It is built after the tools of this module, which pins the same libraries. */
  readonly after?: string;
}

/** Whether a program is on this machine. `FRR=off` hides FRR. */
export const isInstalled = (path: string): boolean =>
  existsSync(path) && !(process.env['FRR'] === 'off' && path.startsWith('/usr/lib/frr/'));

const kubernetes = (version: string): string[] => {
  const [major = '', minor = ''] = version.slice(1).split('.');
  const variable = 'k8s.io/component-base/version.git';
  return [
    `-X ${variable}Version=${version}`,
    `-X ${variable}Major=${major}`,
    `-X ${variable}Minor=${minor}`,
  ];
};

/** Helm 3 takes its own version, and Kubernetes' where none is at hand, from its linker. */
const helm3 = (version: string): string[] => [
  `-X helm.sh/helm/v3/internal/version.version=${version}`,
  ...['pkg/lint/rules', 'pkg/chartutil'].flatMap((path) => [
    `-X helm.sh/helm/v3/${path}.k8sVersionMajor=1`,
    `-X helm.sh/helm/v3/${path}.k8sVersionMinor=37`,
  ]),
];

const frrK8s = (name: string, path: string, seconds: number): ToolSource => ({
  name,
  module: 'frrk8s',
  package: `github.com/metallb/frr-k8s/${path}`,
  seconds,
  beside: '/usr/lib/frr/bgpd',
  // Others are built at the same time, and each package of Kubernetes' API wants much memory.
  jobs: 2,
});

/** Every tool known; the slowest to build first. */
export const toolSources: readonly ToolSource[] = [
  {
    name: 'kube-apiserver',
    module: 'kube-apiserver',
    package: 'k8s.io/kubernetes/cmd/kube-apiserver',
    seconds: 210,
    linkerFlags: kubernetes,
  },
  {
    name: 'kubectl',
    module: 'kube-apiserver',
    package: 'k8s.io/kubernetes/cmd/kubectl',
    seconds: 30,
    linkerFlags: kubernetes,
    fromPath: true,
  },
  { name: 'etcd', module: 'etcd', package: 'go.etcd.io/etcd/server/v3', seconds: 25 },
  {
    name: 'nats-server',
    module: 'nats-server',
    package: 'github.com/nats-io/nats-server/v2',
    seconds: 18,
  },
  {
    name: 'helm',
    module: 'helm',
    package: 'helm.sh/helm/v3/cmd/helm',
    seconds: 68,
    linkerFlags: helm3,
    jobs: 2,
  },
  {
    name: 'helm4',
    module: 'helm4',
    after: 'helm',
    package: 'helm.sh/helm/v4/cmd/helm',
    seconds: 68,
    jobs: 2,
    onRequest: true,
  },
  {
    name: 'promtool',
    module: 'prometheus',
    package: 'github.com/prometheus/prometheus/cmd/promtool',
    seconds: 120,
    fromPath: true,
    jobs: 2,
    onRequest: true,
  },
  frrK8s('frr-k8s-controller', 'cmd/frr-k8s-controller', 60),
  frrK8s('statuscleaner', 'cmd/statuscleaner', 5),
  frrK8s('frr-status', 'cmd/status', 5),
];

/** The folder that holds the `go.mod` of a tool. */
export const moduleFolder = (tool: ToolSource): string => join(repository, 'tools', tool.module);

/** The version that the tool's `go.mod` requires, as `v1.36.3`: it is written nowhere else. */
export function versionOf(tool: ToolSource): string {
  const text = readFileSync(join(moduleFolder(tool), 'go.mod'), 'utf8');
  return requiredVersion(text, tool.package);
}

/** The version of the required module that contains the package; throws if there is none. */
export function requiredVersion(goMod: string, goPackage: string): string {
  let best = { module: '', version: '' };
  for (const line of goMod.split('\n')) {
    const [, module = '', version = ''] = /^(?:require)?\s+([\w./-]+) (v\S+)/.exec(line) ?? [];
    const contains = goPackage === module || goPackage.startsWith(`${module}/`);
    if (contains && module.length > best.module.length) best = { module, version };
  }
  if (best.version === '') throw new Error(`go.mod requires no module that has ${goPackage}`);
  return best.version;
}
