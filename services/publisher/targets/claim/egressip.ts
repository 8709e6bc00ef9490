/** The EgressIP of a claim: it is created, kept as decided, and deleted. */
import { canonicalAddress } from '../../../../core/address.ts';
import { EGRESS_NODE_SELECTOR, type Labels } from '../../../../core/annotations.ts';
import { digestOf } from '../../../../core/events/claim-status.ts';
import {
  type Allocation,
  type ClaimDecided,
  claimLabels,
  claimOfKey,
  egressIPNameOf,
  KEY_DIGEST,
  type Owner,
  ownerOf,
  namespaceSelectorOf,
} from '../../../../core/events/claims.ts';
import type { EgressIP, LabelSelector } from '../../../../core/events/fact.ts';
import { everything } from '../../../../core/events/label-selector.ts';
import { withoutExclusion } from '../../../../core/exclusion.ts';
import {
  isObject,
  type JsonObject,
  listOf,
  property,
  same,
  textOf,
} from '../../../../core/json.ts';
import { claimsIn, EGRESSIPS, kinds } from '../../../../core/kinds.ts';
import { placeholdersFor, textsOf } from '../../../../core/kube-object.ts';
import type { KubeObject, KubeRequest } from '../../../../core/ports.ts';
import {
  compile,
  EVERY_NODE,
  isDefaultSelector,
  isSelectorHidden,
  selectorInAnnotation,
} from '../../../../core/selector.ts';
import type { WriteRequests } from '../../reconcile/actions.ts';
import {
  createRequest,
  deleteRequest,
  getRequest,
  jsonPatch,
  objectPath,
} from '../../reconcile/requests.ts';
import { type ClaimStep, ClaimTarget } from './target.ts';

/** What Sluice writes of an EgressIP. Equal selectors have equal texts. */
interface Shape {
  readonly uid: string;
  /** Undefined = the EgressIP has the name, but belongs to others. */
  readonly owner: Owner | undefined;
  readonly addresses: readonly string[];
  readonly namespaces: string;
  readonly pods: string;
  readonly nodes: string;
  /** Only the annotation has that selector, and the built-in controller does not read it. */
  readonly lacksField: boolean;
}

type Spec = Pick<
  EgressIP,
  | 'uid'
  | 'claim'
  | 'addresses'
  | 'namespaceSelector'
  | 'podSelector'
  | 'nodeSelector'
  | 'selectorSource'
>;

export const shapeOf = (spec: Spec): Shape => ({
  uid: spec.uid,
  owner: spec.claim,
  addresses: spec.addresses,
  namespaces: compile(spec.namespaceSelector ?? everything).text,
  pods: compile(spec.podSelector ?? everything).text,
  // A selector that an older CRD hides must be written again, for the sake of its annotation.
  nodes: nodesText(isSelectorHidden(spec) ? undefined : spec.nodeSelector),
  lacksField: spec.selectorSource === 'annotation',
});

/** In the syntax of the annotation, which has no empty selector: no node has this label. */
function nodesText(selector: LabelSelector | undefined): string {
  // The term of `sluice rebalance` is left to that command.
  const { text } = compile(withoutExclusion(selector));
  return text === EVERY_NODE ? '!sluice.dev/no-node' : text;
}

interface Platform {
  readonly hasPlaceholders: boolean;
  readonly keepsSelectors: boolean;
}

export const claimPath = (key: string): string =>
  objectPath(claimsIn(claimOfKey(key).namespace), claimOfKey(key).name);

export class ClaimEgressIP extends ClaimTarget<Shape> {
  readonly objectName: string;
  /** The uid of the claim for which this process has created it, or ''. */
  createdFor = '';
  /** When this process has released the pods, if it has begun no update since. */
  release: { readonly uid: string; readonly atMs: number } | undefined = undefined;

  constructor(key: string) {
    const name = egressIPNameOf(claimOfKey(key));
    super({
      kind: 'egressipclaim',
      name: key,
      title: `EgressIP ${name}`,
      path: objectPath(EGRESSIPS, name),
    });
    this.objectName = name;
  }

