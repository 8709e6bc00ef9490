/** A world in pools, with the policy or with a webhook that can fail. */
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { EGRESSIPS, isDryRun } from '../../core/kinds.ts';
import { WEBHOOK_EXPIRES, withPlaceholders } from '../../core/pools-admission.ts';
import { wayOf } from '../../core/ways.ts';
import { webhookFailure } from '../../dev/emulators/built-in/policy.ts';
import { webhookPath } from '../../services/publisher/report/refusals.ts';
import { answer } from '../services/publisher/harness.ts';
import { begin, keepStatus, RECORD, wayWorld } from './ways.ts';
import type { World } from './world.ts';

/** The nodes `a` and `c` are the pool. Only `b` has the label, and it hosts the EgressIP `old`. */
export async function poolsWorld(guard: 'policy' | 'webhook') {
  const world = wayWorld(wayOf('pools'));
  if (guard === 'webhook') useWebhook(world);
  for (const node of ['a', 'c']) world.node(node, { labels: { pool: 'dmz' } });
  world.node('b');
  world.egressIP('old', ['10.0.1.1']);
  world.builtIn.start();
  await begin(world);
  await world.advance(10_500);
  return world;
}

export function useWebhook(world: World, { failurePolicy = 'Fail', validDays = 365 } = {}) {
  keepStatus(world, false);
  world.builtIn.isNeutralised = true;
  const webhooks = ['keep.sluice.dev', 'new.sluice.dev'].map((name) => ({ name, failurePolicy }));
  world.answers.set(webhookPath, answer(200, { webhooks }));
  const expires = new Date(world.nowMs + validDays * 86_400_000).toISOString();
  world.cluster.fault = ({ method, path }) => {
    if (method === 'GET') return world.answers.get(path);
    if (!isDryRun({ path }) || !path.startsWith(RECORD)) return undefined;
    if (world.builtIn.webhook !== 'up') return webhookFailure('probe', world.builtIn.webhook);
    return answer(200, { metadata: { annotations: { [WEBHOOK_EXPIRES]: expires } } });
  };
}

/** The EgressIP `new` is stored as admission leaves it. */
export function createInPool(world: World, egressIPs: readonly string[], pool = 'dmz') {
  const metadata = { name: 'new', annotations: { [EGRESS_NODE_SELECTOR]: `pool=${pool}` } };
  const spec = { egressIPs, namespaceSelector: {} };
  world.cluster.set(EGRESSIPS, 'new', { ...withPlaceholders({ metadata, spec }) });
}
