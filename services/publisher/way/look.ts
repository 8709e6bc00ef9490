/** Reads the evidence regularly: an operator may put the other controller back at any time. */
import { property } from '../../../core/json.ts';
import type { KubeAnswer } from '../../../core/ports.ts';
import type { Looked, Saved, WayAction } from '../reconcile/actions.ts';
import { readAt } from '../reconcile/unobserved.ts';
import { builtInOf, crdKeepsSelectors } from '../report/objections.ts';
import { hasWebhook } from '../report/refusals.ts';
import type { EvidenceSettings } from '../state/standing.ts';
import { egressKinds, type State, written } from '../targets/kinds.ts';
import { obstacleTo } from '../targets/claim/way.ts';
import { reviewUnmarked } from '../targets/egressip/unmarked.ts';
import { dryRunActions, scheduleDryRuns } from './dry-run.ts';
import { evidenceOf, needOf } from './evidence.ts';
import { poolsLeaderOf } from './hand-back.ts';
import { judge } from './pause.ts';
import { reportWay } from './report.ts';
import { observeWebhook, probeActions } from './webhook.ts';

const LOOK_MS = 10_000;
/** After a request has failed. */
const SOON_MS = 1_000;

/** The answer will not change by itself. */
export const isFinal = ({ status }: Pick<KubeAnswer, 'status'>): boolean =>
  [200, 403, 404].includes(status);

export function beginLooking({ way, standing }: State, settings: EvidenceSettings): void {
  standing.settings = settings;
  standing.awaitsEvidence = needOf(way, settings) !== 'nothing';
}

function missingPaths({ way, standing }: State, settings: EvidenceSettings): readonly string[] {
  const record = standing.found === undefined && settings.record !== '' ? [settings.record] : [];
  return [...record, ...evidenceOf(way, settings).paths].filter(
    (one) => !standing.answers.has(one),
  );
}

/** The probes, the look and the saving that are due. Writing does not wait for the record. */
export function wayActions(state: State): readonly WayAction[] {
  const { standing } = state;
  const { settings, unsaved } = standing;
  if (settings === undefined) return [];
  const actions: WayAction[] = [...probeActions(state, settings.record), ...dryRunActions(state)];
  if (isDue(state, standing.lookAtMs)) {
    standing.lookAtMs = Infinity;
    actions.push({ kind: 'Look', paths: missingPaths(state, settings) });
  }
  if (unsaved !== undefined && isDue(state, standing.saveAtMs)) {
    standing.saveAtMs = Infinity;
    actions.push({ kind: 'Save', path: settings.record, changes: unsaved });
  }
  return actions;
}

function isDue(state: State, atMs: number): boolean {
  if (atMs === Infinity) return false;
  if (!state.isBefore(atMs)) return true;
  state.wakeBy(atMs);
  return false;
}

export function finishLook(state: State, { answers, unsaved, atMs }: Looked): void {
  const { way, standing } = state;
  const { settings } = standing;
  if (settings === undefined) return;
  for (const [path, answer] of answers) if (isFinal(answer)) standing.answers.set(path, answer);
  standing.lookAtMs = atMs + SOON_MS;
  if (missingPaths(state, settings).length > 0) return;
  const all = standing.answers;
  standing.answers = new Map();
  standing.lookAtMs = atMs + LOOK_MS;
  if (standing.found === undefined) {
    standing.record = Object.assign({}, property(all.get(settings.record)?.body, 'data'), unsaved);
    standing.unsaved = unsaved;
  }
  const obstacle = obstacleTo(state, true);
  const keptSelectors = standing.keepsSelectors;
  const wasPaused = standing.pause !== undefined;
  judge(standing, way, evidenceOf(way, settings).found(all, settings, atMs));
  standing.awaitsEvidence = false;
  if (wasPaused !== (standing.pause !== undefined)) compareAgain(state);
  standing.builtIn = builtInOf(all, atMs);
  standing.keepsSelectors = crdKeepsSelectors(all);
  standing.poolsLeaderMs = poolsLeaderOf(state, all);
  observeWebhook(standing, hasWebhook(all));
  scheduleDryRuns(state);
  reviewUnmarked(state);
  if (obstacle !== obstacleTo(state, true) || keptSelectors !== standing.keepsSelectors)
    for (const { egressIP } of state.claims.claims.values()) state.enqueue(egressIP);
  reportWay(state);
}

/** What was written is only compared from now on, or the reverse. */
function compareAgain(state: State): void {
  for (const kind of written(egressKinds))
    for (const target of kind.targets(state)) {
      const { writes } = target;
      writes.differences = 0;
      state.enqueue(target);
      if (writes.unobserved !== undefined) readAt(state, target, 0, writes.unobserved.reads);
    }
}

export function finishSave({ standing }: State, saved: Saved): void {
  standing.saveAtMs = isFinal(saved) ? 0 : saved.atMs + SOON_MS;
  if (isFinal(saved) && standing.unsaved === saved.action.changes) standing.unsaved = undefined;
}
