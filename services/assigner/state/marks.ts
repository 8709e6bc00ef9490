/** The packet marks of EgressIPs: each gets the next free one after the last given (rule E17). */
import { FIRST_MARK } from '../../../core/annotations.ts';

/** 55000 is never given, but valid on an object. */
export const LAST_GIVEN = 54_999;

export class Marks {
  /** Several EgressIPs can come with the same mark. It is free when the last of them is gone. */
  readonly #owners = new Map<number, Set<string>>();
  readonly #marks = new Map<string, number>();
  /** How many of the marks that can be given are in use. */
  #taken = 0;
  #last = FIRST_MARK - 1;
  /** How many were ever given: by it, the log shows the last one. */
  #serial = 0;

  markOf(name: string): number | undefined {
    return this.#marks.get(name);
  }

  /** The first other EgressIP that has the mark of this one. */
  sharerOf(name: string): string | undefined {
    const owners = this.#owners.get(this.#marks.get(name) ?? 0);
    return owners?.values().find((owner) => owner !== name);
  }

  /** False when this EgressIP keeps another mark, or has to share this one. */
  reserve(name: string, mark: number): boolean {
    if ((this.#marks.get(name) ?? mark) !== mark) return false;
    const owners = this.#owners.get(mark) ?? new Set();
    if (owners.size === 0 && mark <= LAST_GIVEN) this.#taken++;
    this.#owners.set(mark, owners.add(name));
    this.#marks.set(name, mark);
    return owners.size === 1;
  }

  /** `mark` was the `serial`-th to be given. */
  remember(mark: number, serial: number): void {
    if (serial <= this.#serial) return;
    this.#serial = serial;
    this.#last = mark;
  }

  /** The next free mark; undefined when all 5,000 are taken. */
  give(name: string): { readonly mark: number; readonly serial: number } | undefined {
    const size = LAST_GIVEN - FIRST_MARK + 1;
    if (this.#taken === size) return undefined;
    for (let step = 1; step <= size; step++) {
      const mark = FIRST_MARK + ((this.#last - FIRST_MARK + step) % size);
      if (this.#owners.has(mark)) continue;
      this.reserve(name, mark);
      this.remember(mark, this.#serial + 1);
      return { mark, serial: this.#serial };
    }
    return undefined;
  }

  release(name: string): void {
    const mark = this.#marks.get(name);
    if (mark === undefined) return;
    this.#marks.delete(name);
    const owners = this.#owners.get(mark);
    owners?.delete(name);
    if (owners?.size !== 0) return;
    this.#owners.delete(mark);
    if (mark <= LAST_GIVEN) this.#taken--;
  }
}
