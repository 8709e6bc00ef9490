/** A cluster with BGP routing, and a user who has `sluice`, kubectl and a shell. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { isFrrName } from '../../../core/routing/managed-object.ts';
import { node, zones } from '../../../dev/cluster/bgp-objects.ts';
import { type BgpSystem, openBgpSystem } from '../../../dev/cluster/bgp-system.ts';
import { pathOf } from '../../../dev/controlplane/api.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import type { Session } from '../../../dev/emulators/frrk8s/rules.ts';
import { ask } from '../../cli/direct/ask.ts';
import { SHELL } from '../dev/up-session.ts';

export const [LEFT, RIGHT, SIXTH] = ['10.0.1.47', '10.0.1.183', '2001:db8::1'];

/** A message shortens this name of a Secret, but a value to copy must have all of it. */
export const LONG_NAME = 'a'.repeat(80);

/** The tests edit manifests as a user would, whatever their fields are. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Manifest = any;

export const configWith = (peers = [LEFT, RIGHT], annotations: object = {}): Manifest => ({
  apiVersion: 'networking.openshift.io/v1beta1',
  kind: 'BGPCloudConfiguration',
  metadata: {
    name: 'cluster',
    annotations: {
      'sluice.dev/connect-time': '60s',
      'sluice.dev/accept-prefixes': 'none',
      ...annotations,
    },
  },
  spec: {
    platform: 'Manual',
    routerNodeSelector: { bgp_router: 'true' },
    bgp: {
      localASN: 65_001,
      peerGroups: [
        {
          nodeSelector: { bgp_router: 'true' },
          neighbors: peers.map((address) => ({ address, remoteASN: 64_512 })),
        },
      ],
    },
  },
});

/** A hand-written object for all nodes. The keys are its neighbors. */
export const uplinkWith = (neighbors: Record<string, object>, bgp: object = {}): Manifest => ({
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'FRRConfiguration',
  metadata: { name: 'uplink', namespace: 'openshift-frr-k8s' },
  spec: {
    bgp: {
      routers: [
        {
          asn: 65_001,
          neighbors: Object.entries(neighbors).map(([address, more]) => ({
            address,
            asn: 64_512,
            ...more,
          })),
        },
      ],
      ...bgp,
    },
  },
});

export class Site {
  readonly system: BgpSystem;
  readonly #env: NodeJS.ProcessEnv;

  static async open() {
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const site = new Site(await openBgpSystem({ nodes: false }), kubectl);
    for (const name of ['bgp', LONG_NAME])
      await site.system.api.apply({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name, namespace: 'openshift-frr-k8s' },
        type: 'kubernetes.io/basic-auth',
        stringData: { password: 'secret' },
      });
    return site;
  }

  private constructor(system: BgpSystem, kubectl: string) {
    const { kubeconfig, natsUrl } = system.plane;
    this.system = system;
    const PATH = [dirname(kubectl), process.env['PATH']].join(delimiter);
    this.#env = { KUBECONFIG: kubeconfig, NATS_URL: natsUrl, PATH };
  }

  /** With these annotations a node can have egress IPs, and causes no warning. */
  async #addNode(zone: string, number: number) {
    const object: Manifest = node(zone);
    object.metadata.labels['k8s.ovn.org/egress-assignable'] = '';
    Object.assign(object.metadata.annotations, {
      'k8s.ovn.org/node-primary-ifaddr': `{"ipv4":"192.0.2.${number}/24"}`,
      'k8s.ovn.org/host-cidrs': `["192.0.2.${number}/24"]`,
      'k8s.ovn.org/node-subnets': `{"default":["10.244.${number}.0/24"]}`,
    });
    await this.system.api.apply(object);
    await this.system.frr.pod(`${zone}1`);
  }

  /** Runs a command line in the checkout, and fails if that does. */
  async sh(command: string) {
    const options = { env: this.#env, cwd: repository };
    const { status, out, err } = await run('sh', ['-c', `${SHELL}; ${command}`], options);
    assert.equal(status, 0, `${command}\n${out}${err}`);
    return out;
  }

  async sluice(...words: string[]) {
    const { code, out, err } = await ask([...words, '--server', this.system.plane.natsUrl]);
    return { code, text: out + err };
  }

  /** Waits for sessions that are just connecting, because the plan rightly warns of them. */
  plan(...objects: Manifest[]) {
    const file = join(this.system.plane.folder, 'planned.json');
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    return eventually('no session is down', { everyMs: 200 }, async () => {
      const answer = await this.sluice('plan', '--fail-on', 'warning', '-f', file);
      return !/^Warning: the BGP session .* is down/m.test(answer.text) && answer;
    });
  }

  /** Waits until the answer of a command matches. Returns the groups of the match. */
  async untilSaid(words: string, pattern: RegExp) {
    let text = '';
    const waiting = { everyMs: 200, detail: () => `\n${text}` };
    const match = await eventually(`sluice ${words} says ${pattern}`, waiting, async () => {
      ({ text } = await this.sluice(...words.split(' ')));
      return pattern.exec(text) ?? undefined;
    });
    return match.slice(1);
  }

  /** Waits until the answer no longer matches. */
  async untilGone(words: string, pattern: RegExp) {
    await this.untilSaid(words, new RegExp(`^(?![^]*(?:${pattern.source}))`));
  }

  /** Applies objects, and waits until Sluice has seen them. */
  async apply(...objects: Manifest[]) {
    for (const object of objects) await this.#applyOne(object);
    await this.system.untilIdle(300);
  }

  /** On a busy machine, a quiet log may only mean that the watcher is late. */
  async #applyOne(object: Manifest) {
    const { api } = this.system;
    const logged = async () => (await this.system.writeCounts())['WATCHER'];
    const [before, { body }] = [await logged(), await api.call('GET', pathOf(object))];
    const { metadata } = await api.apply(object);
    if (object.kind !== 'FRRConfiguration' || metadata.generation === body.metadata?.generation)
      return;
    const isLogged = async () => (await logged()) !== before;
    await eventually('the watcher logs the change', isLogged);
  }

  /** Waits until the neighbors have this many sessions with the nodes. */
  untilSessions(number: number) {
    const have = () => this.system.frr.established().length === number;
    return eventually(`${number} sessions work`, have);
  }

  untilSession(what: string, isSo: (session: Session) => boolean) {
    const hasOne = () => this.system.frr.established().some(isSo);
    return eventually(`a session ${what}`, hasOne);
  }

  /** Removes what a row has created or changed. */
  async reset() {
    const { system } = this;
    for (const plural of ['bgproutings', 'bgpcloudconfigurations'] as const) {
      for (const name of system.names(plural)) await system.delete(plural, name);
      await system.until(`no ${plural} are left`, () => system.names(plural).length === 0);
    }
    for (const name of system.names('frrconfigurations'))
      if (!isFrrName(name)) await system.delete('frrconfigurations', name);
    // Sluice remembers the sessions of a node, and would wait a minute before it opens others.
    for (const [index, zone] of zones.entries()) {
      // The first row finds no pod.
      await system.frr.removePod(`${zone}1`).catch(() => {});
      await system.api.call('DELETE', `/api/v1/nodes/${zone}1`);
      await system.untilIdle(50);
      await this.#addNode(zone, index + 2);
    }
    await this.untilSessions(0);
  }
}
