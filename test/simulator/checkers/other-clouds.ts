/** On Azure and Google Cloud no peer is doubled, leaked or taken from another owner. */
import type { Checker } from '../checker.ts';
import { FOREIGN, isOurPeer } from '../routing/other-clouds.ts';
import { configOf, isLive, routersOf, specOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';
import { heldRouters, heldSessions } from './last-session.ts';

export const otherClouds = (): Checker => ({
  name: 'eventually-cloud-peers',
  eventually: judge,
  finally: judge,
});

function judge(state: Simulation): readonly string[] {
  const { other, otherMachines } = state.external ?? {};
  if (other === undefined) return [];
  const peers = other.peers();
  const taken = Object.entries(FOREIGN)
    .filter(([name, address]) => !peers.some((one) => one.name === name && one.address === address))
    .map(([name]) => `${name} is gone`);
  const config = configOf(state);
  const routers = config === undefined ? [] : routersOf(state);
  // While routings block its deletion, or no node is a router, the peers may stay.
  if (config !== undefined && (!isLive(config) || routers.length === 0)) return taken;
  const addresses = routers.map(({ metadata }) => otherMachines?.get(metadata.name)?.address);
  const asn = specOf(config).bgp?.localASN;
  const wanted = addresses.flatMap((address) =>
    other.neighbors.map((one) => `${address} ${one} ${asn}`),
  );
  const former = heldSessions(state).map(({ node }) => otherMachines?.get(node)?.address);
  const ours = peers.filter((peer) => isOurPeer(peer) && !former.includes(peer.address));
  const held = heldRouters(state).map((name) => otherMachines?.get(name)?.address);
  const has = ours.flatMap((peer) =>
    peer.neighbors.map(
      (one) => `${peer.address} ${one} ${held.includes(peer.address) ? asn : peer.asn}`,
    ),
  );
  if (wanted.length > 0) state.sometimes(`${state.shape.routing} had peers`);
  return [
    ...taken,
    ...ours
      .filter(({ address }) => !addresses.includes(address))
      .map(({ name }) => `${name} is left`),
    ...(has.sort().join() === wanted.sort().join()
      ? []
      : [`has ${has.join()}, not ${wanted.join()}`]),
  ];
}
