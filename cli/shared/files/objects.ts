/** The objects of a document, as kubectl finds them: in lists, and beside other kinds. */
import {
  type Path,
  type Position,
  placeText,
  type YamlDocument,
  YamlError,
} from '../../../adapters/yaml.ts';
import { isObject, type JsonObject, property, textOf } from '../../../core/json.ts';
import { kinds } from '../../../core/kinds.ts';
import { cut } from '../../../core/limits.ts';
import { nearest } from '../../../core/names.ts';
import { count, list, printable } from '../../../core/sentences.ts';
import { problemsOf } from './validate.ts';

export type KindName = keyof typeof kinds;

/** A valid object of a kind that the command reads. */
export interface Manifest<Kind extends KindName = KindName> {
  readonly kind: Kind;
  /** Of a claim: `NAMESPACE/NAME`. */
  readonly name: string;
  readonly object: JsonObject;
  /** In its document. */
  readonly path: Path;
}

export interface OtherObject {
  readonly kind: string;
  readonly apiVersion: string;
  readonly object: JsonObject;
}

export class ObjectReader<Kind extends KindName> {
  /** The objects of other kinds. */
  readonly others: OtherObject[] = [];
  readonly #kinds: readonly Kind[];
  readonly #isRehearsal: boolean;
  readonly #skipped: string[] = [];
  readonly #repeated = new Map<string, Position>();

  /**
   * In a rehearsal, `apiVersion` is optional, and an object from a server may have the fields of
   * another version.
   */
  constructor(wanted: readonly Kind[], isRehearsal = false) {
    this.#kinds = wanted;
    this.#isRehearsal = isRehearsal;
  }

  /** How many objects of other kinds there were. */
  get skipped(): number {
    return this.#skipped.length;
  }

  get hasRepeatedKeys(): boolean {
    return this.#repeated.size > 0;
  }

  /** What people should know about the documents so far, a sentence each. */
  get notes(): readonly string[] {
    const others = `${count(this.skipped, 'object')} of another kind`;
    return [
      ...(this.skipped === 0 ? [] : [`skipped ${others}: ${list([...new Set(this.#skipped)], 5)}`]),
      ...[...this.#repeated].slice(0, 5).map(([key, position]) => {
        return `${placeText(position)}: the key "${key}" is repeated; the last one counts`;
      }),
    ].map((note) => printable(note));
  }

  /** Of the whole document, or of a value in it. Throws YamlError. */
  read(document: YamlDocument, path: Path = [], value = document.value): readonly Manifest<Kind>[] {
    for (const { key, position } of document.repeated) this.#repeated.set(cut(key, 60), position);
    return this.#objectsOf(document, path, value);
  }

  #objectsOf(document: YamlDocument, path: Path, object: unknown): readonly Manifest<Kind>[] {
    const fail = (message: string, ...inside: Path): never => {
      throw new YamlError(message, document.keyPositionOf([...path, ...inside]));
    };
    if (!isObject(object)) return fail('a Kubernetes object must be a mapping');
    const [apiVersion, given] = [textOf(object['apiVersion']), textOf(object['kind'])];
    if (given === '') fail('the object needs a kind');
    if (apiVersion === '' && !this.#isRehearsal) fail('the object needs an apiVersion');
    // To kubectl, all that has items is a list.
    if (Object.hasOwn(object, 'items') || given === 'List') {
      const items = object['items'] ?? [];
      if (!Array.isArray(items)) return fail('items must be a list', 'items');
      // The API server leaves both out of the items of a NodeList.
      const usual = { apiVersion, kind: given.replace(/List$/, '') };
      return items.flatMap((item: unknown, index) => {
        const isBare = isObject(item) && !item['kind'] && !item['apiVersion'];
        const whole = isBare ? { ...item, ...usual } : item;
        return this.#objectsOf(document, [...path, 'items', index], whole);
      });
    }
    const kind = this.#kindOf(given, apiVersion, fail);
    if (kind === undefined) {
      if (!/^[a-z][-a-z\d]*$/i.test(given)) fail(`"${cut(given, 60)}" is not a kind`, 'kind');
      this.#skipped.push(cut(given, 60));
      this.others.push({ kind: given, apiVersion, object });
      return [];
    }
    const name = textOf(property(object, 'metadata', 'name'));
    const isDumped = this.#isRehearsal && property(object, 'metadata', 'uid') !== undefined;
    const problem = problemsOf(kind, object).find((one) => !(isDumped && one.isUnknownField));
    if ((property(object, 'metadata', 'name') ?? '') === '')
      fail('the object needs a metadata.name');
    if (problem !== undefined)
      fail(`${`${kind} ${cut(name, 253)}`.trim()} is invalid: ${problem.message}`, ...problem.path);
    if (kind !== 'EgressIPClaim') return [{ kind, name, object, path }];
    const namespace = textOf(property(object, 'metadata', 'namespace'));
    if (!/^[a-z0-9][-a-z0-9]{0,62}$/.test(namespace))
      fail(`${kind} ${name} needs a valid metadata.namespace`, 'metadata');
    return [{ kind, name: `${namespace}/${name}`, object, path }];
  }

  /** Undefined for another kind. What looks like a mistyped one of ours is an error. */
  #kindOf(
    given: string,
    apiVersion: string,
    fail: (message: string, key: string) => never,
  ): Kind | undefined {
    const near = nearest(given, this.#kinds) as Kind | undefined;
    const kind = this.#kinds.find((one) => one.toLowerCase() === given.toLowerCase()) ?? near;
    if (kind === undefined) return undefined;
    const wanted = kinds[kind].apiVersion;
    const [group = ''] = apiVersion.split('/');
    const isOurGroup = nearest(group, wanted.split('/', 1)) !== undefined;
    if (group.includes('.') && !isOurGroup) return undefined;
    if (kind !== given) return fail(`unknown kind "${given}"; did you mean "${kind}"?`, 'kind');
    if (apiVersion === wanted || apiVersion === '') return kind;
    return fail(`the apiVersion of ${kind} is ${wanted}, not ${cut(apiVersion, 60)}`, 'apiVersion');
  }
}