  protected read({ metadata, spec }: KubeObject): Shape {
    const field = selectorIn(property(spec, 'egressNodeSelector'));
    const text = property(metadata, 'annotations', EGRESS_NODE_SELECTOR);
    const isAnnotated = typeof text === 'string' && isDefaultSelector(field);
    return shapeOf({
      uid: metadata.uid,
      claim: ownerOf(metadata.name, textsOf(property(metadata, 'labels'))),
      addresses: listOf(property(spec, 'egressIPs')).map(String),
      namespaceSelector: selectorIn(property(spec, 'namespaceSelector')),
      podSelector: selectorIn(property(spec, 'podSelector')),
      nodeSelector: isAnnotated ? selectorInAnnotation(text) : field,
      ...(isAnnotated && { selectorSource: 'annotation' }),
    });
  }

  /** `claimUid` is that of the claim in the last fact. */
  stepTo(
    decided: ClaimDecided,
    claimUid: string | undefined,
    { hasPlaceholders, keepsSelectors }: Platform,
    newKey: string | undefined,
  ): ClaimStep | undefined {
    const { known } = this;
    const { write, allocation, egressIPUid: uid } = decided;
    // A decision on another state of the EgressIP is about to be replaced.
    if (known !== undefined && (known.owner === undefined || known.uid !== uid)) return undefined;
    if (write === 'delete') return known && this.#deletion(decided);
    if (write === 'nothing' || allocation === undefined) return undefined;
    if (claimUid !== decided.uid || (known === undefined && write !== 'create')) return undefined;
    const keyDigest = known ? known.owner?.keyDigest : newKey && digestOf(newKey);
    const spec = specOf(this.name, uid, { keyDigest, ...allocation });
    const shape = shapeOf(spec);
    const isAsDecided = same(known, { ...shape, lacksField: known?.lacksField && !keepsSelectors });
    if (isAsDecided) return undefined;
    const content = JSON.stringify(shape);
    const { addresses } = spec;
    if (known !== undefined) {
      const requestsFor = (current: unknown): readonly KubeRequest[] | undefined =>
        this.#isOwn(current, uid) ? [patchOf(this.path, current, spec)] : undefined;
      const changesOwner = !same(known.owner, shape.owner);
      return { uid, content, addresses, changesOwner, write: { requests: [], requestsFor } };
    }
    const { labels, annotations, spec: fields } = partsOf(spec);
    const metadata = { name: this.objectName, labels, annotations };
    const body = {
      apiVersion: kinds.EgressIP.apiVersion,
      kind: 'EgressIP',
      metadata,
      spec: fields,
      ...(hasPlaceholders && { status: { items: placeholdersFor(addresses) } }),
    };
    const requests = [createRequest(EGRESSIPS, body)];
    return {
      uid: '',
      content,
      addresses,
      write: { requests, readExisting: getRequest(this.path) },
    };
  }

  #isOwn(current: unknown, uid: string): boolean {
    const labels = textsOf(property(current, 'metadata', 'labels'));
    return uidOf(current) === uid && ownerOf(this.objectName, labels) !== undefined;
  }

  /** A claim that no fact shows yet may take the EgressIP over, so that no traffic is cut. */
  #deletion({ uid: claimUid, egressIPUid: uid }: ClaimDecided): ClaimStep {
    const isMet = (claim: unknown): boolean => claim === undefined || uidOf(claim) === claimUid;
    const preconditions = [{ path: claimPath(this.name), isMet }];
    const writeOf = (request: KubeRequest): WriteRequests => ({
      requests: [request],
      preconditions,
      requestsFor: (current) => (this.#isOwn(current, uid) ? [request] : undefined),
    });
    if (this.release?.uid === uid) {
      const notBeforeMs = this.release.atMs + RELEASE_PAUSE_MS;
      return { uid, content: '', notBeforeMs, write: writeOf(deleteRequest(this.path, uid)) };
    }
    const optional = releaseOfPods(this.path, uid);
    return { uid, content: '', isRelease: true, write: { ...writeOf(optional), optional } };
  }
}

/** A node skips the update of an EgressIP that is gone, so it needs time to see the release. */
const RELEASE_PAUSE_MS: number = 2_000;

