/** A real Prometheus with the chart's rules in shortened time, and a ServiceMonitor's labels. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newChild } from '../../dev/controlplane/child.ts';
import type { Values } from '../../dev/controlplane/helm.ts';
import { answers, bodyOf } from '../../dev/controlplane/http.ts';
import { freePort } from '../../dev/controlplane/port.ts';
import { type Installed, namespace } from './installed.ts';
import { secretOf } from './pods.ts';

export const PROMETHEUS = '/usr/bin/prometheus';

/** Each alert waits this long, which is enough for a change of leader on a busy machine. */
export const WAIT_SECONDS = 20;

type SecretKey = Readonly<Record<'name' | 'key', string>>;

interface MonitorTls {
  readonly serverName: string;
  readonly ca: { readonly secret: SecretKey };
  readonly cert: { readonly secret: SecretKey };
  readonly keySecret: SecretKey;
}

/** What the Prometheus operator makes of the Secrets that a ServiceMonitor names. */
async function mounted({ plane }: Installed, { serverName, ca, cert, keySecret }: MonitorTls) {
  const fileOf = async ({ name, key }: SecretKey): Promise<string> => {
    const file = join(plane.folder, `secret-${name}-${key}`);
    writeFileSync(file, (await secretOf(plane.api, namespace, name))[key] ?? '');
    return file;
  };
  return {
    server_name: serverName,
    ca_file: await fileOf(ca.secret),
    cert_file: await fileOf(cert.secret),
    key_file: await fileOf(keySecret),
  };
}

export async function startPrometheus(chart: Installed, values: Values) {
  const at = (name: string) => join(chart.plane.folder, name);
  const monitoring = { 'prometheusRule.enabled': true, 'serviceMonitor.enabled': true };
  const rendered = await chart.helm.objects({ ...values, ...monitoring });
  const [{ scheme = 'http', tlsConfig }] = rendered.one('ServiceMonitor', 'sluice').spec.endpoints;
  const { spec } = rendered.one('PrometheusRule', 'sluice');
  for (const rule of spec.groups[0].rules)
    for (const time of ['for', 'keep_firing_for']) rule[time] &&= `${WAIT_SECONDS}s`;
  writeFileSync(at('rules.json'), JSON.stringify(spec));
  const static_configs = [...chart.components].map(([pod, { url, env }]) => {
    const job = `sluice-${pod.replace(/-2$/, '')}`;
    return {
      targets: [scheme === 'http' ? new URL(url).host : `127.0.0.1:${env['SLUICE_METRICS_PORT']}`],
      labels: { namespace: 'sluice', job, service: job, pod },
    };
  });
  const tls_config = tlsConfig && (await mounted(chart, tlsConfig));
  const config = {
    global: { scrape_interval: '2s', evaluation_interval: '1s' },
    rule_files: [at('rules.json')],
    scrape_configs: [{ job_name: 'sluice', scheme, tls_config, static_configs }],
  };
  writeFileSync(at('prometheus.json'), JSON.stringify(config));
  const host = `127.0.0.1:${await freePort()}`;
  const child = newChild({
    name: 'prometheus',
    command: PROMETHEUS,
    args: [
      `--config.file=${at('prometheus.json')}`,
      `--storage.tsdb.path=${at('prometheus')}`,
      `--web.listen-address=${host}`,
    ],
    logFile: at('log/prometheus.log'),
    ready: () => answers(`http://${host}/-/ready`),
    readyWithinMs: 60_000,
  });
  await child.start();
  const get = async (path: string) =>
    JSON.parse(await bodyOf(`http://${host}/api/v1/${path}`)).data;
  return {
    stop: () => child.kill(),
    query: async (expr: string): Promise<{ metric: Record<string, string> }[]> =>
      (await get(`query?query=${encodeURIComponent(expr)}`)).result,
    /** Each as its labels in alphabetical order, and its summary. */
    async firing(): Promise<string[]> {
      type Alert = { state: string; labels: object; annotations: { summary: string } };
      const alerts: Alert[] = (await get('alerts')).alerts;
      return alerts
        .filter(({ state }) => state === 'firing')
        .map(
          ({ labels, annotations }) => `${Object.values(labels).join(' ')}: ${annotations.summary}`,
        )
        .sort();
    },
  };
}
