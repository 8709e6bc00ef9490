/** Calls to AWS whose answer, or whose credentials, never come in full. */
import assert from 'node:assert/strict';
import { type AwsCloud, openAwsCloud } from '../../adapters/aws/cloud.ts';
import type { Connection } from '../../adapters/aws/ec2.ts';
import { openClock } from '../../adapters/clock.ts';
import type { Answer } from '../../core/cloud-port.ts';
import { ApiserverDouble } from './apiserver-double.ts';

const { signal } = new AbortController();
const keys = { accessKeyId: 'test', secretAccessKey: 'test' };

const failureOf = (answer: Answer<unknown>): string =>
  'failure' in answer ? `${answer.failure.failureClass} ${answer.failure.code}` : '';

describe('a call to AWS', () => {
  let server: ApiserverDouble;
  let cloud: AwsCloud;
  const open = async (credentials: Connection['credentials']): Promise<void> => {
    server = await ApiserverDouble.start();
    const connection = { endpoint: server.url, credentials, requestTimeout: 1_000 };
    cloud = openAwsCloud({ clock: openClock(), random: () => 0, environment: true, connection });
  };
  afterEach(async () => {
    cloud.close();
    await server.stop();
  });

  for (const operation of ['list', 'identify'] as const)
    it(`fails when the answer to ${operation} stops halfway`, async () => {
      await open(keys);
      void server.next().then((exchange) => exchange.open().write('<Response>'));
      assert.equal(failureOf(await cloud[operation]('us-east-1', signal)), 'network TimeoutError');
    });

  it('fails when its credentials never come, and the next call asks for them again', async () => {
    let asked = 0;
    await open(() => (asked++ === 0 ? new Promise(() => {}) : Promise.resolve(keys)));
    assert.equal(failureOf(await cloud.list('us-east-1', signal)), 'network TimeoutError');
    const again = cloud.list('us-east-1', signal);
    const exchange = await server.next();
    assert.match(exchange.body, /DescribeRouteServerPeers/);
    exchange.cut();
    await again;
  });
});
