/** Routes and silences match labels, so an alert keeps those that it had in any release. */
import assert from 'node:assert/strict';
import { globSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  asArgs,
  chart,
  helm3,
  objectsIn,
  Rendered,
  run,
  type Values,
} from '../../dev/controlplane/helm.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { toolAtHand } from '../../dev/controlplane/tools.ts';
import { everywhere, houseWith, troubles } from '../chart/alert-cases.ts';
import { lacks } from '../lacks.ts';
import { hasRelease } from '../released.ts';
import { chartOf } from './charts.ts';
import { releases, textIn } from './surface.ts';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: object;
}

const commits: readonly string[] = globSync('*.txt', { cwd: releases })
  .map((file) => basename(file, '.txt'))
  .filter((name) => /^[0-9a-f]+$/.test(name));

/** Some metrics are exported under two names, and the cases have only the newer one. */
function withNewNames(expr: string): string {
  const manual = textIn(repository, 'docs/reference/compatibility.md');
  const newName = (name: string): string =>
    new RegExp(`^\\| .${name}. \\| .(\\w+)`, 'm').exec(manual)?.[1] ?? name;
  return expr.replace(/sluice_\w+/g, newName);
}

/** The rules of a chart, which fire at once and have the label `from`. */
async function rulesOf(path: string, from: string, values: Values = {}): Promise<readonly Rule[]> {
  const args = asArgs({ 'prometheusRule.enabled': true, ...values });
  const { status, out, err } = await (await helm3()).run([
    'template',
    'sluice',
    path,
    '-n',
    'sluice',
    ...args,
  ]);
  assert.equal(status, 0, err);
  const { spec } = new Rendered(objectsIn(out)).one('PrometheusRule', 'sluice');
  return spec.groups[0].rules.map(({ alert, expr, labels }: Rule) => ({
    alert,
    expr: withNewNames(expr),
    labels: { ...labels, from },
  }));
}

/** A test for promtool: the old alert fires, and today's has each of its labels. */
function keepsLabels(alert: string): object {
  // Zone b has a planned reboot, for which earlier releases wrongly paged.
  const input_series = houseWith(everywhere(troubles[alert] ?? [])).filter(
    ({ series }) => !series.includes('zone="b"'),
  );
  const names = input_series.flatMap(({ series }) => series.match(/\w+(?==")/g) ?? []);
  const alerts = (from: string, more = ''): string =>
    `ALERTS{alertname="${alert}",from="${from}",${more}}`;
  const lost = [...new Set(names)].flatMap((label) =>
    (['pod', 'instance'].includes(label) ? ['perPod'] : ['perPod', 'today']).map(
      (from) => `${alerts('old', `${label}!=""`)} unless on (${label}) ${alerts(from)}`,
    ),
  );
  const promql_expr_test = [`absent(${alerts('old')})`, ...lost].map((expr) => ({
    expr,
    eval_time: '90m',
    exp_samples: [],
  }));
  return { interval: '1m', input_series, promql_expr_test };
}

describe('the alerts keep the labels', () => {
  const promtool = toolAtHand('promtool') ?? '';
  const compared = new Set<string>();
  let folder = '';
  let today: readonly Rule[] = [];

  before(async function () {
    if (promtool === '') return lacks(this, 'promtool is not built (`make tools`)');
    folder = temporaryFolder();
    today = [
      ...(await rulesOf(chart, 'today')),
      ...(await rulesOf(chart, 'perPod', { 'prometheusRule.perPod': true })),
    ];
  });
  after(() => folder && removeFolder(folder));

  for (const commit of commits)
    it(`of the release ${commit}`, async function () {
      if (!(await hasRelease(commit))) return lacks(this, `this clone lacks ${commit}`);
      // The four alerts that only have another name are compared in the next release.
      const old = (await rulesOf(chartOf(commit, folder), 'old')).filter(
        ({ alert }) => alert in troubles,
      );
      assert.ok(old.length > 10);
      const files: string[] = [];
      for (const rule of old.filter((one) => !compared.has(JSON.stringify(one)))) {
        compared.add(JSON.stringify(rule));
        const rules = [rule, ...today.filter(({ alert }) => alert === rule.alert)];
        const file = join(folder, rule.alert);
        writeFileSync(`${file}.rules`, JSON.stringify({ groups: [{ name: 'all', rules }] }));
        const tests = [keepsLabels(rule.alert)];
        writeFileSync(
          file,
          JSON.stringify({ rule_files: [`${file}.rules`], evaluation_interval: '90m', tests }),
        );
        files.push(file);
      }
      if (files.length === 0) return;
      const { status, out, err } = await run(promtool, ['test', 'rules', ...files]);
      assert.equal(status, 0, err || out);
    });
});
