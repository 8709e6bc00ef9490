/** The runner of the tests: which files it takes, and what it makes of each way to fail. */
import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allTestFiles, testFileAt } from './runner/files.ts';
import { runInLanes } from './runner/lanes.ts';
import { phasesOf, plans, stepsOf } from './runner/plans.ts';
import { countLines, durationLine, withoutSkips } from './runner/result.ts';

describe('the plans of the runner', () => {
  const pathsOf = (name: string) =>
    phasesOf(allTestFiles().filter(plans[name]?.includes ?? assert.fail(name)))
      .flatMap((phase) => phase.files)
      .sort();
  const all = globSync('test/**/*.test.ts').sort();

  it('run each file once each week', () => {
    assert.deepEqual(pathsOf('test-weekly'), all);
    assert.match(
      readFileSync('.github/workflows/all-tests.yaml', 'utf8'),
      /run: make test-weekly$/m,
    );
  });

  it('run each file once in CI, unless its name says weekly', () => {
    const calls = readFileSync('.ci/run', 'utf8').matchAll(/^ +make --\S+ ([\w-]+)/gm);
    assert.deepEqual(
      [...calls].flatMap(([, target = '']) => pathsOf(target)).sort(),
      all.filter((file) => !file.includes('.weekly.')),
    );
  });

  it('take the group of a new file from its folder, or else from its name', () => {
    const names = ['core/a', 'core/a.ci', 'new/a', 'new/a.push', 'servers/a.waits.weekly'];
    assert.deepEqual(
      names.map((name) => testFileAt(`test/${name}.test.ts`).group),
      ['push', 'ci', 'ci', 'push', 'weekly'],
    );
    assert.throws(() => testFileAt('test/core/a.weekyl.test.ts'), /"weekyl" is none of push/);
  });

  it('miss no test in a file with another ending', () => {
    const others = globSync('test/**/*.ts').filter((file) => !/\.(test|fixture)\.ts$/.test(file));
    assert.deepEqual(
      others.filter((file) => /^(describe|it)\(/m.test(readFileSync(file, 'utf8'))),
      [],
    );
  });

  it('keep the simulator, real servers and builds in different phases', () => {
    const files = ['release/a', 'new/a', 'simulator/a'].map((name) => `test/${name}.test.ts`);
    assert.deepEqual(
      phasesOf(files.map(testFileAt)).map((phase) => phase.files),
      files.toReversed().map((file) => [file]),
    );
  });

  it('compute beside the last phase, except in the weekly run', () => {
    const namesIn = (name: string) => {
      const plan = plans[name] ?? assert.fail(name);
      const steps = stepsOf(plan, phasesOf(allTestFiles().filter(plan.includes)));
      return steps.map((step) => step.map((phase) => phase.name).join('+'));
    };
    assert.deepEqual(namesIn('test'), ['render', 'servers+compute']);
    assert.deepEqual(namesIn('test-ci'), ['render', 'servers', 'alone+compute']);
    assert.deepEqual(namesIn('test-weekly'), ['compute', 'render', 'servers', 'alone']);
  });

  it('build the newest servers only in the weekly run', () => {
    const pinned = Object.keys(plans).filter((name) => plans[name]?.isPinned);
    assert.deepEqual(pinned, ['test-weekly']);
  });

  it('keep what needs Helm out of the phase that runs beside its build', () => {
    const { name, files } = phasesOf(allTestFiles())[0] ?? assert.fail();
    assert.equal(name, 'compute');
    assert.deepEqual(
      files.filter((file) => file.startsWith('test/chart/')),
      [],
    );
  });
});

describe('the last lines of a run', () => {
  it('give its whole duration, and name each phase as a part of it', () => {
    const phases = [
      { phase: 'compute', ms: 109_000 },
      { phase: 'servers', ms: 42_300 },
    ];
    assert.equal(
      durationLine(152_000, phases),
      'The run took 152.0 s. Its phases: "compute" 109.0 s, "servers" 42.3 s.',
    );
    assert.equal(durationLine(110_000, phases.slice(0, 1)), 'The run took 110.0 s.');
  });
});

describe('a lane of the runner', () => {
  const good = "it('passes', () => {});";
  const imports = (name: string, file: string): string =>
    `import { ${name} } from ${JSON.stringify(join(import.meta.dirname, file))};`;

  const run = (...texts: readonly string[]) => runWith({}, ...texts);

  async function runWith({ waitingFiles = 0 }, ...texts: readonly string[]) {
    const folder = mkdtempSync(join(tmpdir(), 'sluice-lane-'));
    const files = texts.map((_, index) => join(folder, `${index}.mjs`));
    for (const [index, file] of files.entries()) writeFileSync(file, texts[index] ?? '');
    const waiting = files.slice(0, waitingFiles);
    let output = '';
    const print = (text: string): void => void (output += `${text}\n`);
    try {
      return {
        ...(await runInLanes(files, { lanes: 1, waiting, env: { CI: undefined }, print })),
        output,
      };
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  it('prints the seconds of each file, and keeps its process while they pass', async () => {
    const later = "it('sees it', () => { if (!globalThis.left) throw new Error('new process'); });";
    const { passed, failures, output } = await run(`${good} globalThis.left = true;`, later);
    assert.deepEqual([passed, failures], [2, []]);
    assert.match(output, /^✓ \S+0\.mjs: \d+\.\d s\n✓ \S+1\.mjs: \d+\.\d s\n$/);
  });

  it('runs a file that waits beside the others, and each file once', async () => {
    const start = "import fs from 'node:fs'; const sign = import.meta.dirname + '/sign';";
    const waits = `${start} it('waits', async () => {
      while (!fs.existsSync(sign)) await new Promise((done) => setTimeout(done, 20));
    });`;
    const signs = `${start} it('signs', () => fs.writeFileSync(sign, ''));`;
    const { passed, failures } = await runWith({ waitingFiles: 2 }, waits, signs, good);
    assert.deepEqual([passed, failures], [3, []]);
  });

  const broken = {
    'fails a test': ["it('fails', () => { throw new Error('why'); });", /^fails\nError: why/],
    'ends its process': ["it('exits', () => process.exit(0));", /ended \(exit code 0\)/],
    'cannot be loaded': ['it(', /cannot be loaded: SyntaxError/],
    'has no test': ['', /has no test/],
  } as const;
  for (const [what, [text, why]] of Object.entries(broken))
    it(`counts one failure for a file that ${what}, and none for the next file`, async () => {
      const next = "it('is clean', () => { if (globalThis.left) throw new Error('left'); });";
      const { passed, failures } = await run(`globalThis.left = true; ${text}`, next);
      assert.deepEqual([passed, failures.length], [1, 1]);
      assert.match(failures[0] ?? '', why);
    });

  it('counts a failure after the last test', async () => {
    const { failures } = await run(`${good} process.exitCode = 3;`);
    assert.match(failures.join(), /ended \(exit code 3\) after its last test/);
  });

  it('counts skipped tests by their reason, which fail a run that may skip nothing', async () => {
    const suite = `before(function () { lacks(this, 'no FRR'); }); ${good} ${good}`;
    const result = await run(`${imports('lacks', 'lacks.ts')} describe('a', () => { ${suite} });`);
    const lines = ['  2 skipped: no FRR', '2 skipped', '0 passed, 0 failed'];
    assert.deepEqual(countLines(result), lines);
    assert.equal(withoutSkips(result).failures.length, 1);
  });

  it('fails one test for a failed check after it, and one for a failed step', async () => {
    const check = "let n = 0; afterEachTest(() => { if (n++ === 0) throw new Error('check'); });";
    const story = `steps(); it('fails', () => { throw new Error('step'); }); ${good} ${good}`;
    const { passed, failures, notRun, skipped } = await run(`
      ${imports('afterEachTest, steps', 'hooks.ts')}
      describe('checked', () => { ${check} ${good} ${good} });
      describe('story', () => { ${story} });`);
    assert.deepEqual([passed, failures.length, notRun, skipped], [1, 2, 2, []]);
  });
});
