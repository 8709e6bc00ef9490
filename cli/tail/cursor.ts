/** Where a reader of the history has stopped, and the file that keeps it. */
import { rename, stat, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { z } from 'zod';
import { serviceNames } from '../../core/events/event.ts';
import { parseJson } from '../../core/json.ts';
import { exit, Failure } from '../shared/failure.ts';
import { readInput } from '../shared/files/input.ts';
import type { StreamEnds } from './gaps.ts';

export interface Cursor {
  /** When the history was created. */
  readonly created: string;
  /** The last message that was read; 0 = none. */
  readonly position: number;
  /** The ID of that message; '' = unknown. */
  readonly id: string;
  readonly streams: StreamEnds;
}

const natural = z.int().min(0).max(8.64e15);

const schema = z.object({
  created: z.string(),
  position: natural,
  id: z.string(),
  streams: z.partialRecord(z.enum(serviceNames), z.object({ sequence: natural, atMs: natural })),
});

/** Undefined for a missing or empty file. Throws Failure 64 for any other that has no cursor. */
export async function readCursor(file: string): Promise<Cursor | undefined> {
  const kind = await stat(file).catch(() => undefined);
  if (kind === undefined) return undefined;
  if (!kind.isFile())
    throw new Failure(exit.usage, `the cursor file ${file} is not a regular file`);
  const text = await readInput(resolve(file));
  if (text.trim() === '') return undefined;
  const { data } = schema.safeParse(parseJson(text));
  if (data !== undefined) return data;
  const advice = 'Name another file, or remove this one and choose the start with --since';
  throw new Failure(exit.usage, `${file} is not a cursor file of sluice tail`, advice);
}

/** A kill leaves the old cursor or the new one. Throws Failure 64. */
export async function writeCursor(file: string, cursor: Cursor): Promise<void> {
  try {
    await writeFile(`${file}.new`, `${JSON.stringify(cursor)}\n`, { flush: true });
    await rename(`${file}.new`, file);
  } catch (error) {
    throw new Failure(exit.usage, `cannot write the cursor file ${file} (${String(error)})`);
  }
}
