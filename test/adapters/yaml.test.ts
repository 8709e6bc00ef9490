/** YAML files; errors have a line and a column. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { parseYaml, parseYamlDocuments, YamlError } from '../../adapters/yaml.ts';

describe('a YAML file', () => {
  it('is read document by document, without empty ones', () => {
    const documents = parseYamlDocuments('---\na: 1\n---\n# nothing\n---\nb: [2, x]\n');
    assert.deepEqual(
      documents.map((d) => d.value),
      [{ a: 1 }, { b: [2, 'x'] }],
    );
  });

  it("may use the free part of Node's old space, and no more", () => {
    const source = import.meta.resolve('../../adapters/yaml/source.ts');
    const script = `console.log(String((await import('${source}')).freeBytes()))`;
    const output = execFileSync(process.execPath, ['--max-old-space-size=200', '-e', script]);
    const freeMiB = Number(output) / 2 ** 20;
    assert.ok(freeMiB > 170 && freeMiB < 200, `${freeMiB} MiB count as free`);
  });

  it('has a line and a column for each value', () => {
    const [, second] = parseYamlDocuments('a: 1\n---\nspec:\n  egressIPs:\n    - 10.0.1.10\n');
    assert.deepEqual(second?.positionOf(['spec', 'egressIPs', 0]), { line: 5, column: 7 });
  });

  it('has the position of the parent for a missing value', () => {
    const [only] = parseYamlDocuments('spec:\n  egressIPs: []\n');
    assert.deepEqual(only?.positionOf(['spec', 'podSelector']), { line: 2, column: 3 });
  });

  it('is rejected if a key is repeated', () => {
    const twice = () => parseYamlDocuments('a: 1\nb: 2\na: 3\n');
    assert.throws(twice, (error) => error instanceof YamlError && error.position.line === 3);
  });

  it('is rejected with the line of the error', () => {
    const broken = () => parseYaml('a: 1\nb: [1, 2\n');
    assert.throws(broken, (error) => error instanceof YamlError && error.position.line >= 2);
  });

  it('has the position of a key, also of one that is a number', () => {
    const [only] = parseYamlDocuments('a:\n  # 7\n  7:\n    b: 1\n');
    assert.deepEqual(only?.keyPositionOf(['a', '7']), { line: 3, column: 3 });
  });

  it('may merge an anchor, as for kubectl', () => {
    const value = parseYaml('a: &a { x: 1 }\nb: { <<: *a, y: 2 }\n');
    assert.deepEqual(value, { a: { x: 1 }, b: { x: 1, y: 2 } });
  });

  it('is rejected at an alias that has no anchor, or is inside it', () => {
    for (const text of ['a: 1\nb: *c\n', 'a: &a\n  b: *a\n'])
      assert.throws(
        () => parseYaml(text),
        (error) => error instanceof YamlError && error.position.line === 2,
      );
  });

  it('can be empty', () => {
    assert.equal(parseYaml(''), undefined);
    assert.deepEqual(parseYamlDocuments('# only a comment\n'), []);
  });
});
