/** aws-sync with the adapter for Google Cloud before the emulator, in virtual time. */
import { openGcpCloud } from '../../../adapters/gcp/cloud.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import type { AwsScope } from '../../../core/events/bgp.ts';
import { gcpKey } from '../../../core/events/clouds.ts';
import type { Event } from '../../../core/events/event.ts';
import { textOf } from '../../../core/json.ts';
import { COMPUTE, PLACE } from '../../../dev/emulators/gcp/conventions.ts';
import { GcpEmulator } from '../../../dev/emulators/gcp/gcp.ts';
import { machineOf } from '../../../dev/emulators/gcp/spokes.ts';
import { seeded } from '../../../dev/every.ts';
import { node } from './cluster.ts';
import { JsonBench } from './json-bench.ts';

export class GcpBench extends JsonBench {
  readonly gcp = new GcpEmulator(() => this.clock.nowMs());

  /** worker-1, worker-2, … with the addresses 10.0.2.1, …. */
  constructor(nodes = 3, forwards = false, scope: Partial<AwsScope> = {}) {
    super({ region: gcpKey(PLACE), routeServerIDs: [PLACE.router], ...scope });
    for (let number = 1; number <= nodes; number++) this.observe(this.node(number, forwards));
  }

  node(number: number, forwards = false, name = `worker-${number}`): Event {
    return node(name, this.gcp.machine(name, `10.0.2.${number}`, 'b', forwards));
  }

  /** Spokes and peers as bgp-cloud-connector leaves them. */
  inherit(nodes: number): this {
    const members = Array.from({ length: nodes }, (_, index) => ({
      virtualMachine: `${COMPUTE}/zones/europe-west1-b/instances/worker-${index + 1}`,
      ipAddress: `10.0.2.${index + 1}`,
    }));
    for (let at = 0; at < nodes; at += 8)
      this.gcp.spokes.add(`prod-${at / 8}`, members.slice(at, at + 8));
    this.gcp.peers = members.flatMap(({ virtualMachine, ipAddress }) =>
      [0, 1].map((index) => ({
        name: `test-cluster-bgp-${ipAddress.replaceAll('.', '-')}-${index}`,
        interfaceName: `if-${index}`,
        ipAddress: `10.0.0.${5 + index}`,
        peerAsn: 65_001,
        peerIpAddress: ipAddress,
        routerApplianceInstance: virtualMachine,
        enableIpv4: true,
      })),
    );
    return this;
  }

  /** The Kubernetes Events of type Warning with this reason. */
  warnings(reason: string): string[] {
    return this.events
      .flatMap(({ event }) => (event.kind === 'AwsDecided' ? event.kubeEvents : []))
      .filter((one) => one.type === 'Warning' && one.reason === reason)
      .map(({ note }) => note);
  }

  get peers(): string[] {
    this.gcp.operations.settle();
    return this.gcp.peers.map(({ name }) => textOf(name)).sort();
  }

  /** `prod-0: worker-1 worker-2`. */
  get spokes(): string[] {
    this.gcp.operations.settle();
    return [...this.gcp.spokes.all].map(
      ([id, { members }]) => `${id}: ${members.map(machineOf).join(' ')}`,
    );
  }

  open(): CloudProvider {
    const env = { GOOGLE_API_ENDPOINT: 'https://google.test' };
    return openGcpCloud({ ...this.wiringTo(this.gcp), env, random: seeded(1).next });
  }
}

/** The names of the peers of Sluice for these nodes, sorted. */
export const ours = (...numbers: readonly number[]): string[] =>
  numbers.flatMap((n) => [0, 1].map((index) => `test-cluster-bgp-10-0-2-${n}-${index}`)).sort();

export const foreignPeer = (name: string, peerIpAddress: string) => ({
  name,
  interfaceName: 'if-0',
  ipAddress: '10.0.0.5',
  peerIpAddress,
  peerAsn: 65_900,
  enableIpv4: true,
  md5AuthenticationKeyName: 'k',
  futureField: { a: [1] },
});
