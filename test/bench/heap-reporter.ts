/** Loaded into a process by `heap.ts`. On SIGUSR2 it collects the garbage, and reports the heap. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../core/assert.ts';

const folder: string = must(process.env['HEAP_REPORTS'], 'the variable HEAP_REPORTS');

process.on('SIGUSR2', () => {
  must(globalThis.gc, 'the option --expose-gc')();
  writeFileSync(join(folder, String(process.pid)), String(process.memoryUsage().heapUsed));
});
