/** The command line as a single file has the format of the other systems. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { certificatesAt, loadCommands } from '../../tools/release/signature.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { programBuilder } from './programs.ts';

describe('the command line as a single file', function () {
  // Beside other tests, Node needs over three minutes to write the program for macOS.
  this.timeout(TIMEOUT_MS * 1.5);
  const build = programBuilder();

  it('is a program for Windows without the signature of Node', () => {
    const program = readFileSync(build('windows-x64'));
    const at = certificatesAt(program);
    assert.equal(program.readBigUInt64LE(at), 0n);
  });

  it('has a signature that macOS accepts: the checksum of each page', () => {
    const program = readFileSync(build('macos-arm64'));
    const command = loadCommands(program).find(({ kind }) => kind === 0x1d);
    const signature = program.readUInt32LE((command?.at ?? 0) + 8);
    assert.equal(signature % 16, 0);
    // The first part of the signature is the code directory. All of it is big-endian.
    const directory = program.subarray(signature + program.readUInt32BE(signature + 16));
    assert.equal(directory.readUInt32BE(0), 0xfade0c02);
    const [hashes, pages, end] = [16, 28, 32].map((at) => directory.readUInt32BE(at)) as [
      number,
      number,
      number,
    ];
    assert.equal(end, signature);
    assert.equal(pages, Math.ceil(end / 4096));
    for (let page = 0; page < pages; page++) {
      const bytes = program.subarray(page * 4096, Math.min(end, (page + 1) * 4096));
      const expected = directory.subarray(hashes + page * 32, hashes + (page + 1) * 32);
      assert.ok(createHash('sha256').update(bytes).digest().equals(expected), `page ${page}`);
    }
  });
});
