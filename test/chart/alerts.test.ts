/** Each alert fires for its own problem only, and has a section in the runbook. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringifyYaml } from '../../adapters/yaml.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { toolAtHand } from '../../dev/controlplane/tools.ts';
import { countedReasons } from '../../tools/reference/reason-alerts.ts';
import { lacks } from '../lacks.ts';
import { type Helm, helm3, run } from '../../dev/controlplane/helm.ts';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string; readonly runbook_url: string };
}

interface Series {
  readonly series: string;
  /** In the notation of promtool: `0+1x60` = 0, 1, 2 … */
  readonly values: string;
}

const services = ['watcher', 'assigner', 'publisher', 'bgp', 'aws-sync'] as const;
type ServiceProcess = (typeof services)[number];

const of = (service: ServiceProcess, metric: string, values: string, labels = ''): Series => ({
  series: `${metric}{namespace="sluice",job="sluice-${service}",pod="a"${labels && `,${labels}`}}`,
  values,
});

const problem = (reason: string, severity = 'problem') =>
  of('publisher', 'sluice_problems', '1x120', `severity="${severity}",reason="${reason}"`);

/** The metrics of a healthy installation, for two hours. */
const well: readonly Series[] = [
  ...services.flatMap((service) => [
    of(service, 'up', '1x120'),
    of(service, 'process_start_time_seconds', '1000x120'),
    of(service, 'sluice_log_connected', '1x120'),
    of(service, 'sluice_caught_up', '1x120'),
    of(service, 'sluice_ready', '1x120'),
    of(service, 'sluice_leader', '1x120'),
    of(service, 'sluice_log_unreadable_events', '0x120'),
    of(service, 'nodejs_eventloop_lag_p99_seconds', '0.3x120'),
  ]),
  of('publisher', 'sluice_log_stored_bytes', '6800000000x120'),
  of('publisher', 'sluice_log_rollbacks_total', '2x120'),
  of('publisher', 'sluice_problems_known', '1x120'),
  problem('ClaimNotReady', 'warning'),
  of('watcher', 'sluice_kubernetes_silent_seconds', '5x120'),
  of('watcher', 'sluice_prober_isolated', '0x120'),
  of('assigner', 'sluice_stopped_if_lost', '1x120', 'lost="zone/a"'),
  of('watcher', 'sluice_unreachable_nodes', '0x120'),
  of('assigner', 'sluice_headroom_unassigned_addresses', '0x120', 'lost="node",selector="a=b"'),
  of('assigner', 'sluice_range_free_ratio', '0.11x120', 'range="dmz"'),
  of('publisher', 'sluice_unassigned_addresses', '0x120', 'reason="NoMatch"'),
  of('publisher', 'sluice_writes_total', '0+10x120', 'result="done"'),
  of('publisher', 'sluice_writes_total', '0x120', 'result="failed"'),
  of('publisher', 'sluice_writes_total', '0x120', 'result="refused"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="0.05"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="5"'),
  of('publisher', 'sluice_write_seconds_bucket', '0+10x120', 'le="+Inf"'),
  of('publisher', 'sluice_conflicting_writes_total', '0x120'),
  of('publisher', 'sluice_shadow_differences', '0x120'),
  of('publisher', 'sluice_node_labels_removed', '0x70 1x50'),
  of('publisher', 'sluice_node_label_conflicts', '0x120'),
  of('watcher', 'sluice_egressip_duplicate_marks', '0x120'),
  of('watcher', 'sluice_egressip_selectors_hidden', '0x120'),
  of('watcher', 'sluice_node_address_mismatches', '0x120', 'reason="StillHeld"'),
  of('watcher', 'sluice_node_address_mismatches', '2x120', 'reason="NotInUse"'),
  of('publisher', 'sluice_egressip_writes_held', '0x120', 'until="repair"'),
  of('publisher', 'sluice_egressip_writes_held', '0x120', 'until="confirmation"'),
  of('bgp', 'sluice_bgp_sessions_desired', '4x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_sessions_established', '4x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_sessions_closing', '0x120', 'zone="a"'),
  of('bgp', 'sluice_bgp_routings', '2x120', 'phase="Ready"'),
  of('bgp', 'sluice_bgp_routings', '0x120', 'phase="Degraded"'),
  of('aws-sync', 'sluice_aws_peers_desired', '6x120'),
  of('aws-sync', 'sluice_aws_peers', '6x120', 'state="available"'),
  of('aws-sync', 'sluice_aws_peers', '0x120', 'state="failed"'),
  of('aws-sync', 'sluice_aws_calls_total', '0+9x120', 'action="DescribeSubnets",code=""'),
  of('aws-sync', 'sluice_aws_source_dest_check_reverts_total', '0x120'),
];

