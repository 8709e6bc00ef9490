/** The result of checking one link between a RouteAdvertisements and the neighbors. */
import type { Advice } from '../../../core/shell.ts';

/** The messages of other programs are cut to this length. */
export const MAX_MESSAGE: number = 400;

export interface Fault {
  /** `degraded` = no prefix of a copy has lost its last path. */
  readonly state: 'broken' | 'degraded';
  readonly reason: string;
  readonly detail: string;
  readonly remedy: Advice;
  readonly nodes?: readonly string[];
  /** The prefixes that are known to have no path left; absent = the fault concerns all. */
  readonly lost?: readonly string[];
  /** The same with their VRFs; absent = all are in the default one. */
  readonly lostRoutes?: readonly string[];
}

export type Result =
  Fault | { readonly state: 'ok' | 'unknown' | 'skipped'; readonly detail: string };

export const unknownWithout = (plural: string): Result => ({
  state: 'unknown',
  detail: `it needs: kubectl get ${plural} -A -o yaml`,
});
