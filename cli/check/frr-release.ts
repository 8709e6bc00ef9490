/** Finds the nodes on which BFD is slow because of their release of FRR. */
import { type Finding, unread, warning } from '../../analysis/check.ts';
import { settings } from '../../core/events/apis.ts';
import { property, textOf } from '../../core/json.ts';
import { kinds } from '../../core/kinds.ts';
import type { KubeObject } from '../../core/ports.ts';
import { list } from '../../core/sentences.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

const CHECK: string = 'loss of a neighbor';
const NODE_STATES: string = `/apis/${kinds.FRRConfiguration.apiVersion}/frrnodestates`;

/** These releases take missing timers for a hold time of zero, and then delay BFD by 30 s. */
const AFFECTED: RegExp = /^frr version (10\.[45](?:\.[0-4])?)(?![.\d])/m;

interface SlowNode {
  readonly node: string;
  readonly release: string;
  readonly peers: readonly string[];
}

function slowNodeOf({ metadata, status }: KubeObject): SlowNode | undefined {
  const running = textOf(property(status, 'runningConfig'));
  const release = AFFECTED.exec(running)?.[1];
  const peers = running.split(/^router bgp /m).flatMap(peersWithoutTimers);
  if (release === undefined || peers.length === 0) return undefined;
  return { node: metadata.name, release, peers };
}

function peersWithoutTimers(router: string): readonly string[] {
  const peersWith = (line: RegExp): ReadonlySet<string> =>
    new Set(router.matchAll(line).map(([, peer = '']) => peer));
  const timed = peersWith(/^ *neighbor (\S+) timers \d/gm);
  return [...peersWith(/^ *neighbor (\S+) bfd\b/gm).difference(timed)];
}

export async function frrReleaseFindings(get: Get): Promise<readonly Finding[]> {
  const { items, failure } = await listAll(get, NODE_STATES, slowNodeOf);
  if (failure !== undefined) return [unread(CHECK, failure)];
  const slow = items.filter((one) => one !== undefined);
  if (slow.length === 0) return [];
  const releases = list([...new Set(slow.map(({ release }) => release))]);
  const peers = list([...new Set(slow.flatMap((one) => one.peers))]);
  const detail =
    `FRR ${releases} on ${list(slow.map(({ node }) => node))} keeps a dead neighbor for 31 s ` +
    `despite BFD, and can crash, because the sessions with ${peers} have no hold time`;
  const advice =
    `set the config's annotation ${settings.holdTime} to 90s, or spec.bgp.holdTime in v1alpha1; ` +
    'give any other object with such a neighbor the same (docs/reference/bgp.md#releases-of-frr)';
  return [warning(CHECK, detail, advice)];
}
