/** The health ports of the simulated nodes. */
import type { ProbeAnswer, Prober, ProbeRequest } from '../core/ports.ts';
import { type Activity, round } from './activity.ts';

/** `host`: the node is up, but its agent does not run. */
export type Answers = boolean | 'host';

export class SimulatedProber implements Prober {
  readonly #activity: Activity;
  readonly #answers = new Map<string, Answers>();
  readonly #probed = new Set<string>();
  readonly #forgotten = new Set<string>();

  constructor(activity: Activity) {
    this.#activity = activity;
  }

  /** Nodes answer unless this says otherwise. */
  setReachable(node: string, answers: Answers): void {
    this.#answers.set(node, answers);
  }

  /** The nodes probed since the last `resetProbed`, sorted. */
  get probed(): readonly string[] {
    return [...this.#probed].sort();
  }

  /** The nodes whose connections were dropped since the last `resetProbed`, sorted. */
  get forgotten(): readonly string[] {
    return [...this.#forgotten].sort();
  }

  resetProbed(): void {
    this.#probed.clear();
    this.#forgotten.clear();
  }

  probe(request: ProbeRequest, _signal: AbortSignal): Promise<ProbeAnswer> {
    return this.#activity.during(async () => {
      this.#probed.add(request.node);
      await round();
      return this.#answer(request);
    });
  }

  forget(node: string): void {
    this.#forgotten.add(node);
  }

  #answer({ node, path, addresses, mode, port, deadlineMs }: ProbeRequest): ProbeAnswer {
    const [address] = addresses;
    if (address === undefined) return { result: 'silent', because: 'no address is known' };
    const place = address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
    const answers = this.#answers.get(node) ?? true;
    if (answers === 'host' && path === 'agent')
      return { result: 'refused', because: `${place} failed (ECONNREFUSED)` };
    if (answers === false)
      return {
        result: 'silent',
        because: `${place} did not answer within ${deadlineMs} ms`,
        repeatedMs: deadlineMs,
      };
    const answered = mode === 'grpc' ? 'answered SERVING' : 'accepted a connection';
    return { result: 'answered', because: `port ${port} ${answered}` };
  }
}
