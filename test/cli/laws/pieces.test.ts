/** A list that is parsed in pieces gives the same objects, lines and errors as the whole one. */
import assert from 'node:assert/strict';
import { stringify } from 'yaml';
import { parseLargeLists } from '../../../adapters/yaml.ts';
import { parsePasted } from '../../../cli/shared/direct/pasted.ts';
import { seeded } from '../../../dev/every.ts';
import { seeds } from '../../seeds.ts';

type Draw = ReturnType<typeof seeded>;

const SEEDS = seeds(400, 100);

/** Some of these look like the beginning or the end of an item or a list. */
const texts = ['web', '', 'yes', '010', 'a\n- b\n\n', '\n        },', 'items:\n- x', '# no', 'ü"'];

function valueOf(draw: Draw, depth: number): unknown {
  const some = () => Array.from({ length: draw.one([0, 1, 3]) }, () => valueOf(draw, depth - 1));
  const form = depth === 0 ? 'text' : draw.one(['text', 'number', 'list', 'object']);
  if (form === 'list') return some();
  if (form === 'object') return Object.fromEntries(some().map((one, at) => [`k${at}`, one]));
  return form === 'text' ? draw.one(texts) : draw.one([7, true, null]);
}

function listText(draw: Draw, isJson: boolean): string {
  const items = Array.from({ length: draw.one([1, 6, 12]) }, (_, at) => ({
    kind: 'Thing',
    metadata: { name: `t${at}` },
    spec: valueOf(draw, 3),
  }));
  const list = { apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } };
  if (isJson) return `${JSON.stringify(list, null, draw.one([1, 2, 4]))}\n`;
  return stringify(list, { indentSeq: false });
}

const strayLines = [
  ...['# note', '---', '...', '', '\tx', '- x', '  - x', 'items:', 'kind: List', '$ kubectl get x'],
  ...['  a: &a 1', '  b: *a', 'c: *a', '  d: "open', '  e: [1,', '  kind: Twice', '// note'],
  ...['        },', '    ]', '  ],', '{', '```'],
];

/** As an editor, a terminal or a full disk may leave it. */
function damaged(draw: Draw, text: string): string {
  const lines = text.split('\n');
  const at = Math.floor(draw.next() * lines.length);
  const how = draw.one(['added', 'added', 'removed', 'repeated', 'cut off']);
  if (how === 'cut off') return text.slice(0, draw.next() * text.length);
  if (how === 'removed') return lines.toSpliced(at, 1).join('\n');
  return lines.toSpliced(at, 0, how === 'added' ? draw.one(strayLines) : lines[at]!).join('\n');
}

function fileOf(draw: Draw): string {
  const isJson = draw.next() < 0.5;
  const lists = Array.from({ length: draw.one([1, 1, 2]) }, () => listText(draw, isJson));
  let text = lists.join(draw.one(isJson ? [''] : ['', '---\n']));
  for (let left = draw.one([0, 1, 1, 2]); left > 0; left--) text = damaged(draw, text);
  return draw.next() < 0.2 ? text.replaceAll('\n', '\r\n') : text;
}

describe('a list in pieces', () => {
  it('gives what the whole list gives', () => {
    let [inPieces, withGaps] = [0, 0];
    for (let seed = 1; seed <= SEEDS; seed++) {
      const draw = seeded(seed);
      const [text, length] = [fileOf(draw), draw.one([1, 40, 150])];
      const whole = parsePasted(text, 'dump', Infinity);
      assert.deepEqual(parsePasted(text, 'dump', length), whole, `seed ${seed}:\n${text}`);
      inPieces += Number(parseLargeLists(text, (item) => item, length) !== undefined);
      withGaps += Number(whole.gaps.length > 0);
    }
    assert.ok(inPieces > SEEDS / 5 && withGaps > SEEDS / 5, `${inPieces} and ${withGaps}`);
  });
});
