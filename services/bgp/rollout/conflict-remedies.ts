/** Says how the config and the FRRConfiguration of someone else come to agree. */
import { BFD_PROFILE, PASSWORD_SECRET } from '../../../core/annotations.ts';
import { settings } from '../../../core/events/apis.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { holdSecondsOf, keepaliveSecondsOf } from '../../../core/hold-time.ts';
import { canonicalJson } from '../../../core/json.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { matches, nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { DEFAULT_VRF, vrfName } from '../../../core/routing/sessions.ts';
import { type Group, groupsOf } from '../groups/zones.ts';
import { configSpecProblem } from '../state/spec.ts';
import type { State } from '../state/state.ts';
import { type ForeignConflict, ForeignObjects, placeOf, type SharedSession } from './foreign.ts';

/** An edit that gives the config the value of the other object. */
interface Edit {
  readonly text: string;
  readonly change?: Partial<BgpConfig>;
}

const TIMER_GUIDE: string = 'docs/guide/existing-bgp.md#change-a-timer';

const METALLB_PASSWORD: string =
  'MetalLB names a Secret only with its option --frrk8s-secret-passthrough, which came after ' +
  '0.16.1; without that option, leave this neighbor out of the config';

const keepaliveFor = (holdTime: string): string =>
  `${keepaliveSecondsOf(holdSecondsOf(holdTime) ?? 0)}s`;

/** An instance serves one cycle. */
export class ConflictRemedies {
  readonly #state: State;
  readonly #config: BgpConfig;
  readonly #foreign: ForeignObjects;
  #shared: readonly SharedSession[] | undefined;
  #otherAsns: ReadonlySet<number> | undefined;

  constructor(state: State, config: BgpConfig, foreign = new ForeignObjects(state)) {
    this.#state = state;
    this.#config = config;
    this.#foreign = foreign;
  }

