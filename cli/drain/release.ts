/** Waits until a drained node no longer lists the addresses that have left it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property } from '../../core/json.ts';
import { NODES } from '../../core/kinds.ts';
import { egressIPLists, egressIPListTexts } from '../../core/node-annotations.ts';

export interface Release {
  /** `dead`: the node is not Ready, so it cannot correct its lists. `unknown`: no answer came. */
  readonly state: 'released' | 'dead' | 'listed' | 'unknown';
  readonly listed: readonly string[];
}

const POLL_MS = 250;

/** Reads the node until it has released `addresses`, or is dead, or the signal aborts. */
export async function awaitRelease(
  cluster: OpenCluster,
  node: string,
  addresses: ReadonlySet<string>,
  signal: AbortSignal,
  tell: (listed: readonly string[]) => void,
): Promise<Release> {
  let last: Release = { state: 'unknown', listed: [] };
  do {
    const { status, body } = await cluster.get(`${NODES}/${encodeURIComponent(node)}`, signal);
    if (status === 404) return { state: 'released', listed: [] };
    if (status !== 200) continue;
    const now = releaseOf(body, addresses);
    if (now.state !== 'listed') return now;
    if (now.listed.length !== last.listed.length) tell(now.listed);
    last = now;
  } while (await sleep(POLL_MS, true, { signal }).catch(() => false));
  return last;
}

function releaseOf(node: unknown, addresses: ReadonlySet<string>): Release {
  const texts = egressIPListTexts(property(node, 'metadata', 'annotations'));
  const { bridge = [], secondary = [] } = egressIPLists(texts);
  const listed = [...bridge, ...secondary].filter((address) => addresses.has(address));
  if (listed.length === 0) return { state: 'released', listed };
  const isReady = listOf(property(node, 'status', 'conditions')).some(
    (one) => property(one, 'type') === 'Ready' && property(one, 'status') === 'True',
  );
  return { state: isReady ? 'listed' : 'dead', listed };
}
