/** At any time in a cloud: Sluice's changes take the last session only if `plan` exited with 2. */
import { bgpPlanOf } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { FRR_PODS, NODES, SESSIONS } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Checker } from '../checker.ts';
import type { Append } from '../log-server.ts';
import { hasCloudPeers, type Step, windowMs } from '../plan.ts';
import { changedSince, configOf, isLive, metaOf, specOf, statusOf } from '../routing/truth.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';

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

export const lastSession = (): Checker => {
  let generation = '';
  /** The last edit, or one whose replacements it interrupted. */
  let editedMs = 0;
  let isAnnounced = false;
  return {
    name: NAME,
    onAppend: (state, append) => {
      const { event } = append.stored;
      if (event.kind !== 'BgpConfigObserved' || !hasCloudPeers(state.shape)) return;
      const now = `${event.config.uid} ${event.config.generation}`;
      if (now === generation) return;
      generation = now;
      const isOverlapping = editedMs > 0 && statusOf(configOf(state)).phase !== 'Ready';
      if (!isOverlapping) editedMs = append.atMs;
      isAnnounced = (isAnnounced && isOverlapping) || isCutOffIn(state, append);
    },
    onChange: (state, { collection, before, object, type }) => {
      if (collection !== SESSIONS || !hasCloudPeers(state.shape)) return;
      if (!isUp(before ?? object) || (type !== 'DELETED' && isUp(object))) return;
      if (!isLive(configOf(state))) return;
      const sinceMs = state.scheduler.nowMs - REPLACEMENT_MS - windowMs(state.plan);
      const isCalm = !isDisturbed(state, sinceMs);
      if (state.server.list(SESSIONS).some(isUp)) {
        if (isCalm && changedSince(state, NODES, editedMs, ({ object: node }) => !isReady(node)))
          state.sometimes('a session was replaced after a router was NotReady');
        if (isCalm) state.sometimes(`${state.shape.routing} replaced a session beside another`);
      } else if (isAnnounced) state.sometimes('plan announced the loss of the last session');
      else if (isCalm && !isOnlyRouter(state, object) && hadSessionAt(state, editedMs))
        state.fail(NAME, `${object.metadata.name} was the last session, and plan did not say so`);
    },
  };
};

const isUp = (session: KubeObject): boolean => statusOf(session).bgpStatus === 'Established';

/** What `sluice plan` would have said of this edit, a moment before it. */
function isCutOffIn({ log }: Simulation, { stored, atMs }: Append): boolean {
  if (stored.event.kind !== 'BgpConfigObserved') return false;
  const before = log.appends.map((one) => one.stored).filter((one) => one !== stored);
  const plan = bgpPlanOf(new Snapshot({ excluded: undefined }, before), [stored.event], atMs);
  return plan.reset?.isCutOff === true || plan.cutOff.length > 0;
}

/** An edit before the first session has none to announce. The creation of the config is no edit. */
const hadSessionAt = (state: Simulation, atMs: number): boolean =>
  metaOf(configOf(state)).generation === 1 || sessionsAt(state, atMs).length > 0;

function sessionsAt(state: Simulation, atMs: number): readonly KubeObject[] {
  const last = new Map<string, KubeObject[]>();
  for (const { collection, object, type, atMs: changedMs } of state.server.history)
    if (collection === SESSIONS && changedMs <= atMs)
      last.set(object.metadata.name, type === 'DELETED' ? [] : [object]);
  return [...last.values()].flat().filter(isUp);
}

const hasSession = (state: Simulation, node: string, atMs: number): boolean =>
  sessionsAt(state, atMs).some((one) => statusOf(one).node === node);

function isDisturbed(state: Simulation, sinceMs: number): boolean {
  const isRecent = ({ afterMs }: Step): boolean =>
    BEGINNING_MS + afterMs >= sinceMs && BEGINNING_MS + afterMs <= state.scheduler.nowMs;
  return (
    state.plan.steps.some((step) => cuts.has(step.kind) && isRecent(step)) ||
    changedSince(state, FRR_PODS, sinceMs, ({ object, atMs }) =>
      hasSession(state, specOf(object).nodeName, atMs - 1),
    ) ||
    hasServingRouterLeft(state, sinceMs)
  );
}

const isRouter = (node: KubeObject | undefined): boolean =>
  metaOf(node).labels?.bgp_router === 'true';

export const isReady = (node: KubeObject): boolean =>
  statusOf(node).conditions?.some(({ status }: { status: string }) => status === 'True') === true;

/** It has no one to wait for. A router that is NotReady still counts. */
const isOnlyRouter = ({ server }: Simulation, session: KubeObject): boolean =>
  server
    .list(NODES)
    .every((node) => !isRouter(node) || node.metadata.name === statusOf(session).node);

/** The removal of a router ends its sessions. */
const hasServingRouterLeft = (state: Simulation, sinceMs: number): boolean =>
  changedSince(state, NODES, sinceMs, ({ type, before, object, atMs }) => {
    const hasLeft =
      type === 'DELETED' ||
      (isRouter(before) &&
        (!isRouter(object) || specOf(before).providerID !== specOf(object).providerID));
    return hasLeft && hasSession(state, object.metadata.name, atMs - 1);
  });