/** The metrics that differ when an alert must fire. */
const troubles: Readonly<Record<string, readonly Series[]>> = {
  SluiceComponentDown: [of('bgp', 'up', '0x120')],
  SluiceComponentRestarts: [of('assigner', 'process_start_time_seconds', '1000+300x120')],
  SluiceLogUnreachable: [of('watcher', 'sluice_log_connected', '0x120')],
  SluiceLogAlmostFull: [of('publisher', 'sluice_log_stored_bytes', '6900000000x120')],
  SluiceKubernetesUnreachable: [of('watcher', 'sluice_kubernetes_silent_seconds', '0+60x120')],
  SluiceNotCaughtUp: [of('publisher', 'sluice_caught_up', '0x120')],
  SluiceLogUnreadable: [of('publisher', 'sluice_log_unreadable_events', '3x120')],
  SluiceLogRolledBack: [of('publisher', 'sluice_log_rollbacks_total', '2x60 3x60')],
  SluiceEventLoopBlocked: [of('assigner', 'nodejs_eventloop_lag_p99_seconds', '0.5x120')],
  SluiceProberIsolated: [of('watcher', 'sluice_prober_isolated', '1x120')],
  SluiceNodesUnreachable: [of('watcher', 'sluice_unreachable_nodes', '2x120')],
  SluiceAddressesUnassigned: [
    of('publisher', 'sluice_unassigned_addresses', '4x120', 'reason="NoMatch"'),
  ],
  SluiceAddressesNotWorking: [problem('OnNodeThatIsDown')],
  SluiceProblemPersists: [of('publisher', 'sluice_problems_known', '0x120')],
  SluiceOneLossFromStopping: [of('assigner', 'sluice_stopped_if_lost', '1x120', 'lost="node/a"')],
  SluiceNoHeadroom: [
    of('assigner', 'sluice_headroom_unassigned_addresses', '1x120', 'lost="node",selector="a=b"'),
  ],
  SluiceRangeAlmostFull: [of('assigner', 'sluice_range_free_ratio', '0.1x120', 'range="dmz"')],
  SluiceLabelRemoved: [of('publisher', 'sluice_node_labels_removed', '1x120')],
  SluiceLabelConflict: [of('publisher', 'sluice_node_label_conflicts', '1x120')],
  SluiceLogBudgetExhausted: [
    of('watcher', 'sluice_log_budget_used_ratio', '1x120', 'budget="claims"'),
  ],
  SluiceDuplicateMarks: [of('watcher', 'sluice_egressip_duplicate_marks', '1x120')],
  SluiceNodeDiffers: [
    of('watcher', 'sluice_node_address_mismatches', '1x120', 'reason="StillHeld"'),
  ],
  SluiceSelectorsHidden: [of('watcher', 'sluice_egressip_selectors_hidden', '3x120')],
  SluiceWritesStopped: [of('publisher', 'sluice_egressip_writes_held', '1x120', 'until="repair"')],
  SluiceAwaitsConfirmation: [
    of('publisher', 'sluice_egressip_writes_held', '1x120', 'until="confirmation"'),
  ],
  SluiceWritesFail: [of('publisher', 'sluice_writes_total', '0+10x120', 'result="failed"')],
  SluiceWritesRefused: [of('publisher', 'sluice_writes_total', '0+1x120', 'result="refused"')],
  SluiceDecisionNotWritten: [
    of('publisher', 'sluice_unwritten_since_seconds', '60x120', 'kind="egressip"'),
  ],
  SluiceWritesSlow: [of('publisher', 'sluice_write_seconds_bucket', '0+5x120', 'le="0.05"')],
  SluiceConflictingWriter: [of('publisher', 'sluice_conflicting_writes_total', '0+1x120')],
  SluiceShadowDiffers: [of('publisher', 'sluice_shadow_differences', '7x120')],
  SluiceSessionsClosing: [of('bgp', 'sluice_bgp_sessions_closing', '4x120', 'zone="a"')],
  SluiceZoneWithoutSession: [of('bgp', 'sluice_bgp_sessions_established', '0x120', 'zone="a"')],
  SluiceSessionsMissing: [of('bgp', 'sluice_bgp_sessions_established', '3x120', 'zone="a"')],
  SluiceRoutingDegraded: [of('bgp', 'sluice_bgp_routings', '1x120', 'phase="Degraded"')],
  SluicePeersMissing: [of('aws-sync', 'sluice_aws_peers', '5x120', 'state="available"')],
  SluiceAwsCallsFail: [
    of('aws-sync', 'sluice_aws_calls_total', '0+1x120', 'action="CreateTags",code="Unauthorized"'),
  ],
  SluiceSourceDestCheckReverted: [
    of('aws-sync', 'sluice_aws_source_dest_check_reverts_total', '0+1x120'),
  ],
};

