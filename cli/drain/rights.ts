/** A drain that may not read its evidence has none, so it fails. */
import { printable } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';

export const missingRight = (what: string, message: string): Failure =>
  new Failure(
    exit.notFine,
    printable(`the drain has begun, but ${what} cannot be read: ${message}. `) +
      'It needs the rights in docs/operate/maintenance.md#the-rights-of-a-drain',
  );
