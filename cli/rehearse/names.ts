/** The objects that a rehearsal has defined so far, to find mistyped names. */
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { egressIPNameOf } from '../../core/events/claims.ts';
import {
  CLAIMS,
  CLOUD_PRIVATE_IP_CONFIGS,
  EGRESSIPS,
  INFRASTRUCTURES,
  NAMESPACES,
  NODES,
  RANGES,
} from '../../core/kinds.ts';
import { ObjectReader } from '../shared/files/objects.ts';
import { claimNamed, claimPath, kindOf } from '../shared/object-name.ts';
import * as form from './forms.ts';
import type { Place } from './place.ts';
import type { Reference } from './script.ts';

const collections = {
  node: NODES,
  egressip: EGRESSIPS,
  cloudprivateipconfig: CLOUD_PRIVATE_IP_CONFIGS,
  infrastructure: INFRASTRUCTURES,
  namespace: NAMESPACES,
  egressiprange: RANGES,
  egressipclaim: CLAIMS,
};

const referable = ['node', 'egressip', 'namespace', 'egressiprange', 'egressipclaim'] as const;

export function reference(kind: Reference['kind'], name: string): Reference {
  return { kind, collection: collections[kind], name };
}

export const pathOf = ({ collection, name }: Reference): string =>
  collection === CLAIMS ? claimPath(name) : `${collection}/${name}`;

export class Names {
  readonly reader = new ObjectReader(
    [
      'Node',
      'EgressIP',
      'CloudPrivateIPConfig',
      'Infrastructure',
      'Namespace',
      'EgressIPRange',
      'EgressIPClaim',
    ],
    true,
  );
  readonly #known = {
    node: new Set<string>(),
    egressip: new Set<string>(),
    cloudprivateipconfig: new Set<string>(),
    infrastructure: new Set<string>(),
    namespace: new Set<string>(),
    egressiprange: new Set<string>(),
    egressipclaim: new Set<string>(),
  };

  /** How many nodes there are: each new one gets the next number. */
  get nodes(): number {
    return this.#known.node.size;
  }

  get hasClaims(): boolean {
    return this.#known.egressiprange.size + this.#known.egressipclaim.size > 0;
  }

  define(kind: Reference['kind'], name: string): Reference {
    this.#known[kind].add(name);
    if (kind === 'egressipclaim') this.#known.egressip.add(egressIPNameOf(claimNamed(name)));
    return reference(kind, name);
  }

  /** Calls `fail` if the name is not defined above. */
  defined(kind: Reference['kind'], name: string, fail: (message: string) => never): Reference {
    if (this.#known[kind].has(name)) return reference(kind, name);
    return fail(
      `${kind} "${name}" is not defined above${form.suggestion(name, [...this.#known[kind]])}`,
    );
  }

  /** `node/worker-1`, `egressip/web`, or a name alone for the `usual` kind. */
  refer(text: string, usual: Reference['kind'], fail: (message: string) => never): Reference {
    const slash = text.indexOf('/');
    if (slash < 0) return this.defined(usual, text, fail);
    const kind = kindOf(text.slice(0, slash));
    const own = referable.find((one) => one === kind);
    if (own !== undefined) return this.defined(own, text.slice(slash + 1), fail);
    // The publisher creates these, so the script does not define them.
    if (kind === 'cloudprivateipconfig') return reference(kind, text.slice(slash + 1));
    return fail(
      `"${text}" must be node/NAME or egressip/NAME, or name a namespace, range or claim`,
    );
  }
}

/** `assigner`, a list of services, or `all`. */
export function servicesAt(place: Place): readonly ServiceName[] {
  if (place.value === 'all' || place.value === 'log') return serviceNames;
  return place.items().map((item) => {
    const name = item.read(form.text);
    const known = serviceNames.find((service) => service === name);
    return (
      known ??
      item.fail(`unknown component "${name}"${form.suggestion(name, [...serviceNames, 'all'])}`)
    );
  });
}
