/** A router lives without its agent. As an egress node, it is judged like a new one. */
import assert from 'node:assert/strict';
import { BGP_MANAGER, MANAGED_BY } from '../../../core/annotations.ts';
import { CONFIGS, EGRESSIPS, FRR_CONFIGURATIONS, NODES, ROUTINGS } from '../../../core/kinds.ts';
import { egressIPObject } from '../../../dev/cluster/objects.ts';
import { World } from '../../worlds/world.ts';

const pool = { pool: 'a' };
const routerLabels = { bgp_router: 'true' };
const routers = ['router-1', 'router-2', 'router-3'];

/** Two workers are in the pool, and three routers are not. */
class Site extends World {
  readonly dead = new Set<string>();
  areRouterAgentsSilent = false;

  constructor() {
    super();
    for (const kind of [FRR_CONFIGURATIONS, CONFIGS, ROUTINGS]) this.cluster.setServed(kind, true);
    for (const name of ['worker-1', 'worker-2']) this.node(name, { labels: pool });
    for (const name of routers) this.node(name, { labels: routerLabels });
    this.cluster.set(FRR_CONFIGURATIONS, 'cudn-bgp-a', {
      metadata: { name: 'cudn-bgp-a', labels: { [MANAGED_BY]: BGP_MANAGER } },
      spec: { nodeSelector: { matchLabels: routerLabels } },
    });
    this.addEgressIP('web', '10.0.1.1', 'worker-1');
    const probe = this.prober.probe.bind(this.prober);
    this.prober.probe = async (request, signal) => {
      const { node, path, deadlineMs } = request;
      const isHidden = this.areRouterAgentsSilent && path === 'agent' && routers.includes(node);
      if (!isHidden && !this.dead.has(node)) return probe(request, signal);
      await this.clock.sleep(deadlineMs, signal);
      return { result: 'silent', because: 'no answer', repeatedMs: deadlineMs * 0.9 };
    };
  }

  addEgressIP(name: string, egressIP: string, node?: string): void {
    const status = node !== undefined && { status: { items: [{ node, egressIP }] } };
    this.cluster.set(EGRESSIPS, name, { ...egressIPObject(name, [egressIP], pool), ...status });
  }

  admitRouters(): void {
    for (const name of routers) this.patch(`${NODES}/${name}`, { metadata: { labels: pool } });
  }
}

describe('routers with silent agents that become most of the egress nodes', () => {
  let site: Site;
  beforeEach(() => {
    site = new Site();
  });
  afterEach(() => site.end());

  /** Without `afterMs`, the agents never answer. */
  async function silenceAgents(forMs: number, afterMs?: number): Promise<void> {
    site.start();
    if (afterMs !== undefined) await site.advance(afterMs);
    site.areRouterAgentsSilent = true;
    await site.advance(forMs);
  }

  async function assertOnlyWorkersHost(): Promise<void> {
    site.addEgressIP('new', '10.0.1.2');
    await site.advance(4_000);
    assert.equal(site.nodesOf('new'), 'worker-2');
    await site.advance(60_000);
    site.dead.add('worker-1');
    await site.advance(2_500);
    assert.equal(site.nodesOf('web'), 'worker-2');
  }

  for (const [silence, forMs, afterMs] of [
    ['have never answered', 30_000, undefined],
    ['have long been silent', 30_000, 10_000],
    ['have only just become silent', 300, 10_000],
  ] as const)
    it(`get no address and delay no failover if the agents ${silence}`, async () => {
      await silenceAgents(forMs, afterMs);
      site.admitRouters();
      await assertOnlyWorkersHost();
    });

  it('get no address and delay no failover if no watcher runs at that moment', async () => {
    await silenceAgents(30_000, 10_000);
    await site.stop(['watcher']);
    site.admitRouters();
    site.start();
    await assertOnlyWorkersHost();
  });

  it('keep an address that they bring while their agents restart', async () => {
    await silenceAgents(3_000, 30_000);
    site.admitRouters();
    site.addEgressIP('brought', '10.0.1.2', 'router-1');
    await site.advance(3_000);
    site.areRouterAgentsSilent = false;
    await site.advance(20_000);
    assert.equal(site.nodesOf('brought'), 'router-1');
  });
});

describe('egress nodes that are routers too', () => {
  it('fail over as fast as others if a new watcher gets its lists before the log', async () => {
    const site = new Site();
    site.admitRouters();
    site.start();
    await site.advance(90_000);
    await site.stop(['watcher']);
    site.addEgressIP('routed', '10.0.1.2', 'router-1');
    const subscribe = site.log.subscribe.bind(site.log);
    site.log.subscribe = async function* (after, signal, ...rest) {
      await site.clock.sleep(50, signal);
      yield* subscribe(after, signal, ...rest);
    };
    for (const name of routers) site.dead.add(name);
    site.start();
    await site.advance(2_500);
    assert.match(site.nodesOf('routed'), /^worker-/);
    await site.end();
  });
});
