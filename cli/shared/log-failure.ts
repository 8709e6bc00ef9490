/** Explains the errors of the event log that are no bug of the command. */
import { ApiError } from '../../adapters/nats/api.ts';
import { Unanswered } from '../../adapters/nats/connection.ts';
import { UnsafeRead } from '../../adapters/nats/direct-get.ts';
import { StaleWriter } from '../../core/ports.ts';
import { exit, Failure } from './failure.ts';

/** The error itself if it is a Failure already; undefined for a bug. */
export function asFailure(error: unknown): Failure | undefined {
  if (error instanceof Failure) return error;
  if (error instanceof StaleWriter) {
    const problem = `the event log was replaced while reading (${error.message})`;
    return new Failure(exit.unavailable, problem, 'Run the command again');
  }
  if (error instanceof UnsafeRead)
    return new Failure(exit.unavailable, error.message, 'Upgrade NATS to 2.12.3 or newer');
  if (error instanceof Unanswered)
    return new Failure(exit.unavailable, `NATS does not answer (${error.message})`);
  if (error instanceof ApiError)
    return new Failure(exit.unavailable, `NATS cannot serve the event log (${error.message})`);
  return undefined;
}
