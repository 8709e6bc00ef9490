/** Failures of other controllers as stories, and the page that lists them all. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { rehearse } from '../cli/rehearse/rehearse.ts';

const root = new URL('../', import.meta.url);
const folder = new URL('field-reports/', import.meta.url);
const stories = readdirSync(folder)
  .filter((name) => name.endsWith('.yaml'))
  .sort();

interface Row {
  readonly report: string;
  readonly proof: string;
}

const page = readFileSync(new URL('test/field-reports/README.md', root), 'utf8');
const rows = page.split('\n').flatMap((line): Row[] => {
  const cells = line.split('|').map((cell) => cell.trim());
  const [, report] = /^([a-e]\d+) /.exec(cells[1] ?? '') ?? [];
  return report === undefined ? [] : [{ report, proof: cells[3] ?? '' }];
});
const vectors = readFileSync(new URL('vectors/egressip.json', import.meta.url), 'utf8');

/** What a row names but the project lacks. */
function missing({ proof }: Row): readonly string[] {
  return proof.split(/[;,] /).flatMap((part) => {
    const [, name = ''] = /`([^`]+)`/.exec(part) ?? [];
    const [, title] = /"([^"]+)"/.exec(part) ?? [];
    if (name === '') return /^(see e\d|other work: )/.test(part) ? [] : [part];
    if (stories.includes(`${name}.yaml`)) return [];
    if (!name.includes('/')) return vectors.includes(`"${name}"`) ? [] : [name];
    if (!existsSync(new URL(name, root))) return [name];
    const summary =
      title === undefined || readFileSync(new URL(name, root), 'utf8').includes(title);
    return summary ? [] : [`${name} "${title}"`];
  });
}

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

describe('the page of field reports', () => {
  it('has one row for each report that a story is about, with that story as a proof', () => {
    assert.ok(stories.length > 0);
    for (const name of stories) {
      const [about = ''] = readFileSync(new URL(name, folder), 'utf8').split(':');
      assert.ok(about.startsWith(`# ${name.slice(0, 3)}`), `${name} begins with its own report`);
      for (const report of about.slice(2).split(', ')) {
        const own = rows.filter((row) => row.report === report);
        assert.equal(own.length, 1, `rows of ${report}`);
        assert.ok(own[0]?.proof.includes(`\`${name.slice(0, -5)}\``), `${report} lacks ${name}`);
      }
    }
  });

  it('names only existing proofs', () => {
    const gaps = rows.flatMap((row) => missing(row).map((gap) => `${row.report}: ${gap}`));
    assert.deepEqual(gaps, []);
  });
});
