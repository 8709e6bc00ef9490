/** The addresses of the lab, laid out as OVN-Kubernetes does it. */

/** `control` has the pods and OVN's databases; the others can host egress IPs. */
export const workers = ['worker-1', 'worker-2', 'worker-3', 'worker-4'] as const;
export const nodeNames = ['control', ...workers] as const;
export type NodeName = (typeof nodeNames)[number];

/** An address in both families. */
export interface Dual {
  readonly ipv4: string;
  readonly ipv6: string;
}

export interface NodeAddresses {
  readonly number: number;
  /** On the node network. */
  readonly own: Dual;
  /** Of the gateway router. A real node shares its own address with it. */
  readonly gateway: Dual;
  /** Of the gateway router, on OVN's join switch. */
  readonly join: Dual;
  /** Where the health server listens, on the pod network. */
  readonly management: Dual;
  /** On the second host network. */
  readonly second: string;
}

/** The outside host, and the addresses of its router on the host networks. */
export const outside: Dual = { ipv4: '198.51.100.10', ipv6: '2001:db8:51::10' };
export const lan: Dual = { ipv4: '172.18.0.1', ipv6: 'fd00:18::1' };
export const secondLan = '192.0.2.1';
export const podNetwork: Dual = { ipv4: '10.244.0.0/16', ipv6: 'fd00:244::/32' };

export const addressesOf = (name: NodeName): NodeAddresses => {
  const number = nodeNames.indexOf(name) + 1;
  return {
    number,
    own: { ipv4: `172.18.0.${number}0`, ipv6: `fd00:18::${number}0` },
    gateway: { ipv4: `172.18.0.10${number}`, ipv6: `fd00:18::10${number}` },
    join: { ipv4: `100.64.0.${number + 1}`, ipv6: `fd98::${number + 1}` },
    management: onNode(number, 2),
    second: `192.0.2.${number}0`,
  };
};

/** An address on the pod network of a node. */
export const onNode = (node: number, host: number): Dual => ({
  ipv4: `10.244.${node}.${host}`,
  ipv6: `fd00:244:${node}::${host}`,
});

/** The MAC address that OVN-Kubernetes derives from an IPv4 address. */
export const macOf = ({ ipv4 }: Dual): string =>
  ['0a:58', ...ipv4.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
