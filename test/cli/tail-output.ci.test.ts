/** The cursor of `sluice tail` never runs ahead of the file that gets its output. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson, property } from '../../core/json.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { finish } from './process.ts';
import { ship } from './shipper.ts';

describe('tail with a cursor file', () => {
  let folder = '';
  beforeEach(() => void (folder = temporaryFolder()));
  afterEach(() => removeFolder(folder));

  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  const position = () => JSON.parse(read('cursor')).position;

  /** A block has 512 bytes, which is enough for two events and a part of the third. */
  function run(count: number, blocks: string) {
    const shipper = import.meta.resolve('./shipper.ts');
    const code = `(await import('${shipper}')).ship('cursor', ${count})`;
    const script = `ulimit -f ${blocks}; exec "$0" --input-type=module -e "$1" >> events`;
    return finish(spawn('sh', ['-c', script, process.execPath, code], { cwd: folder, env: {} }));
  }

  it('fails when the file takes a part of an event, and repeats it in a new line', async () => {
    assert.equal((await run(2, '1')).code, 0);
    const full = await run(3, '1');
    assert.match(full.err, /cannot write the output \(EFBIG/);
    assert.deepEqual([full.code, position()], [1, 2]);
    assert.equal((await run(4, '9')).code, 0);
    const lines = read('events').trimEnd().split('\n');
    const sequences = lines.map((line) => property(parseJson(line), 'sequence'));
    assert.deepEqual(sequences, [1, 2, undefined, 3, 4]);
  });

  it('does not move the cursor before the output is on the disk', async () => {
    let isWritten = false;
    const out = () => void (isWritten = true);
    const sync = () => assert.ok(!isWritten, 'the power is lost');
    await assert.rejects(ship(join(folder, 'cursor'), 2, { out, sync }), /the power is lost/);
    assert.equal(position(), 0);
  });
});
