/** Which router nodes advertise the networks. A session alone carries nothing after a drain. */
import { isManaged } from '../../../core/annotations.ts';
import type { Copy } from '../../../core/copies.ts';
import { blockedText, ROUTES_DELAY_MS } from '../../../core/rollout.ts';
import type { State } from '../state.ts';

export class Advertisers {
  readonly #nowMs: number;
  /** The copies that our RouteAdvertisements have led to, by node. */
  readonly #copies: ReadonlyMap<string, readonly Copy[]>;
  /** Why FRR could not be given other settings; '' = it can. */
  readonly blockedBy: string;

  constructor({ nowMs, copies, advertisements, frrConfigurations }: State) {
    this.#nowMs = nowMs;
    const foreign = [...advertisements.values()].filter((found) => !isManaged(found));
    const isOwn = (copy: Copy): boolean =>
      !foreign.some(({ name }) => name === copy.advertisements);
    this.#copies = Map.groupBy([...copies.all()].filter(isOwn), ({ node }) => node);
    const blockers = frrConfigurations.values().flatMap((source) => copies.keptBy(foreign, source));
    this.blockedBy = blockedText([...new Set(blockers)].toSorted());
  }

  /** Whether routes of the node are still on their way. */
  isRecent(node: string): boolean {
    return (this.#copies.get(node) ?? []).some((copy) => !this.#isLearned(copy));
  }

  #isLearned({ createdMs }: Copy): boolean {
    return createdMs + ROUTES_DELAY_MS <= this.#nowMs;
  }

  /** Whether the neighbors have learned from `node` what they learn from `replaced`. */
  standsIn(node: string, replaced: string): boolean {
    const own = (this.#copies.get(node) ?? []).filter((copy) => this.#isLearned(copy));
    return (this.#copies.get(replaced) ?? []).every(({ advertisements }) =>
      own.some((copy) => copy.advertisements === advertisements),
    );
  }
}
