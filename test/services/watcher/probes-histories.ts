/** Random outages, restarts and changes of role under one watcher, and then a plain death. */
import { BGP_MANAGER, MANAGED_BY } from '../../../core/annotations.ts';
import { FRR_CONFIGURATIONS } from '../../../core/kinds.ts';
import { compile } from '../../../core/selector.ts';
import { type Draw, draw as drawFor } from '../../simulator/draw.ts';
import type { Outage } from '../../simulator/probe-port.ts';
import { CLAIMS, listed, NODES, nodeObject, put, usualProbes } from './bench.ts';
import { API_SERVER, fastProbes, Timeline } from './probes-timeline.ts';

/** All faults are over by then. */
export const FAULTS_MS = 45_000;

const lengthsMs = [300, 900, 1_500, 2_500, 6_000, 12_000, 25_000, 45_000];

const routerObject = {
  metadata: {
    name: 'cudn-bgp-a',
    uid: 'a',
    resourceVersion: '1',
    labels: { [MANAGED_BY]: BGP_MANAGER },
  },
  spec: { nodeSelector: { matchLabels: { bgp: 'true' } } },
};

interface Member {
  readonly name: string;
  subnet: number;
  isOnlyRouter: boolean;
  isReady: boolean;
}

interface Span {
  readonly from: number;
  readonly to: number;
}

export class History {
  readonly draw: Draw;
  readonly timeline: Timeline;
  readonly members: readonly Member[];
  readonly settings;
  readonly #steps: { atMs: number; run: () => void }[] = [];

  constructor(seed: number) {
    const draw = drawFor(seed, 'prober');
    this.draw = draw;
    const egressNodes = draw.between(1, 7);
    this.members = Array.from({ length: egressNodes + draw.one([0, 0, 1, 3]) }, (_, index) => ({
      name: `worker-${index}`,
      subnet: index,
      isOnlyRouter: index >= egressNodes,
      isReady: true,
    }));
    this.settings = {
      ...(draw.chance(0.1) ? fastProbes : usualProbes),
      excluded: compile({ matchLabels: { only: 'true' }, matchExpressions: [] }),
      ...(draw.chance(0.1) && { hostPort: 0 }),
      ...(draw.chance(0.5) && { ownNode: draw.one(this.members).name }),
      platform: draw.chance(0.15) ? 'AWS' : 'None',
    };
    this.timeline = new Timeline(this.members.length, this.settings);
    this.timeline.watched.mayRepeat = true;
    this.timeline.nodeOf = (_, index) => this.#objectOf(this.members[index]!);
    const hosts = this.members.slice(0, egressNodes).filter(() => draw.chance(0.5));
    const items = hosts.map(({ name }, at) => ({ node: name, egressIP: `10.0.0.${100 + at}` }));
    this.timeline.status = { items };
    for (let faults = draw.between(1, 7); faults > 0; faults--) this.#addFault();
    this.#steps.sort((a, b) => a.atMs - b.atMs);
    this.#restart(true);
  }

  /** Calls `check` after each step of the clock. */
  run(untilMs: number, check: () => void): void {
    this.timeline.until(() => {
      while ((this.#steps[0]?.atMs ?? Infinity) <= this.timeline.nowMs) this.#steps.shift()?.run();
      check();
      return false;
    }, untilMs);
  }

  fail(names: readonly string[], outage: Outage): void {
    const { outages } = this.timeline;
    for (const name of names) outages.set(name, [...(outages.get(name) ?? []), outage]);
  }

  #objectOf({ name, subnet, isOnlyRouter, isReady }: Member) {
    const node = nodeObject(name, name, subnet, isReady ? 'True' : 'Unknown');
    Object.assign(node.metadata, { labels: { bgp: 'true', only: String(isOnlyRouter) } });
    return node;
  }

  #restart(losesLog: boolean): void {
    if (losesLog) this.timeline.watched.log.clear();
    const { watched } = this.timeline.restart();
    watched.observe(listed(FRR_CONFIGURATIONS, [routerObject]), listed(CLAIMS, []));
  }

  #addFault(): void {
    const { draw, timeline, members } = this;
    const from = draw.chance(0.15) ? 0 : draw.between(0, 30_000);
    const span: Span = { from, to: Math.min(FAULTS_MS, from + draw.one(lengthsMs)) };
    const hit = draw.chance(0.5) ? [draw.one(members)] : draw.some(members, 1);
    const names = hit.map(({ name }) => name);
    const at = (atMs: number, run: () => void) => void this.#steps.push({ atMs, run });
    const change = (atMs: number, edit: (member: Member) => void) =>
      at(atMs, () => {
        hit.forEach(edit);
        timeline.watched.observe(...hit.map((member) => put(NODES, this.#objectOf(member))));
      });
    const dies = () => this.fail(names, span);
    const faults = [
      dies,
      dies,
      dies,
      () => this.fail(names, { ...span, path: 'agent' }),
      () => this.fail(names, { ...span, path: 'agent', refused: true }),
      () => this.fail(names, { ...span, path: 'host' }),
      () => this.fail([...members.map(({ name }) => name), API_SERVER], span),
      () => this.fail([...names, API_SERVER], span),
      () => this.fail([API_SERVER], span),
      () => at(from, () => this.#restart(false)),
      () => at(from, () => this.#restart(true)),
      () => at(from, () => (timeline.frozenUntilMs = Math.min(span.to, from + 6_000))),
      () => change(from, (member) => (member.isOnlyRouter = !member.isOnlyRouter)),
      () => change(from, (member) => (member.subnet += 20)),
      () => {
        change(from, (member) => (member.isReady = false));
        change(span.to, (member) => (member.isReady = true));
      },
    ];
    draw.one(faults)();
  }
}
