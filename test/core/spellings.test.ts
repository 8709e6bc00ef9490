/** Ranges, durations and selectors are read as people type them, or refused in words. */
import assert from 'node:assert/strict';
import { parseFiles } from '../../cli/plan/file.ts';
import { parseDuration } from '../../core/kube-object.ts';
import { compile, readSelector, selectorInAnnotation } from '../../core/selector.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { parseBlock, textOfBlock } from '../../services/assigner/claims/blocks.ts';
import { rangeOf } from '../../services/watcher/objects/project-claims.ts';
import { specSchemas } from '../../tools/reference/schemas.ts';
import { entries, hours, keys, noDurations, noKeys, noValues } from './spellings.ts';

const read = (object: object) => parseFiles([{ file: 'f', text: JSON.stringify(object) }]);
const range = (more: object) => rangeObject('dmz', ['10.0.0.1'], more);
const problemOf = (key: string, value = '') =>
  compile({ matchLabels: { [key]: value }, matchExpressions: [] }).problem;

function meaningOf(text: string): string {
  read(rangeObject('dmz', [text]));
  const block = parseBlock(text);
  return typeof block === 'string' ? block : textOfBlock(block);
}

describe('an entry of a range', () => {
  for (const [text, meant] of Object.entries(entries))
    it(`may be "${text}"`, () => assert.equal(meaningOf(text), meant));

  for (const [text, advice] of Object.entries({
    '10.0.0.096-10.0.0.099': /leading zeros.*write 10.0.0.96-10.0.0.99$/,
    '2001:db8::a0-::af': /in full, such as 2001:db8::af$/,
    '10.0.0.109-100': /reversed; write 10.0.0.100-10.0.0.109$/,
    '10.0.0.100-256': /is invalid/,
    '10.0.0.100-1.9': /is invalid/,
    '10.0.0.0/255.0.255.0': /invalid netmask/,
    '10.0.0.0/0.0.0.255': /invalid netmask/,
    '10.0.0.9/255.255.255.0': /write 10.0.0.0\/24$/,
  }))
    it(`gets advice for "${text}"`, () => assert.match(meaningOf(text), advice));

  it('is not two addresses', () => {
    for (const text of ['10.0.0.1, 10.0.0.2', '10.0.0.1 10.0.0.2', '10.0.0.1 0'])
      assert.throws(() => meaningOf(text), /must be one address, FIRST-LAST or a CIDR, such as/);
  });
});

describe('the duration of a hold', () => {
  it('may have days, words and spaces', () => {
    for (const [holdFor, meant] of Object.entries(hours)) {
      read(range({ holdFor }));
      const metadata = { name: 'dmz', uid: '1', resourceVersion: '1' };
      assert.equal(rangeOf({ metadata, spec: { holdFor } }).holdForMs, meant * 3_600_000, holdFor);
    }
  });

  it('is never guessed', () => {
    for (const holdFor of noDurations) {
      assert.equal(parseDuration(holdFor), undefined, holdFor);
      assert.throws(() => read(range({ holdFor })), /must be a duration .* such as 7d/);
    }
  });
});

describe('the schemas for files', () => {
  it('have words for each pattern', () => {
    assert.doesNotMatch(JSON.stringify(specSchemas(), null, 1), /"pattern": .*\n(?! *"message")/);
  });

  it('refuse what a list has twice', () => {
    const groups = ['10.0.0.1', '10.0.0.2'].map((one) => ({ name: 'a', addresses: [one] }));
    assert.throws(() => read(range({ groups })), /groups\[1\]: "a" is listed twice/);
    const claim = claimObject('shop', 'web', { range: 'dmz', addresses: ['::1', '::1'] });
    assert.throws(() => read(claim), /addresses\[1\]: "::1" is listed twice/);
  });
});

describe('a selector', () => {
  it('has only the keys and values that Kubernetes allows', () => {
    for (const key of keys) assert.equal(problemOf(key), undefined);
    for (const key of noKeys) assert.match(problemOf(key) ?? key, /not a valid label key/);
    for (const value of noValues) assert.match(problemOf('a', value) ?? '', /valid label value/);
    assert.match(compile(selectorInAnnotation('!Example.com/a')).problem ?? '', /in lower case/);
  });

  it('may be spaced as for kubectl', () => {
    assert.equal(readSelector('a in(b, c), ! d')?.text, '!d,a in (b,c)');
  });
});
