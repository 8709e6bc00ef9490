/** Cuts one way of a node, at the hub. Each returns how to repair it. */
import type { Cluster } from './cluster.ts';

type Repair = () => Promise<unknown>;

async function dropping(cluster: Cluster, table: string, chain: string): Promise<Repair> {
  await cluster.run(['nft', '-f', '-'], `table ${table} {\n chain cut {\n ${chain}\n }\n}\n`);
  return () => cluster.run(['nft', 'delete', 'table', ...table.split(' ')]);
}

export function cutFromApiServer(cluster: Cluster, name: string): Promise<Repair> {
  const { address, pods } = cluster.node(name);
  const rule = `ip saddr { ${address}, ${pods}.0/24 } tcp dport 6443 drop`;
  return dropping(cluster, 'inet cut', `type filter hook input priority 0; ${rule}`);
}

export function cutFromOtherNodes(cluster: Cluster, name: string): Promise<Repair> {
  const rules = `iifname "${name}" drop; oifname "${name}" drop`;
  return dropping(cluster, 'bridge cut', `type filter hook forward priority 0; ${rules}`);
}
