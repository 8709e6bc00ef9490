/** The small words of the command line: tables, spans of time, filters, hints, servers. */
import assert from 'node:assert/strict';
import { Failure } from '../../cli/shared/failure.ts';
import { logOptionsOf } from '../../cli/shared/login.ts';
import { table } from '../../cli/shared/table.ts';
import { age, parseSince, sinceOf } from '../../cli/shared/time.ts';
import { parseDuration } from '../../core/kube-object.ts';
import { parseFilter, passes, streamsOf, subjectFilter } from '../../cli/tail/filter.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { didYouMean } from '../../core/names.ts';
import { moment, printable } from '../../core/sentences.ts';
import { egressIP, node, probe, seen } from './scene.ts';

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

describe('a table', () => {
  it('separates columns by two blanks, and has none at the end of a line', () => {
    const text = table(
      ['NODE', 'STATE'],
      [
        ['worker-1', 'Placed'],
        ['–', ''],
      ],
    );
    assert.equal(text, 'NODE      STATE\nworker-1  Placed\n–\n');
  });

  it('needs less space without headers', () => {
    assert.equal(table(undefined, [['a', 'b']]), 'a  b\n');
  });
});

describe('a duration', () => {
  const spans: readonly (readonly [number, string])[] = [
    [0, '0s'],
    [-5, '0s'],
    [12 * second, '12s'],
    [119 * second, '119s'],
    [2 * minute, '2m'],
    [9 * minute + 30 * second, '9m30s'],
    [40 * minute, '40m'],
    [3 * hour + 5 * minute, '3h5m'],
    [30 * hour, '30h'],
    [3 * day, '3d'],
    [3 * day + 4 * hour, '3d4h'],
    [100 * day, '100d'],
    [800 * day, '2y70d'],
  ];
  for (const [ms, text] of spans) {
    it(`of ${ms} ms reads ${text}, as kubectl writes it`, () => assert.equal(age(ms), text));
  }

  it('can have one unit or several', () => {
    assert.equal(parseDuration('90s'), 90 * second);
    assert.equal(parseDuration('1h30m'), 90 * minute);
    assert.equal(parseDuration('2d'), 2 * day);
    for (const text of ['', '5', 'h', '1h-', '-1h', '1M'])
      assert.equal(parseDuration(text), undefined);
  });

  it('or a time can be given as the beginning', () => {
    const nowMs = Date.parse('2026-11-30T10:14:00Z');
    const since = (text: string): string => new Date(parseSince(text, nowMs) ?? 0).toISOString();
    assert.equal(since('1h'), '2026-11-30T09:14:00.000Z');
    assert.equal(since('2026-11-29'), '2026-11-29T00:00:00.000Z');
    assert.equal(since('2026-11-29 10:14'), '2026-11-29T10:14:00.000Z');
    assert.equal(since('2026-11-29T10:14:00+02:00'), '2026-11-29T08:14:00.000Z');
    assert.equal(since('07:03'), '2026-11-30T07:03:00.000Z');
    for (const text of ['yesterday', '2026-13-01', '25:14'])
      assert.equal(parseSince(text, nowMs), undefined, text);
  });

  it('can be pasted from kubectl, Helm and the logs of Kubernetes', () => {
    const nowMs = Date.parse('2026-11-29T12:00:00Z');
    for (const text of [
      '7:03',
      '09:03+02:00',
      '2026-11-29 07:03:00 +0000 UTC',
      '2026-11-29 08:03:00.000000000 +0100 CET m=+0.012',
      'Sun, 29 Nov 2026 02:03:00 -0500',
      'Sun Nov 29 07:03:00 2026',
      'Sun Nov 29 07:03:00 UTC 2026',
      'I1129 07:03:00.000000',
      '4h57m',
      '2026/11/29 07:03:00',
      '1795935780',
      '1795935780.000',
      '1795935780000',
      '1795935780000000000',
    ])
      assert.equal(sinceOf(text, nowMs), Date.parse('2026-11-29T07:03:00Z'), text);
    assert.equal(sinceOf('2y5d', nowMs), nowMs - 735 * 86_400_000);
  });

  it('is refused if it does not exist, has a zone without an offset, or is in the future', () => {
    const nowMs = Date.parse('2026-12-05T12:00:00Z');
    for (const text of ['2026-11-31', '2026-02-29 10:00', '7:60', '2026-11-29 10:14 CST'])
      assert.throws(() => sinceOf(text, nowMs), { exitCode: 64, message: /^invalid time/ }, text);
    const message = /is in the future: it is 2026-12-05T12:00:00Z now\. Times are UTC/;
    assert.throws(() => sinceOf('2026-12-05 13:55', nowMs), { exitCode: 64, message });
  });

  it('includes the date of another day', () => {
    const nowMs = Date.parse('2026-11-30T10:14:00Z');
    assert.equal(moment(nowMs - minute, nowMs), '10:13:00');
    assert.equal(moment(nowMs - day, nowMs), '2026-11-29 10:14:00');
  });
});