  /** Offers an edit of the config only if it is valid, and suits all shared sessions. */
  remedyFor(conflict: ForeignConflict): string {
    if (conflict.field === 'password') return this.#passwordRemedy(conflict);
    const edit = this.#isUnanimous(conflict) ? this.#editFor(conflict) : undefined;
    const isValid = edit && configSpecProblem({ ...this.#config, ...edit.change }) === undefined;
    const ofOther = this.#changeOfOther(conflict);
    return isValid ? `${edit.text}; or ${ofOther}` : ofOther;
  }

  #passwordRemedy({ object }: ForeignConflict): string {
    if (object.startsWith('metallb-')) return METALLB_PASSWORD;
    if (this.#config.aws !== undefined) return `remove the password from ${object}`;
    return `use passwordSecret in ${object}, and name it in the annotation ${PASSWORD_SECRET}`;
  }

  /** The config has one value for all sessions, or for two fields one for each neighbor. */
  #isUnanimous({ part, field, name }: ForeignConflict): boolean {
    const groups = groupsOf(this.#state, this.#config) ?? [];
    if (part === 'router') {
      this.#otherAsns ??= this.#otherAsnsIn(groups);
      return this.#otherAsns.size === 1;
    }
    this.#shared ??= this.#foreign.sharedWith(groups);
    const isPerNeighbor = field === 'asn' || field === 'ebgpMultiHop';
    const values = this.#shared
      .filter(({ neighbor }) => !isPerNeighbor || neighbor.peer === name)
      .map(({ neighbor, profile }) =>
        part === 'BFD profile' || field === 'bfdProfile'
          ? canonicalJson(profile ?? {})
          : neighbor.session[field],
      );
    return new Set(values).size <= 1;
  }

  /** Returns the local ASNs that other objects give the routers in the default VRF. */
  #otherAsnsIn(groups: readonly Group[]): ReadonlySet<number> {
    const nodes = groups.flatMap((group) => nodesOf(this.#state, group));
    const routers = this.#foreign.onAny(nodes).flatMap(({ spec }) => spec.routers);
    return new Set(routers.filter(({ vrf }) => vrfName(vrf) === DEFAULT_VRF).map(({ asn }) => asn));
  }

  #editFor(conflict: ForeignConflict): Edit | undefined {
    const { api, aws } = this.#config;
    const { part, field, name, other } = conflict;
    const set = (setting: string, change: Partial<BgpConfig> = {}): Edit => ({
      text: `set ${setting} to ${other || '""'}`,
      change,
    });
    if (part === 'router') return set('spec.bgp.localASN', { localASN: Number(other) });
    if (part === 'BFD profile' || field === 'bfdProfile') return this.#bfdEdit(conflict);
    if (field === 'holdTime' && !this.#hasUsualKeepalive(conflict)) return undefined;
    if (field === 'holdTime' || field === 'connectTime') {
      const setting = api === undefined ? `spec.bgp.${field}` : `the annotation ${settings[field]}`;
      return set(setting, { [field]: other });
    }
    if (aws !== undefined) return undefined;
    if (field === 'passwordSecret')
      return set(`the annotation ${PASSWORD_SECRET}`, { passwordSecret: other });
    if (field === 'asn' && /^[1-9]\d*$/.test(other)) return set(`the remoteASN of ${name}`);
    return field === 'ebgpMultiHop' && api ? set(`ebgpMultiHop of ${name}`) : undefined;
  }

  #hasUsualKeepalive({ other }: ForeignConflict): boolean {
    const usual = keepaliveFor(other);
    return (this.#shared ?? []).every(
      ({ neighbor }) => neighbor.session['keepaliveTime'] === usual,
    );
  }

  #bfdEdit({ part, name, object, other }: ForeignConflict): Edit | undefined {
    const { [BFD_PROFILE]: own, ...annotations } = this.#config.annotations;
    if (part === 'neighbor' && other === '') {
      const removal = own === undefined ? '' : `remove the annotation ${BFD_PROFILE}, and `;
      const cost = 'which leaves a dead router its routes for the hold time';
      const text = `${removal}set spec.bgp.livenessDetection to bgp-keepalive, ${cost}`;
      return { text, change: { annotations, livenessDetection: 'bgp-keepalive' } };
    }
    const profile = this.#foreign.profileIn(object, part === 'neighbor' ? other : name);
    if (profile === undefined) return undefined;
    const value = canonicalJson(profile);
    const hasBfd = this.#config.livenessDetection === 'bfd';
    const first = hasBfd ? '' : 'set spec.bgp.livenessDetection to bfd, and ';
    return {
      text: `${first}set the annotation ${BFD_PROFILE} to ${value}`,
      change: { annotations: { ...annotations, [BFD_PROFILE]: value }, livenessDetection: 'bfd' },
    };
  }

  #changeOfOther(conflict: ForeignConflict): string {
    const { object, node, part, field, own } = conflict;
    if (this.#sharesOldValue(conflict))
      return `take ${node} out of ${object} for its turn (${TIMER_GUIDE})`;
    const place = `${placeOf(conflict)} in ${object}, which may restart its sessions`;
    if (own === '') return `remove ${field} from ${place}`;
    if (field === 'holdTime')
      return `set holdTime to ${own} and keepaliveTime to ${keepaliveFor(own)} for ${place}`;
    const copy =
      part === 'neighbor' && field === 'bfdProfile' ? `copy the profile ${own}, and ` : '';
    const path = field === 'passwordSecret' ? 'passwordSecret.name' : field;
    return `${copy}set ${path} to ${own} for ${place}`;
  }

  /** Then frr-k8s lets neither of the two change first. */
  #sharesOldValue({ object, node, part, name, field }: ForeignConflict): boolean {
    const labels = this.#state.nodes.get(node) ?? {};
    const hasPart = (spec: string): boolean => {
      const { neighbors, bfdProfiles } = parseFrrSpec(spec);
      if (part === 'BFD profile') return bfdProfiles.some((one) => one.name === name);
      return part === 'router' || neighbors.some(({ peer }) => peer === name);
    };
    const isSame = (one: ForeignConflict): boolean =>
      one.object === object && one.name === name && one.field === field;
    return ownFrrConfigurations(this.#state)
      .filter(({ spec }) => hasPart(spec) && matches(selectorOf(spec), node, labels))
      .some(({ spec }) => !this.#foreign.conflicts(node, spec).some(isSame));
  }
}
