/** `metrics.tls`, judged by a real Prometheus and by handshakes with each component. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { answers } from '../../dev/controlplane/http.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { Authority, type Issued, OPENSSL, secretObject } from './authority.ts';
import { bundle, type Installed, openInstalled } from './installed.ts';
import type { Pod } from './pods.ts';
import { PROMETHEUS, startPrometheus } from './prometheus.ts';

const NAME = 'sluice-metrics.sluice.svc';
const values = {
  requireTls13: true,
  'metrics.tls': { existingSecret: 'sluice-metrics', clientSecret: 'sluice-scraper' },
};
const waiting = { everyMs: 250 };

describe('metrics over TLS', function () {
  steps();
  let system: Installed;
  let prometheus: Awaited<ReturnType<typeof startPrometheus>> | undefined;
  let authority: Authority;
  let client: Issued;
  let programs = '';
  let pods: readonly Pod[] = [];

  before(async function () {
    if (![PROMETHEUS, OPENSSL].every(existsSync))
      return lacks(this, 'install the Debian packages prometheus and openssl');
    programs = temporaryFolder();
    const bundling = bundle(programs);
    system = await openInstalled();
    const { status, err } = await system.upgrade(values);
    assert.equal(status, 0, err);
    authority = new Authority(programs, 'company');
    client = authority.issue(['DNS:prometheus']);
    await Promise.all([system.startNats(), bundling]);
    await system.startComponents(programs);
    pods = [...system.components.values()];
  });

  after(async () => {
    await prometheus?.stop();
    await system?.stop();
    if (programs !== '') removeFolder(programs);
  });

  /** Does what the kubelet does when the Secret changes. */
  function mount(files: Issued): void {
    for (const { env } of pods)
      for (const [name, content] of Object.entries(files))
        writeFileSync(join(env['SLUICE_METRICS_TLS'] ?? '', name), content);
  }

  const shown = (files: Issued) => ({ cert: files['tls.crt'], key: files['tls.key'] });

  /** The serial number of the server's certificate if it has sent the metrics, else `refused`. */
  async function scrape({ env }: Pod, more: RequestOptions): Promise<string> {
    const target = { host: '127.0.0.1', port: env['SLUICE_METRICS_PORT'], path: '/metrics' };
    const request = get({
      ...target,
      servername: NAME,
      ca: client['ca.crt'],
      agent: false,
      ...more,
    });
    const [response] = await once(request, 'response').catch(() => []);
    if (response === undefined) return 'refused';
    const { serialNumber } = response.socket.getPeerCertificate();
    assert.match(await text(response), /^sluice_build_info/m);
    return serialNumber;
  }

  const scrapeAll = async (more: RequestOptions): Promise<string> =>
    [...new Set(await Promise.all(pods.map((pod) => scrape(pod, more))))].join();

  const serialOf = (files: Issued): string => new X509Certificate(files['tls.crt']).serialNumber;

  const untilWarned = (because: string) =>
    eventually(`each has logged that ${because}`, waiting, () =>
      pods.every(({ child }) => child.logTail(50).includes(because)),
    );

  it('keep no component from working while their Secret is missing or lacks ca.crt', async () => {
    await system.ready();
    mount({ ...authority.issue([`DNS:${NAME}`]), 'ca.crt': '' });
    await untilWarned('ca.crt has no authority');
    assert.equal(await scrapeAll(shown(client)), 'refused');
  });

  it("reach Prometheus from all components, as the chart's ServiceMonitor says", async () => {
    const server = authority.issue([`DNS:${NAME}`]);
    await system.plane.api.apply(secretObject('sluice-metrics', server));
    await system.plane.api.apply(secretObject('sluice-scraper', client));
    mount(server);
    prometheus = await startPrometheus(system, values);
    await eventually('Prometheus has the metrics of five components', waiting, async () => {
      return (await prometheus?.query('sluice_ready == 1'))?.length === 5;
    });
    assert.equal(await scrapeAll(shown(client)), serialOf(server));
  });

  it('are refused without a certificate, to a stranger, in TLS 1.2 and plain text', async () => {
    const stranger = new Authority(programs, 'company').issue(['DNS:prometheus']);
    for (const more of [{}, shown(stranger), { ...shown(client), maxVersion: 'TLSv1.2' } as const])
      assert.equal(await scrapeAll(more), 'refused');
    for (const { url } of pods) {
      assert.equal((await fetch(`${url}/metrics`)).status, 404);
      assert.ok(await answers(`${url}/readyz`));
    }
  });

  it('outlast a damaged certificate, and follow a new authority without a restart', async () => {
    const before = await scrapeAll(shown(client));
    const successor = new Authority(programs, 'successor');
    const server = successor.issue([`DNS:${NAME}`]);
    mount({ ...server, 'tls.key': client['tls.key'] });
    await untilWarned('tls.key is not the key of tls.crt');
    assert.equal(await scrapeAll(shown(client)), before);
    mount(server);
    const ca = server['ca.crt'];
    const scraper = shown(successor.issue(['DNS:prometheus']));
    await eventually('each shows the new certificate', waiting, async () => {
      return (await scrapeAll({ ...scraper, ca })) === serialOf(server);
    });
    assert.equal(await scrapeAll({ ...shown(client), ca }), 'refused');
  });

  it('have a monitor without files, whose port alone is open to monitoring', async () => {
    const all = await system.helm.objects({ ...values, 'serviceMonitor.enabled': true });
    const [endpoint] = all.one('ServiceMonitor', 'sluice').spec.endpoints;
    assert.doesNotMatch(JSON.stringify(endpoint), /File"|insecure/);
    for (const name of system.components.keys()) {
      const [port] = all.one('Service', `sluice-${name}`).spec.ports;
      const [{ ports }] = all.one('Deployment', `sluice-${name}`).spec.template.spec.containers;
      assert.equal(port.name, endpoint.port);
      assert.partialDeepStrictEqual(ports, [{ name: port.targetPort, containerPort: 8443 }]);
    }
    const open = all
      .of('NetworkPolicy')
      .flatMap(({ metadata }) => all.one('NetworkPolicy', metadata.name).spec.ingress ?? [])
      .filter(({ from }) => JSON.stringify(from).includes('monitoring'));
    assert.deepEqual(
      open.map(({ ports }) => ports),
      pods.map(() => [{ protocol: 'TCP', port: 8443 }]),
    );
  });
});
