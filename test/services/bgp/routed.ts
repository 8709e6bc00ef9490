/** A routed network that has run for a while, and what its neighbors can reach. */
import assert from 'node:assert/strict';
import { CONTINUE_ROLLOUT } from '../../../core/annotations.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Node } from '../../../core/events/fact.ts';
import { BgpBench } from './bench.ts';
import { givenRouting } from './givens.ts';
import { allSessions } from './ovnk.ts';

export const APPLIED = 'FRRConfigurationApplied';
export const MINUTE = 60_000;

export async function routed(letters: string) {
  const cluster = await BgpBench.ready(letters);
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

export const configIn = (cluster: BgpBench) => cluster.configs.get('cluster') ?? assert.fail();

export function edit(cluster: BgpBench, change: Partial<BgpConfig>) {
  const config = configIn(cluster);
  return cluster.config({ ...config, ...change, generation: config.generation + 1 }).rest();
}

/** Runs the command that the condition gives. */
export function goOn(cluster: BgpBench) {
  const value = /continue-rollout=(\S+)/.exec(cluster.message(APPLIED))?.[1] ?? assert.fail();
  const annotations = { [CONTINUE_ROLLOUT]: value };
  return cluster.config({ ...configIn(cluster), annotations }).rest();
}

export function changeNode(cluster: BgpBench, name: string, change: Partial<Node>) {
  const node = { ...(cluster.nodes.get(name) ?? assert.fail(name)), ...change };
  cluster.nodes.set(name, node);
  return cluster.observe({ kind: 'NodeObserved', node });
}

/** The letters of the nodes whose FRR has loaded the network, and has a session which works. */
export function nextHops(cluster: BgpBench) {
  const nodes = allSessions(cluster)
    .filter((session) => cluster.works(session))
    .filter(({ prefixes }) => prefixes.includes('10.100.0.0/16'))
    .map(({ node }) => node.replace('worker-', ''));
  return [...new Set(nodes)].toSorted().join('');
}

/** The letters of the zones whose FRRConfiguration has this text. */
export const zonesWith = (cluster: BgpBench, text: string) =>
  ['a', 'b', 'c']
    .filter((letter) =>
      cluster.object('FRRConfiguration', `cudn-bgp-us-east-1${letter}`)?.spec.includes(text),
    )
    .join('');

/** Lets the neighbors of a zone stop answering. */
export function silence(cluster: BgpBench, zone: number) {
  for (const { address } of configIn(cluster).zones[zone]?.neighbors ?? [])
    cluster.silentPeers.add(address);
}
