/** What people are used to from kubectl. */
import assert from 'node:assert/strict';
import { main } from '../../cli/main.ts';
import { writerOf } from '../../cli/shared/formats.ts';
import { parseSince } from '../../cli/shared/time.ts';
import { see } from '../../core/shell.ts';
import { screenAt } from './stage.ts';

describe('the output of a command with -o json', () => {
  const value = {
    items: [
      { name: 'web', ips: ['10.0.0.1', '10.0.0.2'] },
      { name: 'api', ips: [] },
    ],
  };
  const written = async (format: string): Promise<string | undefined> =>
    (await writerOf(format))?.(value, false);

  it('can be YAML', async () => {
    assert.match((await written('yaml')) ?? '', /^items:\n {2}- name: web\n/);
    assert.equal(await written('json'), undefined);
  });

  it('is chosen in each spelling of kubectl, and the last one counts', async () => {
    const version = async (words: string): Promise<string> => {
      const screen = screenAt(0);
      await main(`version --client ${words}`.split(' '), screen);
      return screen.text();
    };
    for (const words of ['-o yaml', '-oyaml', '-o=yaml', '--output=yaml', '-o json -o yaml'])
      assert.match(await version(words), /^\w+: /, words);
    assert.match(await version('-o yaml -o json'), /^\{/);
    assert.match(await version('-o xml'), /Allowed choices are text, json, yaml or jsonpath=/);
  });

  it('can be a template of JSONPath', async () => {
    for (const [template, text] of [
      ['{.items[*].name}', 'web api\n'],
      ['{.items[0].ips}', '["10.0.0.1","10.0.0.2"]\n'],
      ['{$.items[?(@.name=="api")].name}{"\\t"}is empty', 'api\tis empty\n'],
      ['{.nothing}', '\n'],
    ] as const)
      assert.equal(await written(`jsonpath=${template}`), text);
    await assert.rejects(written('jsonpath={.items[?(@.x=}'), { exitCode: 64 });
  });

  it('has a remedy with a command as a plain text in JSONPath', async () => {
    const problems = [{ remedy: see('sluice check') }, { remedy: 'wait' }];
    const write = await writerOf('jsonpath={.problems[?(@.remedy=="see sluice check")].remedy}');
    assert.equal(write?.({ problems }, false), 'see sluice check\n');
  });
});

describe('a time of day', () => {
  const nowMs = Date.parse('2026-11-29T10:00:00Z');
  it('is that of today, or of yesterday if it is still to come', () => {
    assert.equal(parseSince('07:03', nowMs), Date.parse('2026-11-29T07:03:00Z'));
    assert.equal(parseSince('07:03:31', nowMs), Date.parse('2026-11-29T07:03:31Z'));
    assert.equal(parseSince('23:10', nowMs), Date.parse('2026-11-28T23:10:00Z'));
    assert.equal(parseSince('25:10', nowMs), undefined);
  });
});
