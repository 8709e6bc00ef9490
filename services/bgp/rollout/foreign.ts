/** The FRRConfigurations of others, such as MetalLB, and their conflicts with those of Sluice. */
import { BFD_PROFILE, PASSWORD_SECRET } from '../../../core/annotations.ts';
import { settings } from '../../../core/events/apis.ts';
import type { BgpConfig, ManagedObject } from '../../../core/events/bgp.ts';
import { parseJson } from '../../../core/json.ts';
import type { RoutingFacts } from '../../../core/routing/facts.ts';
import { type Conflict, conflictsOf } from '../../../core/routing/frr-merge.ts';
import { type FrrSpec, parseFrrSpec, readFrrSpec } from '../../../core/routing/frr-spec.ts';
import { isFrrName } from '../../../core/routing/managed-object.ts';
import { isOurs } from '../../../core/routing/ownership.ts';
import { compile, type Selector } from '../../../core/selector.ts';

interface Foreign {
  readonly name: string;
  readonly spec: FrrSpec;
  readonly selector: Selector;
}

export interface ForeignConflict extends Conflict {
  /** This is the name of the other FRRConfiguration. */
  readonly object: string;
  readonly node: string;
}

/** MetalLB has an object for each node, so each is parsed only once. */
const parsed = new WeakMap<ManagedObject, Foreign>();

function parse(object: ManagedObject): Foreign {
  const spec = readFrrSpec(parseJson(object.spec));
  const foreign = { name: object.name, spec, selector: compile(spec.nodeSelector) };
  parsed.set(object, foreign);
  return foreign;
}

/** An instance serves one cycle. */
export class ForeignObjects {
  readonly #facts: RoutingFacts;
  readonly #all: readonly Foreign[];
  /** By a spec of Sluice, the objects that conflict with it wherever they meet. */
  readonly #rivals = new Map<string, readonly Foreign[]>();

  constructor(facts: RoutingFacts) {
    this.#facts = facts;
    this.#all = facts
      .objectsOf('FRRConfiguration')
      .filter((object) => !isFrrName(object.name) || !isOurs(facts, object))
      .map((object) => parsed.get(object) ?? parse(object));
  }

  on(node: string, objects: readonly Foreign[] = this.#all): readonly Foreign[] {
    const labels = this.#facts.nodes.get(node) ?? {};
    return objects.filter(({ selector }) => selector.matches(labels));
  }

  conflicts(node: string, spec: string): readonly ForeignConflict[] {
    const against = (other: Foreign): readonly Conflict[] =>
      conflictsOf(parseFrrSpec(spec), other.spec);
    const rivals = this.#rivals.get(spec) ?? this.#all.filter((other) => against(other).length > 0);
    this.#rivals.set(spec, rivals);
    return this.on(node, rivals).flatMap((other) =>
      against(other).map((conflict) => ({ ...conflict, object: other.name, node })),
    );
  }

  /** Whether frr-k8s is sure to refuse the spec on this node, in its webhook or on the node. */
  refuses(node: string, spec: string): boolean {
    return this.conflicts(node, spec).some(isCertain);
  }
}

export const isCertain = ({ unless }: Conflict): boolean => unless === undefined;

/** Other clients choose these texts. */
const MAX_QUOTED: number = 64;
const quoted = (text: string): string => text.slice(0, MAX_QUOTED) || 'none';

export function conflictText(conflict: ForeignConflict): string {
  const { object, node, part, name, field, own, other, unless } = conflict;
  const place =
    part === 'router'
      ? `the router in the VRF ${quoted(name || 'default')}`
      : `the ${part} ${quoted(name)}`;
  const values =
    field === 'password'
      ? 'has a password in its spec, and Sluice can only name a Secret'
      : `has ${field} ${quoted(other)} there, and ${quoted(own)} in the config`;
  const doubt = unless === undefined ? '' : `, unless ${unless}`;
  return `FRRConfiguration ${object} conflicts on ${node}${doubt}: ${place} ${values}`;
}

/** Says how the two objects come to agree. */
export function conflictRemedy(config: BgpConfig, conflict: ForeignConflict): string {
  const { object, part, field, other } = conflict;
  const isAboutBfd = part === 'BFD profile' || field === 'bfdProfile';
  if (field === 'password')
    return `use passwordSecret in ${object}, and name it in the annotation ${PASSWORD_SECRET}`;
  if (field === 'bfdProfile' && other === '')
    return `give ${object} the same profile, or set spec.bgp.livenessDetection to bgp-keepalive`;
  if (isAboutBfd && config.aws === undefined)
    return `use livenessDetection bfd, and copy that profile into the annotation ${BFD_PROFILE}`;
  const setting = settingFor(config, conflict);
  if (setting === undefined)
    return `change ${field} in ${object}, because the config has no setting for it`;
  return `set ${setting} to ${other === '' ? '""' : quoted(other)}`;
}

function settingFor({ api, aws }: BgpConfig, { part, field, other }: Conflict): string | undefined {
  if (part === 'router') return 'spec.bgp.localASN';
  if (field === 'holdTime' || field === 'connectTime')
    return api === undefined ? `spec.bgp.${field}` : `the annotation ${settings[field]}`;
  if (aws !== undefined) return undefined;
  if (field === 'passwordSecret') return `the annotation ${PASSWORD_SECRET}`;
  if (field === 'asn' && /^\d+$/.test(other)) return 'the remoteASN of that neighbor';
  return field === 'ebgpMultiHop' && api !== undefined
    ? 'ebgpMultiHop of that neighbor'
    : undefined;
}
