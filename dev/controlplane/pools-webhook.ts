/**
 * Plays the pods and the Service of the chart's webhook. On a control plane with
 * `mutatingPolicy: false`, Services have addresses on loopback, so the configuration needs no edit.
 */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { EGRESS_IPS } from './api.ts';
import { type Child, newChild } from './child.ts';
import type { ControlPlane } from './controlplane.ts';
import { repository } from './go-module.ts';
import type { Values } from './helm.ts';
import { answers } from './http.ts';
import { freePort } from './port.ts';
import { RELEASE_NAMESPACE } from './refusals.ts';
import { eventually, MAX_WAIT_MS } from './wait.ts';

export const WEBHOOK_VALUES: Values = { 'poolsWebhook.enabled': true };
/** The Deployment and the Service have this name. */
export const WEBHOOK_NAME: string = 'sluice-pools-webhook';
export const WEBHOOK_CONFIGURATION: string =
  '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/sluice-keeps-status';

const NAMESPACE: string = `/api/v1/namespaces/${RELEASE_NAMESPACE}`;
const APPS: string = `/apis/apps/v1/namespaces/${RELEASE_NAMESPACE}`;
const DEPLOYMENT: string = `${APPS}/deployments/${WEBHOOK_NAME}`;
const SOURCE: string = join(repository, 'cli', 'pools-webhook', 'main.ts');

export interface Replica {
  /** A frozen replica stays behind the Service and hangs. One that has ended gets no connection. */
  readonly child: Child;
  readonly port: number;
  /** All that is sent to it arrives so much later. */
  delayMs: number;
  /** Whether the Service gives it new connections while it runs. */
  isEndpoint: boolean;
}

export class PoolsWebhook {
  readonly replicas: Replica[] = [];
  /** The Secret is mounted here. */
  readonly certificates: string;
  readonly #plane: ControlPlane;
  readonly #service: Server = createServer({ noDelay: true }, (client) => this.#forward(client));
  #turn: number = 0;
  #rightBundle: string | undefined;

  /** Call it after Helm or `installRights`. It resolves when the API server uses the webhook. */
  static async start(plane: ControlPlane, program: string = SOURCE): Promise<PoolsWebhook> {
    const webhook = new PoolsWebhook(plane);
    try {
      await webhook.#start(program);
      return webhook;
    } catch (error) {
      await webhook.stop();
      throw error;
    }
  }

  private constructor(plane: ControlPlane) {
    this.#plane = plane;
    this.certificates = join(plane.folder, 'pools-webhook');
  }

