/** A cluster with the installed chart and its pods, and what it means that they are well. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assignable, egressIPObject, egressIPs, nodeObject } from '../../dev/cluster/objects.ts';
import { untilCountsRest, type WriteCounts } from '../../dev/cluster/watched.ts';
import type { Api } from '../../dev/controlplane/api.ts';
import { auditedIn } from '../../dev/controlplane/audit.ts';
import type { ControlPlaneOptions } from '../../dev/controlplane/controlplane.ts';
import { type Ran, run, type Values } from '../../dev/controlplane/helm.ts';
import { answers, bodyOf } from '../../dev/controlplane/http.ts';
import { untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { ClusterManager } from '../../dev/emulators/built-in-controller.ts';
import { bundle, type Installed, openInstalled } from './installed.ts';

/** Longer than the publisher waits with its Events and its checkpoint after a write. */
const REST_MS = 1_200;
const SAMPLES = 10;

const waiting = { everyMs: 100 } as const;

export class Site {
  readonly installed: Installed;
  readonly api: Api;
  readonly #programs: string;
  #builtIn: ClusterManager | undefined;

  constructor(installed: Installed, programs: string) {
    this.installed = installed;
    this.api = installed.plane.api;
    this.#programs = programs;
  }

  /** Starts the stand-in for the EgressIP controller of OVN-Kubernetes. */
  async startBuiltIn(cloud: boolean = false): Promise<void> {
    const { builtInKubeconfig } = this.installed.plane;
    this.#builtIn = new ClusterManager(builtInKubeconfig, { probing: 'off', cloud });
    await this.#builtIn.restart();
  }

  async stopBuiltIn(): Promise<void> {
    await this.#builtIn?.stop();
  }

  /** Installs or upgrades, and replaces the pods. No Job controller runs here, and so no hook. */
  async upgrade(values: Values = {}): Promise<void> {
    await this.installed.stopComponents();
    const { status, err } = await this.installed.upgrade(values, '--no-hooks');
    assert.equal(status, 0, err);
    await this.start();
  }

  /** Starts the pods of the release with empty logs, and waits until they are ready. */
  async start(): Promise<void> {
    const { installed } = this;
    for (const name of ['watcher', 'assigner', 'publisher', 'bgp', 'aws-sync'])
      writeFileSync(join(installed.plane.folder, 'log', `pod-${name}.log`), '');
    await Promise.all([untilPoliciesApply(this.api), installed.rollNats()]);
    await installed.startComponents(this.#programs);
    await installed.ready();
  }

  /** Runs the command line of the image, with the read-only login once NATS runs. */
  async sluice(line: string, node: string = process.execPath): Promise<Ran> {
    const { installed } = this;
    const { NATS_URL = '', NATS_CA = '' } = installed.components.get('assigner')?.env ?? {};
    const login = NATS_URL && { NATS_USER: 'sre', NATS_PASSWORD: await installed.password('sre') };
    const env = { KUBECONFIG: installed.plane.kubeconfig, NATS_URL, NATS_CA, ...login };
    const program = join(this.#programs, 'bin', 'sluice.mjs');
    return run(node, [program, ...line.split(' ')], { env });
  }

  async untilAnswer(question: string, answer: RegExp): Promise<void> {
    let out = '';
    await eventually(
      `sluice ${question} says ${answer}`,
      { ...waiting, detail: () => out },
      async () => {
        ({ out } = await this.sluice(question));
        return answer.test(out);
      },
    );
  }

  /** Creates the EgressIP `web`, and waits until its status has the address. */
  async assign(): Promise<void> {
    await this.api.apply(egressIPObject('web', ['10.0.7.1']));
    await eventually('the address has a node', waiting, async () => {
      const { status } = await this.api.get(`${egressIPs}/web`);
      return status?.items?.length === 1;
    });
  }

  /**
   * Healthy: every component stays ready, and `sluice status` exits with 0. Quiet: nothing is
   * written, no log has a warning, and no request was forbidden.
   */
  async assertHealthyAndQuiet(): Promise<void> {
    const { components, plane } = this.installed;
    await this.untilAtRest();
    const [writes, events] = [this.#writes(), await this.#eventsOfFineStatus()];
    for (let sample = 0; sample < SAMPLES; sample++) {
      for (const [name, { url }] of components)
        if (!(await answers(`${url}/readyz`)))
          assert.fail(`${name} is not ready: ${await bodyOf(`${url}/readyz`)}`);
      await sleep(REST_MS / SAMPLES);
    }
    assert.deepEqual(plane.refusals(), []);
    assert.deepEqual(this.#complaints(), []);
    assert.equal(await this.#eventsOfFineStatus(), events, 'the event log grows at rest');
    assert.deepEqual(this.#writes(), writes);
  }

  async untilAtRest(): Promise<void> {
    const { components } = this.installed;
    const logs = (): string => [...components.values()].map((one) => one.child.logTail(5)).join();
    await untilCountsRest({ writeCounts: async () => this.#writes(), snapshot: logs }, REST_MS);
  }

  async #eventsOfFineStatus(): Promise<number> {
    const { status, out, err } = await this.sluice('status -o json');
    assert.equal(status, 0, out + err);
    const { events } = JSON.parse(out) as { readonly events: number };
    assert.ok(events > 0, out);
    return events;
  }

  /** How often Sluice has written each path. */
  #writes(): WriteCounts {
    const byPath = Map.groupBy(auditedIn(this.installed.plane), ({ path }) => path);
    return Object.fromEntries(byPath.entries().map(([path, { length }]) => [path, length]));
  }

  /** The lines of the logs that are more than information. */
  #complaints(): readonly string[] {
    return [...this.installed.components.values()]
      .flatMap(({ child }) => readFileSync(child.logFile, 'utf8').trimEnd().split('\n'))
      .filter((line) => !line.startsWith('{"level":"info"'));
  }

  async stop(): Promise<void> {
    await this.stopBuiltIn();
    await this.installed.stop();
  }
}

/** A control plane with one egress node, and without Sluice. The programs are built in `folder`. */
export async function openSite(folder: string, options: ControlPlaneOptions = {}): Promise<Site> {
  const [installed] = await Promise.all([openInstalled(options), bundle(folder)]);
  const ipConfig = [{ interface: 'eni-0', ifaddr: { ipv4: '10.0.0.0/16' }, capacity: {} }];
  const annotations = { 'cloud.network.openshift.io/egress-ipconfig': JSON.stringify(ipConfig) };
  const labels = { [assignable]: '', 'kubernetes.io/hostname': 'worker-1' };
  await installed.plane.api.apply(nodeObject('worker-1', 1, { labels, annotations }));
  return new Site(installed, folder);
}
