/** Cuts one way of a node, at the hub. Each returns how to repair it. */
import type { Cluster } from './cluster.ts';

type Repair = () => Promise<unknown>;

async function dropping(
  cluster: Cluster,
  table: string,
  rules: Readonly<Record<string, string>>,
): Promise<Repair> {
  const chains = Object.entries(rules).map(
    ([hook, text]) => `chain ${hook} {\n type filter hook ${hook} priority 0; ${text}\n}\n`,
  );
  await cluster.run(['nft', '-f', '-'], `table ${table} {\n${chains.join('')}}\n`);
  return () => cluster.run(['nft', 'delete', 'table', ...table.split(' ')]);
}

/** With `kubelet`, its pods keep their connections. */
export function cutFromApiServer(
  cluster: Cluster,
  name: string,
  only?: 'kubelet',
): Promise<Repair> {
  const { address, pods } = cluster.node(name);
  const from = only ? address : `{ ${address}, ${pods}.0/24 }`;
  return dropping(cluster, 'inet cut', {
    input: `ip saddr ${from} tcp dport 6443 drop`,
    output: `ip daddr ${from} tcp sport 6443 drop`,
  });
}

export function cutFromOtherNodes(cluster: Cluster, name: string): Promise<Repair> {
  const forward = `iifname "${name}" drop; oifname "${name}" drop`;
  return dropping(cluster, 'bridge cut', { forward });
}