  async #start(program: string): Promise<void> {
    const { api } = this.#plane;
    const { clusterIP, ports } = (await api.get(`${NAMESPACE}/services/${WEBHOOK_NAME}`)).spec;
    if (!clusterIP.startsWith('127.'))
      throw new Error('the webhook needs a control plane with `mutatingPolicy: false`');
    await once(this.#service.listen(ports[0].port, clusterIP), 'listening');
    await this.mountSecret();
    const { replicas, template } = (await api.get(DEPLOYMENT)).spec;
    const command: readonly string[] = template.spec.containers[0].command;
    const args = command
      .slice(1)
      .map((word) => word.replace('/sluice/bin/pools-webhook.mjs', program))
      .map((word) => word.replace('/etc/sluice/tls', this.certificates));
    while (this.replicas.length < replicas) this.replicas.push(await this.#newReplica(args));
    await this.restore();
  }

  async #newReplica(args: readonly string[]): Promise<Replica> {
    const name = `pools-webhook-${this.replicas.length + 1}`;
    const port = await freePort();
    const healthPort = await freePort();
    const local = ['--address=127.0.0.1', `--port=${port}`, `--health-port=${healthPort}`];
    const child = newChild({
      name,
      command: process.execPath,
      args: [...args, ...local, '--drain-seconds=1'],
      logFile: join(this.#plane.folder, 'log', `${name}.log`),
      ready: () => answers(`http://127.0.0.1:${healthPort}/readyz`),
      readyWithinMs: MAX_WAIT_MS,
    });
    return { child, port, delayMs: 0, isEndpoint: true };
  }

  #forward(client: Socket): void {
    const endpoints = this.replicas.filter((one) => one.isEndpoint && one.child.pid !== 0);
    const replica = endpoints[this.#turn++ % endpoints.length];
    if (replica === undefined) return void client.destroy();
    const pod = connect({ host: '127.0.0.1', port: replica.port, noDelay: true });
    client.on('data', (chunk: Buffer) => {
      if (replica.delayMs === 0) return void pod.write(chunk);
      client.pause();
      setTimeout(() => pod.write(chunk, () => client.resume()), replica.delayMs);
    });
    pod.pipe(client);
    pod.on('error', () => client.destroy());
    client.on('error', () => pod.destroy());
    client.on('close', () => pod.destroy());
  }

  /** Like the kubelet, it gives the pods the files that their Secret has now. */
  async mountSecret(): Promise<void> {
    const { api } = this.#plane;
    const { volumes } = (await api.get(DEPLOYMENT)).spec.template.spec;
    const { data } = await api.get(`${NAMESPACE}/secrets/${volumes[0].secret.secretName}`);
    mkdirSync(this.certificates, { recursive: true });
    for (const [name, content] of Object.entries<string>(data))
      writeFileSync(join(this.certificates, name), Buffer.from(content, 'base64'), { mode: 0o600 });
  }

  /** Kills both replicas. */
  async kill(): Promise<void> {
    await Promise.all(this.replicas.map(({ child }) => child.kill()));
  }

  /** Both replicas accept connections, and answer nothing. */
  hang(): void {
    for (const { child } of this.replicas) child.freeze();
  }

  slow(delayMs: number): void {
    for (const replica of this.replicas) replica.delayMs = delayMs;
  }

  /** Makes the API server trust another authority, and waits until it does. */
  async giveWrongCa(): Promise<void> {
    const replaced = await this.#trust(Buffer.from(this.#plane.ca).toString('base64'));
    this.#rightBundle ??= replaced;
    await this.#untilCreation(/x509/);
  }

  /** Replaces one replica after the other, as a Deployment does. */
  async roll(): Promise<void> {
    for (const replica of this.replicas) {
      replica.isEndpoint = false;
      await replica.child.stop();
      await replica.child.start();
      replica.isEndpoint = true;
    }
  }

  /** Ends each fault, and waits until the API server gets an answer. */
  async restore(): Promise<void> {
    this.slow(0);
    if (this.#rightBundle !== undefined) await this.#trust(this.#rightBundle);
    this.#rightBundle = undefined;
    const children = this.replicas.map(({ child }) => child);
    for (const child of children) child.thaw();
    await Promise.all(children.filter(({ pid }) => pid === 0).map((child) => child.start()));
    await this.#untilCreation(/new\.sluice\.dev.* denied/);
  }

  async stop(): Promise<void> {
    this.#service.close();
    await this.kill();
  }

  /** Returns the bundle that it has replaced. */
  async #trust(caBundle: string): Promise<string> {
    const { api } = this.#plane;
    const { webhooks } = await api.get(WEBHOOK_CONFIGURATION);
    const replaced: string = webhooks[0].clientConfig.caBundle;
    for (const { clientConfig } of webhooks) clientConfig.caBundle = caBundle;
    await api.patch(WEBHOOK_CONFIGURATION, { webhooks });
    return replaced;
  }

  /** The trial has no address, which only the webhook denies. */
  async #untilCreation(expected: RegExp): Promise<void> {
    const trial = {
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'EgressIP',
      metadata: { name: 'trial-of-the-webhook' },
      spec: { egressIPs: [], namespaceSelector: {} },
    };
    let message = '';
    const waiting = { withinMs: MAX_WAIT_MS, everyMs: 50, detail: () => `: ${message}` };
    await eventually(`a creation is answered with ${expected}`, waiting, async () => {
      const { body } = await this.#plane.api.call('POST', `${EGRESS_IPS}?dryRun=All`, trial);
      message = String(body?.message);
      return expected.test(message);
    });
  }
}
