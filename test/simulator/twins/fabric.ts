/** The true network of the twins: who reaches whom at which time. */
import type { Outage } from '../probe-port.ts';
import type { Fault, TwinFault } from './scenario.ts';

const withoutHost: readonly TwinFault[] = ['node dies', 'node loses its network but stays Ready'];
const withoutTunnels: readonly TwinFault[] = [...withoutHost, 'all tunnels of a node break'];

export class Fabric {
  readonly #faults: readonly Fault[];
  readonly #elapsedMs: () => number;

  constructor(faults: readonly Fault[], elapsedMs: () => number) {
    this.#faults = faults;
    this.#elapsedMs = elapsedMs;
  }

  get #active(): readonly Fault[] {
    const nowMs = this.#elapsedMs();
    return this.#faults.filter(({ fromMs, toMs }) => fromMs <= nowMs && nowMs < toMs);
  }

  get isSluiceStopped(): boolean {
    return this.#active.some(({ kind }) => kind === 'Sluice stops for good');
  }

  isDead(node: string): boolean {
    return this.#active.some((fault) => fault.kind === 'node dies' && fault.node === node);
  }

  /** The measured pods run on a node of their own, so a single tunnel is never one of theirs. */
  forwards(node: string): boolean {
    return !this.#active.some((one) => one.node === node && withoutTunnels.includes(one.kind));
  }

  /** Whether pods on these two nodes reach each other. */
  connects(from: string, to: string): boolean {
    return !this.isDead(to) && !this.#active.some((fault) => cutsTunnel(fault, from, to));
  }

  /** When the probes of a pod on `from` get no answer from `to`. */
  outages(who: 'Sluice' | 'the manager', from: string, to: string): readonly Outage[] {
    return this.#faults.flatMap((fault): readonly Outage[] => {
      const { kind, node } = fault;
      const time = { from: fault.fromMs, to: fault.toMs };
      const isHidden = kind === `firewall hides a node from ${who}` && node === to;
      const isCut = withoutHost.includes(kind) && cutsTunnel(fault, from, to);
      if (isHidden || isCut) return [time];
      const hangs = kind === 'agent hangs' && node === to;
      return hangs || cutsTunnel(fault, from, to) ? [{ ...time, path: 'agent' }] : [];
    });
  }
}

function cutsTunnel({ kind, node, peer }: Fault, from: string, to: string): boolean {
  if (from === to || (node !== from && node !== to)) return false;
  if (kind === 'one tunnel breaks') return peer === (node === from ? to : from);
  return withoutTunnels.includes(kind);
}
