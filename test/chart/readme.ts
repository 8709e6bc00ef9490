/** The chart's README: an introduction, and a table of the values with their comments. */
import { parseYaml } from '../../adapters/yaml.ts';

const head = `# Helm chart

Installs Sluice: five Deployments of one image with two replicas each, and NATS with three servers.

\`\`\`sh
helm install sluice helm/sluice -n sluice --create-namespace --set image.repository=IMAGE
helm test sluice -n sluice
\`\`\`

Options for your cluster:

* **OVN-Kubernetes assigns egress IPs today**: Sluice writes no EgressIP until you confirm. Follow
  \`docs/migration.md\`, also on OpenShift.
* **OpenShift**: add \`--set runAsUser=null\`.
* **The policy \`egressip-mark-annotation-validation\` exists**: add \`--take-ownership\` once, so
  that the chart replaces it, or \`--set markPolicy.enabled=false\`.
* **No default StorageClass**: NATS runs without volumes; Sluice can rebuild its event log.
* **No AWS, or no BGP routing**: \`--set awsSync.enabled=false\`, \`--set bgp.enabled=false\`.
* **Your own NATS**: set \`nats.enabled=false\` and \`nats.url\`, and create a Secret with a login
  for each component. \`templates/_nats.tpl\` has the accounts and permissions.

Helm installs missing CRDs and never changes or deletes them. To upgrade them, run
\`kubectl apply --server-side -f helm/sluice/crds/\`, or set \`crds.managed\` (ADR 24).

For Argo CD and Flux see \`docs/gitops.md\`, for alerts, backup and upgrades \`docs/operating.md\`.

## Values

\`make chart\` creates this table from \`values.yaml\`. Helm rejects values that are not in it.

| value | default | |
|---|---|---|
`;

interface Row {
  readonly path: string;
  readonly usual: unknown;
  readonly comment: string;
}

/** Makes the README from the text of `values.yaml`. */
export function readmeOf(values: string): string {
  const rows = rowsOf(values).map(({ path, usual, comment }) => {
    return `| \`${path}\` | ${shown(usual)} | ${comment} |\n`;
  });
  return head + rows.join('');
}

function shown(usual: unknown): string {
  const text = JSON.stringify(usual);
  return text === '""' ? '' : `\`${text.replaceAll('|', String.raw`\|`)}\``;
}

/** The values that have a comment `# -- …`, which also covers the values inside them. */
export function rowsOf(values: string): Row[] {
  const lines = values.split('\n');
  const whole = parseYaml(values);
  const rows: Row[] = [];
  const path: string[] = [];
  let comment: string[] = [];
  for (const line of lines) {
    const [, summary] = /^\s*# (.*)$/.exec(line) ?? [];
    if (summary !== undefined) {
      comment = summary.startsWith('-- ') ? [summary.slice(3)] : [...comment, summary];
      continue;
    }
    const [, indent = '', key] = /^( *)([\w]+):/.exec(line) ?? [];
    if (key !== undefined && indent.length / 2 <= path.length) {
      path.splice(indent.length / 2, Number.POSITIVE_INFINITY, key);
      const usual = path.reduce<unknown>(
        (at, step) => (at as Record<string, unknown>)[step],
        whole,
      );
      if (comment.length > 0)
        rows.push({ path: path.join('.'), usual, comment: comment.join(' ') });
    }
    comment = [];
  }
  return rows;
}

/** Paths of values without a comment of their own or of an enclosing value. */
export function unexplained(values: string): string[] {
  const explained = rowsOf(values).map(({ path }) => path);
  const leaves = (at: unknown, path: string): string[] => {
    if (explained.includes(path)) return [];
    const inner = typeof at === 'object' && at !== null && !Array.isArray(at);
    if (!inner) return [path];
    const within = Object.entries(at as Record<string, unknown>);
    return within.flatMap(([key, value]) => leaves(value, path === '' ? key : `${path}.${key}`));
  };
  return leaves(parseYaml(values), '');
}
