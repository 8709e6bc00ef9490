/** The pods of a routed Layer2 network keep their address, by the rule of the stand-in's nodes. */
import { ADVERTISEMENTS, FRR_CONFIGURATIONS, ROUTINGS } from '../../../core/kinds.ts';
import { releaseOf } from '../../../dev/emulators/built-in/releases.ts';
import { ADVERTISED_BY, type Network } from '../../../dev/emulators/ovnk/objects.ts';
import type { Checker } from '../checker.ts';
import { cudnOf, isLive, metaOf, networkOf, specOf, statusOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';

function nodesWithNat(state: Simulation, network: string): readonly string[] {
  const cudn = cudnOf(state, network);
  if (!isLive(cudn)) return [];
  return state.external?.ovnk.nodesWithNat(cudn as unknown as Network) ?? [];
}

/** A network without a namespace has no pods, and is not advertised. */
const hasNamespaces = (routing: object): boolean =>
  !JSON.stringify(routing).includes('NamespaceNotReady');

function natOfReadyRoutings(state: Simulation): readonly string[] {
  return state.server
    .list(ROUTINGS)
    .filter((one) => isLive(one) && statusOf(one).phase === 'Ready' && hasNamespaces(one))
    .flatMap((one) =>
      nodesWithNat(state, networkOf(one)).map(
        (node) => `pods on ${node} have NAT, but ${one.metadata.name} is Ready`,
      ),
    );
}

export const noNatAtLast = (): Checker => ({
  name: 'eventually-no-nat',
  eventually: natOfReadyRoutings,
  finally: natOfReadyRoutings,
});

/**
 * Only a router that changes its local ASN may have NAT for a moment (ADR 86). Older releases get
 * no further copies, so they have NAT while no router has routes.
 */
export function rolloutsCauseNoNat(): Checker {
  const name = 'anytime-no-nat';
  const asns = new Set<number>();
  const routers = new Set<string>();
  return {
    name,
    onChange: (state, { collection, type, object }) => {
      if (!collection.endsWith('/frrconfigurations')) return;
      if (!releaseOf(state.external?.ovnk.release).servesEachNode) return;
      asns.add(specOf(object).bgp?.routers?.[0]?.asn);
      const node = metaOf(object).annotations?.[ADVERTISED_BY]?.split('/')[2];
      if (node === undefined) return;
      if (collection === FRR_CONFIGURATIONS) routers.add(node);
      const isRouter = routers.has(node) || state.administrator?.routers.includes(node);
      if (type !== 'DELETED' || (asns.size > 1 && isRouter)) return;
      if (nodesWithNat(state, 'blue').includes(node)) state.fail(name, `${node} has got NAT`);
    },
  };
}

/** From 1.5 on, a refusal costs a RouteAdvertisements all its copies. */
export function rolloutsCauseNoRefusal(): Checker {
  const name = 'anytime-stays-accepted';
  return {
    name,
    onChange: (state, { collection, before, object }) => {
      if (collection !== ADVERTISEMENTS || statusOf(before).status !== 'Accepted') return;
      const { status } = statusOf(object);
      if (status !== 'Accepted') state.fail(name, `${object.metadata.name} is ${status}`);
    },
  };
}
