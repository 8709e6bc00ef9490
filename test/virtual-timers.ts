/** Virtual time for code that sets its own timers, but does no I/O. */
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';

const STEP_MS = 10;

/** In a `describe`: time advances by one step whenever all pending promises have settled. */
export function virtualTimers() {
  let next: NodeJS.Immediate;
  const advance = () => {
    mock.timers.tick(STEP_MS);
    next = setImmediate(advance);
  };
  beforeEach(() => {
    mock.timers.enable({ apis: ['setTimeout'] });
    syncBuiltinESMExports();
    advance();
  });
  afterEach(() => {
    clearImmediate(next);
    mock.timers.reset();
    syncBuiltinESMExports();
  });
}
