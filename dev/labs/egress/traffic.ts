/** The packets of the pods: from which address each arrived, and whether it was answered. */
import { eventually, MAX_WAIT_MS } from '../../controlplane/wait.ts';
import type { Box } from '../box.ts';
import { outside } from './addresses.ts';
import { type Program, startProgram } from './program.ts';

interface Packet {
  readonly sentMs: number;
  /** The address that the outside host saw; '' = it never arrived. */
  source: string;
  isAnswered: boolean;
}

/** What a pod had to do without for a while, in milliseconds. */
export interface Gap {
  /** The longest time in which no packet arrived with the egress IP. */
  readonly outMs: number;
  /** The longest time in which no packet was answered. */
  readonly answerMs: number;
  /** Other addresses that the outside host saw, with their number of packets. */
  readonly others: ReadonlyMap<string, number>;
}

/** How many packets in a row must be answered until traffic counts as flowing: 1.5 s. */
const FLOWING = 150;
/** So many of the last packets may still be on their way. */
const UNDERWAY = 20;

export class Traffic {
  readonly #packets = new Map<string, Packet[]>();
  /** On a busy machine, the listener reports a packet before its sender does. */
  readonly #early: Map<string, string> = new Map();
  readonly #programs: Program[] = [];

  async listen(box: Box): Promise<void> {
    const words = ['listener.ts', outside.ipv4, outside.ipv6] as const;
    const listener = await startProgram(box, [...words], (line) => {
      const [name = '', sequence, source = ''] = line.split(' ');
      const packet = this.#packets.get(name)?.[Number(sequence)];
      if (packet !== undefined) packet.source = source;
      else this.#early.set(`${name} ${sequence}`, source);
    });
    this.#programs.push(listener);
  }

  /** Lets a pod send to one of the outside host's addresses, every 10 ms. */
  async send(pod: Box, name: string, address: string): Promise<void> {
    const packets: Packet[] = [];
    this.#packets.set(name, packets);
    const sender = await startProgram(pod, ['sender.ts', name, address], (line) => {
      const [what, sequence, atMs] = line.split(' ');
      const packet = packets[Number(sequence)];
      const source = this.#early.get(`${name} ${sequence}`) ?? '';
      if (what === 'sent') packets.push({ sentMs: Number(atMs), source, isAnswered: false });
      else if (packet !== undefined) packet.isAnswered = true;
    });
    this.#programs.push(sender);
  }

  /** Waits until the packets that a pod sends from now on carry this address, and are answered. */
  async untilFlowing(name: string, egressIP: string, withinMs = MAX_WAIT_MS): Promise<void> {
    const packets = this.#of(name);
    const sent = packets.length;
    const detail = (): string => `: ${JSON.stringify(packets.slice(-3))}`;
    const what = `${name} talks to the outside as ${egressIP}`;
    await eventually(what, { withinMs, detail }, () => {
      const last = packets.slice(sent).slice(-FLOWING - UNDERWAY, -UNDERWAY);
      const isFine = ({ source, isAnswered }: Packet): boolean => isAnswered && source === egressIP;
      return last.length === FLOWING && last.every(isFine);
    });
  }

  /** The address that the outside host saw last. */
  sourceOf(name: string): string {
    return this.#of(name).findLast(({ source }) => source !== '')?.source ?? '';
  }

  /** What a pod missed since a time. */
  since(name: string, sinceMs: number, egressIP: string): Gap {
    const packets = this.#of(name).filter(({ sentMs }) => sentMs >= sinceMs);
    const others = new Map<string, number>();
    for (const { source } of packets)
      if (source !== '' && source !== egressIP) others.set(source, (others.get(source) ?? 0) + 1);
    return {
      outMs: longestGap(packets, ({ source }) => source === egressIP),
      answerMs: longestGap(packets, ({ isAnswered }) => isAnswered),
      others,
    };
  }

  #of(name: string): Packet[] {
    const packets = this.#packets.get(name);
    if (packets === undefined) throw new Error(`${name} sends nothing`);
    return packets;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.kill()));
  }
}

/**
 * From the first packet that was lost to the next one that was not. A pause of the sender is no
 * gap, so that a busy machine does not spoil the figure.
 */
function longestGap(packets: readonly Packet[], isFine: (packet: Packet) => boolean): number {
  let longest = 0;
  let firstLostMs: number | undefined;
  for (const packet of packets) {
    if (!isFine(packet)) firstLostMs ??= packet.sentMs;
    else if (firstLostMs !== undefined) {
      longest = Math.max(longest, packet.sentMs - firstLostMs);
      firstLostMs = undefined;
    }
  }
  return longest;
}
