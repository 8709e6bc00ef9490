/** When the publisher writes a checkpoint, and how it finds an older copy of the log by it. */
import assert from 'node:assert/strict';
import type { Checkpoints } from '../../../adapters/nats/checkpoint.ts';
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

/** A log whose only stream ends at `sequence`, and the ConfigMap with its record. */
class RecordedLog implements CheckpointLog {
  sequence = 9;
  resets = 0;
  #record: unknown = {};

  async checkpoints(): Promise<Checkpoints> {
    return { watcher: { created: '', sequence: this.sequence, id: '' } };
  }

  async contradiction({ watcher }: Checkpoints): Promise<string> {
    return (watcher?.sequence ?? 0) > this.sequence ? 'the stream ends too early' : '';
  }

  async reset(): Promise<void> {
    this.resets++;
  }

  async startWriter(): Promise<CheckpointWriter> {
    const request: Cluster['request'] = async ({ method, body }) => {
      if (method === 'PATCH') this.#record = body;
      return { ...answer(200), body: this.#record };
    };
    const logger = { ...console, error: () => {} };
    const writer = new CheckpointWriter('sluice/sluice-log', { request }, logger);
    await writer.check(this, new AbortController().signal);
    return writer;
  }
}

async function writeAndRecord(writer: CheckpointWriter): Promise<void> {
  const request: Cluster['request'] = async () => answer(200);
  await writer.watching({ request }).request(mergePatch(RECORD, {}), new AbortController().signal);
  await writer.close();
}

describe('a log that has lost its end', () => {
  it('is reset by the next publisher, and only once', async () => {
    const recorded = new RecordedLog();
    await writeAndRecord(await recorded.startWriter());
    recorded.sequence--;
    await recorded.startWriter();
    await recorded.startWriter();
    assert.equal(recorded.resets, 1);
  });

  it('is not recorded as the current one by a checkpoint that was due', async () => {
    const recorded = new RecordedLog();
    const writer = await recorded.startWriter();
    await writeAndRecord(writer);
    recorded.sequence--;
    await writeAndRecord(writer);
    await recorded.startWriter();
    assert.equal(recorded.resets, 1);
  });
});
