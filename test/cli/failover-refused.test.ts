/** The publisher tries a failover as a dry run, and a refusal is known before a node dies. */
import assert from 'node:assert/strict';
import { AVOID, EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { must } from '../../core/assert.ts';
import { AVOID_LINE } from '../../core/avoid.ts';
import { EGRESSIPS, isDryRun, NODES } from '../../core/kinds.ts';
import type { KubeAnswer, KubeRequest } from '../../core/ports.ts';
import { type WayName, wayOf } from '../../core/ways.ts';
import { itemsIn } from '../../services/publisher/targets/egressip/items.ts';
import { dryRunMetrics } from '../../services/publisher/way/dry-run.ts';
import { failure, placeOf, success } from '../../simulation/api-server.ts';
import { begin, pausedUntil, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';
import { ask } from './direct/ask.ts';
import { logOf } from './stage.ts';

type Rule = (request: KubeRequest) => KubeAnswer | undefined;

const denial = failure(422, "ValidatingAdmissionPolicy 'freeze' denied request: not today");
const ROUND_MS = 190_000;

describe('the dry run of a failover', () => {
  let world: World;
  let rule: Rule | undefined;
  afterEach(() => world.end());

  async function open(way: WayName, mode?: 'shadow', egressIPs = 1): Promise<void> {
    world = wayWorld(wayOf(way, mode));
    rule = undefined;
    const { fault } = world.cluster;
    world.cluster.fault = (request) =>
      (request.method === 'PATCH' ? rule?.(request) : undefined) ?? fault?.(request);
    for (const node of ['a', 'b']) world.node(node);
    for (let index = 0; index < egressIPs; index++) world.placed(`web${index}`, index + 1, 'a');
    await begin(world);
  }

  const status = () => ask(['status'], { log: logOf(world.events), nowMs: world.nowMs });
  const metric = () => dryRunMetrics(must(world.publisher.state, 'a publisher'))[0]?.value;
  const dryRuns = () => world.cluster.requests.filter(({ request }) => isDryRun(request));

  const denying =
    (start: string): Rule =>
    ({ path }) =>
      path.startsWith(start) ? denial : undefined;

  /** The server answers with the object as it was. */
  const keeping: Rule = ({ path }) => {
    const { collection = '', name = '' } = placeOf(path) ?? {};
    const isMeant = collection === NODES || collection === EGRESSIPS;
    return isMeant ? success(200, must(world.cluster.get(collection, name), name)) : undefined;
  };

  for (const [way, collection] of [
    ['confirmed', EGRESSIPS],
    ['pools', EGRESSIPS],
    ['assist', NODES],
  ] as const)
    for (const [what, ruleOf, cause] of [
      ['refuses', () => denying(collection), /'freeze' denied request: not today/],
      ['undoes', () => keeping, /did not store .* look for a mutating admission policy/],
    ] as const)
      it(`in ${way} finds a rule that ${what} the write, until it has gone`, async () => {
        await open(way);
        assert.match((await status()).out, /N\+1 ok/);
        rule = ruleOf();
        await world.advance(ROUND_MS);
        const { code, out } = await status();
        assert.deepEqual([code, metric(), pausedUntil(world)], [1, 1, '']);
        assert.match(out.replaceAll(/\s+/g, ' '), cause);
        assert.match(out, /N\+1 not met/);
        assert.doesNotMatch(out, /N\+1 ok/);
        rule = undefined;
        await world.advance(11_000);
        assert.equal(metric(), 0);
        assert.match((await status()).out, /N\+1 ok/);
      });

  it('comes at the start, and keeps a refusal through a restart without an event', async () => {
    await open('confirmed');
    rule = denying(EGRESSIPS);
    await begin(world);
    assert.equal(metric(), 1);
    const { length } = world.events;
    await begin(world);
    await world.advance(60_000);
    assert.deepEqual([metric(), world.events.length], [1, length]);
  });

  it('changes nothing, and reaches each object in turn with a few calls a round', async () => {
    await open('confirmed', undefined, 20);
    await world.advance(5_000);
    const before = [world.events.length, world.cluster.list(EGRESSIPS)];
    assert.equal(dryRuns().length, 8);
    await world.advance(2 * ROUND_MS);
    assert.equal(dryRuns().length, 24);
    assert.equal(new Set(dryRuns().map(({ request }) => request.path)).size, 20);
    assert.deepEqual([world.events.length, world.cluster.list(EGRESSIPS)], before);
  });

  it('stays with the one object that is refused, while the others fail over', async () => {
    await open('confirmed', undefined, 12);
    rule = denying(`${EGRESSIPS}/web9`);
    await world.advance(3 * ROUND_MS);
    assert.match((await status()).out, /egressip\/web9/);
    world.label('a', false);
    await world.advance(1_000);
    assert.deepEqual([world.nodesOf('web0'), world.nodesOf('web9')], ['b', 'a']);
  });

  const denyingNodes =
    (isWrong: (nodes: readonly string[]) => boolean): Rule =>
    ({ body }) =>
      isWrong(itemsIn(body).map(({ node }) => node)) ? denial : undefined;

  it('passes a rule that keeps an address in its pool', async () => {
    await open('pools');
    for (const node of ['x', 'y']) world.node(node, { labels: { pool: 'dmz' } });
    const annotations = { [EGRESS_NODE_SELECTOR]: 'pool=dmz' };
    world.patch(`${EGRESSIPS}/web0`, { metadata: { annotations } });
    rule = denyingNodes((nodes) => nodes.includes('a') || nodes.includes('b'));
    await world.advance(ROUND_MS);
    assert.deepEqual([(await status()).code, metric()], [0, 0]);
    rule = denyingNodes((nodes) => nodes.includes('x') || nodes.includes('y'));
    await world.advance(ROUND_MS);
    assert.equal(metric(), 1);
  });

  it('passes a rule that keeps the addresses of an EgressIP apart', async () => {
    await open('confirmed', undefined, 0);
    rule = denyingNodes((nodes) => new Set(nodes).size < nodes.length);
    world.placed('web', 1, 'a', 'b');
    await world.advance(ROUND_MS);
    assert.deepEqual([(await status()).code, metric()], [0, 0]);
  });

  /** As the policy of 0.15.0 does, which an upgrade with OLM leaves in place. */
  const denyingAvoid: Rule = ({ path, body }) =>
    path.startsWith(NODES) && /sluice.dev.{1,2}avoid/.test(JSON.stringify(body))
      ? denial
      : undefined;

  function select(name: string, matchExpressions: readonly object[]): void {
    world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector: { matchExpressions } } });
  }

  it(`in assist tries ${AVOID} with the egress label once a selector has the line`, async () => {
    await open('assist');
    rule = denyingAvoid;
    await world.advance(ROUND_MS);
    assert.equal(metric(), 0);
    select('web0', [AVOID_LINE]);
    await world.advance(ROUND_MS);
    assert.deepEqual([(await status()).code, metric()], [1, 1]);
  });

  it(`in assist does not try ${AVOID} while no selector has the line`, async () => {
    await open('assist');
    select('web0', [{ key: 'pool', operator: 'DoesNotExist' }]);
    world.label('a', false);
    rule = denyingAvoid;
    await world.advance(ROUND_MS);
    assert.equal(metric(), 0);
  });

  it('in assist forgets a refusal when no failover would write to a node', async () => {
    await open('assist');
    rule = denying(NODES);
    await world.advance(ROUND_MS);
    select('web0', [{ key: 'pool', operator: 'DoesNotExist' }]);
    world.label('a', false);
    await world.advance(11_000);
    assert.equal(metric(), 0);
  });

  it('reports a webhook that is down at its second failure', async () => {
    await open('confirmed');
    rule = (request) => (isDryRun(request) ? failure(500, 'failed calling webhook') : undefined);
    await begin(world);
    assert.equal(metric(), 0);
    await world.advance(11_000);
    assert.equal(metric(), 1);
  });

  for (const [way, mode] of [['never'], ['confirmed', 'shadow']] as const)
    it(`is not sent in ${mode ?? way}, where Sluice writes no failover`, async () => {
      await open(way, mode);
      await world.advance(ROUND_MS);
      assert.deepEqual(dryRuns(), []);
    });
});
