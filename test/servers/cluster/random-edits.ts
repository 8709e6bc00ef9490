/** Random edits of nodes and EgressIPs, in the spellings that kubectl reads or refuses. */
import { stringifyYaml } from '../../../adapters/yaml.ts';
import { isObject } from '../../../core/json.ts';
import { assignable, nodeObject } from '../../../dev/cluster/objects.ts';
import { type Draw, draw } from '../../simulator/draw.ts';

export interface Edit {
  readonly name: string;
  readonly text: string;
  readonly bytes: Buffer;
  readonly asFolder: boolean;
}

const pools = ['dmz', 'lan'];

/**
 * The nodes come first. Each further file changes one object, because kubectl applies several one
 * after the other, and addresses then move by chance.
 */
export function randomEdits(seed: number, rounds: number): readonly Edit[] {
  const random = draw(seed);
  const nodes = [1, 2, 3].map((number) =>
    nodeObject(`node-${number}`, number, {
      labels: { pool: pools[number % 2] ?? '', ...(number > 1 && { [assignable]: '' }) },
    }),
  );
  const first = nodes.map((node) => stringifyYaml(node)).join('---\n');
  const texts = Array.from({ length: rounds }, () => {
    const text = spelled(random, random.chance(0.35) ? nodeIn(random) : egressIPIn(random));
    return random.chance(0.2) ? text.replace(...random.one(mistakes)) : text;
  });
  return [first, ...texts].map((text) => ({
    name: text.startsWith('{"') ? 'edit.json' : random.one(['edit.yaml', 'edit.yml']),
    text,
    bytes: random.one(encodings)(text),
    asFolder: random.chance(0.3),
  }));
}

function nodeIn(random: Draw): object {
  const number = random.between(1, 3);
  const labels = Object.fromEntries(
    random.some([
      ['pool', random.one(pools)],
      [assignable, ''],
      ['rack', 'a'],
    ]),
  );
  const annotations = random.chance(0.2) ? { 'sluice.dev/drain': 'true' } : {};
  return nodeObject(`node-${number}`, number, { labels, annotations, ready: random.chance(0.7) });
}

function egressIPIn(random: Draw): object {
  const number = random.between(1, 2);
  const [own, other] = [`10.0.${number}.1`, `10.0.${number}.2`];
  const pool = random.one([...pools, ...pools, 'edge']);
  const egressNodeSelector = random.one([
    undefined,
    {},
    { matchLabels: { pool } },
    { matchLabels: { pool } },
    { matchLabels: { rack: 'a' } },
    { matchExpressions: [{ key: 'pool', operator: random.one(['In', 'NotIn']), values: [pool] }] },
  ]);
  const egressIPs = random.one([
    [own],
    [own],
    [own],
    [other],
    [own, other],
    [`${own}/32`],
    ['192.0.2.1'],
  ]);
  const annotations = random.chance(0.15)
    ? { annotations: { 'sluice.dev/egress-node-selector': `pool=${pool}` } }
    : {};
  return {
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'EgressIP',
    metadata: { name: `egress-${number}`, ...annotations },
    spec: { egressIPs, namespaceSelector: {}, ...(egressNodeSelector && { egressNodeSelector }) },
  };
}

function spelled(random: Draw, object: object): string {
  const { apiVersion, kind, ...bare } = object as Record<string, unknown>;
  const other = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'other' } };
  const documents = random.one([
    [object],
    [other, object],
    [{ apiVersion: 'v1', kind: 'List', items: [object, other] }],
    [{ apiVersion, kind: `${String(kind)}List`, items: [random.one([object, bare])] }],
  ]);
  const form = random.one(['json', 'block', 'flow', 'flow']);
  if (form === 'json')
    return documents.map((one) => JSON.stringify(one)).join(random.one(['', '\n']));
  const write = (one: object): string =>
    form === 'flow' ? flowOf(random, one) : stringifyYaml(one);
  return documents.map((one) => `--- # next\n${write(one)}\n`).join('');
}

/** With merge keys, values that a later one replaces, and lines without indentation. */
function flowOf(random: Draw, value: unknown): string {
  if (Array.isArray(value)) return `[\n${value.map((one) => flowOf(random, one)).join(',\n')}\n]`;
  if (!isObject(value)) return random.one(['', '', '!!str ']) + JSON.stringify(value);
  const entries = Object.entries(value).map(([key, one]) => {
    const entry = `${key}: ${flowOf(random, one)}`;
    if (!random.chance(0.25)) return entry;
    return random.one([
      `<<: { ${entry} }`,
      `${key}: replaced, ${entry}`,
      `${key}: replaced, <<: { ${entry} }`,
      `<<: [{ ${entry} }, { ${key}: replaced }]`,
    ]);
  });
  return `{ ${entries.join(', ')} }`;
}

const mistakes: readonly (readonly [RegExp, string])[] = [
  [/matchLabels|labels/, 'label'],
  [/(?<=pool"?: ?)"?(dmz|lan)"?/, 'yes'],
  [/namespaceSelector/, 'podSelector'],
  [/\bv1\b/g, 'v2'],
  [/(egress|node)-(\d)/, '$1_$2'],
  [/(?<=\bname"?:) ?/g, ' ] '],
];

const encodings: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  (text) => Buffer.from(`\uFEFF${text}`),
  (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
];
