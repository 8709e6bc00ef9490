/** Asks every command that judges addresses, and the headline of the page, about one log. */
import { nodes } from '../../cli/nodes/nodes.ts';
import { plan } from '../../cli/plan/plan.ts';
import { type Answering, componentsNow, warned } from '../../cli/shared/components.ts';
import { checked } from '../../cli/shared/connection.ts';
import { Failure } from '../../cli/shared/failure.ts';
import type { Terminal } from '../../cli/shared/terminal.ts';
import { status } from '../../cli/status/status.ts';
import { nothing, updated } from '../../cli/ui/page/data/model.ts';
import { type Verdict, verdictOf } from '../../cli/ui/page/data/verdict.ts';
import { View } from '../../cli/ui/view.ts';
import { why } from '../../cli/why/why.ts';
import { type ServiceName, serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { copy, logOf, screenAt } from './stage.ts';

interface Answer {
  readonly code: number;
  readonly text: string;
}

export type Asked = Record<'status' | 'json' | 'nodes' | 'why' | 'whyNode' | 'plan', Answer> & {
  readonly headline: Verdict;
};

const settings = { excluded: undefined };

/** The log of a simulation at some time, and its components. */
export interface Moment {
  readonly events: readonly StoredEvent[];
  readonly nowMs: number;
  readonly running: readonly string[];
  /** By default all. */
  readonly installed?: readonly ServiceName[];
}

export function logAt(moment: Moment): ReturnType<typeof logOf> {
  const { events, running, installed = serviceNames } = moment;
  const components = installed.map((service) => {
    const copies = running.includes(service) ? [copy(service)] : [];
    return { service, copies, lease: undefined };
  });
  return logOf(events, undefined, components);
}

export async function askAll(
  log: Answering,
  events: readonly StoredEvent[],
  nowMs: number,
  egressIP: string,
  node: string,
): Promise<Asked> {
  const run = async (command: (to: Terminal) => Promise<number>, warns = true): Promise<Answer> => {
    const screen = screenAt(nowMs);
    try {
      const code = await command(warns ? await warned(log, screen) : screen);
      return { code, text: screen.text() };
    } catch (error) {
      if (error instanceof Failure) return { code: error.exitCode, text: error.message };
      throw error;
    }
  };
  const table = { output: 'table', settings } as const;
  const about = (target: string) => (to: Terminal) =>
    why(log, { target, address: undefined, output: 'text', all: false, settings }, to);
  const changes = { ...table, lose: [node], label: [], unlabel: [], delete: [], files: [] };
  const components = await componentsNow(log, () => nowMs, new AbortController().signal);
  const update = { ...new View(settings, events, nowMs, components).all(nowMs, true), components };
  const whole = { ...table, watch: false, headers: true, place: 'test' };
  return {
    status: await run((to) => status(log, whole, to), false),
    json: await run((to) => status(log, { ...whole, output: 'json' }, to), false),
    nodes: await run((to) => nodes(log, { ...table, names: [], rows: 'all' }, to)),
    why: await run(about(egressIP)),
    whyNode: await run(about(`node/${node}`)),
    plan: await run(async (to) => checked(await plan(log, changes, to), to)),
    headline: verdictOf(updated(nothing, update), undefined),
  };
}
