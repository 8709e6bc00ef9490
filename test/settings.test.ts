/** The settings of `make` have the documented effect. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { finish } from './cli/process.ts';
import { repository } from '../dev/controlplane/go-module.ts';

/** What is typed after `make`, and what must be printed then. */
const quick: readonly (readonly [readonly string[], RegExp])[] = [
  [['vectors', 'FILE=test/vectors/egressip.json'], /^\d+ passed, 0 failed/m],
  [['simulate', 'SEEDS=1'], /^1 seeds/m],
  [['simulate', 'SEED=1', 'KEEP=none'], /STEP +the world heals/],
  [['sieve', 'SCENARIO=addresses of', 'PLAN=none'], /wrote status/],
  [['mutants', 'MUTANT=a node gets two addresses'], /^1 of 1 mutants caught/m],
  [['bench', 'PART=aws'], /^FIGURE.*\nAWS calls/m],
  [['fuzz', 'SEQUENCES=1'], /^1 sequences/m],
  [['image', 'BUILDER=echo'], /^build --tag sluice:\d/m],
  [['image', 'BUILDER=echo', 'NODE_IMAGE=x/node'], / --build-arg NODE_IMAGE=x\/node /],
];

/** Settings of programs that take long: that they are read is all that is tested here. */
const slow: Readonly<Record<string, string>> = {
  STATES: 'test/simulator/model/main.ts',
  ROUNDS: 'test/chaos/main.ts',
  KIND: 'test/chaos/main.ts',
  SECONDS: 'test/bench/rest.ts',
  AWS_TOPOLOGY: 'dev/up-settings.ts',
  AWS_PORT: 'dev/up-settings.ts',
  PLATFORMS: 'tools/release/main.ts',
  IMAGE: 'tools/release/main.ts',
};

/** Tested on a real control plane: `test/servers/dev/up.test.ts` and `demo.test.ts`. */
const real = 'RUN BEFORE PROBES PROBE_PORT CRD MODE PLATFORM_TYPE AWS FRR OVN VERBOSE SAMPLE'.split(
  ' ',
);

describe('a setting on the command line of make', function () {
  this.timeout(60_000);

  for (const [args, expected] of quick)
    it(`takes effect: make ${args.join(' ')}`, async () => {
      const { out, err } = await finish(spawn('make', args, { cwd: repository }));
      assert.match(out, expected, err);
    });

  for (const [setting, program] of Object.entries(slow))
    it(`is read by ${program}: ${setting}`, () => {
      const reading = new RegExp(`(env.*|const \\{.*)\\b${setting}\\b`);
      assert.match(readFileSync(program, 'utf8'), reading);
    });

  it('has a test if the Makefile, the README or the docs name it', () => {
    const files = ['Makefile', 'README.md', 'CONTRIBUTING.md', ...globSync('docs/**/*.md')];
    const named = files.flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .filter((line) => /\bmake\b|^[a-z]+:.*##|^\| `[A-Z_]+=/.test(line))
        .flatMap((line) => line.match(/(?<![\w$({])(?!SLUICE_)[A-Z_]{3,}(?==)/g) ?? []),
    );
    const typed = quick.flatMap(([args]) => args.map((arg) => arg.split('=')[0] ?? ''));
    const tested = new Set([...typed, ...Object.keys(slow), ...real]);
    assert.ok(named.length > 10);
    assert.deepEqual(
      [...new Set(named)].filter((name) => !tested.has(name)),
      [],
    );
  });
});
