/** `sluice rehearse`: what it prints, what it counts, and how it complains. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rehearseFile } from '../../cli/rehearse/file.ts';
import { Guard } from '../../cli/rehearse/guard.ts';
import { parseScript } from '../../cli/rehearse/parse.ts';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { Stage } from '../../cli/rehearse/stage.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { tailLine } from '../../core/sentences.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { watcherSettingsOf } from '../../runtime/config/watcher-settings.ts';
import { screenAt } from './stage.ts';

const cluster = `nodes:
  worker-1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  web: { addresses: [10.0.1.100] }
---
`;

async function play(text: string) {
  const lines: string[] = [];
  const tally = await rehearse(text, { file: 'story.yaml', print: (line) => lines.push(line) });
  return { lines, tally };
}

describe('sluice rehearse', () => {
  it('prints each event, each expectation, and a final count', async () => {
    const { lines, tally } = await play(
      `${cluster}step: look\nexpect:\n  status: { web: { 10.0.1.100: worker-1 } }\n  writes: 7\n`,
    );
    const placed = lines.find((line) => line.includes('placed on'));
    assert.match(
      placed ?? '',
      /^10:00:00\.000  assigner {3}egressip\/web {14}10\.0\.1\.100 placed on worker-1 {3}← wat/,
    );
    assert.ok(lines.includes('ok      status of web: 10.0.1.100 on worker-1'));
    assert.ok(lines.includes('FAILED  writes 7; got 1   (story.yaml:9:3)'));
    assert.equal(lines.at(-1), '1 passed, 1 failed');
    assert.deepEqual(tally, { passed: 1, failed: 1 });
  });

  it('prints the actual value where a status, an event or a mark is not as expected', async () => {
    const { lines } = await play(`${cluster}step: look
expect:
  status: { web: none }
  events: { web: [Moved, 'Assigned: on mars'] }
  probed: none
  marks: { web: 50001 }
  tail: [nonsense]
`);
    const failed = lines.filter((line) => line.startsWith('FAILED'));
    assert.equal(failed.length, 6);
    assert.match(failed[0] ?? '', /status of web: empty; got 10\.0\.1\.100 on worker-1/);
    assert.match(failed[1] ?? '', /Moved; got Assigned: 10\.0\.1\.100 is on worker-1/);
    assert.match(failed[3] ?? '', /probed none; got worker-1/);
    assert.match(failed[4] ?? '', /mark of web 50001; got 50000/);
  });

  it('reports an address that is in two statuses, whatever the script expects', () => {
    const stage = new Stage(parseScript(cluster), () => undefined);
    const guard = new Guard(stage);
    const spec = { egressIPs: ['10.0.1.100'], namespaceSelector: {} };
    const status = { items: [{ egressIP: '10.0.1.100', node: 'worker-1' }] };
    stage.simulation.cluster.set(EGRESSIPS, 'web', { spec, status });
    assert.deepEqual(guard.check(), []);
    stage.simulation.cluster.set(EGRESSIPS, 'other', { spec, status });
    assert.deepEqual(guard.check(), ['10.0.1.100 is in the status of both web and other']);
    assert.deepEqual(guard.check(), []);
  });

  it('predicts with the defaults of production: an agent may be away for 10 s', async () => {
    const { lines, tally } = await play(`${cluster}nodes:
  worker-2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
reachable: { worker-1: host }
advance: 6s
expect: { status: { web: { 10.0.1.100: worker-1 } } }
---
advance: 6s
expect: { status: { web: { 10.0.1.100: worker-2 } } }
`);
    assert.deepEqual(tally, { passed: 2, failed: 0 }, lines.join('\n'));
  });

  it('reads its settings as production reads the variables', () => {
    const settingsOf = (text: string): object => parseScript(`settings: ${text}`).settings;
    const production = (env: Record<string, string>): object => watcherSettingsOf(readConfig(env));
    assert.deepEqual(settingsOf('{}'), production({}));
    assert.deepEqual(settingsOf('{probes: tcp}'), production({ SLUICE_PROBES: 'tcp' }));
    assert.deepEqual(settingsOf('{deadline: 0s}'), production({ SLUICE_PROBE_TIMEOUT: '0' }));
    assert.deepEqual(
      settingsOf('{port: 9000, interval: 250ms, grace: 1m30s, recoveries: 2, drainOn: cordon}'),
      production({
        SLUICE_PROBE_PORT: '9000',
        SLUICE_PROBE_INTERVAL: '0.25',
        SLUICE_PROBE_GRACE: '90',
        SLUICE_PROBE_RECOVERIES: '2',
        SLUICE_DRAIN_ON: 'cordon',
      }),
    );
  });

  it('takes durations as the options of the command line do', async () => {
    const { lines } = await play(`${cluster}advance: 1m30s\n---\ndelete: web\n`);
    assert.ok(lines.some((line) => /^10:01:30\.000 +you +egressip\/web +delete$/.test(line)));
  });

  it('takes a label as it is written, and one without a value as empty', async () => {
    const { lines, tally } = await play(`nodes:
  a: { address: 10.0.1.11/24, labels: { version: 1.10, rack: 007, fast: True, edge: } }
egressips:
  web: { addresses: [10.0.1.100], on: 'version=1.10,rack=007,fast=True,edge=' }
---
expect: { status: { web: { 10.0.1.100: a } } }
`);
    assert.deepEqual(tally, { passed: 1, failed: 0 }, lines.join('\n'));
  });

  it('takes a start without a zone as UTC', () => {
    for (const start of ['2026-03-01 08:00', '2026-03-01T09:00:00+0100'])
      assert.equal(parseScript(`settings: { start: ${start} }`).startMs, Date.UTC(2026, 2, 1, 8));
  });

  const placed = `${cluster}expect: { status: { web: { 10.0.1.100: worker-1 } } }\n`;

  it('needs no confirmation on a platform that is no cloud', async () => {
    const { lines, tally } = await play(`settings: { platform: BareMetal }\n---\n${placed}`);
    assert.deepEqual(tally, { passed: 1, failed: 0 }, lines.join('\n'));
    assert.ok(lines.some((line) => line.includes('the platform is BareMetal')));
  });

  it('reads a file with any line ends, in UTF-8 or UTF-16', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'sluice-rehearsal-'));
    const file = join(folder, 'story.yaml');
    try {
      for (const end of ['\n', '\r\n', '\r'])
        for (const encoding of ['utf8', 'utf16le'] as const) {
          writeFileSync(file, `\ufeff${placed.replaceAll('\n', end)}`, encoding);
          const screen = screenAt(0);
          assert.equal(await rehearseFile(file, screen), 0);
          assert.match(screen.text(), /\n1 passed, 0 failed\n$/);
        }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('accepts a cluster as kubectl prints it, with uids', async () => {
    const { tally } = await play(`apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata:
      name: worker-1
      uid: 9d1a
      labels: { k8s.ovn.org/egress-assignable: '' }
      annotations:
        k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.1.11/24"}'
        k8s.ovn.org/node-subnets: '{"default":["10.244.0.0/24"]}'
        k8s.ovn.org/host-cidrs: '["10.0.1.11/24"]'
    status: { conditions: [{ type: Ready, status: 'True' }] }
  - apiVersion: k8s.ovn.org/v1
    kind: EgressIP
    metadata: { name: web, uid: 77aa, annotations: { k8s.ovn.org/egressip-mark: '50000' } }
    spec: { egressIPs: [10.0.1.100], namespaceSelector: {} }
    status: { items: [{ egressIP: 10.0.1.100, node: worker-1 }] }
---
step: as it was
expect: { status: { web: { 10.0.1.100: worker-1 } }, writes: 0 }
`);
    assert.deepEqual(tally, { passed: 2, failed: 0 });
  });

  const document = readFileSync(
    new URL('../../docs/reference/rehearsal.md', import.meta.url),
    'utf8',
  );
  const examples = [...document.matchAll(/```yaml\n(.+?)```/gs)].map(([, text = '']) => text);
  for (const text of examples) {
    it(`plays the example of the guide: ${text.split('\n')[0]?.slice(2)}`, async () => {
      const { lines, tally } = await play(text);
      assert.equal(tally.failed, 0, lines.join('\n'));
      assert.ok(tally.passed >= 5);
      assert.ok(document.includes(`It ends with \`${lines.at(-1)}\``));
    });
  }

  it('has an example in docs/reference/rehearsal.md', () => assert.equal(examples.length, 1));
});

describe('a line of sluice tail', () => {
  const stored = {
    stream: 'assigner',
    sequence: 977,
    atMs: Date.UTC(2026, 0, 5, 10, 14, 2, 117),
    summary: '203.0.113.10 placed on worker-3',
    event: { kind: 'EgressIPForgotten', name: 'prod-web', uid: '1', mark: 0, markSerial: 0 },
  } as const;

  it('has time, service, object, summary and causes', () => {
    const causes = [
      { stream: 'watcher', sequence: 4812 },
      { stream: 'watcher', sequence: 4820 },
    ] as const;
    assert.equal(
      tailLine({ ...stored, causes }),
      '10:14:02.117  assigner   egressip/prod-web         203.0.113.10 placed on worker-3' +
        '   ← watcher 4812, 4820',
    );
  });

  it('has no arrow without a cause', () => {
    assert.match(tailLine({ ...stored, causes: [] }), /placed on worker-3$/);
  });
});
