/** The true network of the twins: who reaches whom at which time. */
import type { Outage } from '../probe-port.ts';
import { covers, type Effect, type Fault, hasEffect, type TwinFault } from './faults.ts';
import { type Layout, namesOf } from './layout.ts';

export class Fabric {
  readonly #faults: readonly Fault[];
  readonly #sites: ReadonlyMap<string, number>;
  readonly #controlPlane: readonly string[];

  constructor({ machines }: Layout, faults: readonly Fault[]) {
    this.#faults = faults;
    this.#sites = new Map(machines.map(({ name, site }) => [name, site]));
    this.#controlPlane = namesOf(machines, 'control');
  }

  #isAny(atMs: number, isMeant: (fault: Fault) => boolean): boolean {
    return this.#faults.some((fault) => covers(fault, atMs) && isMeant(fault));
  }

  isSluiceStopped(atMs: number): boolean {
    return this.#isAny(atMs, ({ kind }) => kind === 'Sluice stops for good');
  }

  hasFault(node: string, kind: TwinFault, atMs: number): boolean {
    return this.#isAny(atMs, (fault) => fault.node === node && fault.kind === kind);
  }

  has(node: string, effect: Effect, atMs: number): boolean {
    return this.#isAny(atMs, (fault) => fault.node === node && hasEffect(fault, effect));
  }

  /** The measured pods run on a node of their own, so a single tunnel is never one of theirs. */
  forwards(node: string, atMs: number): boolean {
    return !this.has(node, 'no traffic', atMs);
  }

  reachesLog(node: string, servers: readonly string[], atMs: number): boolean {
    return reachesMajority(node, servers, (from, to) =>
      this.#isAny(atMs, (one) => this.#cutsHost(one, from, to) || cutsTunnel(one, from, to)),
    );
  }

  reachesApi(node: string, atMs: number): boolean {
    if (this.#controlPlane.length === 0) return !this.has(node, 'cuts the API', atMs);
    return reachesMajority(node, this.#controlPlane, (from, to) =>
      this.#isAny(atMs, (one) => hasEffect(one, 'cuts the API') && this.#cutsHost(one, from, to)),
    );
  }

  /** When the probes of a pod on `from` get no answer from `to`. */
  outages(who: 'Sluice' | 'the manager', from: string, to: string): readonly Outage[] {
    const timeOf = ({ fromMs, toMs }: Fault): Outage => ({ from: fromMs, to: toMs });
    const silences = this.#faults.flatMap((fault): readonly Outage[] => {
      const { kind, node } = fault;
      const isHidden = kind === `firewall hides a node from ${who}` && node === to;
      if (isHidden || this.#cutsHost(fault, from, to)) return [timeOf(fault)];
      const hangs = kind === 'agent hangs' && node === to;
      return hangs || cutsTunnel(fault, from, to) ? [{ ...timeOf(fault), path: 'agent' }] : [];
    });
    const stops = this.#faults.filter((one) => one.node === to && hasEffect(one, 'agent refuses'));
    // The first outage counts, and a refusal needs a network.
    return [...silences, ...stops.map((one) => ({ ...timeOf(one), refused: true }))];
  }

  #cutsHost(fault: Fault, from: string, to: string): boolean {
    if (fault.node !== from && fault.node !== to) return false;
    if (from === to) return hasEffect(fault, 'no power');
    const isRemote = this.#sites.get(from) !== this.#sites.get(to);
    return hasEffect(fault, 'host silent') || (isRemote && hasEffect(fault, 'site cut off'));
  }
}

function cutsTunnel(fault: Fault, from: string, to: string): boolean {
  const { kind, node, peer } = fault;
  if (from === to || (node !== from && node !== to)) return false;
  if (kind === 'one tunnel breaks') return peer === (node === from ? to : from);
  return hasEffect(fault, 'no tunnels');
}

/** A client needs a server that reaches more than half of all servers, itself included. */
function reachesMajority(
  node: string,
  servers: readonly string[],
  isCut: (from: string, to: string) => boolean,
): boolean {
  const reachedFrom = (from: string): readonly string[] => servers.filter((to) => !isCut(from, to));
  return reachedFrom(node).some((server) => 2 * reachedFrom(server).length > servers.length);
}
