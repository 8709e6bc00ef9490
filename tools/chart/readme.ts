/** The chart's README: an introduction, and a table of the values with their comments. */
import { parseYaml } from '../../adapters/yaml.ts';

const head = `# Helm chart

Installs Sluice: five Deployments of one image with two replicas each, and NATS with three servers.

[The manual](../../docs/install/install.md) has the commands, and the options for your cluster.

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
  // Values with the same default and meaning, such as those of each component, share a row.
  const groups = Map.groupBy(
    rowsOf(values),
    ({ usual, comment }) => `${shown(usual)} | ${comment}`,
  );
  const rows = [...groups].map(([cells, group]) => {
    const paths = group.map(({ path }) => `\`${path}\``).join(', ');
    return `| ${paths} | ${cells} |\n`;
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