const base = { sequence: 1, atMs: 0, causes: [], summary: '' };
const stored: Readonly<Record<string, StoredEvent>> = {
  web: { ...base, stream: 'watcher', event: egressIP('prod-web', [], undefined) },
  decided: {
    ...base,
    stream: 'assigner',
    event: { kind: 'EgressIPForgotten', name: 'staging', uid: '', mark: 0, markSerial: 0 },
  },
  worker: { ...base, stream: 'watcher', event: seen(node('worker-1', 1)) },
  probe: { ...base, stream: 'watcher', event: probe('worker-1', true) },
};

function passing(...words: string[]): readonly string[] {
  const filter = parseFilter(words);
  return Object.keys(stored).filter((name) => passes(filter, stored[name] as StoredEvent));
}

describe('a filter of the tail', () => {
  it('selects everything when it is empty', () => {
    assert.deepEqual(passing(), ['web', 'decided', 'worker', 'probe']);
  });

  it('is a component, a kind, or a kind and a name', () => {
    assert.deepEqual(passing('assigner'), ['decided']);
    assert.deepEqual(passing('egressip'), ['web', 'decided']);
    assert.deepEqual(passing('egressip/prod-*'), ['web']);
    assert.deepEqual(passing('eip/prod-we?'), ['web']);
    assert.deepEqual(passing('egressip/prod'), []);
  });

  it('on a node includes its probes', () => {
    assert.deepEqual(passing('node/worker-1'), ['worker', 'probe']);
  });

  it('selects more with another kind, and less with a component', () => {
    assert.deepEqual(passing('egressip/prod-*', 'probe'), ['web', 'probe']);
    assert.deepEqual(passing('assigner', 'egressip'), ['decided']);
    assert.deepEqual(passing('watcher', 'assigner', 'egressip'), ['web', 'decided']);
  });

  it('allows dots in names', () => {
    assert.deepEqual(passing('egressip/prod.web'), []);
  });

  it('is applied by the server where that is possible', () => {
    assert.equal(subjectFilter(parseFilter(['egressip/a.b'])), 'egressip.a_b');
    assert.equal(subjectFilter(parseFilter(['egressip/prod-*'])), 'egressip.*');
    assert.equal(subjectFilter(parseFilter(['node/worker-1'])), undefined);
    assert.equal(subjectFilter(parseFilter(['egressip', 'probe'])), undefined);
    assert.deepEqual(streamsOf(parseFilter(['assigner', 'egressip'])), ['assigner']);
  });

  it('that is invalid is rejected with a suggestion', () => {
    assert.throws(
      () => parseFilter(['egresip/web']),
      /unknown filter "egresip\/web"\. Did you mean "egressip"\?/,
    );
    assert.throws(() => parseFilter(['asigner']), /Did you mean "assigner"\?/);
    assert.throws(() => parseFilter(['egressip/']), Failure);
    assert.throws(() => parseFilter(['constructor/x']), Failure);
  });
});

describe('a hint', () => {
  it('names a similar word, if there is one', () => {
    assert.equal(didYouMean('prod-wbe', ['prod-db', 'prod-web']), ' Did you mean "prod-web"?');
    assert.equal(didYouMean('x', ['prod-web']), '');
  });
});

describe('a line', () => {
  it('has control characters escaped', () => {
    assert.equal(printable('a\u001b[2Jb\nc'), 'a\\u001b[2Jb\\u000ac');
  });
});

describe('the server', () => {
  const options = (server: string, env = {}) => logOptionsOf({ server, prefix: 'sluice' }, env);

  it('has a default port and scheme', () => {
    assert.deepEqual(options('nats.example').servers, ['nats://nats.example:4222']);
    assert.deepEqual(options('nats://a,tls://[::1]:5').servers, ['nats://a:4222', 'tls://[::1]:5']);
  });

  it('can contain a login, but the environment takes precedence', () => {
    const { servers, user, password } = options('nats://ops:a%40b@n:1');
    assert.deepEqual([servers, user, password], [['nats://n:1'], 'ops', 'a@b']);
    assert.equal(options('nats://ops@n', { NATS_USER: 'eve' }).user, 'eve');
    assert.equal(options('n', { NATS_CREDS: 'f.creds' }).credentials, 'f.creds');
  });

  it('with an invalid address is rejected', () => {
    assert.throws(() => options('http://n'), /--server http:\/\/n: use nats:\/\/HOST:PORT/);
    assert.throws(() => logOptionsOf({ server: 'n', prefix: 'A' }, {}), /lowercase letters/);
  });
});
