/** What a real API server stores of an EgressIP in pools, with the webhook or the policy. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EGRESS_NODE_SELECTOR, EGRESSIP_MARK, type Labels } from '../../core/annotations.ts';
import { MAX_ANNOTATION_BYTES, MAX_NEW_BYTES } from '../../core/pools-admission.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { type Api, type ApiAnswer, type ApiObject, openApi } from '../../dev/controlplane/api.ts';
import type { ControlPlane } from '../../dev/controlplane/controlplane.ts';
import { run, type Values } from '../../dev/controlplane/helm.ts';
import { WEBHOOK_VALUES } from '../../dev/controlplane/pools-webhook.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { reminderRequest } from '../../services/publisher/reconcile/requests.ts';

export const inPools: Values = {
  way: 'pools',
  'bgp.enabled': false,
  'claims.enabled': true,
  ...WEBHOOK_VALUES,
};
export const MERGE: string = 'application/merge-patch+json';

/** The second is not canonical. */
const addresses: readonly string[] = ['10.0.9.1', 'FD00:0::1'];
const placeholders: readonly object[] = addresses.map((egressIP) => ({ egressIP, node: '' }));
const selector: Labels = { [EGRESS_NODE_SELECTOR]: 'zone=dmz' };
const mark: Labels = { [EGRESSIP_MARK]: '50000' };

export const on = (node: string): { items: object[] } => ({
  items: [{ egressIP: '10.0.9.1', node }],
});

/** A busy machine can take longer than the second that the webhook has. Other failures count. */
export const patiently = <T>(attempt: () => Promise<T>): Promise<T> =>
  eventually('the webhook answers in time', async () => {
    const result = await attempt();
    return !/deadline exceeded|Client\.Timeout/.test(JSON.stringify(result)) && result;
  });

export function bodyOf({ status, body }: ApiAnswer): ApiAnswer['body'] {
  assert.ok(status < 300, body.message);
  return body;
}

export async function asPublisher(
  { api, server, ca }: ControlPlane,
  ...call: Parameters<Api['call']>
): Promise<ApiAnswer> {
  const token = await tokenOf(api, 'sluice', 'sluice-publisher');
  const client = openApi({ server, token, ca: () => ca });
  return patiently(() => client.call(...call)).finally(() => client.close());
}

/** This is the first patch of the built-in controller, which also replaces all annotations. */
export function assignBuiltIn({ builtIn }: ControlPlane, path: string): Promise<ApiAnswer> {
  const patch = [
    { op: 'add', path: '/metadata/annotations', value: mark },
    { op: 'add', path: '/status', value: on('outside') },
  ];
  return patiently(() => builtIn.call('PATCH', path, patch, 'application/json-patch+json'));
}

const manifest = (annotations: Labels = {}, ips: readonly string[] = addresses): ApiObject => ({
  ...egressIPObject('case', ips),
  metadata: { name: 'case', annotations },
});

/** Each `é` has two bytes. */
const annotationsOf = (bytes: number): Labels => ({ a: 'é'.repeat(50) + 'x'.repeat(bytes - 101) });
const many = (length: number): Labels =>
  Object.fromEntries(Array.from({ length }, (_, index) => [`a${index}`, '']));

const getPlaceholders: Readonly<Record<string, ApiObject>> = {
  'no annotation': manifest(),
  'a selector': manifest(selector),
  'an empty status': { ...manifest(), status: {} },
  'an empty list of items': { ...manifest(), status: { items: [] } },
  'some placeholders': { ...manifest(), status: on('') },
  'the largest annotations': manifest(annotationsOf(MAX_ANNOTATION_BYTES)),
  'the most annotations': manifest(many(1_000)),
};

const denied: Readonly<Record<string, readonly [ApiObject, RegExp]>> = {
  'a node': [{ ...manifest(), status: on('a') }, /only be written by the control plane/],
  'a mark': [manifest(mark), /cannot be created with/],
  'an empty mark': [manifest({ [EGRESSIP_MARK]: '' }), /is empty. Leave it out/],
  'no room for the mark': [manifest(annotationsOf(MAX_ANNOTATION_BYTES + 1)), /leave no room/],
  'too many annotations': [manifest(many(1_001)), /at most 1000 annotations/],
  'no spec': [{ ...manifest(), spec: undefined }, /at least one address|spec: Required/],
};

const hugeSelector: object = { matchLabels: { a: 'x'.repeat(MAX_NEW_BYTES) } };
const deniedByWebhook: Readonly<Record<string, readonly [ApiObject, RegExp]>> = {
  'no address': [manifest({}, []), /at least one address/],
  'an invalid address': [manifest({}, ['10.0.9.1', '10.0.9.02']), /"10.0.9.02".*not an IP/],
  'a huge spec': [
    { ...manifest(), spec: { egressIPs: addresses, namespaceSelector: hugeSelector } },
    /At most 524288 are allowed/,
  ],
};

