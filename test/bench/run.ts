/**
 * `make bench`: measures, prints a table, leaves `.bench/latest.json`; exit 1 when a limit is
 * missed. PART= only the parts whose name begins so.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { clusterParts } from '../e2e/bench.ts';
import { benchAssigner } from './assigner.ts';
import { benchAws } from './aws.ts';
import { benchBeside } from './beside.ts';
import { benchClaims } from './claims.ts';
import { benchCloud } from './clouds.ts';
import { benchBrokenWrites, benchSlowWrites } from './broken-writes.ts';
import { benchDirect } from './direct.ts';
import { benchEgress } from './egress.ts';
import { benchLargeMove } from './large-move.ts';
import { benchMoveWithNamespaces, benchWhyPod } from './namespaces.ts';
import { benchOneEgressIP } from './one-egressip.ts';
import { benchProbes } from './probes.ts';
import { benchAttack, benchDrift, benchNats, benchStandby } from './reactions.ts';
import { isMissed, type Row } from './row.ts';
import { benchLongLog, benchStatus } from './status.ts';
import { benchUi } from './ui.ts';
import { benchWatcher } from './watcher.ts';
import { benchYear } from './year.ts';

const parts: Readonly<Record<string, () => Promise<readonly Row[]>>> = {
  assigner: benchAssigner,
  claims: benchClaims,
  'one-egressip': benchOneEgressIP,
  probes: benchProbes,
  watcher: benchWatcher,
  aws: benchAws,
  'clouds-azure': () => benchCloud('azure'),
  'clouds-gcp': () => benchCloud('gcp'),
  'writes-failing': benchBrokenWrites,
  'writes-slow-few': () => benchSlowWrites(100, 2_000),
  'writes-slow-many': () => benchSlowWrites(1_000, 5_000),
  ui: benchUi,
  'status-chart': benchStatus,
  'status-long': benchLongLog,
  direct: benchDirect,
  year: benchYear,
  'move-500': () => benchLargeMove(500),
  'move-2000': () => benchLargeMove(2_000),
  'namespaces-why': benchWhyPod,
  'namespaces-move': benchMoveWithNamespaces,
  'reaction-standby': benchStandby,
  'reaction-nats': benchNats,
  'reaction-drift': benchDrift,
  'reaction-attack': benchAttack,
  egress: benchEgress,
  'beside-assist': () => benchBeside('assist'),
  'beside-pools': () => benchBeside('pools'),
  ...clusterParts,
};

const { PART = '' } = process.env;
const chosen = Object.entries(parts).filter(([name]) => name.startsWith(PART));
if (chosen.length === 0) {
  console.error(`unknown PART "${PART}"; use one of ${Object.keys(parts).join(', ')}`);
  process.exit(2);
}
console.log(['FIGURE', 'VALUE', 'UNIT', 'LIMIT'].map(cell).join(''));
const rows: Row[] = [];
for (const [name, measure] of chosen) {
  const startMs = performance.now();
  // One failure must not cost the figures of all later parts.
  const measured = await measure().catch((error: unknown): readonly Row[] => {
    console.error(error);
    return [{ name: `${name}: failed`, value: 1, unit: 'times', limit: 0 }];
  });
  for (const row of measured) console.log(line(row));
  console.error(`${name} took ${Math.round((performance.now() - startMs) / 1000)} s`);
  rows.push(...measured);
}
mkdirSync('.bench', { recursive: true });
const json = rows.map(({ name, value, unit, limit, least }) => ({
  name,
  value,
  unit,
  limit: limit ?? least,
}));
writeFileSync('.bench/latest.json', `${JSON.stringify(json, null, 2)}\n`);
process.exit(rows.some(isMissed) ? 1 : 0);

function line(row: Row): string {
  const { name, value, unit, limit, least } = row;
  const bound = limit !== undefined ? `<= ${limit}` : least !== undefined ? `>= ${least}` : '';
  const figure = value >= 100 ? value.toFixed(0) : value.toFixed(2);
  return [name, figure, unit, `${bound}${isMissed(row) ? '  MISSED' : ''}`]
    .map(cell)
    .join('')
    .trimEnd();
}

function cell(text: string, index: number): string {
  return `${text} `.padEnd([72, 10, 10, 12][index] ?? 0);
}
