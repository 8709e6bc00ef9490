/** The BGPSessionStates of a cluster, as the real exporter of frr-k8s writes them. */
import { MAX_WAIT_MS } from '../../controlplane/wait.ts';
import { type KubeObject, untilChanged, Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { FRR_NAMESPACE, sessionStates, within } from '../../emulators/frrk8s/objects.ts';

/** A new object has no `status` at first. */
export interface BGPSessionState extends KubeObject {
  readonly status?: {
    readonly node?: string;
    readonly peer?: string;
    readonly bgpStatus?: string;
    readonly bfdStatus?: string;
  };
}

export class Sessions extends Watched<BGPSessionState> {
  constructor(plane: ControlPlane, namespace: string = FRR_NAMESPACE) {
    super(plane, within(namespace, sessionStates));
  }

  /**
   * What there is, a line per session, sorted: `worker-1 10.0.1.47 Established N/A`. Objects
   * without status are left out, and duplicates, of which one is always about to be removed.
   */
  lines(): string[] {
    const known = [...this.objects.values()].flatMap(({ status }) =>
      status?.node === undefined
        ? []
        : [`${status.node} ${status.peer} ${status.bgpStatus} ${status.bfdStatus}`],
    );
    return [...new Set(known)].sort();
  }

  /** Resolves as soon as the lines are these, in any order; throws with what they are instead. */
  async are(wanted: readonly (string | RegExp)[], withinMs = MAX_WAIT_MS): Promise<void> {
    const fits = (line: string, want: string | RegExp): boolean =>
      typeof want === 'string' ? line === want : want.test(line);
    await this.until(`the sessions are\n${wanted.join('\n')}`, withinMs, (lines) => {
      const all = lines.length === wanted.length;
      return all && wanted.every((want) => lines.some((line) => fits(line, want)));
    });
  }

  /** Resolves as soon as there is a line for `session` such as `worker-1 10.0.1.47 Established`. */
  async has(session: string, withinMs = MAX_WAIT_MS): Promise<void> {
    await this.until(`there is ${session}`, withinMs, (lines) =>
      lines.some((line) => `${line} `.startsWith(`${session} `)),
    );
  }

  until(
    what: string,
    withinMs: number,
    isSo: (lines: readonly string[]) => boolean,
  ): Promise<void> {
    const snapshot = (): string => this.lines().join('\n');
    return untilChanged([this], what, () => isSo(this.lines()), { withinMs, snapshot });
  }
}
