/** The one definition of an address that is fine, for the assigner and for commands (ADR 55). */
import type { CloudPrivateIPConfig } from '../../../core/events/fact.ts';
import { compile, isDefaultSelector } from '../../../core/selector.ts';
import { AWAITS_CONTROL_PLANE } from '../placement/node-condition.ts';
import { whyNotKept } from '../placement/release.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { whyDown } from './stops.ts';

export interface Standing {
  /** The node that was decided, or ''. */
  readonly decided: string;
  /** The node that the status has, or ''. */
  readonly actual: string;
  /** `worker-1 is unreachable`, of the node that the status has, or ''. */
  readonly nodeDown: string;
  /** What its CloudPrivateIPConfig says against the status, or ''. */
  readonly cloudFault: string;
}

/** A missing CloudPrivateIPConfig counts only if all of them are known. */
export function standingOf(
  state: State,
  address: string,
  { decided, actual }: Pick<Standing, 'decided' | 'actual'>,
  knowsCloud: boolean = true,
): Standing {
  const isOverdue = state.nodes.get(actual)?.awaitsControlPlane === true;
  const down = whyDown(state, actual) || (isOverdue ? AWAITS_CONTROL_PLANE : '');
  const config = state.cloudConfigs.get(address);
  const isKnown = config !== undefined || (knowsCloud && state.cloudSynced);
  const cloudFault = state.cloud && actual !== '' && isKnown ? cloudFaultOf(config, actual) : '';
  return { decided, actual, nodeDown: down && `${actual} ${down}`, cloudFault };
}

function cloudFaultOf(config: CloudPrivateIPConfig | undefined, node: string): string {
  if (config === undefined) return 'it has no CloudPrivateIPConfig';
  const { assigned, deleting, message, statusNode } = config;
  const detail = assigned === 'False' && message !== '' ? ` (${message})` : '';
  if (deleting) return `its CloudPrivateIPConfig is being deleted${detail}`;
  if (assigned === 'False') return `the cloud cannot assign it on ${config.node}${detail}`;
  if (statusNode !== '' && statusNode !== node) return `the cloud has it on ${statusNode}`;
  if (config.node !== node) return `the cloud is moving it to ${config.node}`;
  return assigned === 'True' && statusNode === node ? '' : 'the cloud has not confirmed it';
}

export const isWritten = ({ decided, actual }: Standing): boolean => decided === actual;

/**
 * Whether the cluster has the address where it belongs, on a node that is not down. In shadow mode
 * another controller chooses that node.
 */
export const isFine = (standing: Standing & { readonly shadow?: boolean }): boolean =>
  standing.decided !== '' &&
  standing.actual !== '' &&
  standing.nodeDown === '' &&
  standing.cloudFault === '' &&
  (isWritten(standing) || standing.shadow === true);

interface IneligibleHost {
  readonly address: string;
  readonly node: string;
  /** Half a sentence that begins with the node. */
  readonly because: string;
}

/**
 * The addresses that the built-in controller keeps on nodes outside their selector. It reads no
 * annotation, and an older one ignores the field, or has a CRD that hides it.
 */
export function outsideSelectorOf(
  state: State,
  { observed, assignments, group }: EgressIPState,
): readonly IneligibleHost[] {
  if (!state.follows || observed === undefined || observed.selectorSource === 'unknown') return [];
  // Each release obeys the egress label, so such an address is about to move.
  if (isDefaultSelector(observed.nodeSelector)) return [];
  const isObeyed = state.reading === 'obeyed' && observed.selectorSource === undefined;
  const selector = isObeyed && group ? group.selector : compile(observed.nodeSelector);
  if (selector.problem !== undefined) return [];
  return [...assignments].flatMap(([address, { node }]) => {
    const host = state.nodes.get(node);
    if (host?.exists !== true || selector.matches(host.labels)) return [];
    return { address, node, because: `${node} does not match ${selector.description}` };
  });
}

/** The working nodes on which the built-in controller leaves addresses that they would not get. */
export function ineligibleHostsOf(
  state: State,
  egressIP: EgressIPState,
): readonly IneligibleHost[] {
  if (!state.follows) return [];
  const found: IneligibleHost[] = [];
  const outside = new Set(outsideSelectorOf(state, egressIP).map(({ address }) => address));
  for (const [address, { node }] of egressIP.assignments) {
    if (outside.has(address)) continue;
    if (state.nodes.get(node)?.usable !== true || !egressIP.requested.has(address)) continue;
    const because = whyNotKept(state, egressIP, address);
    if (because !== undefined) found.push({ address, node, because });
  }
  return found;
}
