/** Each example does what its text says: its commands run on a real API server. */
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { openAws } from '../../dev/emulators/aws/open.ts';
import { topology } from '../../dev/emulators/aws/region.ts';
import { emulatedClouds } from '../../dev/emulators/clouds.ts';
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

/** The examples that need another cloud than AWS. */
const elsewhere = { 'azure.yaml': 'azure', 'google-cloud.yaml': 'gcp' } as const;

async function startAws(copy: string): ReturnType<(typeof emulatedClouds)['azure']> {
  const aws = await openAws({ options: { invariants: [] } });
  const { server, nodes: machines } = topology(aws.cloud.region('us-east-1'), { nodes: 4 });
  // The reader replaces the ID as well.
  const file = join(copy, 'bgp-aws.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/rs-[0-9a-f]+/, server.id));
  return { env: aws.env, machines, stop: () => aws.close() };
}

describe('the example', function () {
  this.timeout(300_000);
  const all = globSync('*.yaml', { cwd: folder }).sort();
  describe('without a cloud or on AWS', () =>
    tryOut(
      all.filter((file) => !(file in elsewhere)),
      startAws,
    ));
  for (const [file, cloud] of Object.entries(elsewhere))
    describe(`on ${cloud}`, () => tryOut([file], emulatedClouds[cloud]));
});

function tryOut(files: readonly string[], startCloud: typeof startAws): void {
  let cloud: Awaited<ReturnType<typeof startAws>>;
  let system: BgpSystem;
  let copy = '';
  let env: NodeJS.ProcessEnv = {};

  before(async () => {
    copy = temporaryFolder();
    cpSync(folder, copy, { recursive: true });
    cloud = await startCloud(copy);
    system = await openBgpSystem({ nodes: false, awsEnv: cloud.env });
    await nameCluster(system.api);
    await startSample(system.api, { machines: cloud.machines });
    for (const number of [1, 2, 3, 4]) await system.frr.pod(`worker-${number}`);
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const path = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
    env = { KUBECONFIG: system.plane.kubeconfig, PATH: path };
  });

  after(async () => {
    await system?.stop();
    await cloud?.stop();
    removeFolder(copy);
  });

  afterEach(async () => {
    const kinds = 'cudnbgprouting,bgprouting,cudnbgpconfig,bgpcc,egressip';
    const { status, err } = await run('kubectl', ['delete', kinds, '--all', '--timeout=180s'], {
      env,
    });
    assert.equal(status, 0, err);
  });

  for (const file of files)
    it(`${file} does what it says`, async () => {
      const commands = commandsOf(readFileSync(join(copy, file), 'utf8'));
      assert.ok(commands.some((command) => command.startsWith('kubectl wait ')));
      for (const command of commands) {
        const { status, out, err } = await run('sh', ['-c', command], { env, cwd: copy });
        assert.equal(status, 0, `${command}: ${out}${err}${system.snapshot()}`);
      }
    });
}
