/** A check of the simulation: it gets all events, and is evaluated at the end. */
import type {
  Collection,
  EventBatch,
  KubeAnswer,
  KubeRequest,
  WatchEvent,
} from '../../core/ports.ts';
import type { Answer } from '../../dev/emulators/aws/serve.ts';
import type { Session } from '../../dev/emulators/frrk8s/rules.ts';
import type { Change } from './api-server.ts';
import type { Append } from './log-server.ts';
import type { Process } from './processes.ts';
import type { Simulation } from './simulation.ts';

/** It takes no rule and no limit from the code that it checks. Each simulation has its own. */
export interface Checker {
  readonly name: string;
  readonly onChange?: (state: Simulation, change: Change) => void;
  readonly onServed?: (
    state: Simulation,
    by: Process,
    request: KubeRequest,
    answer: KubeAnswer,
    sentMs: number,
  ) => void;
  readonly onSeen?: (
    state: Simulation,
    by: Process,
    collection: Collection,
    events: readonly WatchEvent[],
  ) => void;
  /** A watch was opened from a version on. */
  readonly onWatch?: (
    state: Simulation,
    by: Process,
    collection: Collection,
    version: number,
  ) => void;
  /** AWS answered a call. */
  readonly onAnswer?: (state: Simulation, by: Process, answer: Answer, sentMs: number) => void;
  /** The true sessions, and so the router's table, may have changed from `before`. */
  readonly onSessions?: (state: Simulation, before: readonly Session[]) => void;
  readonly onAppend?: (state: Simulation, append: Append) => void;
  readonly onRead?: (state: Simulation, by: Process, batch: EventBatch) => void;
  /** The problems that remain some time after the last fault. */
  readonly eventually?: (state: Simulation) => readonly string[];
  /** What is wrong after a long silence. */
  readonly finally?: (state: Simulation) => readonly string[];
  /** What it has measured, by name. The figures of many seeds are added. */
  readonly measures?: (state: Simulation) => readonly (readonly [string, number])[];
}
