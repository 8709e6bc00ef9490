/** Whose change a write to a router may undo. Only the region's operations show it. */
import { listOf, property, textOf } from '../../core/json.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { type Google, LONGEST_MINUTES, pathOf } from './google.ts';

const MOST_USERS = 5;
const LONGEST_USER = 200;

interface RouterName {
  readonly scope: string;
  readonly router: string;
}

export interface RouterWrite extends RouterName {
  /** The names of its operation, and of ours before it. */
  readonly operation: string;
  readonly previous: string;
  /** From before the reading until Google had accepted the patch. */
  readonly gapMs: number;
}

const field = (operation: unknown, name: string): string => textOf(property(operation, name));

/** A write that hangs does not count. Returns undefined if the operations cannot be listed. */
export async function isBeingWritten(
  google: Google,
  name: RouterName,
): Promise<boolean | undefined> {
  const sinceMs = google.nowMs() - LONGEST_MINUTES * 60_000;
  const all = await operationsOn(google, name);
  return all?.some(
    (one) => field(one, 'status') !== 'DONE' && Date.parse(field(one, 'insertTime')) > sinceMs,
  );
}

/**
 * The users of operations that began before ours, and had not ended when the router was read.
 * Only Google's own times are compared. None if the operations cannot be listed.
 */
export async function otherWritersOf(google: Google, write: RouterWrite): Promise<string[]> {
  const all = (await operationsOn(google, write)) ?? [];
  const applied = all.filter((one) => property(one, 'error') === undefined);
  const ours = applied.find((one) => field(one, 'name') === write.operation);
  if (ours === undefined) return [];
  const patchedMs = Date.parse(field(ours, 'insertTime'));
  const users = applied
    .filter((one) => ![write.operation, write.previous].includes(field(one, 'name')))
    .filter((one) => Date.parse(field(one, 'insertTime')) <= patchedMs)
    .filter(
      (one) =>
        field(one, 'status') !== 'DONE' ||
        Date.parse(field(one, 'endTime')) >= patchedMs - write.gapMs,
    )
    .map((one) => field(one, 'user').slice(0, LONGEST_USER) || 'an unknown user');
  return [...new Set(users)].sort().slice(0, MOST_USERS);
}

async function operationsOn(
  google: Google,
  { scope, router }: RouterName,
): Promise<unknown[] | undefined> {
  // An expression, since a link may have the project's ID or its number.
  const filter = pathOf(`targetLink eq ".*/routers/${router}"`);
  const first = `${google.compute}/${scope}/operations?filter=${filter}`;
  try {
    const pages = await google.api.pages('compute.regionOperations.list', first, (page) =>
      page['nextPageToken'] ? `${first}&pageToken=${pathOf(textOf(page['nextPageToken']))}` : '',
    );
    return pages.flatMap(({ items }) => listOf(items));
  } catch (error) {
    if (error instanceof CallFailed) return undefined;
    throw error;
  }
}
