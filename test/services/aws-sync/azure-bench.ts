/** aws-sync with the adapter for Azure before the emulator, in virtual time. */
import { openAzureCloud } from '../../../adapters/azure/cloud.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { azureKey } from '../../../core/events/clouds.ts';
import type { Event } from '../../../core/events/event.ts';
import { AzureEmulator, PLACE } from '../../../dev/emulators/azure/azure.ts';
import { config, seen, synced } from './cluster.ts';
import { SyncBench } from './sync-bench.ts';

export const MINUTE = 60_000;

const aws = {
  region: azureKey(PLACE),
  routeServerIDs: [PLACE.routeServer.toLowerCase()],
  adoptionPolicy: 'IfMatches',
  sourceDestCheckScope: 'RouterNodes',
  restoreSourceDestCheck: false,
};

export class AzureBench extends SyncBench {
  readonly azure = new AzureEmulator(() => this.clock.nowMs());
  config: BgpConfig = config([], { aws });
  /** Called before and after each call takes effect; what it throws cuts the connection. */
  onCall: (moment: 'before' | 'after', method: string) => void = () => {};
  /** Replaces the text of replies. */
  garble: (text: string, url: string) => string = (text) => text;

  /** worker-1, worker-2, … with the addresses 10.0.2.1, …, in three zones. */
  constructor(nodes = 3, forwards = false) {
    super();
    this.observe(...synced, seen(this.config));
    for (let number = 1; number <= nodes; number++) this.observe(this.node(number, forwards));
  }

  node(number: number, forwards = false, zone = String(number % 3)): Event {
    const name = `worker-${number}`;
    const { providerID, address } = this.azure.machine(name, `10.0.2.${number}`, zone, forwards);
    const labels = { bgp_router: 'true', 'topology.kubernetes.io/zone': zone };
    const node = { name, uid: `uid-${name}`, labels, ready: true, annotations: {} };
    return { kind: 'NodeObserved', node: { ...node, providerID, internalIPs: [address] } };
  }

  edit(given: Partial<BgpConfig>): void {
    this.config = { ...this.config, ...given, generation: this.config.generation + 1 };
    this.observe(seen(this.config));
  }

  /** `NAME STATE`, sorted. */
  get connections(): string[] {
    return [...this.azure.connections.values()].map(({ name, state }) => `${name} ${state}`).sort();
  }

  get peerWrites(): string[] {
    return this.azure.writes.filter((one) => one.includes('bgpConnections'));
  }

  get phase(): string | undefined {
    return this.last('AwsDecided')?.phase;
  }

  protected open(): CloudProvider {
    let token = '';
    const login = {
      forget: () => void this.azure.tokens.add((token = `token ${this.clock.nowMs()}`)),
      token: async () => token,
    };
    return openAzureCloud({
      ...{ clock: this.clock, login, env: { AZURE_RESOURCE_MANAGER_ENDPOINT: 'https://arm.test' } },
      transport: async (request, signal) => {
        await this.clock.sleep(20, signal);
        this.onCall('before', request.method);
        const { body, ...reply } = this.azure.serve(request);
        this.onCall('after', request.method);
        return { ...reply, text: this.garble(JSON.stringify(body) ?? '', request.url) };
      },
    });
  }
}

/** The connections of Sluice for these nodes, as `connections` has them. */
export const ours = (...numbers: readonly number[]): string[] =>
  numbers.map((number) => `test-cluster-bgp-10-0-2-${number} Succeeded`).sort();
