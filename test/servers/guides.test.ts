/** The commands of the guides print what the pages show, beside the `make up` that they name. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertPrints, FAILED, stepsOf } from '../e2e/transcript.ts';
import { SHELL, UpSession } from './dev/up-session.ts';

describe('the guide', function () {
  this.timeout(300_000);
  let up: UpSession;

  afterEach(() => up?.end());

  const run = (commands: string) =>
    up.sh(`(${SHELL}\n${commands}) 2>&1; code=$?; [ $code = 0 ] || echo ${FAILED} $code`);

  for (const guide of ['egress-ip', 'node-selector', 'pools', 'claims', 'bgp'])
    it(`${guide}.md shows real output`, async () => {
      const file = `docs/guide/${guide}.md`;
      const [, settings = ''] = /`make up ([^`]+)`/.exec(readFileSync(file, 'utf8')) ?? [];
      up = await UpSession.open(...settings.split(' '));
      await up.untilHealthy();
      for (const step of stepsOf(file)) await assertPrints(step, run);
      assert.equal(await up.end(), 0, up.errors);
    });

  it('README.md shows real output beside npm start', async () => {
    const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts;
    up = await UpSession.open(start.replace('make up ', ''));
    await up.untilHealthy();
    const [example] = stepsOf('README.md');
    await assertPrints(example ?? assert.fail('the README has no example'), run);
  });
});
