/** Cells of CSV in which the text of a user stays text. */
import { printable } from '../../core/sentences.ts';

/** A spreadsheet would take these for a formula, a number, a date or a truth value. */
const converted =
  /^([^a-z]|(true|false)$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-. ]?\d+$)/i;

export function csvName(name: string): string {
  const text = printable(converted.test(name) ? `'${name}` : name);
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
