/** Each example does what its text says: its commands run unchanged beside `make up`. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { UpSession } from './dev/up-session.ts';

const folder = join(repository, 'examples');

/** The commands in the comment at the top of a file. */
function commandsOf(text: string): string[] {
  const head = text.slice(0, text.indexOf('\napiVersion:'));
  return [...head.matchAll(/^# {3}(kubectl .+)$/gm)].map(([, command = '']) => command);
}

/** The examples that need another cloud than AWS. */
const elsewhere = { 'azure.yaml': 'azure', 'google-cloud.yaml': 'gcp' } as const;

describe('the example', function () {
  this.timeout(300_000);
  const all = globSync('*.yaml', { cwd: folder }).sort();
  describe('without a cloud or on AWS', () =>
    tryOut(
      all.filter((file) => !(file in elsewhere)),
      'AWS=emulator',
    ));
  for (const [file, cloud] of Object.entries(elsewhere))
    describe(`on ${cloud}`, () => tryOut([file], `CLOUD=${cloud}`));
});

function tryOut(files: readonly string[], cloud: string): void {
  let up: UpSession;

  before(async () => {
    up = await UpSession.open('SAMPLE=1', 'PLAY=frr-k8s,ovn-kubernetes', cloud);
    await up.sh('kubectl delete egressip --all');
  });

  after(async () => {
    // It fails if a request of a component was forbidden.
    if (up !== undefined) assert.equal(await up.end(), 0, up.errors);
  });

  afterEach(async () => {
    const kinds = 'cudnbgprouting,bgprouting,cudnbgpconfig,bgpcc,egressip';
    await up.sh(`kubectl delete ${kinds} --all --timeout=180s`);
  });

  for (const file of files)
    it(`${file} does what it says`, async () => {
      const commands = commandsOf(readFileSync(join(folder, file), 'utf8'));
      assert.ok(commands.some((command) => command.startsWith('kubectl wait ')));
      for (const command of commands) await up.sh(command);
    });
}
