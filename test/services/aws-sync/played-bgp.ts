/** Plays bgp for aws-sync: each router has an FRRConfiguration, and one at a time gets a turn. */
import { HOSTNAME } from '../../../core/annotations.ts';
import type { NeighborGroup } from '../../../core/events/aws.ts';
import type { BgpConfig, ManagedObject } from '../../../core/events/bgp.ts';
import type { Node } from '../../../core/events/fact.ts';
import { canonicalJson, same } from '../../../core/json.ts';
import { turnLabels } from '../../../core/routing/turn-labels.ts';
import { frrLabels } from '../../../services/bgp/state/object.ts';
import type { SyncBench } from './sync-bench.ts';

const object = 'FRRConfiguration';

export interface FrrSettings {
  readonly asn: number;
  readonly bfd: boolean;
}

const settingsOf = ({ localASN, livenessDetection }: BgpConfig): FrrSettings => ({
  asn: localASN,
  bfd: livenessDetection === 'bfd',
});

const selects = ({ nodes, zone }: NeighborGroup, { name, labels }: Node): boolean =>
  nodes.length > 0
    ? nodes.includes(name)
    : zone === '' || zone === labels['topology.kubernetes.io/zone'];

export class PlayedBgp {
  /** While this is true, the objects stay as they are. */
  isStopped = false;
  /** No turn begins once this many have begun. */
  maxTurns = Infinity;
  /** Both maps have the names of nodes as their keys. */
  readonly settings = new Map<string, FrrSettings>();
  readonly objects = new Map<string, ManagedObject>();
  readonly #bench: SyncBench;
  #inTurn: string | undefined;
  #turns = 0;

  constructor(bench: SyncBench) {
    this.#bench = bench;
    bench.onDecided = () => this.#react();
  }

  #react(): void {
    const { config, nodes } = this.#bench.state;
    if (this.isStopped || config === undefined) return;
    const { groups = [] } = this.#bench.last('NeighborsObserved') ?? {};
    this.#giveTurn(config);
    for (const name of new Set([...nodes.keys(), ...this.objects.keys()])) {
      const node = nodes.get(name);
      const group = node && groups.find((one) => selects(one, node));
      if (group === undefined || config.deleting) this.#delete(name);
      else this.#write(name, group, this.settings.get(name) ?? settingsOf(config));
    }
  }

  #giveTurn(config: BgpConfig): void {
    const { nodes = [], generation } = this.#bench.last('NeighborsObserved')?.replacements ?? {};
    if (!nodes.some(({ node }) => node === this.#inTurn)) this.#inTurn = undefined;
    const next = nodes.find(({ state }) => state === 'replaceable');
    const mayBegin = this.#inTurn === undefined && this.#turns < this.maxTurns;
    if (
      mayBegin &&
      next !== undefined &&
      config.problem === undefined &&
      generation === config.generation
    ) {
      this.#inTurn = next.node;
      this.#turns++;
    }
    if (this.#inTurn !== undefined) this.settings.set(this.#inTurn, settingsOf(config));
  }

  #write(node: string, group: NeighborGroup, { asn, bfd }: FrrSettings): void {
    this.settings.set(node, { asn, bfd });
    const neighbors = group.neighbors.map(({ address, remoteASN }) => ({
      address,
      asn: remoteASN,
    }));
    const spec = canonicalJson({
      nodeSelector: { matchLabels: { [HOSTNAME]: node } },
      bgp: { routers: [{ asn, neighbors }], bfdProfiles: bfd ? [{ name: 'quick' }] : [] },
    });
    const turn = turnLabels(new Map([[node, { edit: 'edit', families: [4] }]]));
    const labels = { ...frrLabels, ...(node === this.#inTurn && turn) };
    const known = this.objects.get(node);
    if (known?.spec === spec && same(known.labels, labels)) return;
    const name = `cudn-bgp-${node}`;
    const observed: ManagedObject = {
      object,
      name,
      uid: name,
      generation: (known?.generation ?? 0) + 1,
      labels,
      spec,
      annotations: {},
      finalizers: [],
      deleting: false,
      conditions: [],
    };
    this.objects.set(node, observed);
    this.#bench.observe({ kind: 'ObjectObserved', observed });
  }

  #delete(node: string): void {
    const known = this.objects.get(node);
    if (known === undefined) return;
    this.objects.delete(node);
    this.settings.delete(node);
    this.#bench.observe({ kind: 'ObjectDeleted', object, name: known.name, uid: known.uid });
  }
}

export const playBgp = (bench: SyncBench): PlayedBgp => new PlayedBgp(bench);
