/** FRR on the nodes of a bench: a session is up while the cloud has a peer with FRR's ASN. */
import type { NeighborGroup } from '../../../core/events/aws.ts';
import type { AzureBench } from './azure-bench.ts';
import type { GcpBench } from './gcp-bench.ts';
import { PlayedBgp } from './played-bgp.ts';
import type { SyncBench } from './sync-bench.ts';

export interface Speaker {
  readonly name: string;
  readonly address: string;
  readonly zone?: string;
}

export type Answers = (speaker: Speaker, neighbor: string, group: NeighborGroup) => boolean;

export const azureAnswers =
  ({ azure }: AzureBench): Answers =>
  ({ address }, _, { localASN }) =>
    azure.working.some(({ peerIp, peerAsn }) => peerIp === address && peerAsn === localASN);

export const googleAnswers =
  ({ gcp }: GcpBench): Answers =>
  ({ address }, neighbor, { localASN }) =>
    gcp.peers.some(
      ({ peerIpAddress, ipAddress, peerAsn }) =>
        peerIpAddress === address && ipAddress === neighbor && peerAsn === localASN,
    );

export class Sessions {
  /** Nodes whose sessions do not come up. */
  readonly silent = new Set<string>();
  readonly bgp: PlayedBgp;
  /** The nodes with a session. */
  up: readonly string[] = [];
  /** The fewest of them since `runUntil` began. */
  fewest = Infinity;
  readonly #bench: SyncBench;
  readonly #speakers: readonly Speaker[];
  readonly #answers: Answers;
  readonly #reported = new Map<string, string>();

  constructor(bench: SyncBench, speakers: readonly Speaker[], answers: Answers) {
    this.bgp = new PlayedBgp(bench);
    this.#bench = bench;
    this.#speakers = speakers;
    this.#answers = answers;
  }

  /** Runs until it is so, or for `ms`. Returns whether it is so. */
  async runUntil(ms: number, isSo: () => boolean = () => false): Promise<boolean> {
    this.fewest = Infinity;
    for (let left = ms; left > 0; left -= 2_000) {
      await this.#bench.run(2_000);
      this.up = this.#speakers.filter((one) => this.#look(one)).map(({ name }) => name);
      this.fewest = Math.min(this.fewest, this.up.length);
      if (isSo()) return true;
    }
    return false;
  }

  #look(speaker: Speaker): boolean {
    const { name: node, zone = '' } = speaker;
    const group = this.#bench
      .last('NeighborsObserved')
      ?.groups.find((one) => (one.nodes.length > 0 ? one.nodes.includes(node) : one.zone === zone));
    if (group === undefined) return false;
    const localASN = this.bgp.settings.get(node)?.asn ?? 0;
    const states = group.neighbors.map(({ address: peer }) => {
      const isUp = !this.silent.has(node) && this.#answers(speaker, peer, { ...group, localASN });
      const [name, bgpStatus] = [`${node}-${peer}`, isUp ? 'Established' : 'Active'];
      if (this.#reported.get(name) === bgpStatus) return isUp;
      this.#reported.set(name, bgpStatus);
      const session = { name, uid: name, node, peer, vrf: '', bgpStatus, bfdStatus: 'N/A' };
      this.#bench.observe({ kind: 'SessionObserved', session });
      return isUp;
    });
    return states.includes(true);
  }
}
