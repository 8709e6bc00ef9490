/** Each reason that a diagnostic or a plan can give has a remedy in the reference. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { mismatchVerbs } from '../core/events/mismatch.ts';
import { alertText, remedies } from '../tools/reference/reasons.ts';

/** A reason is the value of `reason`, or the first argument of a function that makes a kind. */
const reasonsIn = (source: string): readonly string[] =>
  source.match(/(?<=(?:\breason:|\bspecificReason:|(?:[^.\w]|\.{3})\w+\()\s*')[A-Z]\w+(?=')/g) ??
  [];

const sourcesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `${folder}/${name}`);

const lacking = (reasons: readonly string[]): readonly string[] =>
  reasons.filter((reason) => !remedies.get(reason));

describe('the page of reasons', () => {
  it('has a remedy for each reason in the source', () => {
    // Unlike a pattern, a folder that has moved fails the test.
    const files = [
      ...['bgp', 'built-in', 'problems', 'plan'].flatMap((name) => sourcesIn(`analysis/${name}`)),
      'analysis/why/host-settings.ts',
      'core/events/selection.ts',
    ];
    const reasons = files.flatMap((file) => reasonsIn(readFileSync(file, 'utf8')));
    assert.ok(reasons.length > 50, `only ${reasons.length} reasons were found`);
    assert.deepEqual(lacking([...reasons, ...Object.keys(mismatchVerbs)]), []);
  });

  it('has a remedy for each reason of a BGP condition', () => {
    const page = readFileSync('docs/reference/api.md', 'utf8');
    const cells = page.split('### Of a CUDNBgpConfig')[1]?.match(/(?<=\| )(`\w+`(, )?)+(?=:)/g);
    const reasons: readonly string[] = cells?.join().match(/\w+/g) ?? [];
    assert.ok(reasons.includes('ZoneDown'));
    assert.deepEqual(lacking(reasons), []);
  });

  it('names the alert of each reason, or says why it needs none', () => {
    const silent = [...remedies.keys(), 'Flooded'].filter((reason) => !alertText(reason));
    assert.deepEqual(silent, ['Flooded']);
  });

  it('notices a new reason', () => {
    const source = "a = { reason: 'Flooded' }; ...anyKind(\n'Burnt', 'x'); kindOf('NoNode')";
    assert.deepEqual(lacking(reasonsIn(source)), ['Flooded', 'Burnt']);
  });
});
