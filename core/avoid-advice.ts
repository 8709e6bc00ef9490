/** What people are told about a selector that lacks the line on `AVOID`. */
import { AVOID_LINE } from './avoid.ts';
import type { EgressIP } from './events/fact.ts';
import { type Advice, Instruction, shellWord } from './shell.ts';

const LINE: string = `{key: ${AVOID_LINE.key}, operator: ${AVOID_LINE.operator}}`;
const FIELD: string = 'spec.egressNodeSelector.matchExpressions';

export const describeMissingLine = (egressIP: string): string =>
  `Sluice cannot move EgressIP ${egressIP} off a dead or drained node, because its selector ` +
  `does not exclude the label ${AVOID_LINE.key}`;

export const ADD_LINE_TO_FILE: string = `add the line "- ${LINE}" to ${FIELD} in its file`;

/** A selector has one owner as a whole, so a patch would make the next apply of a tool fail. */
export function adviceOnLine({ name, nodeSelector, selectorOwner }: EgressIP): Advice {
  if (selectorOwner !== undefined)
    return `${ADD_LINE_TO_FILE}, because ${selectorOwner} owns the selector`;
  const path = '/spec/egressNodeSelector/matchExpressions';
  const operation = nodeSelector?.matchExpressions.length
    ? { op: 'add', path: `${path}/-`, value: AVOID_LINE }
    : { op: 'add', path, value: [AVOID_LINE] };
  const patch = shellWord(JSON.stringify([operation]));
  return new Instruction(
    'add the line for that: ',
    `kubectl patch egressip ${name} --type=json -p ${patch}`,
  );
}
