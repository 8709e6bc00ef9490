/** Commands read files as kubectl does, and dumps as the cluster that they come from. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { stringifyYaml } from '../../adapters/yaml.ts';
import { parseFiles } from '../../cli/plan/file.ts';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { readInput, readInputs } from '../../cli/shared/files/input.ts';
import { property } from '../../core/json.ts';
import { SCHEMAS, specSchemas } from '../../tools/reference/schemas.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';

const read = (text: string): ReturnType<typeof parseFiles> => parseFiles([{ file: 'f', text }]);
const namesIn = (text: string): string[] =>
  read(text).objects.map(({ kind, name }) => `${kind}/${name}`);

const node = (name: string): object => ({ apiVersion: 'v1', kind: 'Node', metadata: { name } });
const labelled = (labels: string): string =>
  `apiVersion: v1\nkind: Node\nmetadata:\n  name: a\n  labels: ${labels}\n`;
const labelsIn = (labels: string): unknown =>
  property(read(labelled(labels)).objects[0]?.object, 'metadata', 'labels');
const selecting = (selector: string): string => `apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata: { name: web }
spec:
  egressIPs: []
  namespaceSelector: {}
  egressNodeSelector: ${selector}
`;

describe('the objects of a file', () => {
  const [a, b] = [JSON.stringify(node('a')), JSON.stringify(node('b'), null, '\t')];
  const listOf = (items: string): string => `{ apiVersion: v1, kind: List, items: [${items}] }`;
  const bare = '{ metadata: { name: a } }, { metadata: { name: b } }';
  for (const [form, text] of Object.entries({
    'a JSON stream': `${a}${b}\n`,
    'JSON between separators': `${a}\n--- # next\n${b}`,
    'joined files with byte order marks': `\uFEFF${a}\r\n---\r\n\uFEFF${stringifyYaml(node('b'))}`,
    'a typed list': `apiVersion: v1\nkind: NodeList\nitems: [${bare}]`,
    'lists in a list': listOf(`${a}, ${listOf(b)}`),
    'brackets without indentation': `apiVersion: v1\nkind: List\nitems: [\n${a},\n${b}\n]\n`,
  }))
    it(`are found in ${form}`, () => assert.deepEqual(namesIn(text), ['Node/a', 'Node/b']));

  it('may stand beside other kinds, also of the same name', () => {
    const text = ['apiVersion: v1\nkind: Pod', a, 'apiVersion: longhorn.io/v1\nkind: Node'].join(
      '\n---\n',
    );
    assert.deepEqual(namesIn(text), ['Node/a']);
    assert.deepEqual(read(text).notes, ['skipped 2 objects of another kind: Pod, Node']);
  });

  it("have kubectl's meaning of merge keys, repeated keys and flags", () => {
    assert.deepEqual(labelsIn('{ <<: [{ a: x, b: x }, { a: z, c: z }], b: w }'), {
      a: 'x',
      b: 'w',
      c: 'z',
    });
    assert.deepEqual(labelsIn('{ a: w, <<: { a: x } }'), { a: 'x' });
    assert.deepEqual(labelsIn('{ on: x, 010: 2026-01-05, a: !!str 1 }'), {
      true: 'x',
      8: '2026-01-05',
      a: '1',
    });
    const twice = '{ a: x, a: z }';
    assert.deepEqual(labelsIn(twice), { a: 'z' });
    assert.deepEqual(read(labelled(twice)).notes, [
      'f:5:19: the key "a" is repeated; the last one counts',
    ]);
  });

  const doubling = Array.from(
    { length: 40 },
    (_, at) => `k${at + 1}: &k${at + 1} [*k${at}, *k${at}]`,
  );
  const wrong: readonly (readonly [string, string, RegExp])[] = [
    ['no object', '# nothing\n---\n', /^no objects in f$/],
    ['an empty list', 'apiVersion: v1\nkind: List\nitems: []', /^no objects in f$/],
    ['a JSON array', `[${a}]`, /^f:1:1: a Kubernetes object must be a mapping/],
    ['the values of a chart', 'address: 192.0.2.1', /^f:1:1: .* needs a kind\. .*render/],
    ['a JSON patch', '- { op: remove, path: /spec }', /^f:1:1: .* mapping\. .*render/],
    ['a template in a name', 'kind: Node\nname: {{ .Release.Name }}-a', /^f:2:\d+: .*render/],
    ['no apiVersion', 'kind: Node', /^f:1:1: the object needs an apiVersion/],
    [
      'another version',
      selecting('{}').replace('/v1', '/v2'),
      /^f:1:1: .* is k8s.ovn.org\/v1, not/,
    ],
    ['a kind in wide letters', 'apiVersion: v1\nkind: Ｎｏｄｅ', /^f:2:1: .* is not a kind/],
    ['a no-break space', 'a:\u00a0b\nc: d', /^f:\d:\d: .*no-break space/],
    ['no name', 'apiVersion: v1\nkind: NodeList\nitems:\n- spec: {}', /^f:4:3: .* metadata.name/],
    ['a flag for a text', labelled('{ fast: yes }'), /^f:5:13: .*in quotes, got true/],
    ['an invalid label', labelled('{ a: b c }'), /^f:5:13: .*"b c" must have at most 63 letters/],
    ['an unknown field', selecting('{ a: b }'), /^f:7:25: .*field "spec.egressNodeSelector.a"/],
    ...['nodeSelector', 'nodeselectors'].map(
      (key) =>
        [
          `the field ${key}`,
          selecting('{}').replace('egressNodeSelector', key),
          /did you mean "egressNodeSelector"\?$/,
        ] as const,
    ),
    ['a selector without a value', selecting('{ matchLabels: { a: } }'), /^f:7:40: .*write ""/],
    ['an unknown alias', selecting('*pool'), /^f:7:23: this alias has no anchor/],
    ['a template', selecting('{{ .Values.pool }}'), /^f:7:24: .*template/],
    ['an open bracket', selecting('{ a: b'), /^f:8:1: a bracket or quote is not closed/],
    ['half of a JSON object', `${a}\n${a.slice(0, 30)}`, /^f:2:\d+: /],
    ['a comment above JSON', `// nodes\n${a}`, /^f:1:1: JSON has no comments/],
    ['a comment in JSON', `{\n /* a */ ${a.slice(1)}`, /^f:2:2: JSON has no comments/],
    ['a comment after JSON', `${a} // a`, /^f:1:\d+: JSON has no comments/],
    ['a document after its end', `${labelled('{}')}...\n${a}`, /^f:7:1: .*must begin with ---/],
    ['deep nesting', '['.repeat(100_000), /^f:1:\d+: values are nested more than 100 deep/],
    ['aliases that multiply', ['k0: &k0 a', ...doubling].join('\n'), /aliases repeat more than/],
    ['too many values', `[${'1,'.repeat(8_000_000)}]`, /has more than 8000000 values/],
  ];
  for (const [what, text, message] of wrong)
    it(`are refused with the place and the cause: ${what}`, () => {
      assert.throws(() => read(text), { exitCode: 64, message });
    });

  it('are checked against the CRDs of the chart (make docs)', () => {
    assert.deepEqual(JSON.parse(readFileSync(SCHEMAS, 'utf8')), specSchemas());
  });
});

