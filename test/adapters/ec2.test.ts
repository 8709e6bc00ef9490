/** The adapter to AWS over HTTP: the SDK's own requests, answers and errors. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AwsCloud, openAwsCloud } from '../../adapters/aws/cloud.ts';
import { hasCredentials } from '../../adapters/aws/ec2.ts';
import { openClock } from '../../adapters/clock.ts';
import type { Answer, CloudChange, CloudPeer } from '../../core/cloud-port.ts';
import { type Aws, openAws } from '../../dev/emulators/aws/open.ts';
import { type RegionControl, type Topology, topology } from '../../dev/emulators/aws/region.ts';

const { signal } = new AbortController();
const REGION = 'us-east-1';
const OWNER = 'cudn-bgp-routing-operator/test';

function failureIn(answer: Answer<unknown>) {
  assert.ok('failure' in answer, 'it failed');
  return answer.failure;
}

function valueIn<T>(answer: Answer<T>): T {
  assert.ok('value' in answer, 'failure' in answer ? answer.failure.message : '');
  return answer.value;
}

describe('the AWS adapter', () => {
  let aws: Aws;
  let cloud: AwsCloud;
  let region: RegionControl;
  let made: Topology;
  const connect = (requestTimeout: number): AwsCloud => {
    const { endpoint, credentials } = aws.client;
    const connection = { endpoint, credentials, requestTimeout };
    return openAwsCloud({ clock: openClock(), random: () => 0, environment: true, connection });
  };
  /** For a test that waits until a call has timed out. */
  const shortenTimeout = (): void => {
    cloud.close();
    cloud = connect(1_000);
  };
  beforeEach(async () => {
    aws = await openAws({ options: { pendingMs: 0, deletingMs: 0, invariants: [] } });
    region = aws.cloud.region(REGION);
    made = topology(region);
    cloud = connect(30_000);
  });
  afterEach(async () => {
    cloud.close();
    await aws.close();
  });

  const create = (index = 0): Extract<CloudChange, { kind: 'create' }> => ({
    kind: 'create',
    endpoint: made.endpoints[index]?.id ?? '',
    owner: OWNER,
    address: made.nodes[0]?.address ?? '',
    asn: 4_200_000_001,
    liveness: 'bfd',
  });
  const createPeer = async (): Promise<CloudPeer> => {
    const peer = valueIn(await cloud.apply(REGION, create(), signal));
    assert.ok(peer);
    return peer;
  };

  it('reads servers, endpoints, subnets, peers and instances together', async () => {
    region.peer(made.endpoints[0]?.id ?? '', '10.0.1.9', { tags: { 'managed-by': 'x/y' } });
    const ids = made.nodes.map(({ id }) => id);
    const answer = await cloud.discover(REGION, [...ids, 'i-0123456789abcdef0'], signal);
    const { servers, endpoints, subnets, peers, instances, instancesFailure } = valueIn(answer);
    assert.deepEqual(
      servers.map(({ id, asn, state, persistRoutes }) => [id, asn, state, persistRoutes]),
      [[made.server.id, 65_000, 'available', false]],
    );
    assert.deepEqual([endpoints.length, subnets.length, instances.length], [6, 3, 3]);
    assert.deepEqual(
      [peers[0]?.owner, peers[0]?.liveness, instancesFailure],
      ['x/y', 'bgp-keepalive', undefined],
    );
    const machine = made.nodes[0];
    const seen = instances.find(({ id }) => id === machine?.id);
    assert.deepEqual(seen, {
      id: machine?.id,
      state: 'running',
      zone: machine?.zone,
      interface: machine?.eni,
      subnet: machine?.subnet,
      address: machine?.address,
      sourceDestCheck: 'on',
    });
    assert.equal(answer.calls.length, 5);
    const again = await cloud.discover(REGION, ids, signal);
    assert.equal(again.calls.length, 4, 'subnets are known by now');
  });

  it('returns nothing for an empty region', async () => {
    const { servers, peers } = valueIn(await cloud.discover('eu-west-1', [], signal));
    assert.deepEqual([servers, peers], [[], []]);
  });

  it('reads more than 200 instances in several calls', async () => {
    const more = Array.from({ length: 401 }, (_, index) => `i-0${String(index).padStart(16, '0')}`);
    const answer = await cloud.discover(REGION, more, signal);
    const calls = answer.calls.filter(({ action }) => action === 'DescribeInstances');
    assert.equal(calls.length, 3);
  });

  it('creates a peer with its tag, and reads it again before it deletes it', async () => {
    const peer = await createPeer();
    assert.deepEqual(
      [peer.state, peer.asn, peer.liveness, peer.owner],
      ['pending', 4_200_000_001, 'bfd', OWNER],
    );
    const change = { kind: 'delete' as const, id: peer.id, owner: OWNER, isOurs: false };
    const answer = await cloud.apply(REGION, change, signal);
    assert.deepEqual(
      answer.calls.map(({ action }) => action),
      ['DescribeRouteServerPeers', 'DeleteRouteServerPeer'],
    );
    assert.ok(['deleting', 'deleted'].includes(valueIn(answer)?.state ?? ''));
    const again = await cloud.apply(REGION, change, signal);
    assert.equal(again.calls.length, 1, 'what is on its way out is not deleted again');
  });

  it('neither deletes nor tags a peer of another owner', async () => {
    const peer = await createPeer();
    region.setPeer(peer.id, { tags: { 'managed-by': 'terraform' } });
    const { id } = peer;
    const remove = await cloud.apply(
      ...([REGION, { kind: 'delete', id, owner: OWNER, isOurs: true }, signal] as const),
    );
    const tag = await cloud.apply(REGION, { kind: 'tag', id, owner: OWNER }, signal);
    assert.deepEqual(
      [failureIn(remove).failureClass, failureIn(tag).failureClass],
      ['foreign', 'foreign'],
    );
    assert.equal(aws.cloud.calls('DeleteRouteServerPeer').length, 0);
    assert.equal(aws.cloud.calls('CreateTags').length, 0);
  });

  it('tags an untagged peer, and changes source/destination checks', async () => {
    const { id } = region.peer(made.endpoints[1]?.id ?? '', '10.0.1.9');
    valueIn(await cloud.apply(REGION, { kind: 'tag', id, owner: OWNER }, signal));
    assert.equal(region.peers.find((peer) => peer.id === id)?.tags['managed-by'], OWNER);
    const eni = made.nodes[0]?.eni ?? '';
    for (const sourceDestCheck of ['off', 'on']) {
      const change = { kind: 'check' as const, interface: eni, sourceDestCheck };
      valueIn(await cloud.apply(REGION, change, signal));
      const now = region.interfaces.find((one) => one.id === eni)?.sourceDestCheck;
      assert.equal(now, sourceDestCheck === 'on');
    }
  });

  for (const kind of ['fail-after-apply', 'lost-reply'] as const)
    it(`does not send a create twice when the reply is missing: ${kind}`, async () => {
      shortenTimeout();
      aws.cloud.fault({ action: 'CreateRouteServerPeer', kind, times: Infinity });
      const { failureClass } = failureIn(await cloud.apply(REGION, create(), signal));
      assert.ok(failureClass === 'server' || failureClass === 'network', failureClass);
      assert.equal(aws.cloud.calls('CreateRouteServerPeer').length, 1);
    });

  it('reports a missing answer as a network failure', async () => {
    shortenTimeout();
    aws.cloud.fault({ action: 'DescribeRouteServerPeers', kind: 'hang' });
    assert.equal(failureIn(await cloud.list(REGION, signal)).failureClass, 'network');
  });

  it('names the missing permission without the account or the encoded message', async () => {
    aws.cloud.deny('ec2:AuthorizeSecurityGroupIngress');
    const failure = failureIn(await cloud.apply(REGION, create(), signal));
    assert.deepEqual(
      [failure.failureClass, failure.action],
      ['permission', 'ec2:AuthorizeSecurityGroupIngress'],
    );
    assert.doesNotMatch(failure.message, /\d{12}|Encoded|[\w-]{60,}/);
  });

  for (const [what, fault, failureClass] of [
    ['a throttle', { kind: 'throttle' }, 'throttled'],
    ['expired credentials', { kind: 'expired' }, 'identity'],
    ['an overloaded server', { kind: 'unavailable' }, 'server'],
    ['a cut connection', { kind: 'cut' }, 'network'],
    ['a state that does not allow it', { kind: 'error', code: 'IncorrectState' }, 'state'],
    ['a region that is not opted in', { kind: 'error', code: 'OptInRequired' }, 'configuration'],
    ['a quota', { kind: 'error', code: 'RouteServerPeerLimitExceeded' }, 'quota'],
    ['a duplicate', { kind: 'error', code: 'RouteServerPeerAlreadyExists' }, 'exists'],
    ['a bad value', { kind: 'error', code: 'InvalidParameterValue' }, 'refused'],
  ] as const)
    it(`reports ${what} as a failure of class ${failureClass}`, async () => {
      aws.cloud.fault({ action: '*', ...fault });
      assert.equal(failureIn(await cloud.list(REGION, signal)).failureClass, failureClass);
    });

  it('reports a refused connection as a network failure', async () => {
    const connection = { ...aws.client, endpoint: 'http://127.0.0.1:1' };
    const lonely = openAwsCloud({
      clock: openClock(),
      random: () => 0,
      environment: true,
      connection,
    });
    assert.equal(failureIn(await lonely.identify(REGION, signal)).failureClass, 'network');
    lonely.close();
  });

  it('reports invalid keys as an identity failure, for STS and for EC2', async () => {
    const credentials = { accessKeyId: 'AKIAUNKNOWN00000000', secretAccessKey: 'x' };
    const connection = { endpoint: aws.url, credentials };
    const other = openAwsCloud({
      clock: openClock(),
      random: () => 0,
      environment: true,
      connection,
    });
    assert.equal(failureIn(await other.identify(REGION, signal)).failureClass, 'identity');
    assert.equal(failureIn(await other.list(REGION, signal)).failureClass, 'identity');
    other.close();
  });
});