/** Adds the tests to the suite. The chart must be installed with `inPools`. */
export function itAdmitsForPools(by: 'webhook' | 'policy', plane: () => ControlPlane): void {
  const path = `${egressIPs}/case`;
  const create = (object: ApiObject): Promise<ApiAnswer> =>
    patiently(() => plane().api.call('POST', egressIPs, object));
  const publish = async (status: object | null): Promise<ApiAnswer['body']> =>
    bodyOf(await asPublisher(plane(), 'PATCH', path, { status }, MERGE));
  const test = (title: string, body: () => Promise<void>): void => {
    it(`with the ${by}, ${title}`, async () => {
      try {
        await body();
      } finally {
        await plane().api.call('DELETE', path);
      }
    });
  };

  for (const [what, object] of Object.entries(getPlaceholders))
    test(`gives an EgressIP with ${what} placeholders, and then only the mark`, async () => {
      assert.deepEqual(bodyOf(await create(object)).status.items, placeholders);
      const { metadata, status } = bodyOf(await assignBuiltIn(plane(), path));
      assert.deepEqual(status.items, placeholders);
      assert.deepEqual(metadata.annotations, { ...object.metadata.annotations, ...mark });
    });

  for (const [what, [object, message]] of Object.entries(denied))
    test(`denies an EgressIP with ${what}`, async () => {
      assert.match((await create(object)).body.message, message);
    });

  for (const [what, [object, message]] of Object.entries(deniedByWebhook))
    test(`${by === 'webhook' ? 'denies' : 'accepts'} an EgressIP with ${what}`, async () => {
      const { status, body } = await create(object);
      if (by === 'webhook') assert.match(body.message, message);
      else assert.equal(status, 201, body.message);
    });

  test('gives placeholders to a thousand addresses', async () => {
    const ips = Array.from({ length: 1_000 }, (_, index) => `fd00::${index + 1}`);
    assert.equal(bodyOf(await create(manifest({}, ips))).status.items.length, ips.length);
  });

  test('lets no edit take the room of the mark, or the placeholders', async () => {
    bodyOf(await create(manifest()));
    const annotations = annotationsOf(MAX_ANNOTATION_BYTES + 1);
    await assert.rejects(plane().api.patch(path, { metadata: { annotations } }), /leave no room/);
    await assert.rejects(plane().api.patch(path, { status: null }), /control plane/);
  });

  test('lets the addresses change only after the mark', async () => {
    bodyOf(await create(manifest()));
    const edit = { spec: { egressIPs: [...addresses, '10.0.9.7'] } };
    await assert.rejects(plane().api.patch(path, edit), /cannot change until/);
    bodyOf(await assignBuiltIn(plane(), path));
    assert.deepEqual((await plane().api.patch(path, edit)).spec.egressIPs, edit.spec.egressIPs);
  });

  test('lets the publisher remind the manager of a missing mark', async () => {
    const { uid } = bodyOf(await create(manifest(selector))).metadata;
    const { body } = reminderRequest(path, uid, 'now');
    const stored = bodyOf(await asPublisher(plane(), 'PATCH', path, body as object, MERGE));
    assert.deepEqual(stored.metadata.annotations, { ...selector, 'sluice.dev/retry': 'now' });
    assert.deepEqual(stored.status.items, placeholders);
  });

  test('keeps any number of annotations of a marked EgressIP', async () => {
    bodyOf(await create(manifest()));
    bodyOf(await assignBuiltIn(plane(), path));
    const edited = await plane().api.patch(path, { metadata: { annotations: many(20_000) } });
    const { metadata } = bodyOf(await assignBuiltIn(plane(), path));
    assert.deepEqual(metadata.annotations, edited.metadata.annotations);
  });

  test('stores no later write of the built-in controller', async () => {
    bodyOf(await create(manifest(selector)));
    bodyOf(await assignBuiltIn(plane(), path));
    const writes = [
      { status: on('outside') },
      { status: null, metadata: { annotations: null } },
      { metadata: { annotations: { [EGRESSIP_MARK]: '50001' } } },
    ];
    for (const status of [on('inside'), null]) {
      const published = await publish(status);
      for (const write of writes) {
        const stored = bodyOf(
          await patiently(() => plane().builtIn.call('PATCH', path, write, MERGE)),
        );
        assert.deepEqual(stored.status, published.status);
        assert.deepEqual(stored.metadata.annotations, { ...selector, ...mark });
        if (by === 'webhook') assert.deepEqual(stored.metadata, published.metadata);
      }
    }
  });

  test('lets the publisher write a placeholder only for an address of the spec', async () => {
    bodyOf(await create(manifest()));
    await publish({ items: [] });
    const items = [...on('inside').items, placeholders[1]];
    assert.deepEqual((await publish({ items })).status.items, items);
    plane().expectRefusal(/only assign addresses/);
    await assert.rejects(publish({ items: [{ egressIP: '10.0.9.9', node: '' }] }), /only assign/);
  });

  for (const isServerSide of [false, true])
    test(`keeps placeholders in a second kubectl apply --server-side=${isServerSide}`, async () => {
      const { api, folder, kubeconfig } = plane();
      const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
      const file = join(folder, 'case.json');
      const where = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${folder}`, '--validate=false'];
      const args = ['apply', `--server-side=${isServerSide}`, ...where, '-f', file];
      for (const annotations of [{}, selector]) {
        writeFileSync(file, JSON.stringify(manifest(annotations)));
        const { status, err } = await patiently(() => run(kubectl, args));
        assert.equal(status, 0, err);
        assert.deepEqual((await api.get(path)).status.items, placeholders);
      }
    });
}
