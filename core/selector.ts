/** Kubernetes label selectors: which labels they match, and how they read (rule E7). */
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR, type Labels } from './annotations.ts';
import type { EgressIP, LabelSelector, Requirement } from './events/fact.ts';
import { cut, omittedCount } from './limits.ts';

/** A selector that is ready for matching. An invalid one matches nothing (rule E7). */
export interface Selector {
  /** Equal texts match equal labels: `tier=production`. */
  readonly text: string;
  /** The same for people, shortened. */
  readonly description: string;
  /** Why it is invalid, or undefined. */
  readonly problem: string | undefined;
  matches(labels: Labels): boolean;
}

/** The text of the selector that matches all nodes. */
export const EVERY_NODE = 'every node';

/** The default of the CRD, also for a missing selector (rule E7). */
export const defaultSelector: LabelSelector = {
  matchLabels: {},
  matchExpressions: [{ key: EGRESS_ASSIGNABLE, operator: 'Exists', values: [] }],
};

/** Compiled once, because most EgressIPs may have it. */
let byDefault: Selector | undefined;

export const compile = (selector: LabelSelector | undefined): Selector =>
  selector === undefined ? (byDefault ??= prepare(defaultSelector)) : prepare(selector);

/** The API server fills in the default, so such a field says nothing about what was meant. */
export const isDefaultSelector = (selector: LabelSelector | undefined): boolean =>
  compile(selector).text === compile(undefined).text;

/** Longer texts are shortened. */
const SHOWN = 200;

function shorten(requirements: readonly Requirement[]): string {
  const short = requirements.map((one) =>
    one.values.length < 4
      ? one
      : { ...one, values: [...one.values.slice(0, 3), `and ${one.values.length - 3} more`] },
  );
  return short.map(describe).toSorted().join(',');
}

function prepare({ matchLabels, matchExpressions }: LabelSelector): Selector {
  const equals = Object.keys(matchLabels)
    .toSorted()
    .map((key): Requirement => ({ key, operator: 'In', values: [matchLabels[key] ?? ''] }));
  const requirements = [...equals, ...matchExpressions];
  const problem = requirements.map(problemOf).find((found) => found !== undefined);
  const text = requirements.map(describe).toSorted().join(',') || EVERY_NODE;
  const description = text.length <= SHOWN ? text : cut(shorten(requirements), SHOWN);
  if (problem !== undefined)
    return { text, description: description, problem, matches: () => false };
  return {
    text,
    description: description,
    problem,
    matches: (labels) => requirements.every((requirement) => satisfies(requirement, labels)),
  };
}

/** Reads the syntax of `kubectl -l`: `a=b,c!=d,e in (f,g),h,!i`. Undefined = invalid. */
export function parseSelector(text: string): LabelSelector | undefined {
  const matchExpressions = text === '' ? [] : partsOf(text).map(requirementOf);
  if (matchExpressions.some((found) => found === undefined)) return undefined;
  return { matchLabels: {}, matchExpressions: matchExpressions.filter((r) => r !== undefined) };
}

/** A selector from that syntax; undefined for an empty text. An invalid one matches nothing. */
export function readSelector(text: string): Selector | undefined {
  if (text === '') return undefined;
  const bad = { key: text, operator: 'In', values: [] };
  return compile(parseSelector(text) ?? { matchLabels: {}, matchExpressions: [bad] });
}

/** The operator of a requirement that stands for a text which is no selector. */
const UNREADABLE = 'Unreadable';

/** The selector in the annotation of an EgressIP. An empty text is invalid, like a wrong one. */
export function selectorInAnnotation(text: string): LabelSelector {
  const unreadable = { key: EGRESS_NODE_SELECTOR, operator: UNREADABLE, values: [text] };
  const parsed = text === '' ? undefined : parseSelector(text);
  return parsed ?? { matchLabels: {}, matchExpressions: [unreadable] };
}

/** The API server has a selector that it does not show, and that any write would erase. */
export const isSelectorHidden = ({ selectorSource }: Pick<EgressIP, 'selectorSource'>): boolean =>
  selectorSource === 'hidden' || selectorSource === 'unknown';

