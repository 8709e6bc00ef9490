/** How long `sluice` takes without an installation, from start to exit. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { stringifyYaml } from '../../adapters/yaml.ts';
import { egressIPs, markKey, nodes, readiness } from '../../dev/cluster/objects.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import { zerosIn } from '../cli/direct/ask.ts';
import { finish } from '../cli/process.ts';
import { egressIPAt, nodeAt, nodeName } from './cluster.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';

const ROUNDS = 3;
const PEAK =
  'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))';

interface Size {
  readonly nodes: number;
  readonly egressIPs: number;
  readonly limit: number;
}

const sizes: readonly Size[] = [
  { nodes: 100, egressIPs: 500, limit: 3_000 },
  { nodes: 5_000, egressIPs: 10_000, limit: 20_000 },
];

/** Nodes 20 apart have the network and the pool of an EgressIP. */
async function fill({ api, builtIn }: ControlPlane, size: Size): Promise<void> {
  const node = async (index: number): Promise<void> => {
    const { name, labels, annotations } = nodeAt(index);
    const body = { metadata: { name, labels, annotations }, status: readiness(true) };
    assert.equal((await api.call('POST', nodes, body)).status, 201);
  };
  const egressIP = async (index: number): Promise<void> => {
    const { name, addresses, namespaceSelector } = egressIPAt(index);
    const items = addresses.map((address, at) => ({
      egressIP: address,
      node: nodeName((index + 20 * at) % size.nodes),
    }));
    const spec = { egressIPs: addresses, namespaceSelector };
    const body = { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP', metadata: { name }, spec };
    assert.equal((await api.call('POST', egressIPs, body)).status, 201);
    // There are only 5,001 marks.
    const annotations = index > 5_000 ? {} : { [markKey]: String(50_000 + index) };
    await builtIn.patch(`${egressIPs}/${name}`, { metadata: { annotations }, status: { items } });
  };
  for (const [count, make] of [
    [size.nodes, node],
    [size.egressIPs, egressIP],
  ] as const)
    for (let from = 0; from < count; from += 20)
      await Promise.all(range(20).map((index) => make(from + index)));
}

export async function run(
  programs: string,
  words: readonly string[],
  expected: RegExp,
  codes = [1, 3],
) {
  const args = ['--import', PEAK, join(programs, 'bin', 'sluice.mjs'), ...words];
  const startMs = performance.now();
  const { code, out, err } = await finish(spawn(process.execPath, args));
  assert.ok(
    codes.includes(code ?? -1) && expected.test(out),
    `${words.join(' ')}: ${err}${out.slice(0, 2_000)}`,
  );
  return { ms: performance.now() - startMs, mib: Number(err.trim().split('\n').at(-1)) / 1_024 };
}

async function rowsOf(programs: string, plane: ControlPlane, size: Size): Promise<readonly Row[]> {
  await fill(plane, size);
  const items: object[] = [];
  for (const [path, apiVersion, kind] of [
    [nodes, 'v1', 'Node'],
    [egressIPs, 'k8s.ovn.org/v1', 'EgressIP'],
  ] as const)
    for (const one of (await plane.api.call('GET', path)).body.items)
      items.push({
        ...one,
        apiVersion,
        kind,
        metadata: { ...one.metadata, managedFields: undefined },
      });
  const dump = join(plane.folder, 'dump.yaml');
  writeFileSync(dump, stringifyYaml({ apiVersion: 'v1', kind: 'List', items }));
  const all = new RegExp(` ${2 * size.egressIPs} addresses, all assigned`);
  const rows: Row[] = [];
  for (const [line, expected] of [
    ['status', all],
    ['why egress-00007', /of egress-00007 is on/],
  ] as const)
    for (const source of [
      ['--direct', '--kubeconfig', plane.kubeconfig],
      ['--from', dump],
    ]) {
      const times: number[] = [];
      for (const _ of range(ROUNDS))
        times.push((await run(programs, [...line.split(' '), ...source], expected)).ms);
      const name = `${size.nodes} nodes, ${size.egressIPs} EgressIPs: ${line} ${source[0]}`;
      rows.push({ name, value: median(times), unit: 'ms', limit: size.limit });
    }
  if (size !== sizes[0]) return rows;
  const [small, large] = [join(plane.folder, 'small.tar'), join(plane.folder, 'large.tgz')];
  execFileSync('tar', ['-cf', small, '-C', plane.folder, 'dump.yaml']);
  writeFileSync(
    large,
    Buffer.concat([...(await zerosIn('a.log', 4_096)), gzipSync(readFileSync(small))]),
  );
  const plain = await run(programs, ['status', '--from', small], all);
  const { mib } = await run(programs, ['status', '--from', large], all);
  const name = 'memory for an archive with 4 GiB of logs, without them = 1';
  return [...rows, { name, value: mib / plain.mib, unit: '', limit: 1.5 }];
}

export async function benchDirect(): Promise<readonly Row[]> {
  const programs = await bundle(temporaryFolder());
  const rows: Row[] = [];
  try {
    for (const size of sizes) {
      const plane = await startControlPlane({ nats: false });
      try {
        rows.push(...(await rowsOf(programs, plane, size)));
      } finally {
        await plane.stop();
      }
    }
    return rows;
  } finally {
    removeFolder(programs);
  }
}
