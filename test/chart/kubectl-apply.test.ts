/** The chart through `helm template` and `kubectl apply`, from an earlier release to this one. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { version } from '../../adapters/version.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { lacks } from '../lacks.ts';
import { hasRelease } from '../released.ts';
import { type Installed, openInstalled } from './installed.ts';
import { commandsWith, shell } from './runbook.ts';

const RELEASED = '291cde7';

describe('the chart without a release of Helm', () => {
  let system: Installed;
  let old = '';

  async function succeed(commands: string) {
    const { status, out, err } = await shell(system, commands);
    assert.equal(status, 0, out + err);
    return out;
  }

  beforeEach(async function () {
    if (!(await hasRelease(RELEASED))) return lacks(this, `this clone lacks ${RELEASED}`);
    system = await openInstalled({ crd: 'none' });
    await succeed(`git archive ${RELEASED} helm | tar -x -C ${system.plane.folder}`);
    old = join(system.plane.folder, 'helm/sluice');
    await succeed(commandsWith('kubectl create namespace sluice'));
  });
  afterEach(() => system?.stop());

  it('loses no CRD to pruning after the step of the manual', async () => {
    // An ApplySet keeps to one namespace, so the Role for Events moves there.
    const apply = (from: string, flags = '') =>
      succeed(
        `helm template sluice ${from} -n sluice --include-crds --no-hooks \\
        --set image.repository=x,bgp.enabled=false,awsSync.enabled=false |
        sed 's/^  namespace: default$/  namespace: sluice/' |
        KUBECTL_APPLYSET=true kubectl apply -n sluice --prune --applyset=sluice ${flags} -f -`,
      );
    const prunedIn = (out: string) => out.match(/^customresourcedefinition.* pruned/gm) ?? [];
    await apply(old);
    await system.plane.api.apply(egressIPObject('web', ['10.0.0.100']));
    assert.equal(prunedIn(await apply('helm/sluice', '--dry-run=client')).length, 5);
    await succeed(commandsWith('applyset.kubernetes.io/part-of-'));
    assert.deepEqual(prunedIn(await apply('helm/sluice')), []);
    assert.equal((await system.plane.api.get(egressIPs)).items.length, 1);
  });

  it('is upgraded by the recipe, which runs no Job and keeps the passwords', async () => {
    const recipe = commandsWith('--no-hooks --set');
    const password = await system.password('watcher');
    await succeed(recipe.replace('helm/sluice', old));
    await succeed(recipe);
    assert.equal(await system.password('watcher'), password);
    assert.equal(await succeed('kubectl get jobs,pods -A -o name'), '');
    assert.ok((await succeed('kubectl -n sluice get deploy -o wide')).includes(`IMAGE:${version}`));
  });
});
