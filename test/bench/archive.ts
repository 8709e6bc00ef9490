/** `sluice history ADDRESS --from` a gzipped archive of 10,000 EgressIPs that keep moving. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { recordOf } from '../../cli/tail/record.ts';
import type { Fact } from '../../core/events/fact.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import { egressIP, node, seen, where } from '../facts.ts';
import { run } from './direct.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

const OBJECTS = 10_000;

function factAt(index: number): Fact {
  const [number, round] = [index % OBJECTS, Math.floor(index / OBJECTS)];
  const name = `team-${number}`;
  if (index === 0) return { kind: 'NamespaceListObserved', listed: true, tooComplex: false };
  if (round === 0)
    return { kind: 'NamespaceLabelsObserved', namespace: { name, uid: name, labels: { name } } };
  if (round % 4 === 0) return seen(node(`n${number % 250}`, number % 250));
  const address = `10.1.${number >> 8}.${number & 255}`;
  const items = [{ egressIP: address, node: `n${round}` }];
  return egressIP(name, [address], { items, namespaceSelector: where({ name }) });
}

function lineAt(index: number): string {
  const place = {
    stream: 'watcher',
    sequence: index + 1,
    id: `${index}`.padStart(24, 'x'),
  } as const;
  const atMs = Date.UTC(2026, 0, 1) + index * 1_000;
  const read = { ...place, atMs, causes: [], summary: 'its status changed', event: factAt(index) };
  return `${JSON.stringify(recordOf(read))}\n`;
}

export async function benchArchive(): Promise<readonly Row[]> {
  const folder = temporaryFolder();
  try {
    const programs = await bundle(join(folder, 'programs'));
    const measure = (events: number) => {
      const file = join(folder, `${events}.jsonl.gz`);
      for (let from = 0; from < events; from += OBJECTS) {
        const lines = range(OBJECTS).map((index) => lineAt(from + index));
        appendFileSync(file, gzipSync(lines.join(''), { level: 1 }));
      }
      const lastOwner = new RegExp(`team-7 +n${events / OBJECTS - 1} +namespace team-7\n`);
      return run(programs, ['history', '10.1.0.7', '--from', file], lastOwner, [0]);
    };
    const few = await measure(100_000);
    const many = await measure(1_000_000);
    const name = 'archive of a million events';
    return [
      { name: `${name}: time`, value: many.ms / 1_000, unit: 's', limit: 30 },
      { name: `${name}: memory`, value: (many.mib * 2 ** 20) / 1e6, unit: 'MB', limit: 300 },
      { name: `${name}: time, 100,000 = 1`, value: many.ms / few.ms, unit: '', limit: 12 },
    ];
  } finally {
    removeFolder(folder);
  }
}
