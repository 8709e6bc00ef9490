/** The words of a problem in parts, so that the map finds no command or link in a sentence. */
import { type Problem, type ProblemRecord, problemRecord } from '../../analysis/problems.ts';
import { type Part, remedyWords, sentence, type Words } from './blocks.ts';

export interface ProblemParts {
  readonly cause: readonly Part[];
  /** Empty = there is nothing to do but to ask `sluice why`. */
  readonly remedy: readonly Part[];
  /** The last clause of the cause, with a command. It may do harm, so it follows the remedy. */
  readonly offer: readonly Part[];
  /** The place on the map with the answer of `sluice why`. Absent = the remedy does not ask it. */
  readonly explainedAt?: string;
}

export interface ProblemWithParts extends ProblemRecord {
  readonly parts: ProblemParts;
}

const partsIn = (all: Words): readonly Part[] => sentence(all).parts;

/** `text` replaces its cause, as on a card for several problems. */
export function partsOf(problem: Problem, text: string = problem.cause): ProblemParts {
  const { kind, object, remedy } = problem;
  const offer = (text === problem.cause && problem.offer) || '';
  const cause = offer === '' ? text : text.slice(0, -`; ${String(offer)}`.length);
  const explainedAt = remedy === undefined ? object : problem.explainedAt;
  const action = problem.explainedAt === undefined ? (remedy ?? kind.remedy ?? '') : '';
  return {
    cause: partsIn(cause),
    remedy: partsIn(remedyWords(action)),
    offer: partsIn(remedyWords(offer)),
    ...(explainedAt !== undefined && { explainedAt }),
  };
}

export const withParts = (problem: Problem): ProblemWithParts => ({
  ...problemRecord(problem),
  parts: partsOf(problem),
});