describe('a path on the command line', () => {
  let folder: string;
  beforeEach(() => void (folder = temporaryFolder()));
  afterEach(() => removeFolder(folder));

  it('may be a folder, with or without the folders in it', async () => {
    await assert.rejects(readInputs(folder), { exitCode: 64, message: /has no .yaml/ });
    mkdirSync(join(folder, 'b'));
    for (const file of ['c.yml', 'a.json', 'b/d.yaml', 'notes.md'])
      writeFileSync(join(folder, file), '');
    const files = async (recursive: boolean): Promise<string[]> =>
      (await readInputs(folder, recursive)).map(({ file }) => relative(folder, file));
    assert.deepEqual(await files(false), ['a.json', 'c.yml']);
    assert.deepEqual(await files(true), ['a.json', 'b/d.yaml', 'c.yml']);
  });

  it('may be UTF-16 in either byte order, but not too large', async () => {
    const file = join(folder, 'dump.yaml');
    const wide = Buffer.from('\uFEFFa: é', 'utf16le');
    for (const bytes of [wide, Buffer.from(wide).swap16()]) {
      writeFileSync(file, bytes);
      assert.equal(await readInput(file), 'a: é');
    }
    truncateSync(file, 2 ** 28 + 1);
    await assert.rejects(readInput(file), { exitCode: 64, message: /larger than 256 MiB/ });
  });
});

describe('a rehearsal of a dump', () => {
  const cloudNode = (number: number, providerID: string): object => ({
    ...node(''),
    metadata: {
      name: `node-${number}`,
      labels: { 'k8s.ovn.org/egress-assignable': '' },
      annotations: {
        'k8s.ovn.org/node-primary-ifaddr': `{"ipv4":"10.0.1.${number}/24"}`,
        'k8s.ovn.org/host-cidrs': `["10.0.1.${number}/24"]`,
        'k8s.ovn.org/node-subnets': `{"default":["10.128.${number}.0/24"]}`,
        'cloud.network.openshift.io/egress-ipconfig':
          '[{"ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ip":1}}]',
      },
    },
    spec: { providerID },
  });
  const egressIP = (name: string, egressIPs: string[], status: object): object => ({
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'EgressIP',
    metadata: { name, uid: name },
    spec: { egressIPs, namespaceSelector: {}, ofAnotherVersion: true },
    status,
  });
  const placed = (name: string, address: string, on: string): object =>
    egressIP(name, [address], { items: [{ egressIP: address, node: on }] });
  const infrastructure = (type: string): object => ({
    apiVersion: 'config.openshift.io/v1',
    kind: 'Infrastructure',
    metadata: { name: 'cluster' },
    status: { platformStatus: { type } },
  });

  for (const [what, providerID, more, after] of [
    ['AWS, by its nodes', 'aws:///a/i-1', [], 'none'],
    ['Google Cloud, by its nodes', 'gce://p/a/n', [], 'none'],
    ['Azure, by its Infrastructure', '', [infrastructure('Azure')], 'none'],
    [
      'vSphere, which has no limit',
      'openstack:///1',
      [infrastructure('VSphere')],
      '{ 10.0.1.100: node-1 }',
    ],
  ] as const)
    it(`starts where the addresses are, and knows the platform: ${what}`, async () => {
      const items = [
        ...[1, 2].map((number) => cloudNode(number, providerID)),
        placed('web', '10.0.1.100', 'node-2'),
        placed('shop', '10.0.1.101', 'node-1'),
        egressIP('never', ['192.0.2.1'], { conditions: [] }),
        { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' } },
        ...more,
      ];
      const steps = `
expect: { status: { web: { 10.0.1.100: node-2 }, never: none }, events: { web: none } }
---
ready: { node-2: false }
advance: 1m
expect: { status: { web: ${after} } }`;
      const lines: string[] = [];
      const files = [
        { file: 'dump.json', text: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) },
        { file: 'steps.yaml', text: steps },
      ];
      const result = await rehearse(files, { print: (line) => lines.push(line) });
      assert.deepEqual(result, { passed: 4, failed: 0 }, lines.join('\n'));
    });
});
