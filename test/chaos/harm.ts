/** Failures of servers, and their repair, while the cluster keeps changing. */
import {
  closeSync,
  globSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../../dev/controlplane/child.ts';
import type { NatsMember } from '../../dev/controlplane/nats-cluster.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import type { Draw } from '../simulator/draw.ts';
import type { Handover } from './handover.ts';
import { type Site, streams } from './site.ts';

export interface Stage {
  readonly site: Site;
  readonly draw: Draw;
  /** The longest time that a server is frozen or down, in milliseconds. */
  readonly longestMs: number;
  /** The failures of a leading publisher. */
  readonly handovers: Handover[];
  /** Violations so far, as sentences. */
  readonly violations: string[];
}

const all = (children: readonly Child[], how: 'kill' | 'start' | 'stop'): Promise<unknown> =>
  Promise.all(children.map((child) => child[how]()));

export const childrenOf = ({ site }: Stage): Child[] => site.nats.members.map(({ child }) => child);
export const oneOf = ({ site, draw }: Stage): NatsMember => draw.one(site.nats.members);
export const traffic = ({ site, draw }: Stage, steps = 4): Promise<void> =>
  site.traffic.run(draw, steps);

/** From a quarter of the longest time to the whole of it. */
export async function pause({ draw, longestMs }: Stage): Promise<string> {
  const ms = draw.between(longestMs / 4, longestMs);
  await sleep(ms);
  return `${(ms / 1000).toFixed(1)} s`;
}

/** Kills some servers, changes their files with `meanwhile`, and starts them again. */
export async function away(
  stage: Stage,
  children: readonly Child[],
  meanwhile: () => Promise<string> | string = () => '',
): Promise<string> {
  await all(children, 'kill');
  const note = await meanwhile();
  await traffic(stage);
  await all(children, 'start');
  return note;
}

export async function frozen(
  stage: Stage,
  children: readonly Child[],
  work = true,
): Promise<string> {
  for (const child of children) child.freeze();
  if (work) await traffic(stage);
  const note = await pause(stage);
  for (const child of children) child.thaw();
  return note;
}

/** Copies stores while the servers are frozen; the result restores them. */
export function copyNow(stage: Stage, members: readonly NatsMember[]): () => void {
  const children = childrenOf(stage);
  for (const child of children) child.freeze();
  const putBack = stage.site.nats.copy(members, 'older');
  for (const child of children) child.thaw();
  return putBack;
}

/** Makes changes until each stream has new events, and the publisher has recorded them. */
export async function goOn(stage: Stage, noted: boolean): Promise<void> {
  const { site } = stage;
  const lasts = async (): Promise<number[]> =>
    (await Promise.all(streams.map((stream) => site.nats.last(stream)))).map((last) => last ?? 0);
  const before = await lasts();
  const withinMs = 60_000;
  await eventually('all streams have grown', { withinMs }, async () => {
    await traffic(stage);
    return (await lasts()).every((last, index) => last > (before[index] ?? 0));
  });
  if (!noted) return;
  await eventually('the publisher has recorded them', { withinMs }, async () => {
    const { checkpoints = {} } = await site.logRecord();
    return (checkpoints['assigner']?.sequence ?? 0) > (before[1] ?? 0);
  });
}

/** Restores an older copy of all stores while the services run or are stopped. */
export async function restored(
  stage: Stage,
  how: { noted: boolean; services: boolean },
): Promise<string> {
  const { site } = stage;
  const putBack = copyNow(stage, site.nats.members);
  await goOn(stage, how.noted);
  if (!how.services) await site.killServices();
  await away(stage, childrenOf(stage), () => {
    putBack();
    return '';
  });
  if (!how.services) await site.startServices();
  return '';
}

/** Deletes all stores. */
export async function lost(stage: Stage, services: boolean): Promise<string> {
  if (!services) await stage.site.killServices();
  const note = await away(stage, childrenOf(stage), () => {
    for (const { store } of stage.site.nats.members) rmSync(store, { recursive: true });
    return '';
  });
  if (!services) await stage.site.startServices();
  return note;
}

export async function deleted({ site }: Stage, which: readonly string[]): Promise<string> {
  for (const stream of which) await site.nats.ask(`STREAM.DELETE.${stream}`);
  return which.length === 1 ? (which[0] ?? '') : '';
}

/** Inverts one byte of a stored block of messages; returns which. The server must be dead. */
export function flipByte(store: string, draw: Draw): string {
  const { file, size } = pick(store, draw);
  const at = draw.between(0, size - 1);
  const handle = openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  readSync(handle, byte, 0, 1, at);
  byte[0] = (byte[0] ?? 0) ^ 0xff;
  writeSync(handle, byte, 0, 1, at);
  closeSync(handle);
  return `byte ${at} of ${relative(store, file)}`;
}

/** Cuts off the end of a stored block of messages; returns which. The server must be dead. */
export function truncateFile(store: string, draw: Draw): string {
  const { file, size } = pick(store, draw);
  const left = draw.between(0, size - 1);
  truncateSync(file, left);
  return `${left} of ${size} bytes of ${relative(store, file)}`;
}

/** In most cases a block of an event stream, otherwise one of the Raft log. */
function pick(store: string, draw: Draw): { file: string; size: number } {
  const where = draw.chance(0.7) ? '$G/streams/*/msgs/*.blk' : '$SYS/_js_/*/msgs/*.blk';
  const files = globSync(where, { cwd: join(store, 'jetstream') })
    .sort()
    .map((name) => join(store, 'jetstream', name))
    .map((file) => ({ file, size: statSync(file).size }))
    .filter(({ size }) => size > 0);
  if (files.length === 0) throw new Error(`nothing is stored below ${store}`);
  return draw.one(files);
}
