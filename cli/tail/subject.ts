/** A NATS subject as a filter of `sluice tail`: `sluice.assigner.>`, `sluice.*.egressip.web`. */
import { serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { isToken, token, topicOf } from '../../core/events/subject.ts';
import { topicKinds } from '../../core/kinds.ts';
import { didYouMean } from '../../core/names.ts';
import { exit, Failure } from '../shared/failure.ts';

/** The wildcard for one token. */
export const ANY: string = '*';
/** The wildcard for all remaining tokens. */
const REST: string = '>';
const FORM: string = 'sluice.COMPONENT.KIND.NAME';
const TOKENS: number = 4;

/** The subject of every event has four tokens. Each is `ANY` here, or must be equal. */
export interface Subject {
  /** As it was typed. */
  readonly text: string;
  readonly prefix: string;
  readonly service: string;
  readonly kind: string;
  readonly name: string;
}

/** Whether the word is meant as a subject, unlike a host name or a mistyped address. */
export function looksLikeSubject(word: string): boolean {
  const [first, second] = word.split('.');
  if (word.includes(REST)) return true;
  if (second === undefined) return false;
  return first === 'sluice' || first === ANY || [ANY, ...serviceNames].includes(second);
}

/** Throws Failure 64 for a subject that is malformed, or that no event can have. */
export function parseSubject(text: string): Subject {
  const tokens = text.split('.');
  checkTokens(text, tokens);
  const given = tokens.filter((one) => one !== REST);
  const [prefix = ANY, service = ANY, kind = ANY, ...name] = given;
  checkService(text, service);
  checkKind(text, kind);
  checkLength(text, tokens);
  checkName(text, name[0] ?? ANY);
  return { text, prefix, service, kind, name: name[0] ?? ANY };
}

/** Throws Failure 64 if the subject is not one of the log that has this prefix. */
export function checkPrefix({ text, prefix }: Subject, prefixOfLog: string): void {
  if (prefix === ANY || prefix === prefixOfLog) return;
  throw unmatchable(text, `The subjects of this log begin with "${prefixOfLog}"`);
}

/** The prefix is the same for all events of a log, so `checkPrefix` compares it once. */
export function matches(subject: Subject, { stream, event }: StoredEvent): boolean {
  const { kind, name } = topicOf(event);
  return (
    fits(subject.service, stream) && fits(subject.kind, kind) && fits(subject.name, token(name))
  );
}

export const fits = (wanted: string, actual: string): boolean =>
  wanted === ANY || wanted === actual;

const malformed = (text: string, advice: string): Failure =>
  new Failure(exit.usage, `"${text}" is not a valid subject`, advice);

const unmatchable = (text: string, advice: string): Failure =>
  new Failure(exit.usage, `no event can have the subject "${text}"`, advice);

function checkTokens(text: string, tokens: readonly string[]): void {
  if (text.endsWith('.'))
    throw malformed(text, 'It ends with a dot. Quote a subject, because the shell takes its >');
  if (tokens.includes('') || /\s/.test(text))
    throw malformed(text, `Use the form ${FORM}, without spaces or empty parts`);
  if (tokens.slice(0, -1).includes(REST))
    throw malformed(text, 'The wildcard > must be last. For one part, use *');
  if (tokens.some((one) => one !== ANY && one !== REST && /[*>?]/.test(one)))
    throw unmatchable(
      text,
      'The wildcards * and > stand for whole parts. For a part of a name, use a filter such as ' +
        'egressip/prod-*',
    );
}

function checkService(text: string, service: string): void {
  if (serviceNames.some((one) => fits(service, one))) return;
  throw unmatchable(text, `Its second part must be * or a component: ${serviceNames.join(', ')}`);
}

function checkKind(text: string, kind: string): void {
  const kinds: ReadonlySet<string> = new Set(topicKinds.values());
  if (kind === ANY || kinds.has(kind)) return;
  // A subject has only the full name of a kind, and no short name or plural.
  const full = topicKinds.get(kind.toLowerCase());
  const hint = didYouMean(full ?? kind, kinds);
  throw unmatchable(text, `Its third part must be * or a kind, such as node.${hint}`);
}

function checkLength(text: string, tokens: readonly string[]): void {
  if (tokens.length > TOKENS)
    throw unmatchable(text, `Subjects have the form ${FORM}. Write each dot of a name as _`);
  if (tokens.length < TOKENS && tokens.at(-1) !== REST)
    throw unmatchable(text, `Subjects have the form ${FORM}. Did you mean "${text}.>"?`);
}

function checkName(text: string, name: string): void {
  if (name === ANY || (isToken(name) && token(name) === name)) return;
  throw unmatchable(
    text,
    'A name in a subject has lowercase letters, digits and -, with _ for a dot and = for a ' +
      'colon. A claim is NAMESPACE=NAME',
  );
}