/** The healthy metrics, with these series replaced. */
function houseWith(trouble: readonly Series[]): readonly Series[] {
  const changed = new Set(trouble.map(({ series }) => series));
  return [...well.filter(({ series }) => !changed.has(series)), ...trouble];
}

/** A test for promtool: at minute 90 only these alerts fire. */
function firing(trouble: readonly Series[], names: readonly string[]): object {
  return {
    interval: '1m',
    input_series: houseWith(trouble),
    promql_expr_test: [
      {
        expr: 'count by (alertname, namespace, pod) (ALERTS{alertstate="firing"})',
        eval_time: '90m',
        exp_samples: names.map((name) => ({
          labels: `{alertname="${name}",namespace="sluice"}`,
          value: 1,
        })),
      },
    ],
  };
}

const runbooks = readFileSync(join(repository, 'docs/operate/alerts.md'), 'utf8');
const sections = [...runbooks.matchAll(/^### (\w+)$/gm)].map(([, name = '']) => name.toLowerCase());

describe('the alerts', function () {
  this.timeout(600_000);
  let folder = '';
  let helm: Helm;
  let rules: readonly Rule[] = [];
  const promtool = toolAtHand('promtool');
  const runbookUrl = 'https://docs.example/operating.md';

  before(async () => {
    folder = temporaryFolder();
    helm = await helm3();
    const rendered = await helm.objects({ 'prometheusRule.enabled': true, runbookUrl });
    const { spec } = rendered.one('PrometheusRule', 'sluice');
    rules = spec.groups[0].rules;
    writeFileSync(join(folder, 'rules.yaml'), stringifyYaml(spec));
  });

  after(() => removeFolder(folder));

  it('each have a test case', () => {
    assert.deepEqual(rules.map(({ alert }) => alert).sort(), Object.keys(troubles).sort());
  });

  it('each link to a section of docs/operate/alerts.md and have a severity', () => {
    for (const { alert, labels, annotations } of rules) {
      const [url, anchor = ''] = annotations.runbook_url.split('#');
      assert.equal(url, runbookUrl);
      assert.ok(sections.includes(anchor), `docs/operate/alerts.md has no section ${alert}`);
      assert.match(labels.severity, /^(critical|warning|info)$/);
      assert.ok(annotations.summary.length > 10);
    }
  });

  it('can be switched off one by one', async () => {
    const values = {
      'prometheusRule.enabled': true,
      'prometheusRule.disabled': ['SluiceComponentDown'],
    };
    const { spec } = (await helm.objects(values)).one('PrometheusRule', 'sluice');
    const left = spec.groups[0].rules.map(({ alert }: Rule) => alert);
    assert.equal(left.length, rules.length - 1);
    assert.ok(!left.includes('SluiceComponentDown'));
  });

  it('expect differences where the built-in controller assigns for good', async () => {
    const values = { 'prometheusRule.enabled': true, 'config.SLUICE_TAKE_OVER': 'never' };
    const { spec } = (await helm.objects(values)).one('PrometheusRule', 'sluice');
    const left = new Set(spec.groups[0].rules.map(({ alert }: Rule) => alert));
    const gone = rules.map(({ alert }) => alert).filter((alert) => !left.has(alert));
    assert.deepEqual(gone, ['SluiceShadowDiffers']);
  });

  it('fire for their problem only, and never in a healthy installation', async function () {
    if (promtool === undefined) return lacks(this, 'promtool is not built (`make tools`)');
    const tests = [
      firing([], []),
      ...Object.entries(troubles).map(([name, trouble]) => firing(trouble, [name])),
      ...Object.entries(countedReasons).flatMap(([name, reasons]) =>
        reasons.map((reason) => firing([problem(reason)], [name])),
      ),
      firing([problem('SomethingNew')], ['SluiceProblemPersists']),
    ];
    const file = join(folder, 'tests.yaml');
    const text = { rule_files: ['rules.yaml'], evaluation_interval: '1m', tests };
    writeFileSync(file, stringifyYaml(text));
    const { status, out, err } = await run(promtool, ['test', 'rules', file]);
    assert.equal(status, 0, `${out}${err}`);
  });
});

describe('the dashboard', function () {
  this.timeout(60_000);

  const dashboard = async (runbookUrl: string): Promise<string> => {
    const rendered = await (await helm3()).objects({ 'dashboard.enabled': true, runbookUrl });
    return rendered.one('ConfigMap', 'sluice-dashboard').data['sluice.json'];
  };

  it('links to sections of docs/operate/alerts.md, if its address is known', async () => {
    const text = await dashboard('https://docs.example/operating.md');
    const anchors = [...text.matchAll(/"https:\/\/docs\.example\/operating\.md#(\w+)"/g)];
    assert.ok(anchors.length > 10);
    for (const [, anchor = ''] of anchors) assert.ok(sections.includes(anchor), anchor);
    const without = await dashboard('');
    assert.doesNotMatch(without, /"links"|RUNBOOKS|#sluice/);
    assert.equal(JSON.parse(without).panels.length, JSON.parse(text).panels.length);
  });

  it('shows one series for one fact, whichever pod reports it', async () => {
    for (const { targets } of JSON.parse(await dashboard('')).panels)
      for (const { expr } of targets)
        assert.match(expr, /^(sum|max|min|count|histogram_quantile)\b/);
  });

  it('asks Prometheus only what it understands', async function () {
    const promtool = toolAtHand('promtool');
    if (promtool === undefined) return lacks(this, 'promtool is not built (`make tools`)');
    const { panels, annotations } = JSON.parse(await dashboard(''));
    const queries = panels.flatMap(({ targets }: { targets: { expr: string }[] }) => targets);
    const rules = [...queries, ...annotations.list].map(({ expr }: { expr: string }, index) => ({
      record: `query_${index}`,
      expr: expr.replaceAll('$__rate_interval', '5m').replaceAll('$namespace', 'sluice'),
    }));
    const folder = temporaryFolder();
    const file = join(folder, 'queries.yaml');
    writeFileSync(file, stringifyYaml({ groups: [{ name: 'dashboard', rules }] }));
    const { status, out, err } = await run(promtool, ['check', 'rules', file]);
    removeFolder(folder);
    assert.equal(status, 0, `${out}${err}`);
  });
});
