/** Every vector of test/vectors/egressip.json, through the whole chain on simulated adapters. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { better } from './vectors/better.ts';
import type { VectorFile } from './vectors/format.ts';
import { distinguish, play } from './vectors/play.ts';
import { runVectors } from './vectors/runner.ts';
import { playTables } from './vectors/unit.ts';

const path = new URL('vectors/egressip.json', import.meta.url);
const file = JSON.parse(readFileSync(path, 'utf8')) as VectorFile;
const tables = await playTables(file.unit);

describe('the vectors of the EgressIP control plane', () => {
  for (const verdict of tables) {
    if (verdict.word === 'skip') continue;
    it(`${verdict.name}: each row has the documented result`, () => assert.equal(verdict.text, ''));
  }
  for (const vector of file.vectors) {
    it(vector.name, async () => {
      const verdict = await play(vector);
      const from = vector.expect.distinctFrom;
      const other = file.vectors.find(({ name }) => name === from);
      const result = distinguish(vector, verdict, other && (await play(other)));
      assert.notEqual(result.word, 'fail', result.text);
    });
  }

  it('are marked "better" only for known weaknesses of the snapshot, at most five times', () => {
    const names = Object.keys(better);
    const headOnly = file.vectors.filter((vector) => vector.headOnly).map(({ name }) => name);
    assert.deepEqual(
      names.filter((name) => !headOnly.includes(name)),
      [],
    );
    assert.ok(names.length <= 5);
  });

  it('are all played, except the tables of retries and of gRPC checks', async () => {
    const lines: string[] = [];
    await runVectors(file, (line) => lines.push(line));
    const skipped = lines.filter((line) => line.startsWith('skip '));
    assert.deepEqual(
      skipped.map((line) => line.split(' ')[1]),
      ['unit/grpcClient', 'unit/grpcProbeTable', 'unit/retry'],
    );
    assert.equal(lines.at(-1), '137 passed, 0 failed, 3 skipped');
  });

  it('fail when the cloud objects differ from the expected ones', async () => {
    const name = 'cloud-assign-needs-confirmation';
    const vector = file.vectors.find((one) => one.name === name);
    assert.ok(vector);
    const expected = [{ name: '192.168.126.101', specNode: 'node2', deleting: true }];
    const wrong = { ...vector, expect: { cloudPrivateIPConfigs: expected } };
    const { word, text } = await play(wrong);
    assert.equal(word, 'fail');
    assert.match(text, /expected specNode node2, got node1; .* expected deleting true, got false/);
    const none = { ...vector, expect: { noCloudPrivateIPConfigs: ['192.168.126.101'] } };
    assert.match((await play(none)).text, /there is a CloudPrivateIPConfig 192\.168\.126\.101/);
  });
});

describe('the runner of vectors', () => {
  const named = file.vectors.find(({ name }) => name === 'okep-label-loss-reassigns');
  assert.ok(named);

  it('names the unmet expectation and counts a failure', async () => {
    const status = { egressip: [{ egressIP: '192.168.126.101', node: 'nowhere' }] };
    const wrong = { ...named, expect: { status, probed: ['nowhere'] } };
    const lines: string[] = [];
    const tally = await runVectors({ unit: {}, vectors: [wrong] }, (line) => lines.push(line));
    assert.equal(tally.failed, 1);
    assert.match(lines[0] ?? '', /^fail okep-label-loss-reassigns: egressip: expected 192\.168/);
    assert.match(lines[0] ?? '', /on nowhere, got 192\.168\.126\.101 on node\d; probed: /);
    assert.equal(lines.at(-1), '0 passed, 1 failed, 0 skipped');
  });

  it('fails a difference that is not marked as a weakness of the snapshot', async () => {
    const name = 'deleted-object-frees-ip-only-on-next-trigger';
    const vector = file.vectors.find((one) => one.name === name);
    assert.ok(vector);
    const { headOnly: _, ...ordinary } = vector;
    assert.equal((await play(ordinary)).word, 'fail');
  });

  it('fails a situation that has the same events as another', async () => {
    const verdict = await play(named);
    const same = { ...named, expect: { distinctFrom: named.name } };
    assert.equal(distinguish(same, verdict, verdict).word, 'fail');
  });
});
