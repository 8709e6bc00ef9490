/** `sluice reach` without a cluster: its manifest and its verdicts. */
import assert from 'node:assert/strict';
import { ownerOf } from '../../cli/reach/causes.ts';
import { labelsFor } from '../../cli/reach/job.ts';
import { reportOf, textOf } from '../../cli/reach/report.ts';
import { Series, sampleIn } from '../../cli/reach/series.ts';
import type { Reader } from '../../cli/reach/subject.ts';
import { userIn } from '../../cli/reach/user.ts';
import { compile, parseSelector } from '../../core/selector.ts';
import { nodeObject } from '../../dev/cluster/objects.ts';
import { ask } from './direct/ask.ts';
import { podOf } from './reach-pod.ts';

const TIME = '2026-03-02T10:00:02.000000000Z';
const [A, B, NODE] = ['203.0.113.1', '203.0.113.2', '10.0.0.1'];

describe('the pod of sluice reach', () => {
  for (const [where, security, range, user] of [
    ['without OpenShift', 404, '1000660000/10000', 65_534],
    ['in a project of OpenShift', 200, '1000660000/10000', 1_000_660_000],
    ['with a range that is written with its end', 200, '5000-5999', 5_000],
    ['with a range that begins with root', 200, '0/10000', 1],
    ['if only an SCC knows the range', 200, undefined, undefined],
  ] as const)
    it(`runs as ${user ?? "the SCC's user"} ${where}`, async () => {
      const body = { metadata: { annotations: { 'openshift.io/sa.scc.uid-range': range } } };
      const get = async (path: string) => ({
        status: /security/.test(path) ? security : 200,
        body,
      });
      const found = await userIn({ cluster: { get } } as unknown as Reader, 'shop');
      assert.equal(podOf({ user: found }).securityContext.runAsUser, user);
    });

  it('tolerates taints only on a node that was named', () => {
    assert.equal(podOf({}).tolerations, undefined);
    assert.deepEqual(podOf({ node: 'n1' }).tolerations, [{ operator: 'Exists' }]);
  });

  for (const [rule, expected] of [
    [{ type: 'PersistentVolumeClaim', min: { cpu: '2' } }, '100m 500m 64Mi 128Mi'],
    [{ type: 'Pod', min: { cpu: '200m', memory: '1Gi' } }, '200m 500m 1024Mi 1024Mi'],
    [{ type: 'Container', max: { cpu: '50m', memory: '100M' } }, '50m 50m 64Mi 100000000'],
    [{ type: 'Pod', maxLimitRequestRatio: { cpu: '3', memory: '1' } }, '167m 500m 128Mi 128Mi'],
  ] as const)
    it(`fits the LimitRange ${JSON.stringify(rule)}`, () => {
      const { containers } = podOf({ limitRanges: [{ spec: { limits: [rule] } }] });
      const { requests, limits } = containers[0].resources;
      assert.equal([requests.cpu, limits.cpu, requests.memory, limits.memory].join(' '), expected);
    });

  for (const text of [
    'a=b',
    'a',
    'a in (b,c),a!=b',
    '!a,b!=c',
    'a,a notin (x)',
    '!sidecar.istio.io/inject',
  ])
    it(`matches ${text}`, () => {
      assert.ok(
        compile(parseSelector(text)).matches(labelsFor(parseSelector(text)) ?? { a: 'no' }),
      );
      assert.equal(labelsFor(parseSelector(`${text},z,!z`)), undefined);
    });
});

