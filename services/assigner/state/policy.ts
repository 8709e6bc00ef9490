/** The annotations of EgressIPs and Nodes by which people set policies. Without them all is off. */
import {
  DRAIN,
  EGRESS_NODE_SELECTOR,
  type Labels,
  PREFER,
  REBALANCE,
} from '../../../core/annotations.ts';
import { withAvoidLine } from '../../../core/avoid.ts';
import type { EgressIP } from '../../../core/events/fact.ts';
import { withoutExclusion } from '../../../core/exclusion.ts';
import {
  compile,
  isSelectorHidden,
  readSelector,
  type Selector,
  selectorInAnnotation,
} from '../../../core/selector.ts';

export interface Policy {
  /** Undefined = no preference; so is an invalid text. */
  readonly prefer: Selector | undefined;
  /** How many addresses may be moved for balance in a minute. */
  readonly rebalancePerMinute: number;
  /** Invalid annotations, a sentence each. */
  readonly problems: readonly string[];
}

/** Characters of an invalid value that are shown; it may have 256 KiB. */
const SHOWN = 60;

const noPolicy: Policy = { prefer: undefined, rebalancePerMinute: 0, problems: [] };

export function policyOf(egressIP: EgressIP): Policy {
  // Without its selector, no address can be moved safely.
  if (egressIP.selectorSource === 'unknown') return noPolicy;
  const policy = policyIn(egressIP.annotations);
  const overruled = describeOverruled(egressIP);
  return overruled === '' ? policy : { ...policy, problems: [...policy.problems, overruled] };
}

/** The annotation with a selector, if the spec has another one; else ''. */
function describeOverruled({ annotations, nodeSelector, selectorSource }: EgressIP): string {
  const text = annotations[EGRESS_NODE_SELECTOR];
  if (text === undefined || selectorSource !== undefined) return '';
  const pool = selectorInAnnotation(text);
  const texts = [pool, withAvoidLine(pool)].map((one) => compile(one).text);
  if (texts.includes(compile(withoutExclusion(nodeSelector)).text)) return '';
  return invalid(annotations, EGRESS_NODE_SELECTOR, 'either it or spec.egressNodeSelector');
}

export function describeHiddenSelector(egressIP: EgressIP | undefined): readonly string[] {
  if (egressIP === undefined || !isSelectorHidden(egressIP)) return [];
  const known = egressIP.selectorSource === 'hidden';
  const what = known
    ? `egressNodeSelector ${compile(egressIP.nodeSelector).description}`
    : 'egressNodeSelector';
  return [
    `the ${what} has vanished with the CRD, so the status is not written; ` +
      `restore the field, or set the annotation ${EGRESS_NODE_SELECTOR}`,
  ];
}

function policyIn(annotations: Labels): Policy {
  if (annotations[PREFER] === undefined && annotations[REBALANCE] === undefined) return noPolicy;
  const prefer = readSelector(annotations[PREFER] ?? '');
  const rebalance = rebalanceOf(annotations[REBALANCE] ?? '');
  return {
    prefer: prefer?.problem === undefined ? prefer : undefined,
    rebalancePerMinute: rebalance ?? 0,
    problems: [
      ...(rebalance === undefined
        ? [invalid(annotations, REBALANCE, 'a rate from 0/min to 9999/min')]
        : []),
      ...(prefer?.problem === undefined
        ? []
        : [invalid(annotations, PREFER, 'a label selector such as fast=yes or zone in (a,b)')]),
    ],
  };
}

/** Undefined = invalid. */
function rebalanceOf(text: string): number | undefined {
  const match = /^(0|[1-9]\d{0,3})\/min$/.exec(text || '0/min');
  return match === null ? undefined : Number(match[1]);
}

/** Any value but `true` does not drain the node; one that is not `false` either is reported. */
export function drainProblems(annotations: Labels): readonly string[] {
  const isValid = ['true', 'false', ''].includes(annotations[DRAIN] ?? '');
  return isValid ? [] : [invalid(annotations, DRAIN, 'true to drain the node')];
}

function invalid(annotations: Labels, key: string, allowed: string): string {
  const value = annotations[key] ?? '';
  const shown = value.length > SHOWN ? `${value.slice(0, SHOWN)}…` : value;
  return `${key}=${JSON.stringify(shown)} is ignored; use ${allowed}`;
}
