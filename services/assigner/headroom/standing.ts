/** The one definition of an address that is fine, for the assigner and for commands (ADR 55). */
import type { State } from '../state/state.ts';
import { whyDown } from './stops.ts';

export interface Standing {
  /** The node that was decided, or ''. */
  readonly decided: string;
  /** The node that the status has, or ''. */
  readonly actual: string;
  /** `worker-1 is unreachable`, of the node that the status has, or ''. */
  readonly nodeDown: string;
}

export function standingOf(state: State, decided: string, actual: string): Standing {
  const down = whyDown(state, actual);
  return { decided, actual, nodeDown: down && `${actual} ${down}` };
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
  (isWritten(standing) || standing.shadow === true);