describe('the verdict of sluice reach', () => {
  /** Ten requests a second; '' = no answer. */
  function seriesOf(addresses: readonly string[], ...runs: (readonly [string, number])[]): Series {
    const series = new Series(addresses);
    const sources = runs.flatMap(([source, length]) => Array<string>(length).fill(source));
    const samples = sources.map((source, at) => ({
      atMs: 100 * at,
      source,
      error: source ? '' : 'silence',
    }));
    // Requests end in another order than they began, and the log is read twice.
    for (const [number, sample] of [...samples.entries()].sort((a, b) => (a[0] ^ 7) - (b[0] ^ 7)))
      for (const _ of [1, 2]) series.add(number, sample);
    return series;
  }

  const report = (series: Series, incomplete = '') =>
    reportOf({
      ...{
        egressIP: 'web',
        pod: 'shop/a',
        node: 'n1',
        urls: { 4: 'http://echo/', 6: '' },
        incomplete,
      },
      series: new Map([[4, series]]),
      hosts: new Map(series.addresses.map((one) => [one, ['n2']])),
      ownerOf: () => 'node n1',
    });

  it('forgives only the start of a new pod, and says how long it took', () => {
    const late = seriesOf([A], [NODE, 12], [A, 20]);
    assert.deepEqual([late.isComplete(0), report(late).fine], [true, true]);
    assert.match(textOf(report(late)), /first right answer after 1\.2s\. Before: 10\.0\.0\.1\./);
    assert.equal(seriesOf([A], [NODE, 12], [A, 19]).isComplete(0), false);
    assert.equal(report(seriesOf([A], [NODE, 160], [A, 20])).fine, false);
  });

  it('waits for each address, but not for ever', () => {
    const late = seriesOf([A, B], [A, 5], [NODE, 10], [B, 20], [A, 20]);
    assert.deepEqual([late.isComplete(0), report(late).fine], [true, true]);
    assert.match(textOf(report(late)), /steady answers after 1\.5s\. Before: 10\.0\.0\.1\./);
    assert.equal(seriesOf([A, B], [A, 100]).isComplete(0), false);
    assert.equal(seriesOf([A, B], [A, 160]).isComplete(0), true);
    assert.equal(report(seriesOf([A, B], [A, 5], [NODE, 160], [B, 40])).fine, false);
    assert.equal(report(seriesOf([A, B], [A, 1], [B, 1], ['', 1], [A, 40])).fine, false);
  });

  it('reads the answers of httpbin and whoami', () => {
    for (const answer of [
      `{   "origin": "${A}" } `,
      `Hostname: a IP: ${B} RemoteAddr: ${A}:4711 GET / HTTP/1.1  Host: ${B}`,
    ])
      assert.equal(sampleIn(`${TIME} 0 4 ${answer} 200 0 0 0 0`)?.source, A);
  });

  it('blames the server for an answer without an address, and the node for silence', () => {
    const series = new Series([A]);
    series.add(0, sampleIn(`${TIME} 0 4 <html> 200 0 0 0 0`) ?? assert.fail());
    assert.match(report(series).causes.join(), /^the server answers.*--echo$/);
    assert.match(report(seriesOf([A], ['', 5])).causes.join(), /^n2, or a firewall/);
  });

  it('knows the address of the pod in a user-defined network', () => {
    const networks = JSON.stringify({ 'shop/blue': { ip_addresses: ['10.9.0.4/24'] } });
    const metadata = { annotations: { 'k8s.ovn.org/pod-networks': networks } };
    const pod = JSON.parse(JSON.stringify({ metadata }));
    assert.equal(ownerOf('10.9.0.4', JSON.parse('{"all": []}'), [], pod), 'the pod itself');
  });

  it('is never fine after one fault, an unseen address, silence or an early end', () => {
    const bad = [
      report(seriesOf([A], [A, 20], ['', 1], [A, 20])),
      report(seriesOf([A], [A, 20], [NODE, 1])),
      report(seriesOf([A, B], [A, 40])),
      report(seriesOf([A], [A, 20]), 'the pod was deleted'),
      report(seriesOf([A], ['', 200])),
      report(seriesOf([A])),
    ];
    assert.deepEqual(
      bad.map(({ fine }) => fine),
      bad.map(() => false),
    );
    assert.deepEqual(
      bad.map(({ answered }) => answered),
      [true, true, true, true, false, false],
    );
  });

  it('has each gap and each wrong source with its time', () => {
    const moves = seriesOf(
      [A],
      [A, 10],
      ['', 19],
      [NODE, 2],
      [A, 30],
      ['', 3],
      [A, 2],
      ['', 1],
      [A, 5],
    );
    assert.deepEqual(
      textOf(report(moves))
        .replace(/ +/g, ' ')
        .match(/^00:.*/gm),
      [
        '00:00:01.000 1.9s 19 gap: silence',
        '00:00:02.900 0.2s 2 wrong source 10.0.0.1: node n1',
        '00:00:06.100 0.6s 4 gap: silence',
      ],
    );
  });

  it('counts a repeated first packet, a lost line and a pause of the pod as gaps', () => {
    const slow = sampleIn(`${TIME} 0 4 ${A} 200 0.001 1.030 1.5 0`);
    assert.deepEqual(
      [slow?.error, slow?.atMs],
      ['the first packet was lost', Date.parse(TIME) - 1_500],
    );
    assert.match(sampleIn(`${TIME} 0 4 ${A} 503 0 0 0 0`)?.error ?? '', /status 503/);
    const series = seriesOf([A], [A, 5]);
    for (let n = 6; n < 120; n++)
      series.add(n, { atMs: 100 * n + (n > 50 ? 5_000 : 0), source: A, error: '' });
    assert.deepEqual(
      series.incidents.map(({ error }) => error),
      ['the log of the pod lacks a request', 'the pod sent nothing'],
    );
  });

  it('names whose address a wrong source is', () => {
    const subject = JSON.parse(
      JSON.stringify({ all: [{ name: 'other', addresses: ['2001:DB8::1'] }] }),
    );
    const status = { podIPs: [{ ip: '10.244.0.9' }], hostIPs: [{ ip: '10.0.0.7' }] };
    const [node, pod] = JSON.parse(
      JSON.stringify([nodeObject('n1', 1), { spec: { nodeName: 'n7' }, status }]),
    );
    assert.deepEqual(
      ['2001:db8::1', NODE, '10.0.0.7', '10.244.0.9', B].map((one) =>
        ownerOf(one, subject, [node], pod),
      ),
      ['EgressIP other', 'node n1', 'node n7', 'the pod itself', 'unknown'],
    );
  });
});

describe('sluice reach', () => {
  const cases = [
    ['web', /name a server with --echo/],
    ['web --echo file:///etc/passwd', /needs an http or https URL/],
    ['web --echo http://me:secret@echo/', /without a login/],
    ['web --echo http://echo/ --duration 2h', /at most 1h/],
    ['claim/web --echo http://echo/', /does not name a claim and its namespace/],
  ] as const;
  for (const [line, message] of cases)
    it(`refuses ${line}`, async () => {
      const { code, err } = await ask(['reach', ...line.split(' ')]);
      assert.match(err, message);
      assert.equal(code, 64);
    });
});
