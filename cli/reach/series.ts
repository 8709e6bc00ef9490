/** The requests of one family, from the pod's log, and what went wrong among them. */
import { parseAddress } from '../../core/address.ts';
import { cut } from '../../core/limits.ts';

/** A new pod gets its rules late: each address has this long for its first right answer. */
export const WARM_UP_MS: number = 15_000;
/** OVN chooses an address for each connection. Of a billion runs, two miss a given one. */
export const FOR_EACH_ADDRESS: number = 20;
/** TCP repeats a lost first packet after one second. */
const REPEATED_S = 0.95;
/** Faults of one kind that are closer than this are one incident. */
const JOINED_MS = 1_000;
/** A longer pause between two requests could hide a gap. */
const PAUSE_MS = 2_000;
/** A request has ended long before so many later ones have. */
const OVERTAKEN = 100;

export interface Sample {
  /** When the request began, by the clock of the pod's node. */
  readonly atMs: number;
  /** What the server saw, or ''. */
  readonly source: string;
  readonly error: string;
}

export interface Incident extends Sample {
  /** The start of the first request after it, or else of its last one. */
  untilMs: number;
  requests: number;
}

const curlErrors: Readonly<Record<string, string>> = {
  6: 'the name was not resolved',
  7: 'the connection was refused, or has no route',
  28: 'no answer within 2 s',
  35: 'TLS failed',
  60: 'the certificate is not trusted',
};

const LINE = /^(\S+) (\d{1,6}) ([46]) (.*) (\d{3}) ([\d.]+) ([\d.]+) ([\d.]+) (\d+)$/;

/** Where httpbin and whoami name the source. */
const FIELD = /"origin": *"([^"]*)"|(?:^| )RemoteAddr: (\S+)/;

const BAD_STATUS = 'the server answered with status';
const NO_ADDRESS = 'the answer is no address';

/** The server was reached, so no packet was lost. */
export const isBadAnswer = ({ error }: Pick<Sample, 'error'>): boolean =>
  error.startsWith(BAD_STATUS) || error.startsWith(NO_ADDRESS);

/** A line of the log with the kubelet's timestamp; undefined = it is not about a request. */
export function sampleIn(line: string): (Sample & { family: number; number: number }) | undefined {
  const [, time = '', number, family, text = '', status, ...figures] = LINE.exec(line) ?? [];
  const [resolved = 0, connected = 0, total = 0, code = 0] = figures.map(Number);
  const atMs = Math.round(Date.parse(time) - 1_000 * total);
  if (Number.isNaN(atMs)) return undefined;
  const answer = FIELD.exec(text)?.slice(1).join('') ?? text.trim();
  // agnhost's /clientip and whoami add the port.
  const bare = /^(?:\[(.+)\]|([\d.]+)):\d+$/.exec(answer)?.slice(1).join('') ?? answer;
  const source = (code === 0 && status === '200' && parseAddress(bare)?.text) || '';
  let error = '';
  if (code !== 0) error = curlErrors[code] ?? `curl ended with ${code}`;
  else if (status !== '200') error = `${BAD_STATUS} ${status}`;
  else if (source === '') error = `${NO_ADDRESS}: "${cut(answer, 60)}"`;
  else if (connected - resolved > REPEATED_S) error = 'the first packet was lost';
  return { atMs, source, error, family: Number(family), number: Number(number) };
}

export class Series {
  readonly addresses: readonly string[];
  /** In the order in which they began, up to the first that has not ended. */
  readonly #samples: Sample[] = [];
  readonly #waiting = new Map<number, Sample>();

  constructor(addresses: readonly string[]) {
    this.addresses = addresses;
  }

  add(number: number, sample: Sample): void {
    const samples = this.#samples;
    if (number >= samples.length) this.#waiting.set(number, sample);
    while (this.#waiting.has(samples.length) || this.#waiting.size > OVERTAKEN) {
      const { atMs } = samples.at(-1) ?? sample;
      const lost = { atMs, source: '', error: 'the log of the pod lacks a request' };
      samples.push(this.#waiting.get(samples.length) ?? lost);
      this.#waiting.delete(samples.length - 1);
    }
  }

  readonly #isRight = ({ source, error }: Sample): boolean =>
    error === '' && this.addresses.includes(source);

  /** For each address, the index of its first right answer, or -1. */
  get #firsts(): readonly number[] {
    return this.addresses.map((address) =>
      this.#samples.findIndex(({ source, error }) => source === address && error === ''),
    );
  }

  /** The requests up to the last fault before an address first answered, if it did so in time. */
  get warmUp(): readonly Sample[] {
    const inTime = this.#firsts.filter(
      (first) => spanOf(this.#samples.slice(0, first + 1)) <= WARM_UP_MS,
    );
    const early = this.#samples.slice(0, Math.max(0, ...inTime));
    return early.slice(0, early.findLastIndex((sample) => !this.#isRight(sample)) + 1);
  }

  get counted(): readonly Sample[] {
    return this.#samples.slice(this.warmUp.length);
  }

  isComplete(durationMs: number): boolean {
    const { counted } = this;
    const leastMs = Math.max(durationMs, this.#firsts.includes(-1) ? WARM_UP_MS : 0);
    return counted.length >= FOR_EACH_ADDRESS * this.addresses.length && spanOf(counted) >= leastMs;
  }

  /** With a source, the server saw a wrong one. Without, it is a gap. */
  get incidents(): readonly Incident[] {
    const [all, latest] = [[] as Incident[], new Map<string, Incident>()];
    const { counted } = this;
    for (const [index, sample] of counted.entries()) {
      const { atMs } = sample;
      const untilMs = counted[index + 1]?.atMs ?? atMs;
      if (untilMs - atMs > PAUSE_MS)
        all.push({ atMs, untilMs, source: '', error: 'the pod sent nothing', requests: 0 });
      if (this.#isRight(sample)) continue;
      const source = this.addresses.includes(sample.source) ? '' : sample.source;
      const open = latest.get(source);
      if (open !== undefined && atMs - open.untilMs <= JOINED_MS)
        Object.assign(open, { untilMs, requests: open.requests + 1 });
      else {
        const incident = { atMs, untilMs, source, error: source ? '' : sample.error, requests: 1 };
        latest.set(source, incident);
        all.push(incident);
      }
    }
    return all;
  }
}

export const spanOf = (samples: readonly Sample[]): number =>
  (samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
