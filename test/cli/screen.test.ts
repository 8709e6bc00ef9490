/** How `tail`, `history` and `why` read on a narrow screen, after a node has died. */
import assert from 'node:assert/strict';
import { history } from '../../cli/history/history.ts';
import { targetOf } from '../../cli/history/target.ts';
import { paint, type Terminal } from '../../cli/shared/terminal.ts';
import { fitted } from '../../cli/shared/wrap.ts';
import { parseFilter } from '../../cli/tail/filter.ts';
import { tail } from '../../cli/tail/tail.ts';
import { why } from '../../cli/why/why.ts';
import { Site } from './incident-world.ts';
import { screenAt } from './stage.ts';

const SPARE = 'ip-10-0-123-145.eu-central-1.compute.internal';
const COLOURS = new RegExp(`${'\x1b'}\\[\\d+m`, 'g');

const wordsOf = (text: string) => text.split(/\s+/);

describe('a screen of 80 columns', () => {
  const site = new Site('assist');
  const ask = { output: 'text', settings: { excluded: undefined }, sinceMs: undefined } as const;

  const events = (screen: Terminal) =>
    tail(site.log, { ...ask, filter: parseFilter([]), follow: false }, screen);
  const past = (target: string, atMs?: () => number) => (screen: Terminal) =>
    history(site.log, { ...ask, target: targetOf(target), atMs: atMs?.() }, screen);
  const explain = (target: string) => (screen: Terminal) =>
    why(site.log, { ...ask, target, address: undefined, all: false }, screen);

  async function printed(command: typeof events, more: Partial<Terminal> = {}) {
    const screen = screenAt(site.world.nowMs, more);
    await command(screen);
    return screen.text();
  }

  before(async () => {
    const { world } = await site.start(SPARE);
    world.prober.setReachable('worker-4', false);
    await world.advance(40_000);
    site.setReady('worker-4', false);
    world.egressIP('typo', ['10.0.1.1; reboot']);
    world.egressIP('option', ['--server=elsewhere']);
    await world.advance(120_000);
  });
  after(() => site.world.end());

  for (const [name, command] of Object.entries({
    tail: events,
    'history of an EgressIP': past('web-1'),
    'history of a node': past('node/worker-4'),
    'history --at': past('web-1', () => site.world.nowMs),
    'why of an EgressIP': explain('web-1'),
    'why of a dead node': explain('node/worker-4'),
    'why of a working node': explain(`node/${SPARE}`),
  }))
    it(`has the whole words of ${name}, with and without colours`, async () => {
      const text = await printed(command, { columns: 80 });
      const tooLong = text.split('\n').filter((line) => line.length > 80);
      for (const line of tooLong) assert.match(line, /^ +sluice /);
      assert.deepEqual(wordsOf(text), wordsOf(await printed(command, { columns: 1_000 })));
      const coloured = await printed(command, { columns: 80, colours: true });
      assert.equal(coloured.replace(COLOURS, '').replace(/ +$/gm, ''), text);
    });

  it('shows the number to which each arrow of tail points', async () => {
    const text = await printed(events, { columns: 80 });
    const shown = [...text.matchAll(/^[\d:.]{12} {2}(\S+ \d+)/gm)].map(([, event]) => event);
    const arrows = [...text.matchAll(/← (\S+ \d+)/g)].map(([, cause]) => cause);
    assert.equal(arrows.length, text.split('←').length - 1);
    assert.ok(arrows.length > 25);
    for (const cause of arrows) assert.ok(shown.includes(cause), cause);
  });

  it('differs from a pipe, which has one line without a number for each event', async () => {
    const lines = (await printed(events)).trimEnd().split('\n');
    assert.equal(lines.length, site.world.events.length);
    for (const line of lines) assert.match(line, /^[\d:.]{12} {2}[a-z ]{9} {2}\w+\//);
  });

  it('says why a dead node regains its label', async () => {
    const reason = /regains the label \S+ it is not ready, so OVN-Kubernetes avoids it even with/;
    assert.match(await printed(events), reason);
  });

  it('gets hints that a shell reads as they are meant', async () => {
    const { problems } = JSON.parse((await site.status({ output: 'json' })).text);
    const text = JSON.stringify(problems);
    assert.ok(text.includes(`"see sluice why typo '10.0.1.1; reboot'"`), text);
    assert.ok(text.includes('"see sluice why option"'), text);
  });
});

describe('a line that is too long', () => {
  it('keeps a command whole, also in the middle of a sentence', () => {
    const command = `kubectl patch eip web -p '{"a": 1, "b": 2}' --type merge`;
    const text = fitted(`To mend it, run ${command}, and then wait.`, 30);
    assert.equal(text, `To mend it, run\n    ${command},\n    and then wait.`);
  });

  it('keeps the columns of a table, and wraps the last one', () => {
    const row = `${paint.red('worker-1')}  no   it did not answer within 1000 ms, asked from here`;
    const lines = fitted(row, 50).replace(COLOURS, '').split('\n');
    assert.deepEqual(lines, [
      'worker-1  no   it did not answer within 1000 ms,',
      '               asked from here',
    ]);
  });
});
