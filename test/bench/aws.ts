/** What aws-sync costs AWS: calls at the size of the PoC, and a hundred nodes replaced at once. */
import { gone, node, scene } from '../services/aws-sync/cluster.ts';
import type { Row } from './row.ts';

const MINUTE = 60_000;

export async function benchAws(): Promise<readonly Row[]> {
  return [...(await benchCalls()), ...(await benchReplacement())];
}

/** One Route Server, six endpoints, three nodes. */
async function benchCalls(): Promise<readonly Row[]> {
  const s = scene();
  await s.bench.run(2 * MINUTE);
  const settled = s.bench.aws.calls().length;
  s.bench.aws.clearLog();
  await s.bench.run(60 * MINUTE);
  const hour = s.bench.aws.calls().length;
  const passes = s.bench.aws.calls('DescribeRouteServers').length;
  return [
    { name: 'AWS calls until six peers work', value: settled, unit: 'calls' },
    { name: 'AWS calls in an hour at rest', value: hour, unit: 'calls', limit: 300 },
    { name: 'AWS calls per full refresh', value: hour / passes, unit: 'calls', limit: 5 },
  ];
}

/**
 * 200 creates under the documented buckets: 50 at once and 5 a second is 30 s at best. The quota is
 * raised, since 34 old and 34 new peers meet at each endpoint.
 */
async function benchReplacement(): Promise<readonly Row[]> {
  const peersPerEndpoint = 100;
  const s = scene({
    size: { nodes: 100 },
    settings: { peersPerEndpoint },
    awsOptions: { peersPerEndpoint, invariants: ['I1', 'I2', 'I3'] },
  });
  await s.bench.run(2 * MINUTE);
  s.bench.aws.clearLog();
  const before = new Set(s.bench.region.livePeers().map(({ id }) => id));
  for (const [index, machine] of s.made.nodes.entries()) {
    const fresh = s.bench.region.replace(machine.id);
    s.bench.observe(gone(`worker-${index}`), node(`new-${index}`, fresh));
  }
  const creates = () => s.bench.aws.calls('CreateRouteServerPeer');
  await s.bench.until('200 creates', 5 * MINUTE, () => creates().length >= 200);
  const [first] = creates();
  const tookMs = (creates()[199]?.atMs ?? Infinity) - (first?.atMs ?? 0);
  const reads = s.bench.aws.calls('DescribeRouteServerPeers').length;
  await s.bench.run(MINUTE);
  s.bench.aws.check();
  const fresh = s.bench.region.livePeers().filter(({ id }) => !before.has(id));
  const refused = s.bench.aws.calls().filter(({ code }) => code === 'RequestLimitExceeded');
  return [
    { name: '100 nodes replaced: 200 creates', value: tookMs / 1000, unit: 's', limit: 36 },
    { name: '100 nodes replaced: listings meanwhile', value: reads, unit: 'calls', least: 4 },
    { name: '100 nodes replaced: throttled', value: refused.length, unit: 'calls', limit: 0 },
    {
      name: '100 nodes replaced: new peers',
      value: fresh.length,
      unit: 'peers',
      limit: 200,
      least: 200,
    },
  ];
}
