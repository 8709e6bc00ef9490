/** Reads a whole collection, page by page. */
import { listOf, property, textOf } from '../../core/json.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import type { Get } from '../shared/release-settings.ts';

export interface Pages<T> {
  readonly items: readonly T[];
  /** This answer ended the list early. */
  readonly failure?: KubeAnswer;
}

/** Only the results of `project` stay in memory. A kind that is not served has no objects. */
export async function listAll<T>(
  get: Get,
  path: string,
  project: (object: KubeObject) => T,
): Promise<Pages<T>> {
  const items: T[] = [];
  let next = '';
  do {
    const answer = await get(`${path}?limit=500&continue=${encodeURIComponent(next)}`);
    if (answer.status === 404 && next === '') break;
    if (answer.status !== 200) return { items, failure: answer };
    for (const object of listOf(property(answer.body, 'items')))
      items.push(project(object as KubeObject));
    next = textOf(property(answer.body, 'metadata', 'continue'));
  } while (next !== '');
  return { items };
}