/** It contradicts itself, so no tenant can label a pod to match it. */
const NO_POD: LabelSelector = {
  matchLabels: {},
  matchExpressions: [
    { key: 'sluice.dev/no-pod', operator: 'Exists', values: [] },
    { key: 'sluice.dev/no-pod', operator: 'DoesNotExist', values: [] },
  ],
};

/** Otherwise nodes remember the deleted EgressIP, and refuse its pods the next one (ADR 78). */
const releaseOfPods = (path: string, uid: string): KubeRequest =>
  jsonPatch(path, [
    { op: 'test', path: '/metadata/uid', value: uid },
    { op: 'add', path: '/spec/podSelector', value: selectorBody(NO_POD) },
  ]);

const uidOf = (object: unknown): unknown => property(object, 'metadata', 'uid');

function specOf(
  key: string,
  uid: string,
  allocation: Allocation,
): Spec & { readonly claim: Owner } {
  const { range, namespaceUid, keyDigest, addresses, podSelector, nodeSelector } = allocation;
  const claim = { ...claimOfKey(key), range, namespaceUid, keyDigest };
  const namespaceSelector = namespaceSelectorOf(claim);
  return {
    uid,
    claim,
    addresses: addresses.map(canonicalAddress),
    namespaceSelector,
    podSelector,
    nodeSelector,
  };
}

interface Parts {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: JsonObject;
}

/** The selector of nodes is written twice: a CRD without the field prunes it (ADR 52). */
function partsOf(spec: ReturnType<typeof specOf>): Parts {
  const { claim, addresses, namespaceSelector = everything, podSelector, nodeSelector } = spec;
  const keys = Object.keys(claimLabels) as readonly (keyof typeof claimLabels)[];
  const pool = isDefaultSelector(nodeSelector) ? undefined : nodeSelector;
  return {
    labels: {
      ...Object.fromEntries(keys.map((key) => [claimLabels[key], claim[key]])),
      ...(claim.keyDigest && { [KEY_DIGEST]: claim.keyDigest }),
    },
    annotations: pool === undefined ? {} : { [EGRESS_NODE_SELECTOR]: nodesText(pool) },
    spec: {
      egressIPs: addresses,
      namespaceSelector: selectorBody(namespaceSelector),
      ...(podSelector && { podSelector: selectorBody(podSelector) }),
      ...(pool && { egressNodeSelector: selectorBody(pool) }),
    },
  };
}

/** It keeps what others have added, and holds only for the version that was read. */
function patchOf(path: string, current: unknown, desired: ReturnType<typeof specOf>): KubeRequest {
  const parts = partsOf(desired);
  const put = (at: readonly string[], ours: JsonObject, ...removed: string[]): JsonObject => {
    const others = Object.entries(property(current, ...at) ?? {});
    const kept = Object.fromEntries(others.filter(([key]) => !removed.includes(key)));
    return { op: 'add', path: `/${at.join('/')}`, value: { ...kept, ...ours } };
  };
  const version = property(current, 'metadata', 'resourceVersion');
  return jsonPatch(path, [
    { op: 'test', path: '/metadata/resourceVersion', value: version },
    put(['metadata', 'labels'], parts.labels),
    put(['metadata', 'annotations'], parts.annotations, EGRESS_NODE_SELECTOR),
    put(['spec'], parts.spec, 'podSelector', 'egressNodeSelector'),
  ]);
}

const selectorBody = ({ matchLabels, matchExpressions }: LabelSelector): JsonObject => ({
  ...(Object.keys(matchLabels).length > 0 && { matchLabels }),
  ...(matchExpressions.length > 0 && {
    matchExpressions: matchExpressions.map(({ values, ...rest }) =>
      values.length === 0 ? rest : { ...rest, values },
    ),
  }),
});

function selectorIn(selector: unknown): LabelSelector | undefined {
  if (!isObject(selector)) return undefined;
  const matchExpressions = listOf(selector['matchExpressions']).map((one) => ({
    key: textOf(property(one, 'key')),
    operator: textOf(property(one, 'operator')),
    values: listOf(property(one, 'values')).map(String),
  }));
  return { matchLabels: textsOf(selector['matchLabels']), matchExpressions };
}
