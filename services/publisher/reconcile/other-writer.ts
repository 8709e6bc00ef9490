/** Who else writes what belongs to Sluice, as `metadata.managedFields` says. */
import { listOf, property, textOf } from '../../../core/json.ts';

const OURS = 'sluice';

/** The other field manager that last wrote what the publisher writes; '' = none is known. */
export function otherWriterOf(object: unknown, overlaps: (fields: unknown) => boolean): string {
  const entries = listOf(property(object, 'metadata', 'managedFields'));
  const others = entries
    .map((entry) => ({
      manager: textOf(property(entry, 'manager')),
      time: textOf(property(entry, 'time')),
      fields: property(entry, 'fieldsV1'),
    }))
    .filter(({ manager, fields }) => manager !== OURS && overlaps(fields))
    .sort((a, b) => (a.time < b.time ? 1 : a.time > b.time ? -1 : 0));
  return others[0]?.manager ?? '';
}
