/** The real admission webhook of frr-k8s: what it refuses, and what its absence looks like. */
import assert from 'node:assert/strict';
import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiAnswer } from '../../../dev/controlplane/api.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import {
  frrConfiguration,
  type FrrConfiguration,
  frrConfigurations,
  type Labels,
} from '../../../dev/emulators/frrk8s/objects.ts';
import { type Case, table } from '../../dev/emulators/frrk8s/table.ts';
import { applyFrrCrds } from '../../../dev/labs/bgp/crds.ts';
import { needsKubernetes } from '../../lacks.ts';
import { describeRealBgp } from './describe.ts';
import { startWebhook, type Webhook } from '../../../dev/labs/bgp/webhook.ts';

const soon = { everyMs: 10 };
const dryRun = `${frrConfigurations}?dryRun=All`;

/** An object that is refused exactly where it meets another one on a node. */
const rival = frrConfiguration('rival', {
  bgp: { routers: [{ asn: 4200000000 }, { asn: 4200000000, vrf: 'default' }] },
});
/** An object that is refused exactly where there is a node with these labels. */
const faulty = (matchLabels: Labels): FrrConfiguration =>
  frrConfiguration('faulty', {
    nodeSelector: { matchLabels },
    bgp: { routers: [{ asn: 65001, neighbors: [{ address: '10.0.1.47' }] }] },
  });
const plain = frrConfiguration('plain', {
  bgp: { routers: [{ asn: 65001, neighbors: [{ address: '10.0.1.47', asn: 64512 }] }] },
});

describeRealBgp('the real webhook of frr-k8s', function (ground) {
  let plane: ControlPlane;
  let webhook: Webhook;

  const post = (path: string, object: FrrConfiguration): Promise<ApiAnswer> =>
    plane.api.call('POST', path, object);
  const answers = (object: FrrConfiguration, status: number): Promise<unknown> =>
    eventually(`${object.metadata.name} gives ${status}`, soon, async () => {
      return (await post(dryRun, object)).status === status;
    });
  /**
   * The webhook looks at the cluster through a cache, which is to have what the case begins with.
   */
  const settled = async ({ nodes, existing }: Case): Promise<void> => {
    for (const labels of Object.values(nodes)) await answers(faulty(labels), 403);
    await answers(rival, existing.length > 0 ? 403 : 201);
  };

  /** What is left in that cache would refuse the objects of the next case. */
  const emptied = async (what: 'configurations' | 'nodes'): Promise<void> => {
    await answers(what === 'nodes' ? faulty({}) : rival, 201);
  };

  before(async () => {
    plane = await startControlPlane({ nats: false, crd: 'none' });
    await applyFrrCrds(plane.api, ground().source, 'released');
    webhook = await startWebhook(ground(), plane);
  });
  after(async () => {
    await webhook?.stop();
    await plane?.stop();
  });

  for (const each of table.filter((one) => one.isAdmittedToday))
    it(`admits what our double refuses as older releases do: ${each.name}`, () => {
      const admitted: Case = { ...each, expected: { status: 201 } };
      return check(plane, admitted, { settled: () => settled(each), emptied });
    });

  for (const each of table.filter((one) => !one.isAdmittedToday))
    it(`answers as our double does to: ${each.name}`, () =>
      check(plane, each, { settled: () => settled(each), emptied }));

  describe('with a node', () => {
    before(async () => {
      const metadata = { name: 'worker-1', labels: { zone: 'a' } };
      await plane.api.apply({ apiVersion: 'v1', kind: 'Node', metadata });
      await answers(faulty({ zone: 'a' }), 403);
    });
    afterEach(async () => {
      if (webhook.child.pid === 0) await webhook.child.start();
      await plane.api.delete(frrConfigurations);
    });

    it('lets every write fail with 500 while it is down, and none after that', async () => {
      await webhook.child.kill();
      const { status, body } = await post(frrConfigurations, plain);
      assert.match(body.message, /failed calling webhook .*connection refused/);
      assert.equal(status, 500);
      await webhook.child.start();
      assert.equal((await post(frrConfigurations, plain)).status, 201);
    });

    it('is not even asked with an older CRD: every AS number gives 422', async function () {
      await needsKubernetes(this, plane.api, 36);
      await applyFrrCrds(plane.api, ground().source, 'int32');
      await answers(plain, 422);
      const { body } = await post(frrConfigurations, plain);
      assert.match(body.message, /with format int32 in spec\.bgp\.routers\[0\]\.asn/);
      await applyFrrCrds(plane.api, ground().source, 'released');
      await answers(plain, 201);
    });
  });
});

// Holds a webhook, the double or the real one, to one case of the table.

export interface Patience {
  /** Called when all objects exist, before the candidate is offered. */
  readonly settled?: () => Promise<void>;
  /** Called when these were deleted. */
  readonly emptied?: (what: 'configurations' | 'nodes') => Promise<void>;
  /** How long another answer than the expected one may come, in milliseconds; default none. */
  readonly withinMs?: number;
}

/**
 * Makes the nodes and what exists, offers the candidate by a dry run, and removes all of them. The
 * namespace of frr-k8s must be there, and no other nodes or FRRConfigurations. A real webhook looks
 * at the cluster through a cache, hence the patience.
 */
export async function check(
  plane: ControlPlane,
  each: Case,
  patience: Patience = {},
): Promise<void> {
  const { api } = plane;
  for (const [name, labels] of Object.entries(each.nodes))
    await api.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels } });
  try {
    for (const object of each.existing) {
      const { status, body } = await api.call('POST', frrConfigurations, object);
      assert.equal(status, 201, body.message);
    }
    await patience.settled?.();
    const deadline = Date.now() + (patience.withinMs ?? 0);
    let answer = await offer(plane, each);
    while (answer.status !== each.expected.status && Date.now() < deadline) {
      await sleep(50);
      answer = await offer(plane, each);
    }
    judgeAnswer(answer, each);
  } finally {
    await api.delete(frrConfigurations);
    await patience.emptied?.('configurations');
    for (const name of Object.keys(each.nodes)) await api.delete(`/api/v1/nodes/${name}`);
    await patience.emptied?.('nodes');
  }
}

function judgeAnswer({ status, message, warnings }: Offered, { expected }: Case): void {
  assert.equal(status, expected.status, message);
  const { ends = '', events = '', warning } = expected;
  assert.ok(message.endsWith(ends), message);
  assert.ok(message.includes(events), message);
  if (warning === undefined) return;
  assert.ok(
    warnings.some((text) => text.includes(warning)),
    `warned of: ${warnings.join('; ') || 'nothing'}`,
  );
}

interface Offered {
  readonly status: number;
  readonly message: string;
  /** The texts of the Warning headers, codes and all. */
  readonly warnings: readonly string[];
}

function offer({ server, token, ca }: ControlPlane, { candidate }: Case): Promise<Offered> {
  const url = new URL(`${frrConfigurations}?dryRun=All`, server);
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', headers, ca, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('error', reject);
      response.on('end', () => {
        const { message = '' } = JSON.parse(text) as { message?: string };
        const warnings = response.headersDistinct['warning'] ?? [];
        resolve({ status: response.statusCode ?? 0, message, warnings });
      });
    });
    sent.on('error', reject);
    sent.end(JSON.stringify(candidate));
  });
}
