/** `sluice status --from` a must-gather with a northbound database of 20 MB for each node. */
import { once } from 'node:events';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import tar from 'tar-stream';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import {
  mapOf,
  recordOf,
  schema,
  type TableRow,
  transactionOf,
  uuidOf,
} from '../northbound/file.ts';
import {
  dumpAt,
  joinAddress,
  nat,
  nodeOf,
  reroute,
  topologyOf,
  transitAddress,
  webOn,
} from '../northbound/rows.ts';
import { run } from './direct.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

const BYTES = 20e6;
const PODS_OF_NODE = 50;
const ADDRESS = '10.0.9.1';
const EARLY_MS = Date.UTC(2026, 0, 5, 9);
const DUMPED_MS = EARLY_MS + 3_600_000;

function otherRow(index: number): TableRow {
  const name = `tenant-${index % 500}:${uuidOf(index)}`;
  const external_ids = mapOf({
    direction: 'Ingress',
    'k8s.ovn.org/id': `default-network-controller:NetworkPolicy:${name}:Ingress:0`,
    'k8s.ovn.org/name': name,
    'k8s.ovn.org/owner-controller': 'default-network-controller',
    'k8s.ovn.org/owner-type': 'NetworkPolicy',
  });
  return ['ACL', { match: `ip4.src == {$a${index}} && outport == @a${index}`, external_ids }];
}

/** As before a compaction: one half is a single record, and the other is small transactions. */
function history(): string {
  let text = recordOf(schema) + transactionOf(EARLY_MS, range(22_000).map(otherRow));
  for (let index = 22_000; text.length < BYTES; index++) {
    const owner = { pod: `shop/job-${index}`, address: `10.250.0.${index & 255}` };
    const ofPod = index % 10 === 0 ? [reroute(owner, transitAddress(1)), nat(owner, ADDRESS)] : [];
    const rows = [otherRow(index), otherRow(-index), ...ofPod];
    text += transactionOf(EARLY_MS, rows) + transactionOf(EARLY_MS, [], rows);
  }
  return text;
}

const podsOf = (number: number) =>
  range(PODS_OF_NODE).map((pod) => ({
    pod: `shop/p${number}-${pod}`,
    address: `10.${128 + (number >> 8)}.${number & 255}.${3 + pod}`,
  }));

/** The first node hosts the address, and the last one wrongly reroutes to itself. */
function endOf(number: number, numbers: readonly number[]): string {
  const hop = number === 1 || number === numbers.length ? joinAddress(number) : transitAddress(1);
  const nats = number === 1 ? numbers.flatMap(podsOf).map((pod) => nat(pod, ADDRESS)) : [];
  const rows = [...topologyOf(number), ...podsOf(number).map((pod) => reroute(pod, hop)), ...nats];
  return transactionOf(EARLY_MS, rows) + transactionOf(DUMPED_MS + 120_000, []);
}

/** The history is compressed once, and is a member of the gzip file for each node. */
async function writeMustGather(folder: string, nodes: number): Promise<void> {
  const write = (name: string, text: string): string => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const numbers = range(nodes).map((index) => index + 1);
  write('cluster-scoped-resources/core/nodes.yaml', dumpAt(DUMPED_MS, numbers.map(nodeOf)));
  write(
    'cluster-scoped-resources/k8s.ovn.org/egressips/web.yaml',
    JSON.stringify(webOn('n1', ADDRESS, EARLY_MS)),
  );
  const store = write('network_logs/ovnk_database_store.tar.gz', '');
  const start = history();
  const packed = gzipSync(start);
  for (const number of numbers) {
    const end = endOf(number, numbers);
    const size = start.length + end.length;
    const pack = tar.pack();
    pack
      .entry({
        name: `ovnk_database_store/ovnkube-node-${number}_nbdb`,
        size,
        mtime: new Date(DUMPED_MS + 120_000),
      })
      .write('x');
    const [header] = await once(pack, 'data');
    const padded = end + '\0'.repeat(-size & 511);
    appendFileSync(
      store,
      Buffer.concat([gzipSync(header.subarray(0, 512)), packed, gzipSync(padded)]),
    );
  }
  appendFileSync(store, gzipSync(Buffer.alloc(1_024)));
}

export async function benchNorthbound(): Promise<readonly Row[]> {
  const folder = temporaryFolder();
  try {
    const programs = await bundle(join(folder, 'programs'));
    const measure = async (nodes: number) => {
      await writeMustGather(join(folder, 'must-gather'), nodes);
      const finding = new RegExp(`n${nodes} reroutes .* to (itself|a node without)`);
      const { ms, mib } = await run(
        programs,
        ['status', '--from', join(folder, 'must-gather')],
        finding,
      );
      return { seconds: ms / 1_000, mb: (mib * 2 ** 20) / 1e6 };
    };
    const few = await measure(100);
    const many = await measure(1_000);
    return [
      { name: '100 databases of 20 MB: time', value: few.seconds, unit: 's', limit: 30 },
      { name: '100 databases of 20 MB: memory', value: few.mb, unit: 'MB', limit: 500 },
      {
        name: '1,000 databases: time, 100 = 1',
        value: many.seconds / few.seconds,
        unit: '',
        limit: 12,
      },
      { name: '1,000 databases: memory, 100 = 1', value: many.mb / few.mb, unit: '', limit: 2 },
    ];
  } finally {
    removeFolder(folder);
  }
}
