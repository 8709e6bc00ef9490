/** Chooses where a command gets its events: from the log, or from objects alone (ADR 79). */
import type { Options, OptionSpec } from '../../../adapters/command-line.ts';
import { type Answering, warned } from '../components.ts';
import { checked, withLog } from '../connection.ts';
import { exit, Failure } from '../failure.ts';
import type { Terminal } from '../terminal.ts';

export const directOptions: readonly OptionSpec[] = [
  { flags: '--direct', description: 'read the cluster of the kubeconfig; needs no Sluice' },
  {
    flags: '--from <path>',
    description: 'read a dump, must-gather or support bundle: a file, folder or archive, or -',
    repeats: true,
  },
];

export const failOnOption: OptionSpec = {
  flags: '--fail-on <severity>',
  description: 'exit with 0 unless this or worse is found, or input is left out',
  choices: ['problem', 'warning'],
};

/** Throws Failure 64 if the options name two sources. */
export function isDirect(options: Options): boolean {
  const [own] = ['from', 'direct'].filter((name) => options[name] !== undefined);
  if (own === undefined) return false;
  const others = own === 'from' ? ['direct', 'server', 'kubeconfig', 'context', 'as'] : ['server'];
  const other = [...others, 'release', 'watch'].find((name) => options[name] !== undefined);
  if (other === undefined) return true;
  throw new Failure(exit.usage, `--${own} cannot be used with --${other}`);
}

/** For commands that also report the Kubernetes Events of OVN-Kubernetes. */
export const readingEvents = (options: Options): Options => ({ ...options, readsEvents: true });

type Use = (log: Answering, terminal: Terminal, place: string) => Promise<number>;

/**
 * Without Sluice something is always unknown, so good news has the exit code 3, unless
 * `--fail-on` accepts that. `namespace` is the one that the question is about.
 */
export async function withAnswers(
  options: Options,
  terminal: Terminal,
  use: Use,
  namespace: string = '',
): Promise<number> {
  if (!isDirect(options))
    return withLog({ ...options, hasDirect: true }, terminal, async (log, at, cluster) => {
      if (options['readsEvents'] !== true) return use(log, terminal, at);
      const { readRefusedPods } = await import('../refused-pods.ts');
      const refusedPods = await readRefusedPods(log, cluster, options, terminal);
      return use(log, { ...terminal, refusedPods }, at);
    });
  const { directLog } = await import('./log.ts');
  const direct = await directLog(options, terminal, namespace);
  const { log, place, atMs, hasGaps, egressIPGap, refusedPods } = direct;
  const isGate = options['failOn'] !== undefined;
  const acceptsUnknown = isGate && !hasGaps;
  const gap = isGate && egressIPGap !== undefined && { egressIPGap };
  const to = { ...terminal, ...gap, acceptsUnknown, refusedPods, nowMs: () => atMs };
  const code = await use(log, to, place);
  return code === exit.fine && !acceptsUnknown ? exit.outdated : code;
}

/** The same for answers that always depend on the EgressIPs. */
export const withWholeAnswers: typeof withAnswers = (options, terminal, use) =>
  withAnswers(options, terminal, async (log, to, place) => {
    const { direct } = log;
    if (direct === undefined || to.egressIPGap === undefined) return use(log, to, place);
    const warnings = [...direct.warnings, to.egressIPGap];
    const code = await use({ ...log, direct: { ...direct, warnings } }, to, place);
    return code === exit.fine ? exit.outdated : code;
  });

/** The same for answers that begin with the warnings; the terminal adds them to JSON. */
export const withCurrentAnswers: typeof withAnswers = (options, terminal, use, namespace) =>
  withAnswers(
    options,
    terminal,
    async (log, to, place) => use(log, await warned(log, to), place),
    namespace,
  );

/** The same for checks that scripts rely on: with a warning, they do not exit with 0. */
export const checkCurrentAnswers = (
  options: Options,
  terminal: Terminal,
  check: Use,
): Promise<number> =>
  withCurrentAnswers(options, terminal, async (log, to, place) =>
    checked(await check(log, to, place), to),
  );
