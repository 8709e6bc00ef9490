/** Failures of other controllers as stories. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { rehearse } from '../cli/rehearse/rehearse.ts';

const folder = new URL('field-reports/', import.meta.url);
const stories = readdirSync(folder)
  .filter((name) => name.endsWith('.yaml'))
  .sort();

describe('field report', () => {
  for (const name of stories) {
    const text = readFileSync(new URL(name, folder), 'utf8');
    const [, title = ''] = /^# (.+)/.exec(text) ?? [];
    it(`${title} (${name})`, async () => {
      assert.match(title, /^[a-d]\d+/, 'the first line of a story names its report');
      const lines: string[] = [];
      const tally = await rehearse(text, { print: (line) => lines.push(line), file: name });
      assert.equal(tally.failed, 0, lines.join('\n'));
      assert.ok(tally.passed > 0, 'a story needs expectations');
    });
  }
});
