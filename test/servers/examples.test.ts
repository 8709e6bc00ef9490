/** Each example does what its text says: its commands run on a real API server. */
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { type Aws, openAws } from '../../dev/emulators/aws/open.ts';
import { topology } from '../../dev/emulators/aws/region.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { type BgpSystem, openBgpSystem } from '../../dev/cluster/bgp-system.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { nameCluster, startSample } from '../../dev/sample.ts';

const folder = join(repository, 'examples');

/** The commands in the comment at the top of a file. */
function commandsOf(text: string): string[] {
  const head = text.slice(0, text.indexOf('\napiVersion:'));
  return [...head.matchAll(/^# {3}(kubectl .+)$/gm)].map(([, command = '']) => command);
}

describe('the example', function () {
  this.timeout(300_000);
  let aws: Aws;
  let system: BgpSystem;
  let copy = '';
  let env: NodeJS.ProcessEnv = {};

  before(async () => {
    aws = await openAws({ options: { invariants: [] } });
    const { server, nodes: machines } = topology(aws.cloud.region('us-east-1'), { nodes: 4 });
    system = await openBgpSystem({ nodes: false, awsEnv: aws.env });
    await nameCluster(system.api);
    await startSample(system.api, { machines });
    for (const number of [1, 2, 3, 4]) await system.frr.pod(`worker-${number}`);
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const path = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
    env = { KUBECONFIG: system.plane.kubeconfig, PATH: path };
    copy = temporaryFolder();
    cpSync(folder, copy, { recursive: true });
    // The reader replaces the ID as well.
    const file = join(copy, 'bgp-aws.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/rs-[0-9a-f]+/, server.id));
  });

  after(async () => {
    await system?.stop();
    await aws?.close();
    removeFolder(copy);
  });

  afterEach(async () => {
    const kinds = 'cudnbgprouting,cudnbgpconfig,egressip';
    const { status, err } = await run('kubectl', ['delete', kinds, '--all', '--timeout=60s'], {
      env,
    });
    assert.equal(status, 0, err);
  });

  for (const file of globSync('*.yaml', { cwd: folder }).sort())
    it(`${file} does what it says`, async () => {
      const commands = commandsOf(readFileSync(join(copy, file), 'utf8'));
      assert.ok(commands.some((command) => command.startsWith('kubectl wait ')));
      for (const command of commands) {
        const { status, out, err } = await run('sh', ['-c', command], { env, cwd: copy });
        assert.equal(status, 0, `${command}: ${out}${err}${system.snapshot()}`);
      }
    });
});
