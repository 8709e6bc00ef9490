/** Which requests of the publisher lead to a checkpoint in its record. */
import assert from 'node:assert/strict';
import type { CheckpointLog } from '../../../adapters/nats/log.ts';
import type { Cluster, KubeRequest } from '../../../core/ports.ts';
import type { Logger } from '../../../runtime/logger.ts';
import { CheckpointWriter } from '../../../services/publisher/adapters/checkpoint.ts';
import { mergePatch } from '../../../services/publisher/reconcile/requests.ts';
import { probeRequest } from '../../../services/publisher/way/webhook.ts';
import { RECORD } from '../../worlds/ways.ts';
import { answer } from './harness.ts';

const log: CheckpointLog = {
  checkpoints: () => Promise.resolve({}),
  contradiction: () => Promise.resolve(''),
  reset: () => assert.fail('the log is reset'),
};

async function checkpointsAfter(sent: KubeRequest): Promise<number> {
  const requests: KubeRequest[] = [];
  const request: Cluster['request'] = (one) => {
    requests.push(one);
    return Promise.resolve(answer(200));
  };
  const { signal } = new AbortController();
  const writer = new CheckpointWriter('sluice/sluice-log', { request }, {} as Logger);
  await writer.check(log, signal);
  await writer.watching({ request }).request(sent, signal);
  const { length } = requests;
  await writer.close();
  return requests.length - length;
}

describe('the checkpoint of the log', () => {
  it('follows a write, but no probe of the webhook', async () => {
    assert.equal(await checkpointsAfter(mergePatch(RECORD, {})), 1);
    assert.equal(await checkpointsAfter(probeRequest(RECORD)), 0);
  });
});
