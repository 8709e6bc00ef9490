/** A lane: it runs each test file that a line of stdin names, and prints its result. */
import { createInterface } from 'node:readline';
import Mocha from 'mocha';
import { shareControlPlanes } from '../../dev/controlplane/shared.ts';
import { mochaHooks } from '../hooks.ts';
import SentenceReporter, { exitIfLingering } from '../reporter.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { RESULT_MARK } from './lanes.ts';
import { failed, type Result } from './result.ts';

async function runFile(file: string): Promise<Result> {
  const { promise, resolve: onResult } = Promise.withResolvers<Result>();
  const mocha = new Mocha({
    timeout: TIMEOUT_MS,
    rootHooks: mochaHooks,
    reporter: SentenceReporter as unknown as Mocha.ReporterConstructor,
    reporterOptions: { onResult },
  });
  try {
    await mocha.addFile(file).loadFilesAsync();
    if (mocha.suite.total() === 0) return failed(`${file}\nit has no test`);
    await new Promise((done) => mocha.run(done));
    return await promise;
  } catch (error) {
    console.log(error);
    return failed(`${file}\nit cannot be loaded: ${String(error)}`);
  } finally {
    mocha.dispose();
  }
}

const stopShared = shareControlPlanes();
for await (const line of createInterface({ input: process.stdin }))
  console.log(`\n${RESULT_MARK}${JSON.stringify(await runFile(line))}`);
await stopShared();
exitIfLingering(console.log);
