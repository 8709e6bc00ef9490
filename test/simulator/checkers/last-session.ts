/** At any time in a cloud: Sluice's changes take the last session only from a single router. */
import { FRR_CONFIGURATIONS, FRR_PODS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { FrrConfiguration } from '../../../dev/emulators/frrk8s/objects.ts';
import { keyOf, type Session, selects } from '../../../dev/emulators/frrk8s/rules.ts';
import type { Checker } from '../checker.ts';
import { hasCloudPeers, type Step, windowMs } from '../plan.ts';
import { LATE_REPORT_MS, SLOW_RELOAD_MS } from '../rollouts/delays.ts';
import {
  changedSince,
  configOf,
  isDrained,
  isLive,
  metaOf,
  routersOf,
  specOf,
  statusOf,
  zoneIn,
} from '../routing/truth.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';
import { answers } from './probes.ts';

const NAME = 'anytime-last-session';

/** A node is without a session for this long at most while its peers are made. */
const REPLACEMENT_MS = 300_000;

/** With these, others end sessions. */
const cuts: ReadonlySet<Step['kind']> = new Set<Step['kind']>([
  'BGP neighbour down',
  'BGP received in one direction only',
  'object changed by somebody',
  'object deleted by somebody',
  'label taken away by somebody',
  'AWS peer deleted by somebody',
  'AWS peer deleted late',
]);

/** The sessions that were truly established at each time. */
type History = { readonly atMs: number; readonly sessions: readonly Session[] }[];

export const lastSession = (): Checker => {
  const history: History = [];
  let generation = '';
  /** The last edit, or one whose replacements it interrupted. */
  let editedMs = 0;
  /** When the log last showed an established session, now and at that edit. */
  let reportedMs = 0;
  let reportedAtEditMs = 0;
  return {
    name: NAME,
    onAppend: (state, append) => {
      const { event } = append.stored;
      if (event.kind === 'SessionObserved' && event.session.bgpStatus === 'Established')
        reportedMs = append.atMs;
      if (event.kind !== 'BgpConfigObserved' || !hasCloudPeers(state.shape)) return;
      const now = `${event.config.uid} ${event.config.generation}`;
      if (now === generation) return;
      generation = now;
      const isOverlapping = editedMs > 0 && statusOf(configOf(state)).phase !== 'Ready';
      if (isOverlapping) return;
      editedMs = append.atMs;
      reportedAtEditMs = reportedMs;
    },
    onSessions: (state, before) => {
      const now = state.external?.frr.established ?? [];
      history.push({ atMs: state.scheduler.nowMs, sessions: now });
      const ended = before.find((session) => !now.map(keyOf).includes(keyOf(session)));
      if (ended === undefined || !hasCloudPeers(state.shape) || !isLive(configOf(state))) return;
      const sinceMs = state.scheduler.nowMs - REPLACEMENT_MS - windowMs(state.plan);
      const isCalm = !isDisturbed(state, history, sinceMs);
      if (now.length > 0) {
        if (isCalm && changedSince(state, NODES, editedMs, ({ object: node }) => !isReady(node)))
          state.sometimes('a session was replaced after a router was NotReady');
        if (isCalm) state.sometimes(`${state.shape.routing} replaced a session beside another`);
      } else if (isOnlyRouter(state, ended)) state.sometimes('the only router lost its sessions');
      else if (isCalm && !isUnreported(state, history, reportedAtEditMs))
        state.fail(NAME, `${ended.node} had the last session, and is not alone`);
    },
  };
};

const sessionsAt = (history: History, atMs: number): readonly Session[] =>
  history.findLast((entry) => entry.atMs <= atMs)?.sessions ?? [];

const hasSession = (history: History, node: string, atMs: number): boolean =>
  sessionsAt(history, atMs).some((session) => session.node === node);

/**
 * The only sessions are too young for a report, and no change of FRR's settings announced them: a
 * neighbor has just begun to answer (`docs/reference/limits.md`).
 */
function isUnreported(state: Simulation, history: History, reportedMs: number): boolean {
  const lastOutage = history.slice(0, -1).findLastIndex(({ sessions }) => sessions.length === 0);
  const openedMs = history[lastOutage + 1]?.atMs ?? 0;
  if (reportedMs > openedMs) return false;
  if (state.scheduler.nowMs - openedMs >= LATE_REPORT_MS) return false;
  const sinceMs = state.scheduler.nowMs - LATE_REPORT_MS;
  if (isNewAndUnused(state, history, sinceMs)) return true;
  return !changedSince(state, FRR_CONFIGURATIONS, sinceMs, ({ atMs }) => atMs <= openedMs);
}

/** The config is too young for a report, and no session has ever carried a prefix. */
function isNewAndUnused(state: Simulation, history: History, sinceMs: number): boolean {
  const isNew = Date.parse(metaOf(configOf(state)).creationTimestamp) > sinceMs;
  const sessions = history.flatMap((entry) => entry.sessions);
  return isNew && sessions.every(({ prefixes }) => prefixes.length === 0);
}

function isDisturbed(state: Simulation, history: History, sinceMs: number): boolean {
  const isRecent = ({ afterMs }: Step): boolean =>
    BEGINNING_MS + afterMs >= sinceMs && BEGINNING_MS + afterMs <= state.scheduler.nowMs;
  return (
    state.plan.steps.some((step) => cuts.has(step.kind) && isRecent(step)) ||
    changedSince(state, FRR_PODS, sinceMs, ({ object, atMs }) =>
      hasSession(history, specOf(object).nodeName, atMs - 1),
    ) ||
    hasServingRouterLeft(state, history, sinceMs)
  );
}

const isRouter = (node: KubeObject | undefined): boolean =>
  metaOf(node).labels?.bgp_router === 'true';

export const isReady = (node: KubeObject): boolean =>
  statusOf(node).conditions?.some(({ status }: { status: string }) => status === 'True') === true;

/** A router was deleted or went down in its turn, and no other one has a session that proves it. */
function isStoppedAtLostRouter(state: Simulation): boolean {
  const labels = state.server
    .list(FRR_CONFIGURATIONS)
    .flatMap((one) => Object.keys(metaOf(one).labels ?? {}));
  const inTurn = labels.flatMap((key) => /^turn\.sluice\.dev\/(.+)/.exec(key)?.[1] ?? []);
  const working = routersOf(state)
    .filter(isReady)
    .map(({ metadata }) => metadata.name)
    .filter((node) => answers(state, node));
  const isProven = working.some((node) => hasCurrentSession(state, node));
  return inTurn.some((node) => !working.includes(node)) && !isProven;
}

function hasCurrentSession(state: Simulation, name: string): boolean {
  const { external } = state;
  const { localASN, livenessDetection } = specOf(configOf(state)).bgp;
  const isCurrent = ({ node, localAsn, bfd }: Session): boolean =>
    node === name &&
    localAsn === localASN &&
    (external?.other !== undefined || bfd === (livenessDetection === 'bfd'));
  return external?.frr.established.some(isCurrent) === true;
}

const isInService = (state: Simulation, node: KubeObject): boolean =>
  isReady(node) && !isDrained(node) && answers(state, node.metadata.name);

/** Returns the sessions of former routers that no current router in service could replace. */
export function heldSessions(state: Simulation): readonly Session[] {
  const routers = routersOf(state);
  const outdated = heldRouters(state).filter((node) => !hasCurrentSession(state, node));
  const canReplace = (node: KubeObject): boolean =>
    isInService(state, node) && !outdated.includes(node.metadata.name);
  const isHeld = (former: KubeObject): boolean => {
    const hasZones = state.external?.other === undefined;
    const inZone = routers.filter((node) => hasZones && zoneIn(node) === zoneIn(former));
    return !(inZone.length > 0 ? inZone : routers).some(canReplace);
  };
  const held = state.server
    .list(NODES)
    .filter((node) => !isRouter(node) && isHeld(node))
    .map(({ metadata }) => metadata.name);
  return (state.external?.frr.established ?? []).filter(({ node }) => held.includes(node));
}

export function formerRouters({ server }: Simulation): readonly KubeObject[] {
  const objects = server.list(FRR_CONFIGURATIONS) as unknown as readonly FrrConfiguration[];
  const isSelected = (node: KubeObject): boolean =>
    objects.some((object) => selects(object, metaOf(node).labels ?? {}));
  return server.list(NODES).filter((node) => !isRouter(node) && isSelected(node));
}

/** A router keeps its old peers while no other is in service, and after a stop (ADR 28). */
export function heldRouters(state: Simulation): readonly string[] {
  if (configOf(state) === undefined) return [];
  const routers = routersOf(state);
  if (isStoppedAtLostRouter(state)) return routers.map(({ metadata }) => metadata.name);
  const inService = routers.filter((node) => isInService(state, node));
  // Former routers leave only for a current one in service, and until then it is not alone.
  const former = formerRouters(state);
  if (routers.length === 1 && former.length === 0) return [];
  const isCoveredByFormer = former.some((node) => isInService(state, node));
  if (routers.length === 1 && inService.length === 1 && isCoveredByFormer) return [];
  return routers
    .filter((node) => inService.every((other) => other === node))
    .map(({ metadata }) => metadata.name);
}

/** It has no one to wait for. A router that is NotReady still counts. */
const isOnlyRouter = ({ server }: Simulation, session: Session): boolean =>
  server.list(NODES).every((node) => !isRouter(node) || node.metadata.name === session.node);

/** The removal of a router ends its sessions. */
const hasServingRouterLeft = (state: Simulation, history: History, sinceMs: number): boolean =>
  changedSince(state, NODES, sinceMs, ({ type, before, object, atMs }) => {
    const hasLeft =
      type === 'DELETED' ||
      (isRouter(before) &&
        (!isRouter(object) || specOf(before).providerID !== specOf(object).providerID));
    if (!hasLeft) return false;
    const { name } = object.metadata;
    // FRR can still open a session until it has loaded the settings without it.
    const hasOpenedSince =
      !isRouter(state.server.get(NODES, name)) &&
      history
        .filter((entry) => entry.atMs >= atMs && entry.atMs < atMs + SLOW_RELOAD_MS)
        .some(({ sessions }) => sessions.some(({ node }) => node === name));
    return hasSession(history, name, atMs - 1) || hasOpenedSince;
  });
