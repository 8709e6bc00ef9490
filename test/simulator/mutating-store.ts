/** A store with mutating admission, as a policy or the pruning of a CRD does it. */
import type { JsonObject } from '../../core/json.ts';
import type { Collection, KubeObject } from '../../core/ports.ts';
import { Store } from '../../simulation/store.ts';

/** Returns what is stored in the place of `next`. */
export type Mutation = (collection: Collection, next: JsonObject) => JsonObject;

export class MutatingStore extends Store {
  mutation: Mutation = (_, next) => next;

  override create(collection: Collection, name: string, given: JsonObject): KubeObject {
    return super.create(collection, name, this.mutation(collection, given));
  }

  override update(collection: Collection, before: KubeObject, after: JsonObject): KubeObject {
    return super.update(collection, before, this.mutation(collection, after));
  }
}
