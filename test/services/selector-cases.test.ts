/** Where Sluice assigns, `egressNodeSelector` means the same as in OVN-Kubernetes 1.5. */
import assert from 'node:assert/strict';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { withPlaceholders } from '../../core/pools-admission.ts';
import { wayOf } from '../../core/ways.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { lostIn, selectorCases, type Stage } from '../contract/selector-cases.ts';
import { World } from '../worlds/world.ts';

/** The built-in controller needs a round of probes, and Sluice less. */
const SETTLE_MS = 7_000;

/** The stand-in alone shows that the stage reads the cases as the contract does. */
type Assigner = 'a takeover' | 'pools beside 1.5' | 'the stand-in of 1.5';

async function versionsDuring(
  world: World,
  name: string,
  work: () => Promise<unknown>,
): Promise<readonly KubeObject[]> {
  const versions: KubeObject[] = [];
  const stop = new AbortController();
  const following = (async (): Promise<void> => {
    for await (const events of world.cluster.watch(EGRESSIPS, stop.signal))
      for (const event of events) {
        if (event.kind === 'Replaced') versions.push(...event.objects);
        if (event.kind === 'Upserted') versions.push(event.object);
      }
  })();
  await world.settle();
  await work();
  await world.advance(SETTLE_MS);
  stop.abort();
  await following;
  return versions.filter(({ metadata }) => metadata.name === name);
}

function stageOf(world: World, assigner: Assigner): Stage {
  const isAlone = assigner === 'the stand-in of 1.5';
  const act = (action: () => void): Promise<unknown> => {
    action();
    return world.settle();
  };
  return {
    addNode: (name, options) => act(() => world.node(name, options)),
    label: (node, labels) => act(() => world.patch(`${NODES}/${node}`, { metadata: { labels } })),
    setReady: (node, is) =>
      act(() => world.patch(`${NODES}/${node}/status`, { status: readiness(is) })),
    deleteNode: (name) => act(() => world.delete(`${NODES}/${name}`)),
    deleteEgressIP: (name) => act(() => world.delete(`${EGRESSIPS}/${name}`)),
    request(name, egressIPs, egressNodeSelector) {
      const spec = {
        egressIPs,
        namespaceSelector: {},
        ...(egressNodeSelector && { egressNodeSelector }),
      };
      if (world.cluster.get(EGRESSIPS, name) !== undefined) {
        const body = [{ op: 'replace', path: '/spec', value: spec }];
        const [path, contentType] = [
          `${EGRESSIPS}/${name}`,
          'application/json-patch+json',
        ] as const;
        assert.equal(
          world.cluster.action({ method: 'PATCH', path, contentType, body }).message,
          '',
        );
        return world.settle();
      }
      const object = { metadata: { name }, spec };
      const admitted = assigner === 'pools beside 1.5' ? withPlaceholders(object) : object;
      return act(() => world.create(EGRESSIPS, admitted));
    },
    async whileStopped(work) {
      await Promise.all([world.stop(), world.builtIn.stop()]);
      await work();
      if (!isAlone) world.start();
      if (assigner !== 'a takeover') world.builtIn.start();
    },
    async expect(hosts) {
      await world.advance(SETTLE_MS);
      const found = Object.keys(hosts).map((name) => [name, world.nodesOf(name).trim()]);
      assert.deepEqual(Object.fromEntries(found), hosts);
    },
    async expectNoMove(name, work) {
      const versions = await versionsDuring(world, name, work);
      assert.notDeepEqual(versions, []);
      assert.deepEqual(lostIn(versions as readonly object[]), []);
    },
  };
}

for (const assigner of ['a takeover', 'pools beside 1.5', 'the stand-in of 1.5'] as const)
  describe(`an egressNodeSelector, with ${assigner}`, () => {
    let world: World;
    beforeEach(() => {
      const isPools = assigner === 'pools beside 1.5';
      world = new World({ way: wayOf(isPools ? 'pools' : 'confirmed') });
      world.builtIn.release = '1.5';
      world.builtIn.isNeutralised = isPools;
      if (assigner !== 'a takeover') world.builtIn.start();
      if (assigner !== 'the stand-in of 1.5') world.start();
    });
    afterEach(() => world.end());

    for (const [title, play] of Object.entries(selectorCases))
      it(title, () => play(stageOf(world, assigner)));
  });