/** Sets variables for the time of a test, as they are injected into a pod. */
async function withEnvironment(
  variables: Readonly<Record<string, string | undefined>>,
  body: () => Promise<void>,
): Promise<void> {
  const before = { ...process.env };
  Object.assign(process.env, variables);
  try {
    await body();
  } finally {
    for (const name of Object.keys(process.env)) delete process.env[name];
    Object.assign(process.env, before);
  }
}

describe('the AWS adapter with a web identity', () => {
  let aws: Aws;
  let folder = '';
  beforeEach(async () => {
    aws = await openAws({ options: { invariants: [] } });
    folder = mkdtempSync(join(tmpdir(), 'sluice-aws-'));
  });
  afterEach(async () => {
    rmSync(folder, { recursive: true });
    await aws.close();
  });

  const open = (): AwsCloud =>
    openAwsCloud({
      clock: openClock(),
      random: () => 0,
      get environment() {
        return hasCredentials(process.env);
      },
    });
  const tokenFile = (): string => join(folder, 'token');
  const environment = (role: string): Record<string, string> => ({
    AWS_ENDPOINT_URL: aws.url,
    AWS_ROLE_ARN: role,
    AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile(),
    AWS_EC2_METADATA_DISABLED: 'true',
    HOME: folder,
  });

  it('exchanges the token once, and then reads EC2', async () => {
    writeFileSync(tokenFile(), aws.cloud.token());
    await withEnvironment(environment(aws.cloud.role()), async () => {
      const cloud = open();
      valueIn(await cloud.identify(REGION, signal));
      valueIn(await cloud.list(REGION, signal));
      assert.equal(aws.cloud.calls('AssumeRoleWithWebIdentity').length, 1, 'exchanged once');
      cloud.close();
    });
  });

  it('recovers from a wrong audience or role without a restart', async () => {
    writeFileSync(tokenFile(), aws.cloud.token({ audience: 'sts.amazonaws.com' }));
    await withEnvironment(environment(aws.cloud.role()), async () => {
      const cloud = open();
      assert.equal(failureIn(await cloud.identify(REGION, signal)).failureClass, 'identity');
      assert.equal(failureIn(await cloud.list(REGION, signal)).failureClass, 'identity');
      aws.cloud.role({ subjects: ['system:serviceaccount:other:other'] });
      writeFileSync(tokenFile(), aws.cloud.token());
      assert.equal(failureIn(await cloud.identify(REGION, signal)).failureClass, 'identity');
      aws.cloud.role();
      valueIn(await cloud.identify(REGION, signal));
      valueIn(await cloud.list(REGION, signal));
      cloud.close();
    });
  });

  it('reads a rotated token when the keys expire', async () => {
    writeFileSync(tokenFile(), aws.cloud.token());
    await withEnvironment(environment(aws.cloud.role()), async () => {
      const cloud = open();
      valueIn(await cloud.list(REGION, signal));
      writeFileSync(tokenFile(), aws.cloud.token({ subject: 'system:serviceaccount:x:y' }));
      aws.cloud.role({ subjects: ['system:serviceaccount:x:y'] });
      aws.cloud.expireKeys();
      assert.equal(failureIn(await cloud.list(REGION, signal)).failureClass, 'identity');
      valueIn(await cloud.list(REGION, signal));
      cloud.close();
    });
  });

  it('reads the file of a Secret once it is there, and again after a refusal', async () => {
    const file = join(folder, 'credentials');
    const write = (id: string): void =>
      writeFileSync(file, `[default]\naws_access_key_id=${id}\naws_secret_access_key=secret\n`);
    const variables = { AWS_ENDPOINT_URL: aws.url, AWS_EC2_METADATA_DISABLED: 'true' };
    await withEnvironment({ ...variables, AWS_SHARED_CREDENTIALS_FILE: file }, async () => {
      const cloud = open();
      assert.equal(failureIn(await cloud.identify(REGION, signal)).failureClass, 'environment');
      write('AKIAWRONG');
      assert.equal(failureIn(await cloud.identify(REGION, signal)).failureClass, 'identity');
      write(aws.key.id);
      valueIn(await cloud.identify(REGION, signal));
      cloud.close();
    });
  });

  it('reports an environment without credentials', async () => {
    const nothing = { AWS_ENDPOINT_URL: aws.url, AWS_EC2_METADATA_DISABLED: 'true', HOME: folder };
    await withEnvironment(nothing, async () => {
      const cloud = open();
      assert.equal(failureIn(await cloud.identify(REGION, signal)).failureClass, 'environment');
      cloud.close();
    });
  });
});
