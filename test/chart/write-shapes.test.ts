/** A real API server with the chart's rights accepts each shape of write from the simulation. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { listOf, property } from '../../core/json.ts';
import { FRR_CONFIGURATIONS } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { type Api, type ApiObject, openApi } from '../../dev/controlplane/api.ts';
import type { ControlPlane } from '../../dev/controlplane/controlplane.ts';
import { objectsIn } from '../../dev/controlplane/helm.ts';
import { untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { installRights, tokenOf } from '../../dev/controlplane/rights.ts';
import { borrowControlPlane } from '../../dev/controlplane/shared.ts';
import { mergePatch } from '../../simulation/patch.ts';
import { hostileRaw } from '../attack/raw-frr.ts';
import { distinctWrites, type Write } from '../simulator/write-shapes.ts';

const MERGE = 'application/merge-patch+json';
const olmPolicies = new URL('../../olm/publisher-policies.yaml', import.meta.url);

const dryRun = (path: string): string => `${path}${path.includes('?') ? '&' : '?'}dryRun=All`;

/** Creates the object as the simulation had it, and returns it with its real uid and version. */
async function restore(api: Api, collection: string, object: KubeObject): Promise<KubeObject> {
  const [, group = '', plural] =
    /^(\/api\/v1|\/apis\/[^/]+\/[^/]+).*\/(\w+)$/.exec(collection) ?? [];
  const { groupVersion: apiVersion, resources } = await api.get(group);
  const { kind } = resources.find(({ name }: { name: string }) => name === plural);
  const metadata = { uid: null, resourceVersion: null, deletionTimestamp: null };
  const path = `${collection}/${object.metadata.name}`;
  // The chart has created the record of the log.
  await api.call('DELETE', path);
  const made = await api.call(
    'POST',
    collection,
    mergePatch(object, { apiVersion, kind, metadata }),
  );
  assert.equal(made.status, 201, made.body?.message);
  const status = property(object, 'status');
  if (status !== undefined) await api.call('PATCH', `${path}/status`, { status }, MERGE);
  return api.get(path);
}

/** Returns the message of a refusal, or ''. */
async function replay(admin: Api, publisher: Api, { request, change }: Write): Promise<string> {
  const { collection, before, object } = change;
  let text = JSON.stringify(request.body ?? {});
  if (before !== undefined) {
    const { metadata } = await restore(admin, collection, before);
    for (const key of ['uid', 'resourceVersion'] as const)
      text = text.replaceAll(`"${before.metadata[key]}"`, `"${metadata[key]}"`);
  }
  const { method, path, contentType } = request;
  const { status, body } = await publisher.call(
    method,
    dryRun(path),
    JSON.parse(text),
    contentType,
  );
  if (before !== undefined) {
    const own = `${collection}/${object.metadata.name}`;
    await admin.call('PATCH', own, { metadata: { finalizers: null } }, MERGE);
    await admin.call('DELETE', own);
  }
  return status < 300 ? '' : `${method} ${path}: ${status} ${body?.message}`;
}

describe('the writes of simulated edits and drains', () => {
  let plane: ControlPlane;
  let publisher: Api;
  let writes: readonly Write[];

  const creationWith = (...parts: readonly string[]): unknown =>
    writes
      .filter(
        ({ request }) => request.method === 'POST' && request.path.startsWith(FRR_CONFIGURATIONS),
      )
      .map(({ request }) => request.body)
      .find((body) => parts.every((part) => JSON.stringify(body).includes(part)));

  before(async () => {
    writes = await distinctWrites();
    plane = await borrowControlPlane({ nats: false, platform: 'all' });
    await installRights(plane, { SLUICE_TAKE_OVER: 'confirmed' });
    const token = await tokenOf(plane.api, 'sluice', 'sluice-publisher');
    publisher = openApi({ server: plane.server, token, ca: () => plane.ca });
  });
  after(async () => {
    publisher?.close();
    await plane?.stop();
  });

  it('include a drained router in its turn on Google Cloud, a password, and a deletion', () => {
    assert.ok(creationWith('cudn-bgp-drained.cudn-bgp-next-', 'rawConfig', 'imports'));
    assert.ok(creationWith('passwordSecret'));
    assert.match(JSON.stringify(writes.map(({ request }) => request)), /turn\.sluice\.dev/);
    assert.ok(writes.some(({ request }) => request.method === 'DELETE'));
  });

  for (const source of ['the chart', 'OLM'])
    describe(`with the policies of ${source}`, () => {
      before(async () => {
        if (source !== 'OLM') return;
        for (const object of objectsIn(readFileSync(olmPolicies, 'utf8')))
          if (object.kind.startsWith('ValidatingAdmissionPolicy'))
            await plane.api.apply(object as ApiObject);
        await untilPoliciesApply(plane.api);
      });

      it('are all accepted', async () => {
        const refusals: string[] = [];
        for (const write of writes) refusals.push(await replay(plane.api, publisher, write));
        assert.deepEqual(refusals.filter(Boolean), []);
      });

      it('are refused with any other raw configuration, or other routers beside it', async () => {
        plane.expectRefusal(/may not write raw FRR configuration/);
        const drained = creationWith('rawConfig', 'imports') as ApiObject;
        const [first, second] = listOf(property(drained, 'spec', 'bgp', 'routers'));
        const specs = [
          { asn: 666 },
          { vrf: null },
          { vrf: 'default' },
          { id: '10.0.0.1' },
          { prefixes: ['0.0.0.0/0'] },
          { imports: [{ vrf: 'red' }] },
          { imports: [{ vrf: 'default' }, { vrf: 'red' }] },
        ].map((edit) =>
          mergePatch(drained['spec'], { bgp: { routers: [first, mergePatch(second, edit)] } }),
        );
        for (const spec of [...specs, ...Object.values(hostileRaw)]) {
          const { body } = await publisher.call('POST', dryRun(FRR_CONFIGURATIONS), {
            ...drained,
            spec,
          });
          assert.match(String(body.message), /may not write raw FRR/, JSON.stringify(spec));
        }
      });
    });
});
