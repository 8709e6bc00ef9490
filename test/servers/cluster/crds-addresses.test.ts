/** The CRDs judge addresses without the functions of Kubernetes 1.31, and exactly like them. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseYaml } from '../../../adapters/yaml.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { chart } from '../../../dev/controlplane/helm.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

const BATCH: number = 100;

/** The one rule that all CRDs have with such a message. */
function ruleWith(message: RegExp): string {
  const rules = new Set<string>();
  for (const file of globSync(join(chart, 'crds/networking*.yaml')))
    JSON.stringify(parseYaml(readFileSync(file, 'utf8')), (_, value) => {
      if (value?.rule && message.test(value.message)) rules.add(value.rule);
      return value;
    });
  assert.equal(rules.size, 1);
  return [...rules].join();
}

const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Each pattern of zero groups, written in full and with `::` for each run of zeros. */
const spellings: readonly string[] = upTo(256).flatMap((bits) => {
  const groups = upTo(8).map((at) => ((bits >> at) & 1 ? 'a0' : '0'));
  const shortened = upTo(8).flatMap((from) =>
    upTo(9)
      .filter((to) => to > from && groups.slice(from, to).every((group) => group === '0'))
      .map((to) => `${groups.slice(0, from).join(':')}::${groups.slice(to).join(':')}`),
  );
  return [groups.join(':'), ...shortened];
});

/** The text, and each text with one character more or less. */
const typosOf = (text: string): string[] =>
  upTo(text.length + 1).flatMap((at) => [
    text.slice(0, at) + text.slice(at + 1),
    ...'06F:./%\n'.split('').map((more) => text.slice(0, at) + more + text.slice(at)),
  ]);

const samples: readonly string[] = [
  ...['10.25.0.255', '::', '1:2:3:4:5:6:7:88', '11::3:4:5:6:7:88', '1:2:3:4:5:6:77::'],
  ...[
    '::ffff:1.2.3.4',
    '::ffff:1:22',
    '0:0:0:0:0:ffff::',
    '1:2:3:4:5:66:1.2.3.4',
    '::2:3:4:5:66:1.2.3.4',
  ],
];
const networks: readonly string[] = [
  ...['0.0.0.0', '128.0.0.0', '10.96.0.0', '10.0.4.0', '10.0.0.6', '::', '::100', '8000::'],
  ...['1::20:0:0', '1:2:3:4:5:6:c00:0', '0:0:1::', '1:2:3:4:5:6:7:8'],
  ...upTo(16).map((digit) => `fd00:1${digit.toString(16)}0::`),
];

describe('the rule of the CRDs', () => {
  let plane: ControlPlane;
  before(async () => {
    plane = await startControlPlane({ nats: false, crd: 'none' });
  });
  after(() => plane?.stop());

  async function assertEqual(
    kind: string,
    rules: readonly string[],
    texts: readonly string[],
  ): Promise<void> {
    const plural = `${kind.toLowerCase()}s`;
    const rule = rules.map((one) => `(${one})`).join(' == ');
    const items = {
      type: 'string',
      maxLength: 45,
      'x-kubernetes-validations': [{ rule, message: 'differs' }],
    };
    const properties = { texts: { type: 'array', maxItems: BATCH, items } };
    const schema = { openAPIV3Schema: { type: 'object', properties } };
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    await plane.api.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.test.example` },
      spec: { group: 'test.example', scope: 'Cluster', names: { kind, plural }, versions },
    });
    const path = `/apis/test.example/v1/${plural}`;
    const isServed = async (): Promise<boolean> =>
      (await plane.api.call('GET', path)).status === 200;
    await eventually('the kind is served', isServed);
    for (let at = 0; at < texts.length; at += BATCH) {
      const object = {
        apiVersion: 'test.example/v1',
        kind,
        metadata: { name: 'a' },
        texts: texts.slice(at, at + BATCH),
      };
      const { status, body } = await plane.api.call('POST', `${path}?dryRun=All`, object);
      assert.equal(status, 201, body?.message);
    }
  }

  it('for an address equals isIP', () =>
    assertEqual(
      'Host',
      [ruleWith(/an IP address/), 'isIP(self)'],
      ['', ...spellings, ...samples.flatMap(typosOf)],
    ));

  it('for a subnet accepts only the canonical form of a network', () =>
    assertEqual(
      'Subnet',
      [ruleWith(/canonical form/), 'isCIDR(self) && string(cidr(self).masked()) == self'],
      [
        ...['', '/0', '/128'],
        ...spellings.flatMap((one) => [`${one}/128`, `${one}/91`]),
        ...samples.flatMap((one) => typosOf(`${one}/${one.includes(':') ? 128 : 32}`)),
        ...networks.flatMap((one) => upTo(130).map((length) => `${one}/${length}`)),
      ],
    ));
});
