/** Without its lease, aws-sync can read from AWS but not write. */
import assert from 'node:assert/strict';
import { type AwsCloud, openAwsCloud } from '../../adapters/aws/cloud.ts';
import { openClock } from '../../adapters/clock.ts';
import { StaleWriter } from '../../core/ports.ts';
import { type Aws, openAws } from '../../dev/emulators/aws/open.ts';
import { type Topology, topology } from '../../dev/emulators/aws/region.ts';

const REGION = 'eu-west-1';
const { signal } = new AbortController();

describe('aws-sync without its lease', () => {
  let aws: Aws;
  let cloud: AwsCloud;
  let made: Topology;
  let may = true;
  beforeEach(async () => {
    may = true;
    aws = await openAws({ options: { pendingMs: 0, deletingMs: 0, invariants: [] } });
    made = topology(aws.cloud.region(REGION));
    const { endpoint, credentials } = aws.client;
    const connection = { endpoint, credentials, requestTimeout: 30_000 };
    const options = { clock: openClock(), random: () => 0, environment: true, connection };
    cloud = openAwsCloud({ ...options, mayWrite: () => may });
  });
  afterEach(async () => {
    cloud.close();
    await aws.close();
  });

  const create = () =>
    cloud.apply(
      REGION,
      {
        kind: 'create',
        endpoint: made.endpoints[0]?.id ?? '',
        owner: 'sluice/test',
        address: made.nodes[0]?.address ?? '',
        asn: 4_200_000_001,
        liveness: 'bfd',
      },
      signal,
    );

  it('sends no change and stops, but can still read', async () => {
    may = false;
    await assert.rejects(create(), StaleWriter);
    assert.equal(aws.cloud.calls('CreateRouteServerPeer').length, 0);
    assert.ok('value' in (await cloud.list(REGION, signal)));
    may = true;
    assert.ok('value' in (await create()));
    assert.equal(aws.cloud.calls('CreateRouteServerPeer').length, 1);
  });

  it('does not delete a peer that it has just read', async () => {
    const answer = await create();
    const id = 'value' in answer ? (answer.value?.id ?? '') : '';
    // It may read, but no longer write.
    may = false;
    const change = { kind: 'delete', id, owner: 'sluice/test', isOurs: true } as const;
    await assert.rejects(cloud.apply(REGION, change, signal), StaleWriter);
    assert.equal(aws.cloud.calls('DeleteRouteServerPeer').length, 0);
    assert.ok(aws.cloud.calls('DescribeRouteServerPeers').length > 0);
  });
});
