/** aws-sync with the adapter for Azure before the emulator, in virtual time. */
import { openAzureCloud } from '../../../adapters/azure/cloud.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import { azureKey } from '../../../core/events/clouds.ts';
import type { Event } from '../../../core/events/event.ts';
import { AzureEmulator, PLACE } from '../../../dev/emulators/azure/azure.ts';
import { node } from './cluster.ts';
import { JsonBench } from './json-bench.ts';

export class AzureBench extends JsonBench {
  readonly azure = new AzureEmulator(() => this.clock.nowMs());

  /** worker-1, worker-2, … with the addresses 10.0.2.1, …, in three zones. */
  constructor(nodes = 3, forwards = false) {
    super({ region: azureKey(PLACE), routeServerIDs: [PLACE.routeServer.toLowerCase()] });
    for (let number = 1; number <= nodes; number++) this.observe(this.node(number, forwards));
  }

  node(number: number, forwards = false, zone = String(number % 3)): Event {
    const name = `worker-${number}`;
    return node(name, this.azure.machine(name, `10.0.2.${number}`, zone, forwards));
  }

  /** `NAME STATE`, sorted. */
  get connections(): string[] {
    return [...this.azure.connections.values()].map(({ name, state }) => `${name} ${state}`).sort();
  }

  get peerWrites(): string[] {
    return this.azure.writes.filter((one) => one.includes('bgpConnections'));
  }

  open(): CloudProvider {
    const env = { AZURE_RESOURCE_MANAGER_ENDPOINT: 'https://arm.test' };
    return openAzureCloud({ ...this.wiringTo(this.azure), env });
  }
}

/** The connections of Sluice for these nodes, as `connections` has them. */
export const ours = (...numbers: readonly number[]): string[] =>
  numbers.map((number) => `test-cluster-bgp-10-0-2-${number} Succeeded`).sort();
