/** With 10,000 EgressIPs and as many namespaces: `sluice why pod/…`, and the large move. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import type { Fact } from '../../core/events/fact.ts';
import { NAMESPACES } from '../../core/kinds.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import type { System } from '../../dev/cluster/system.ts';
import { startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import { allRun, finish } from '../cli/process.ts';
import { namespaceObject, podObject } from '../servers/cluster/tenants.ts';
import { tenantAt } from './cluster.ts';
import { benchLargeMove } from './large-move.ts';
import { appendTo, plain, writeLongLog } from './long-log.ts';
import { each, median, range } from './measure.ts';
import type { Row } from './row.ts';

const SIZE = 10_000;
/** Of each subject; only the last one is read. */
const EVENTS = 4;

/** The pod is on a real API server; the log is that of 5,000 nodes. */
export async function benchWhyPod(): Promise<readonly Row[]> {
  const programs = await bundle(temporaryFolder());
  const plane = await startControlPlane({ crd: 'plain' });
  const log = await openLog({ servers: [plane.natsUrl], name: 'bench' });
  const time = async (namespace: string, expected: RegExp): Promise<number> => {
    await plane.api.apply(namespaceObject(namespace, {}));
    await plane.api.call('POST', `${NAMESPACES}/${namespace}/pods`, podObject('cart', {}));
    const args = [join(programs, 'bin', 'sluice.mjs'), 'why', `pod/${namespace}/cart`];
    const env = { NATS_URL: plane.natsUrl, KUBECONFIG: plane.kubeconfig };
    const times: number[] = [];
    for (const _ of range(5)) {
      const startMs = performance.now();
      const { out, err } = await finish(spawn(process.execPath, args, { env }));
      times.push(performance.now() - startMs);
      assert.match(out, expected, err + out);
    }
    return median(times);
  };
  try {
    await writeLog(log);
    const name = `${SIZE} EgressIPs and namespaces: sluice why pod`;
    const selected = await time(tenantAt(7), /10\.56\.0\.14 of egress-00007 is on node-/);
    const missed = await time(tenantAt(SIZE), /no EgressIP[^]*Near misses/);
    return [
      { name, value: selected, unit: 'ms', limit: 3_000 },
      { name: `${name}, near misses`, value: missed, unit: 'ms', limit: 3_000 },
    ];
  } finally {
    await log.close();
    await plane.stop();
    removeFolder(programs);
  }
}

async function writeLog(log: NatsLog): Promise<void> {
  await writeLongLog(() => log, SIZE / 2, EVENTS);
  const namespaces = range(SIZE + 1).map((index): Fact => {
    const name = tenantAt(index);
    const labels = { 'kubernetes.io/metadata.name': name, tenant: name };
    return { kind: 'NamespaceLabelsObserved', namespace: { name, uid: name, labels } };
  });
  const listed: Fact = { kind: 'NamespaceListObserved', listed: true, tooComplex: false };
  await appendTo(log, 'watcher', [...namespaces, listed].map(plain));
  await allRun(log);
}

/** The 5,000 EgressIPs that move select every namespace; 5,000 others select one each. */
export async function benchMoveWithNamespaces(): Promise<readonly Row[]> {
  const rows = await benchLargeMove(500, addTenants);
  return rows.map((row) => ({ ...row, name: `namespaces: ${row.name}` }));
}

async function addTenants(system: System): Promise<void> {
  await system.pool('b', 'other');
  await each(range(SIZE), async (index) => {
    const name = tenantAt(index);
    await system.post(NAMESPACES, namespaceObject(name, { tenant: name }));
    if (index >= SIZE / 2) return;
    const object = egressIPObject(name, [`10.0.${40 + (index >> 8)}.${index & 255}`], {
      pool: 'b',
    });
    const namespaceSelector = { matchLabels: { tenant: name } };
    const spec = { ...(object['spec'] as object), namespaceSelector };
    await system.post(egressIPs, { ...object, spec });
  });
}
