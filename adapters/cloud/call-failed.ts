/** The error of a call to any cloud. */
import type { Failure } from '../../core/cloud-port.ts';

/** A call failed; it ends the operation that it belongs to. */
export class CallFailed extends Error {
  override readonly name = 'CallFailed';
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}
