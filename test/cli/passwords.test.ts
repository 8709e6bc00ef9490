/** No password leaves an FRRConfiguration or the report of a node. */
import assert from 'node:assert/strict';
import { decode, encode } from '../../adapters/nats/envelope.ts';
import { redact, redactLog } from '../../cli/support-bundle/redact.ts';
import { LAST_APPLIED } from '../../core/annotations.ts';
import { canonicalJson } from '../../core/json.ts';
import { connectedCheckOff } from '../../core/routing/frr-spec.ts';
import { managedOf } from '../../core/routing/managed-object.ts';
import { updateOvnk } from '../services/bgp/ovnk.ts';
import { changeNode, nextHops, routed } from '../services/bgp/routed.ts';
import { advertisements, fabricNode, router, tenant } from './direct/fabric.ts';
import { frrObject, objectOf, said } from './direct/hand-written.ts';

const SECRET = 'Quince7';
const leak = new RegExp(SECRET);
const rawConfig = `router bgp 65001\n nei 192.0.2.254 passw ${SECRET}\n`;
const neighbors = [{ address: '192.0.2.254', asn: 65000, password: SECRET }];
const spec = { bgp: { routers: [{ asn: 65001, neighbors }] }, raw: { rawConfig } };
const annotations = { [LAST_APPLIED]: JSON.stringify({ spec }) };

function logged(given: object, name: string = 'leaf') {
  const metadata = { name, uid: name, resourceVersion: '1', annotations };
  return managedOf('FRRConfiguration', { metadata, spec: given });
}

const clusterWith = (status: object): readonly object[] => [
  fabricNode(1),
  ...tenant('gold'),
  advertisements(),
  frrObject('FRRConfiguration', 'leaf', { spec }, { annotations }),
  ...router(1, { '': 'Established' }),
  objectOf('frrk8s.metallb.io/v1beta1', 'FRRNodeState', 'n1', { status }),
];

describe('a password of FRR', () => {
  it('is in no fact, which shows only whether there is one', () => {
    const withPassword = (text: string): string =>
      logged(JSON.parse(JSON.stringify(spec).replaceAll(SECRET, text))).spec;
    assert.doesNotMatch(JSON.stringify([logged(spec), logged(spec, 'ovnk-generated-1')]), leak);
    assert.equal(withPassword('a much longer one'), withPassword(SECRET));
    assert.match(withPassword(''), /"password":""/);
  });

  it("hides Sluice's own raw text only if it was added to that", () => {
    const raw = connectedCheckOff(65001, ['192.0.2.254', '2001:db8::1']);
    assert.equal(logged({ raw }).spec, canonicalJson({ raw }));
    assert.doesNotMatch(logged({ raw: { rawConfig: raw.rawConfig + rawConfig } }).spec, leak);
  });

  it('is hidden when the event of an older release is read', () => {
    const text = canonicalJson(spec);
    const old = [
      { kind: 'ObjectObserved', observed: { ...logged(spec), spec: text } },
      { kind: 'ObjectDecided', object: 'FRRConfiguration', spec: text },
      { kind: 'ObjectPublished', object: 'FRRConfiguration', accepted: text },
    ];
    for (const event of old) {
      const bytes = encode({ event: event as never, causes: [], summary: '', atMs: 1 });
      assert.match(Buffer.from(bytes).toString(), leak);
      assert.ok(JSON.stringify(decode(bytes)).includes(JSON.stringify(logged(spec).spec)));
    }
  });

  for (const [field, text] of Object.entries({
    runningConfig: `router bgp 65001\n  network 10.60.1.0/24\nkey chain a\n key-string ${SECRET}`,
    lastReloadResult: `line 9: % Unknown command: neighbor 192.0.2.254 pasword ${SECRET}`,
    lastConversionResult: `failed: neighbor 192.0.2.254 password ${SECRET}`,
  }))
    it(`in ${field} is in no answer, and in no bundle, which gives the same verdict`, async () => {
      const objects = clusterWith({ [field]: text });
      const bundled = redact(objects) as readonly object[];
      assert.doesNotMatch(JSON.stringify(bundled), leak);
      for (const question of ['status', 'why routeadvertisements/out'])
        for (const input of [objects, bundled]) {
          const { code, out, err } = await said(input, `${question} -o json`);
          assert.doesNotMatch(out + err, leak);
          assert.equal(code, field === 'runningConfig' ? 3 : 1, out + err);
        }
    });

  it('is removed from the log of a pod', () => {
    const lines = [JSON.stringify(spec), ` neighbor 192.0.2.254 password ${SECRET}`];
    assert.doesNotMatch(redactLog(lines.join('\n')), leak);
  });

  it('is not written back in its hidden form by a drain', async () => {
    const cluster = await routed('ab');
    const home = cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a') ?? assert.fail();
    const edited = home.spec.replaceAll('"address"', `"password":"${SECRET}","address"`);
    const hidden = logged(JSON.parse(edited)).spec;
    cluster.put('FRRConfiguration', home.name, { spec: hidden, generation: 2 });
    // Beside a copy with the password, frr-k8s refuses its removal.
    updateOvnk(cluster);
    await cluster.rest();
    await cluster.pass(10_000);
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    const specs = [...cluster.objects.values()].map((object) => object.spec);
    assert.deepEqual(
      specs.filter((text) => text.includes('(hidden)')),
      [hidden],
    );
    assert.equal(nextHops(cluster), 'ab');
  });
});
