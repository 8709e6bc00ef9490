/** A refusal is reported in the cloud's own words, with the permission that is missing. */
import assert from 'node:assert/strict';
import { refusal as azureRefusal } from '../../../dev/emulators/azure/azure.ts';
import { nccRefusal, refusal } from '../../../dev/emulators/gcp/conventions.ts';
import type { Reply } from '../../../dev/emulators/https.ts';
import { AzureBench } from './azure-bench.ts';
import { message, scene } from './cluster.ts';
import { GcpBench } from './gcp-bench.ts';
import { MINUTE } from './json-bench.ts';

async function onGoogle(method: string, part: string, reply: Reply): Promise<GcpBench> {
  const bench = new GcpBench();
  bench.gcp.spokes.createMs = 10_000;
  bench.gcp.fault = (request) =>
    request.method === method && request.url.includes(part) ? reply : undefined;
  await bench.run(2 * MINUTE);
  return bench;
}

describe('a refusal of a cloud', () => {
  it('names an organization policy at once, despite the code of a stale write', async () => {
    const text = 'Constraint constraints/compute.vmCanIpForward violated for project shop.';
    const bench = await onGoogle('PUT', '/instances/', refusal(412, 'conditionNotMet', text));
    const [first] = bench.events.flatMap(({ event }) =>
      event.kind === 'InterfaceChanged' ? [event] : [],
    );
    assert.equal(first?.streak?.isReported, true);
    assert.equal(bench.phase, 'Degraded');
    assert.ok(message(bench).includes(text));
    await bench.run(28 * MINUTE);
    assert.ok(bench.gcp.writes.length <= 3 * 30, `${bench.gcp.writes.length} writes`);
  });

  it('says nothing of a stale write that passes', async () => {
    const bench = new GcpBench();
    const endMs = bench.clock.nowMs() + 20_000;
    bench.gcp.fault = ({ method }) =>
      method === 'PUT' && bench.clock.nowMs() < endMs ? refusal(412, 'conditionNotMet') : undefined;
    await bench.until('Ready', 10 * MINUTE, () => bench.phase === 'Ready');
    assert.ok(!bench.events.some(({ event }) => 'phase' in event && event.phase === 'Degraded'));
  });

  it('does not take a disabled API for a missing permission', async () => {
    const text =
      'Network Connectivity API has not been used in project 7 before or it is disabled.';
    const bench = await onGoogle('GET', '/spokes', nccRefusal(403, 'PERMISSION_DENIED', text));
    const said = message(bench, 'AWSEndpointsDiscovered');
    assert.ok(said.includes(text) && !said.includes('not allowed'), said);
  });

  it('names a quota that is sent as throttling', async () => {
    const text = "Quota 'SpokesPerProjectPerRegion' is exhausted.";
    const bench = await onGoogle('POST', '/spokes', nccRefusal(429, 'RESOURCE_EXHAUSTED', text));
    assert.ok(message(bench).includes(text), message(bench));
  });

  it('names the permission and its scope on Google Cloud', async () => {
    const text = "Required 'compute.networks.get' permission for 'projects/host/global/networks/a'";
    const bench = await onGoogle('PATCH', '/routers/', refusal(403, 'forbidden', text));
    assert.match(message(bench), /compute\.networks\.get is not allowed on projects\/host\/global/);
  });

  it('names each linked permission of Azure with its scope, and not the granted one', async () => {
    const [subnet, pool] = ['subnets', 'backendAddressPools'].map((kind) => `${kind}/join/action`);
    const text =
      `The client '${'x'.repeat(300)}' has permission to perform action 'interfaces/write' on ` +
      `scope '/nodes/nic'; however, it does not have permission to perform action(s) ` +
      `'${subnet},${pool}' on the linked scope(s) '/net/subnets/a,/nodes/pools/b' (respectively).`;
    const bench = new AzureBench(1);
    bench.azure.fault = ({ method }) =>
      method === 'PUT' ? azureRefusal(403, 'LinkedAuthorizationFailed', text) : undefined;
    await bench.run(MINUTE);
    const named = `${subnet} and ${pool} is not allowed on /net/subnets/a and /nodes/pools/b (it`;
    assert.ok(message(bench).includes(named), message(bench));
    assert.doesNotMatch(message(bench), /interfaces\/write/);
  });

  it('names the resource on AWS, and keeps the sentence', async () => {
    const { bench } = scene();
    bench.aws.deny('CreateRouteServerPeer');
    await bench.run(MINUTE);
    assert.match(message(bench), /CreateRouteServerPeer is not allowed on \S+ \(You are not auth/);
  });
});
