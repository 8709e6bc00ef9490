/** JSON merge patch (RFC 7386) and JSON patch (RFC 6902), as the API server applies them. */
import { isDeepStrictEqual } from 'node:util';
import { applyPatch, type Operation, Pointer } from 'rfc6902';
import { isObject } from '../core/json.ts';

/** Why a patch cannot be applied; the API server answers 422 then. */
export class PatchError extends Error {
  override readonly name = 'PatchError';
}

/** RFC 7386: null removes, objects are merged, everything else replaces. */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const merged: Record<string, unknown> = isObject(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete merged[key];
    else merged[key] = mergePatch(merged[key], value);
  }
  return merged;
}

/** RFC 6902. Returns a copy. Throws PatchError; then nothing was changed. */
export function jsonPatch(target: unknown, operations: unknown): unknown {
  if (!Array.isArray(operations)) throw new PatchError('a JSON patch is a list');
  // The library changes its argument, and cannot replace the whole of it.
  const copy = { root: structuredClone(target) };
  for (const operation of operations as readonly unknown[]) operate(copy, belowRoot(operation));
  return copy.root;
}

function belowRoot(operation: unknown): Operation {
  if (!isObject(operation)) throw new PatchError('an operation is an object');
  const { path, from = '' } = operation;
  if (!isPointer(path) || !isPointer(from)) throw new PatchError('an operation needs a path');
  return { ...operation, path: `/root${path}`, from: `/root${from}` } as Operation;
}

const isPointer = (path: unknown): path is string =>
  typeof path === 'string' && (path === '' || path.startsWith('/'));

function operate(copy: object, operation: Operation): void {
  const path = operation.path.slice('/root'.length);
  const { parent, value } = Pointer.fromJSON(operation.path).evaluate(copy);
  if (operation.op === 'test') {
    // A missing value equals null in the API server's library, but not in this one.
    if (isDeepStrictEqual(value ?? null, operation.value ?? null)) return;
    throw new PatchError(`testing value ${path} failed`);
  }
  const hasParent = typeof parent === 'object' && parent !== null;
  // The API server's library replaces a missing member of an object, too.
  const isAddition = operation.op === 'replace' && value === undefined && isObject(parent);
  const applied: Operation = isAddition ? { ...operation, op: 'add' } : operation;
  if (!hasParent || applyPatch(copy, [applied])[0] !== null)
    throw new PatchError(`${operation.op} operation does not apply to ${path}`);
}