/** Splits at commas outside of parentheses. */
function partsOf(text: string): readonly string[] {
  const parts: string[] = [];
  let depth = 0;
  let from = 0;
  for (let at = 0; at < text.length; at++) {
    const sign = text[at];
    if (sign === '(') depth++;
    else if (sign === ')') depth--;
    if (sign !== ',' || depth > 0) continue;
    parts.push(text.slice(from, at).trim());
    from = at + 1;
  }
  return [...parts, text.slice(from).trim()];
}

function requirementOf(text: string): Requirement | undefined {
  const set = /^(\S+)\s+(in|notin)\s*\(([^)]*)\)$/.exec(text);
  if (set !== null) {
    const values = (set[3] ?? '').split(',').map((value) => value.trim());
    return { key: set[1] ?? '', operator: set[2] === 'in' ? 'In' : 'NotIn', values };
  }
  const equal = /^([^!=\s]+)\s*(==|=|!=)\s*(\S*)$/.exec(text);
  if (equal !== null) {
    const operator = equal[2] === '!=' ? 'NotIn' : 'In';
    return { key: equal[1] ?? '', operator, values: [equal[3] ?? ''] };
  }
  const bare = /^(!?)\s*([^!=\s()]+)$/.exec(text);
  if (bare === null) return undefined;
  return { key: bare[2] ?? '', operator: bare[1] === '' ? 'Exists' : 'DoesNotExist', values: [] };
}

/** Names such as `constructor` are ordinary label keys: only own properties count. */
function labelOf(labels: Labels, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function satisfies({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = labelOf(labels, key);
  switch (operator) {
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'In':
      return value !== undefined && values.includes(value);
    default:
      return value === undefined || !values.includes(value);
  }
}

const WORD = '[A-Za-z0-9]([-\\w.]{0,61}[A-Za-z0-9])?';
export const DOMAIN = '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*';
export const keyForm = new RegExp(`^((?=[^/]{1,253}/)${DOMAIN}/)?${WORD}$`);

const nameForm: RegExp = new RegExp(`^${DOMAIN}$`);

/** Whether an object such as a Secret can have this name. */
export const isObjectName = (text: string): boolean => text.length <= 253 && nameForm.test(text);
export const valueForm = new RegExp(`^(${WORD})?$`);

/** The rules of apimachinery's `LabelSelectorAsSelector`. */
function problemOf({ key, operator, values }: Requirement): string | undefined {
  const tooMany = omittedCount(key) ?? omittedCount(values.at(-1) ?? '');
  if (tooMany !== undefined) return `it is too large: ${tooMany}`;
  if (!keyForm.test(key)) {
    const remedy = keyForm.test(key.toLowerCase()) ? '; write its prefix in lower case' : '';
    return `"${cut(key, SHOWN)}" is not a valid label key${remedy}`;
  }
  switch (operator) {
    case 'In':
    case 'NotIn': {
      if (values.length === 0) return `${key}: operator ${operator} needs at least one value`;
      const bad = values.find((value) => !valueForm.test(value));
      return bad === undefined
        ? undefined
        : `${key}: "${cut(bad, SHOWN)}" is not a valid label value`;
    }
    case 'Exists':
    case 'DoesNotExist':
      return values.length === 0 ? undefined : `${key}: operator ${operator} takes no values`;
    case UNREADABLE:
      return `${key}=${JSON.stringify(values[0] ?? '')} is not a label selector such as pool=dmz`;
    default:
      return (
        `${key}: unknown operator "${cut(operator, SHOWN)}"; ` +
        'use In, NotIn, Exists or DoesNotExist'
      );
  }
}

function describe({ key, operator, values }: Requirement): string {
  switch (operator) {
    case 'Exists':
      return key;
    case 'DoesNotExist':
      return `!${key}`;
    case 'In':
      return values.length === 1 ? `${key}=${values[0]}` : `${key} in (${values.join(',')})`;
    case 'NotIn':
      return values.length === 1 ? `${key}!=${values[0]}` : `${key} notin (${values.join(',')})`;
    case UNREADABLE:
      return JSON.stringify(values[0] ?? '');
    default:
      return `${key} ${operator} (${values.join(',')})`;
  }
}
