/** How long a pod is without egress, with real packets and the default settings. */
import { cases, cutCable, prepare } from '../real/egress/cases.ts';
import { findEgressGround } from '../../dev/labs/egress/ground.ts';
import { type LabSystem, openLabSystem } from '../../dev/labs/egress/lab-system.ts';
import type { Row } from './row.ts';

const CUTS = 10;

export async function benchEgress(): Promise<readonly Row[]> {
  const ground = await findEgressGround();
  if (typeof ground === 'string') {
    console.log(`time without egress: left out, ${ground}`);
    return [];
  }
  const sluice = await openLabSystem(ground, 3);
  try {
    return [...(await eachCase(sluice)), ...(await manyCuts(sluice))];
  } finally {
    await sluice.stop();
  }
}

async function eachCase(sluice: LabSystem): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const { name, moves, run } of cases) {
    await prepare(sluice);
    const { outMs, path } = await run(sluice);
    rows.push({ name: `no egress: ${name}`, value: outMs, unit: 'ms', limit: 30_000 });
    if (!moves) rows.push({ name: `moves: ${name}`, value: path.length, unit: '', limit: 0 });
  }
  return rows;
}

async function manyCuts(sluice: LabSystem): Promise<readonly Row[]> {
  const times: number[] = [];
  for (let cuts = 0; cuts < CUTS; cuts++) {
    await prepare(sluice);
    times.push((await cutCable(sluice)).outMs);
  }
  times.sort((a, b) => a - b);
  const name = `no egress: ${CUTS} cables cut in a row`;
  return [
    { name: `${name}, median`, value: times[CUTS >> 1] ?? Infinity, unit: 'ms', limit: 2_000 },
    { name: `${name}, worst`, value: times.at(-1) ?? Infinity, unit: 'ms', limit: 3_000 },
  ];
}
