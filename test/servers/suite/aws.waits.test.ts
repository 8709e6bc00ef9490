/** `make test-e2e-aws` passes against `make up` with the emulated AWS. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as sdk from '@aws-sdk/client-ec2';
import { makeUp, manifests, ON_AWS, type Up } from './site.ts';

describe('make test-e2e-aws', () => {
  let up: Up;
  let ec2: sdk.EC2Client;
  before(async () => {
    up = await makeUp(ON_AWS);
    await up.deleteSample();
    await up.labelRouters('worker-1', 'worker-2');
    const { env } = up.suite;
    const [accessKeyId = '', secretAccessKey = ''] = [
      env['AWS_ACCESS_KEY_ID'],
      env['AWS_SECRET_ACCESS_KEY'],
    ];
    const endpoint = env['AWS_ENDPOINT_URL']!;
    ec2 = new sdk.EC2Client({
      region: 'us-east-1',
      endpoint,
      credentials: { accessKeyId, secretAccessKey },
    });
  });
  after(async () => {
    ec2?.destroy();
    await up?.stop();
  });

  it('passes with the shipped profile, and leaves EC2 as it was', async () => {
    const { said } = await up.suite.assertPasses(['test-e2e-aws', 'aws'], 14, /no egressip.yaml/);
    assert.ok(!said.includes(up.suite.env['AWS_SECRET_ACCESS_KEY']!));
    const { RouteServerPeers = [] } = await ec2.send(new sdk.DescribeRouteServerPeersCommand({}));
    assert.deepEqual([...new Set(RouteServerPeers.map(({ State }) => State))], ['deleted']);
    const { Reservations = [] } = await ec2.send(new sdk.DescribeInstancesCommand({}));
    const checks = Reservations.flatMap(({ Instances = [] }) => Instances)
      .flatMap(({ NetworkInterfaces = [] }) => NetworkInterfaces)
      .map(({ SourceDestCheck }) => SourceDestCheck);
    assert.deepEqual(checks, [true, true, true]);
  });

  it('refuses a Route Server that does not exist', async () => {
    const config = readFileSync(join(manifests, 'aws', 'cudnbgpconfig.yaml'), 'utf8');
    const wrong = config.replace(/rs-\w+/, 'rs-0123456789abcdef0');
    const profile = up.suite.profile({ 'cudnbgpconfig.yaml': wrong }, 'aws');
    const { said } = await up.suite.run(['test-e2e-aws', profile]);
    assert.match(said, /^Nothing was changed: .*config.yaml: spec.aws.routeServerIDs: no endpoint/);
  });

  it('refuses a router with a peer that was made by hand, which Sluice would adopt', async () => {
    const { status } = await up.suite.api.get('/api/v1/nodes/worker-1');
    const { RouteServerEndpoints = [] } = await ec2.send(
      new sdk.DescribeRouteServerEndpointsCommand({}),
    );
    const peer = {
      RouteServerEndpointId: RouteServerEndpoints[0]!.RouteServerEndpointId,
      PeerAddress: status.addresses[0].address,
      BgpOptions: { PeerAsn: 65_001 },
    };
    await ec2.send(new sdk.CreateRouteServerPeerCommand(peer));
    const { said } = await up.suite.run(['test-e2e-aws', 'aws']);
    assert.match(said, /^Nothing was changed: worker-1 has rsp-\w+, a peer that the suite did not/);
  });
});
