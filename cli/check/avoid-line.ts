/** The selectors from which assist cannot withhold a node, where selectors are obeyed. */
import { type Finding, ok, unread, warning } from '../../analysis/check.ts';
import { egressIPOf } from '../../analysis/plan.ts';
import { needsAvoidLine } from '../../core/avoid.ts';
import { adviceOnLine, describeMissingLine } from '../../core/avoid-advice.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import { labelsWithRemoved } from '../../core/node-annotations.ts';
import { compile } from '../../core/selector.ts';
import { count } from '../../core/sentences.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

const CHECK: string = 'node selectors';
const MAX_NAMED: number = 5;

export async function avoidLineFindings(get: Get): Promise<readonly Finding[]> {
  const egressIPs = await listAll(get, EGRESSIPS, egressIPOf);
  if (egressIPs.failure !== undefined) return [unread(CHECK, egressIPs.failure)];
  const lacking = await withSeveralNodes(get, egressIPs.items.filter(lacksLine));
  if ('check' in lacking) return [lacking];
  if (lacking.length === 0) return [ok(CHECK, 'no pool of several nodes lacks a line for assist')];
  const named = lacking
    .slice(0, MAX_NAMED)
    .map((one) => warning(CHECK, describeMissingLine(one.name), String(adviceOnLine(one))));
  const rest = lacking.length - MAX_NAMED;
  if (rest <= 0) return named;
  const detail = `the same holds for ${count(rest, 'more EgressIP')}`;
  return [...named, warning(CHECK, detail, 'list them all: sluice status -o json')];
}

/** Sluice adds the line for a claim, and no release reads the selector in an annotation. */
const lacksLine = ({ nodeSelector, selectorSource, claim }: EgressIP): boolean =>
  nodeSelector !== undefined && !selectorSource && !claim && needsAvoidLine(nodeSelector);

/** With one node, the line would move nothing. */
async function withSeveralNodes(
  get: Get,
  egressIPs: readonly EgressIP[],
): Promise<readonly EgressIP[] | Finding> {
  if (egressIPs.length === 0) return [];
  const { items: nodes, failure } = await listAll(get, NODES, ({ metadata }) =>
    labelsWithRemoved({
      labels: textsOf(property(metadata, 'labels')),
      annotations: textsOf(property(metadata, 'annotations')),
    }),
  );
  if (failure !== undefined) return unread(CHECK, failure);
  const sizes = new Map<string, number>();
  return egressIPs.filter(({ nodeSelector }) => {
    const { text, matches } = compile(nodeSelector);
    return sizes.getOrInsertComputed(text, () => nodes.filter(matches).length) > 1;
  });
}
