/** `nats.tls.existingSecret`, with an authority that also signs for others. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Child, newChild } from '../../dev/controlplane/child.ts';
import { run } from '../../dev/controlplane/helm.ts';
import { answers, bodyOf } from '../../dev/controlplane/http.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { kubeconfigText } from '../../dev/controlplane/server.ts';
import { projectPath } from '../../dev/controlplane/services.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { Authority, type Issued, OPENSSL, secretObject } from './authority.ts';
import { bundle, type Installed, namespace, openInstalled } from './installed.ts';
import { type KubeletPort, playKubelet, runningPods } from './kubelet.ts';
import { natsPorts } from './pods.ts';
import { shell } from './runbook.ts';

const onCall = { name: 'olivia', token: 'the-token-of-olivia', groups: ['on-call'] };
const values = { 'nats.replicas': 3, 'nats.tls.existingSecret': 'own', 'bgp.enabled': false };
/** Here each route leads to 127.0.0.1, so the wildcard stands for that of the headless Service. */
const natsNames = ['DNS:sluice-nats.sluice.svc', 'DNS:*.0.0.1', 'IP:127.0.0.1'];
const waiting = { everyMs: 200 };

describe("with a certificate of the company's authority, which comes after Helm", function () {
  steps();
  let system: Installed;
  let kubelet: KubeletPort;
  let stranger: Child | undefined;
  let authority: Authority;
  let first: Issued;
  let programs = '';
  let reader = '';

  before(async function () {
    if (!existsSync(OPENSSL)) return lacks(this, 'install the Debian package openssl');
    programs = temporaryFolder();
    const bundling = bundle(programs);
    system = await openInstalled({ users: [onCall] });
    const { status, err } = await system.upgrade(values);
    assert.equal(status, 0, err);
    const { api, server, ca } = system.plane;
    authority = new Authority(programs, 'company');
    first = authority.issue(natsNames, 3);
    await api.apply(secretObject('own', first));
    await Promise.all([system.startNats(), bundling]);
    await system.startComponents(programs);
    const ports = system.servers.map(({ url }, ordinal) => {
      return [`sluice-nats-${ordinal}:4222`, Number(new URL(url).port)] as const;
    });
    kubelet = await playKubelet({ cert: first['tls.crt'], key: first['tls.key'] }, new Map(ports));
    await runningPods(system.place, kubelet.port);
    await system.ready();
    const binding = 'rolebinding readers --role=sluice-reader --group=on-call';
    assert.equal((await shell(system, `kubectl -n ${namespace} create ${binding}`)).status, 0);
    reader = join(programs, 'olivia');
    writeFileSync(reader, kubeconfigText({ server, ca, token: onCall.token }));
  });

  after(async () => {
    kubelet?.close();
    await stranger?.stop();
    await system?.stop();
    if (programs !== '') removeFolder(programs);
  });

  const sluice = (command: string, kubeconfig: string = system.plane.kubeconfig) =>
    run('node', [join(programs, 'bin', 'sluice.mjs'), command], {
      env: { PATH: projectPath(), KUBECONFIG: kubeconfig, NATS_URL: '', HOME: programs },
    });

  const configOf = (ordinal: number): string =>
    readFileSync(join(system.servers[ordinal]?.folder ?? '', 'etc/nats/nats.conf'), 'utf8');

  /** Does what the kubelet and the reloader do. */
  async function renew(files: Issued): Promise<void> {
    await system.plane.api.apply(secretObject('own', files));
    for (const { folder } of system.servers) {
      for (const [name, text] of Object.entries(files))
        writeFileSync(join(folder, 'etc/nats-certs', name), text);
      process.kill(Number(readFileSync(join(folder, 'data/nats.pid'), 'utf8')), 'SIGHUP');
    }
  }

  async function assertAdviceLetsReaderIn(): Promise<void> {
    const refused = await sluice('status', reader);
    assert.equal(refused.status, 69, refused.out);
    const [, command = ''] = /administrator can run: (kubectl .*)$/m.exec(refused.err) ?? [];
    assert.equal((await shell(system, command)).status, 0, refused.err);
    const { out, err } = await sluice('status', reader);
    assert.match(out, /all 3 components running/, refused.err + err);
  }

  const expiryMetric = async (): Promise<number> => {
    const page = await bodyOf(`${system.components.get('publisher')?.url}/metrics`);
    return Number(/^sluice_nats_certificate_expiry_seconds (\S+)$/m.exec(page)?.[1]);
  };
  const failedHandshakes = () =>
    system.servers.map(({ child }) => child.logTail(10_000).match(/.*TLS handshake error.*/g));
  const endOf = (files: Issued): number =>
    new X509Certificate(files['tls.crt']).validToDate.getTime() / 1_000;

  it('no other holder of its certificates joins the servers', async () => {
    const at = (name: string): string => join(programs, `stranger-${name}`);
    for (const [name, text] of Object.entries(authority.issue(['DNS:shop.example'])))
      writeFileSync(at(name), text);
    const [, route] = /cluster \{[^]*?listen: "(.+?)"/.exec(configOf(0)) ?? [];
    const { client, monitor, cluster } = await natsPorts();
    const tls = { cert_file: at('tls.crt'), key_file: at('tls.key'), ca_file: at('ca.crt') };
    const config = {
      listen: `127.0.0.1:${client}`,
      http: `127.0.0.1:${monitor}`,
      cluster: { name: 'sluice', listen: `127.0.0.1:${cluster}`, routes: [`nats://${route}`], tls },
    };
    writeFileSync(at('conf'), JSON.stringify(config));
    stranger = newChild({
      name: 'stranger',
      command: (await findTools(['nats-server'])).get('nats-server') ?? '',
      args: ['--config', at('conf')],
      logFile: at('log'),
      ready: () => answers(`http://127.0.0.1:${monitor}/healthz`),
      readyWithinMs: 60_000,
    });
    await stranger.start();
    const [, own] = /^http: "(.+)"/m.exec(configOf(0)) ?? [];
    const peers = async (): Promise<number> => {
      const { routes } = JSON.parse(await bodyOf(`http://${own}/routez`));
      return new Set(routes.map((one: { remote_id: string }) => one.remote_id)).size;
    };
    const isRefused = (): boolean => /Authorization Violation/.test(stranger?.logTail(50) ?? '');
    await eventually('it is refused or joins', waiting, async () => {
      return isRefused() || (await peers()) > 2;
    });
    assert.deepEqual([await peers(), isRefused()], [2, true]);
    await stranger.stop();
  });

  it('a reader is told a command that lets them in', assertAdviceLetsReaderIn);

  it('`check` and a metric tell that the certificate ends soon, until it is renewed', async () => {
    const before = failedHandshakes();
    const day = new Date(endOf(first) * 1_000).toISOString().slice(0, 10);
    const warning = new RegExp(`^WARNING +NATS certificate +it expires on ${day}`, 'm');
    assert.match((await sluice('check')).out, warning);
    assert.equal(await expiryMetric(), endOf(first));
    const second = authority.issue(natsNames);
    await renew(second);
    // The connection of the publisher stays, with the old certificate.
    await eventually('the metric has the new end', { everyMs: 500 }, async () => {
      return (await expiryMetric()) === endOf(second);
    });
    assert.match((await sluice('check')).out, /^ok +NATS certificate /m);
    assert.deepEqual(failedHandshakes(), before);
  });

  it('a new authority locks no administrator out, and its own end counts', async () => {
    await renew(new Authority(programs, 'successor', 5).issue(natsNames));
    await eventually('check warns', waiting, async () => {
      return /^WARNING +NATS certificate /m.test((await sluice('check')).out);
    });
    await assertAdviceLetsReaderIn();
  });
});
