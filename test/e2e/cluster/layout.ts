/** The nodes of a cluster and their addresses, which exist only in its namespaces. */

export interface Shape {
  readonly workers: number;
  /** Nodes with the label and taint of the control plane. The API server runs beside them. */
  readonly controlPlanes: number;
  /** Whether there is a default StorageClass, with local volumes on each node. */
  readonly storage: boolean;
}

export interface Node {
  readonly name: string;
  readonly isWorker: boolean;
  readonly address: string;
  readonly mac: string;
  /** The first three bytes of the network of its pods. */
  readonly pods: string;
}

/** Of the API server and DNS. */
export const controlAddress = '172.18.0.1';
export const apiServer = `https://${controlAddress}:6443`;
export const serviceNetwork = '10.96.0.0/16';

export const egressAddress = (index: number): string => `172.18.0.${100 + index}`;

export function nodesOf({ workers, controlPlanes }: Shape): Node[] {
  const group = (role: string, length: number, first: number): Node[] =>
    Array.from({ length }, (_, index) => ({
      name: `${role}-${index + 1}`,
      isWorker: role === 'worker',
      address: `172.18.0.${first + index}`,
      mac: `02:00:00:00:00:${first + index}`,
      pods: `10.244.${first + index}`,
    }));
  return [...group('worker', workers, 11), ...group('control', controlPlanes, 21)];
}

/**
 * Lines for `ip -batch`. Without ARP, the sender of a packet to a dead node gets no error, which
 * is how the tunnels of OVN behave.
 */
export const routesTo = (nodes: readonly Node[], device: string): string[] =>
  nodes.flatMap(({ address, mac, pods }) => [
    `neighbor replace ${address} lladdr ${mac} dev ${device}`,
    `route add ${pods}.0/24 via ${address}`,
  ]);
