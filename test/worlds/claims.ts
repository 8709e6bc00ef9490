/** A world with claims, two nodes and one range. */
import { EGRESS_IPCONFIG } from '../../core/annotations.ts';
import { END_ALL_HELD, restoreAnnotations } from '../../core/events/claims.ts';
import { property, textOf } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, RANGES } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import type { KubeObject } from '../../core/ports.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { labelled, World, type WorldOptions } from './world.ts';

export function claimsWorld(options: WorldOptions = {}): World {
  const { cloud } = options;
  const settings = { claims: true, ...(cloud && { platform: 'AWS' }) };
  const world = new World({ ...options, settings });
  const network = [{ ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ip: 10 } }];
  const annotations = cloud ? { [EGRESS_IPCONFIG]: JSON.stringify(network) } : {};
  for (const name of ['a', 'b']) world.node(name, { labels: labelled, annotations });
  world.create(RANGES, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
  return world;
}

/** Creates the claim `web`, and its namespace if that is missing. */
export function addClaim(world: World, namespace: string, spec: object = {}): void {
  if (world.cluster.get(NAMESPACES, namespace) === undefined) world.namespace(namespace);
  world.create(claimsIn(namespace), claimObject(namespace, 'web', { range: 'dmz', ...spec }));
}

export const egressIPOf = ({ cluster }: World, namespace: string): KubeObject | undefined =>
  cluster.get(EGRESSIPS, `claim.${namespace}.web`);

export const statusOf = ({ cluster }: World, namespace: string): unknown =>
  property(cluster.get(CLAIMS, `${namespace}/web`), 'status');

export const readyOf = (world: World, namespace: string) =>
  conditionsOf(statusOf(world, namespace)).find(({ type }) => type === 'Ready');

export const reasonOf = (world: World, namespace: string): string | undefined =>
  readyOf(world, namespace)?.reason;

export const keyOf = ({ cluster }: World, namespace: string): string =>
  textOf(
    property(
      cluster.get(CLAIMS, `${namespace}/web`),
      'metadata',
      'annotations',
      restoreAnnotations.key,
    ),
  );

/** The administrator's last step of a restore. */
export function endAllHeld(world: World, range = 'dmz'): void {
  const since = property(world.cluster.get(RANGES, range), 'status', 'allHeldSince');
  world.patch(`${RANGES}/${range}`, { metadata: { annotations: { [END_ALL_HELD]: since } } });
}
