/** What the commands say about a selector without the line on `sluice.dev/avoid`. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { avoidLineFindings } from '../../cli/check/avoid-line.ts';
import { AVOID, DRAIN } from '../../core/annotations.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { egressIPObject, nodeObject } from '../../dev/cluster/objects.ts';
import { assistWorld, select, startBoth } from '../worlds/assist.ts';
import type { World } from '../worlds/world.ts';
import { ask, type Said } from './direct/ask.ts';
import { logOf } from './stage.ts';

const WEB: string = `${EGRESSIPS}/web`;
const NAMED: RegExp = /Sluice cannot move EgressIP web off a dead or drained node/;
const IN_FILE: RegExp = /"- \{key: sluice.dev\/avoid, operator: DoesNotExist\}" .* in its file/;

describe('a selector without the line for assist', () => {
  let world: World;
  let folder: string;

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sluice-line-'));
    world = assistWorld();
    for (const node of ['a', 'b']) world.node(node, { labels: { pool: 'dmz' } });
    for (const node of ['c', 'd']) world.node(node);
    world.placed('web', 1, 'a');
    select(world, 'web', 'dmz', false);
    await startBoth(world);
  });

  afterEach(async () => {
    rmSync(folder, { recursive: true });
    await world.end();
  });

  const run = (...words: readonly string[]): Promise<Said> =>
    ask(words, { log: logOf(world.events), nowMs: world.nowMs });

  const flat = ({ out }: Said): string => out.replaceAll(/\s+/g, ' ');

  function fileWith(...items: readonly object[]): string {
    const path = join(folder, 'objects.json');
    writeFileSync(path, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return path;
  }

  async function check(): Promise<string> {
    const get = async (path: string): Promise<KubeAnswer> => {
      const items = world.cluster.list(path.split('?')[0] ?? '');
      return { status: 200, body: { items }, message: '', retryAfterMs: 0 };
    };
    const findings = await avoidLineFindings(get);
    return findings.map(({ detail, advice }) => `${detail}: ${advice}`).join('\n');
  }

  const answers = async (): Promise<readonly string[]> => [
    flat(await run('status')),
    flat(await run('why', 'web')),
    flat(await run('plan', '--lose', 'node/a')),
    await check(),
  ];

  const otherLines = { none: [], one: [{ key: 'retired', operator: 'DoesNotExist' }] };

  for (const [how, matchExpressions] of Object.entries(otherLines))
    it(`is named with a command that adds the line and moves nothing, beside ${how}`, async () => {
      world.patch(WEB, { spec: { egressNodeSelector: { matchExpressions } } });
      await world.advance(6_000);
      for (const answer of await answers()) {
        assert.match(answer, NAMED);
        assert.match(answer, /kubectl patch egressip web --type=json -p '\S+'( |$)/);
      }
      const [, patch = ''] = /-p '(.*)'$/.exec(await check()) ?? [];
      const contentType = 'application/json-patch+json';
      world.cluster.action({ method: 'PATCH', path: WEB, contentType, body: JSON.parse(patch) });
      assert.deepEqual(await world.requestsWithin(20_000), []);
      for (const answer of await answers()) assert.doesNotMatch(answer, /cannot move/);
      world.drain('a');
      await world.advance(1_000);
      assert.equal(world.nodesOf('web'), 'b');
      assert.match(flat(await run('status')), new RegExp(`has given it the label ${AVOID}`));
    });

  const fieldsV1 = { 'f:spec': { 'f:egressNodeSelector': {} } };
  const owners = {
    Helm: { annotations: { 'meta.helm.sh/release-name': 'shop' } },
    'Argo CD': { managedFields: [{ manager: 'argocd-controller', operation: 'Update', fieldsV1 }] },
    Flux: { labels: { 'kustomize.toolkit.fluxcd.io/name': 'shop' } },
    'server-side apply': { managedFields: [{ manager: 'kubectl', operation: 'Apply', fieldsV1 }] },
  };

  for (const [owner, metadata] of Object.entries(owners))
    it(`is to be edited in its file if ${owner} owns it`, async () => {
      world.patch(WEB, { metadata });
      await world.advance(500);
      for (const answer of await answers()) {
        assert.match(answer, new RegExp(`${IN_FILE.source}, because ${owner} owns the selector`));
        assert.doesNotMatch(answer, /kubectl patch/);
      }
    });

  it('gets no such advice if it matches only one node', async () => {
    world.patch(`${NODES}/b`, { metadata: { labels: { pool: null } } });
    await world.advance(500);
    for (const answer of await answers()) assert.doesNotMatch(answer, /DoesNotExist/);
    assert.match(flat(await run('why', 'web')), /its selector matches no other node/);
  });

  it('makes the plan of a drain unsafe, and that plan predicts no move', async () => {
    const node = nodeObject('a', 1, { labels: { pool: 'dmz' }, annotations: { [DRAIN]: 'true' } });
    const plan = await run('plan', '-f', fileWith(node));
    assert.equal(plan.code, 2);
    assert.match(flat(plan), NAMED);
    assert.match(plan.out, /Nothing moves/);
  });

  it('is to be edited in the file of a plan', async () => {
    const { spec, ...object } = egressIPObject('db', ['10.0.1.2']);
    const egressNodeSelector = { matchLabels: { pool: 'dmz' } };
    const file = fileWith({ ...object, spec: { ...(spec as object), egressNodeSelector } });
    const plan = await run('plan', '-f', file);
    assert.equal(plan.code, 0);
    assert.match(flat(plan), new RegExp(`cannot move EgressIP db .*${IN_FILE.source}`));
    assert.doesNotMatch(plan.out, /EgressIP web|kubectl patch/);
  });

  it('is named from a dump without the CRD, and its node counts as eligible', async () => {
    world.drain('c');
    await world.advance(1_000);
    const file = fileWith(...world.cluster.list(NODES), ...world.cluster.list(EGRESSIPS));
    const status = flat(await ask(['status', '--from', file]));
    assert.match(status, NAMED);
    assert.doesNotMatch(status, /does not match|ineligible/);
  });
});
