/** The profiles of `make test-e2e`, and that nothing else starts that suite. */
import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../dev/controlplane/leftovers.ts';
import { unfitnessOf } from './e2e/suite/fitness.ts';
import { echoFor, readProfile } from './e2e/suite/profile.ts';
import type { Site } from './e2e/suite/scenario.ts';
import { lineOf } from './e2e/suite/result.ts';

describe('a profile of make test-e2e', () => {
  let folder: string;
  beforeEach(() => {
    folder = temporaryFolder();
    cpSync('test/e2e/manifests/routers', folder, { recursive: true });
  });
  afterEach(() => removeFolder(folder));

  function edit(file: string, from: string | RegExp, to: string) {
    const text = readFileSync(join(folder, file), 'utf8');
    assert.notEqual(text.replace(from, to), text);
    writeFileSync(join(folder, file), text.replace(from, to));
  }

  it('is found by its name, and each shipped one is valid', () => {
    assert.equal(readProfile('routers', false).egress?.nodes.length, 4);
    assert.equal(readProfile('aws', true).bgp?.config.spec.aws?.region, 'us-east-1');
    for (const name of ['', 'typo']) assert.throws(() => readProfile(name, false), /aws, routers/);
  });

  it('may have only the files of the BGP operator, or only that for egress IPs', () => {
    cpSync(join(folder, 'egressip.yaml'), join(folder, 'only', 'egressip.yaml'));
    rmSync(join(folder, 'egressip.yaml'));
    assert.equal(readProfile(folder, false).egress, undefined);
    assert.equal(readProfile(join(folder, 'only'), false).bgp, undefined);
  });

  it('is valid with each comment of the example switched on', () => {
    edit('egressip.yaml', /^# (?=echo:|image:|power:| {2}st)/gm, '');
    const egress = readProfile(folder, false).egress!;
    assert.deepEqual(
      egress.addresses.map((address) => new URL(echoFor(egress, address)!).hostname),
      ['198.51.100.10', '[2001:db8:51::10]'],
    );
    assert.equal(egress.power?.start, 'virsh start "$NODE"');
  });

  for (const [file, from, to, refusal] of [
    ['egressip.yaml', '203.0.113.200', '203.0.113.256', 'addresses\\[0\\]: must be an IP address'],
    ['egressip.yaml', '"2001:db8:113::200"', '203.0.113.200', 'addresses: has an address twice'],
    ['egressip.yaml', /, worker-2.*]/, ']', 'nodes: Too small'],
    ['egressip.yaml', '# image:', 'imgae:', '.*imgae'],
    ['egressip.yaml', /# echo: .*/, 'echo: http://me:pw@host/', 'echo\\[0\\]: must have no login'],
    ['egressip.yaml', /# echo: .*/, 'echo: 198.51.100.10', 'echo\\[0\\]: Invalid URL'],
    ['egressip.yaml', /# (power:\n)#/, '$1', 'power.start: '],
    ['cudnbgpconfig.yaml', 'kind: CUDNBgpConfig', 'kind: Node', 'kind: '],
    ['cudnbgpconfig.yaml', '203.0.113.1', 'router', 'spec.bgp.*neighbors\\[0\\].address: must be'],
    ['cudnbgpconfig.yaml', '"true" }', 'true }', 'spec.routerNodeSelector.bgp_router: '],
    ['cudnbgprouting.yaml', '/16', '', 'spec.network.subnets\\[0\\]: must be a subnet'],
    ['cudnbgprouting.yaml', /$/, '---\nkind: Node\n', 'must have one document'],
    ['cudnbgprouting.yaml', '16]', '16', '.*line \\d+'],
  ] as const)
    it(`is refused for ${JSON.stringify(to)} in ${file}`, () => {
      edit(file, from, to);
      assert.throws(() => readProfile(folder, false), new RegExp(`${file}: ${refusal}`));
    });

  it('is refused with a missing or misnamed file, and for the other target', () => {
    assert.throws(() => readProfile(folder, true), /config.yaml: spec.aws: is missing/);
    assert.throws(() => readProfile('aws', false), /spec.aws: needs make test-e2e-aws/);
    rmSync(join(folder, 'cudnbgprouting.yaml'));
    assert.throws(() => readProfile(folder, false), /cudnbgprouting.yaml: is missing/);
    writeFileSync(join(folder, 'egressips.yml'), '');
    assert.throws(() => readProfile(folder, false), /egressips.yml: a profile has only/);
  });
});

describe('the suite of make test-e2e', () => {
  it('leaves the path and the query of a URL out of its result', () => {
    const detail = 'The server at https://echo.example/t0ken?key=s3cret never answered';
    const line = lineOf({ part: 'a', title: 'b', state: 'FAILED', ms: 1, detail });
    assert.match(line, /at https:\/\/echo.example never answered$/);
  });

  it('is started by no other target, workflow or test run', () => {
    const callers = ['.ci/run', 'package.json', ...globSync('.github/workflows/*')];
    for (const file of callers)
      assert.doesNotMatch(readFileSync(file, 'utf8'), /test-e2e|e2e\/suite/);
    const makefile = readFileSync('Makefile', 'utf8');
    assert.deepEqual(
      [makefile.match(/e2e\/suite/g)?.length, /^[\w-]+:[^#\n]*test-e2e/m.test(makefile)],
      [1, false],
    );
    assert.deepEqual(globSync('test/e2e/suite/*.{test,e2e}.ts'), []);
  });
});

describe('a node that an earlier run has left off', () => {
  it('is accepted although someone has cordoned it, so that the run starts it', () => {
    const site = { sluice: { drainedByTaint: [] } } as unknown as Site;
    const annotations = { 'e2e.sluice.dev/before': '{"isStopped":true}' };
    const metadata = { name: 'worker-1', uid: '1', resourceVersion: '1', annotations };
    assert.equal(unfitnessOf(site, { metadata, spec: { unschedulable: true } }), '');
  });
});
