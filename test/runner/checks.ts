/** The checks of the source that run no test: types, lint, format and protobuf. */
import { RARE_GC } from '../../dev/controlplane/go-module.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { projectPath } from '../../dev/controlplane/services.ts';
import { failed, passed, type Result, secondsSince } from './result.ts';

interface Check {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

/** What is linted: our own words, not what is generated from them. */
const sources = [
  'core',
  'runtime',
  'adapters',
  'services',
  'analysis',
  'simulation',
  'cli',
  'dev',
  'test',
  'tools',
];

const checks: readonly Check[] = [
  { name: 'types', command: 'tsc', args: [] },
  { name: 'types of the page', command: 'tsc', args: ['-p', 'cli/ui/page'] },
  { name: 'lint', command: 'oxlint', args: ['--type-aware', '--deny-warnings', ...sources] },
  { name: 'format', command: 'biome', args: ['format'] },
  { name: 'protobuf lint', command: 'buf', args: ['lint'] },
  {
    name: 'protobuf compatibility',
    command: 'buf',
    args: ['breaking', '--against', 'proto/baseline.binpb'],
  },
];

export async function runChecks(): Promise<Result[]> {
  const results: Result[] = [];
  // The type checker and the linter's half that knows types are programs of Go.
  const env = { PATH: projectPath(), ...RARE_GC };
  for (const { name, command, args } of checks) {
    const begunMs = performance.now();
    const { status, out, err } = await run(command, args, { env });
    console.log(`${status === 0 ? '✓' : '✗'} ${name}: ${secondsSince(begunMs)} s`);
    if (status !== 0) console.log(out + err);
    results.push(status === 0 ? passed : failed(`${name}\n${out}${err}`));
  }
  return results;
}
