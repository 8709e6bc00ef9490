/** `sluice plan`: what a change would do, by the real rules and without any write. */
import { existsSync } from 'node:fs';
import { strandedBy } from '../../analysis/account.ts';
import {
  type BgpPlan,
  bgpPlanOf,
  missingForBgpPlan,
  canPlan,
  isolatesProber,
  namespacePlanOf,
  type Plan,
  planOf,
  stoppedBy,
} from '../../analysis/plan.ts';
import { type Settings, Snapshot } from '../../analysis/snapshot.ts';
import { failoverIn } from '../../analysis/status.ts';
import { list, printable } from '../../core/sentences.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { bgpIsOff, exit, Failure } from '../shared/failure.ts';
import { type Input, readInputs } from '../shared/files/input.ts';
import { type Readable, readLatest } from '../shared/read.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';
import { applyObjects, knownOf } from './apply.ts';
import { type Changes, makeChanges } from './changes.ts';
import { type Doubt, doubtOf, type Outcome } from './doubt.ts';
import { Draft } from './draft.ts';
import { type Files, parseFiles } from './file.ts';
import type { ReadLive } from './live.ts';
import { namespaceFields, namespaceText } from './namespaces.ts';
import {
  ASSIST_TEXT,
  bgpText,
  changesBgp,
  isolationText,
  recordOf,
  stopText,
  textOf,
} from './text.ts';

export interface PlanAsk extends Changes {
  readonly files: readonly string[];
  /** Also the folders in a folder. */
  readonly recursive?: boolean;
  readonly readLive?: ReadLive;
  readonly output: 'table' | 'json';
  readonly settings: Settings;
}

/** An address would lose its node, or a network would no longer be routed as it is. */
const UNSAFE = 2;

/**
 * Exit code 2 when an address would lose its node without finding another, when BGP routing that is
 * Ready would be Degraded, or when a zone would lose its last BGP session; else 0. Throws Failure
 * 64 when there is no change or an object does not exist, 69 when the log is incomplete.
 */
export async function plan(log: Readable, ask: PlanAsk, terminal: Terminal): Promise<number> {
  const { output } = ask;
  requireChange(ask);
  const files = await filesOf(ask);
  const events = await eventsOf(log, terminal.signal);
  const snapshot = new Snapshot(ask.settings, terminal.current?.(events) ?? events);
  // A plan for a part of the cluster could call a dangerous change safe.
  if (!canPlan(snapshot)) throw incomplete('the watcher has not listed the whole cluster yet');
  const nowMs = terminal.nowMs();
  const { draft, doubtAbout } = await draftOf(snapshot, files, ask, nowMs);
  const { changed, facts } = draft;
  const found = planOf(snapshot, facts, nowMs);
  const bgp = changed.bgp || draft.hasBgpConfig ? planBgp(snapshot, draft, nowMs) : undefined;
  const stopped = stoppedBy(snapshot, facts);
  // Without Sluice, an address that should move stays on the lost node.
  const assists = snapshot.assigner.follows;
  const failover = failoverIn(snapshot);
  const isStranded =
    failover === 'sluice' &&
    stopped.length > 0 &&
    found.addresses.some(({ what }) => what === 'moves');
  const isolates = isolatesProber(snapshot, draft.silent);
  const unwritten = strandedBy(snapshot, facts);
  const tenants = namespacePlanOf(snapshot, facts, found.addresses);
  const doubt = doubtAbout({ ...found, deselected: tenants.deselected, cutOff: bgp?.cutOff ?? [] });
  const notes = [...files.notes, ...(doubt === undefined ? [] : [doubt.sentence])];
  if (tenants.unjudged !== '') notes.push(`the selectors are not judged: ${tenants.unjudged}`);
  for (const note of notes) terminal.err(`WARNING  ${printable(note)}\n`);
  const safe =
    isSafe(found) &&
    !isStranded &&
    unwritten.length === 0 &&
    doubt?.isUnsafe !== true &&
    !tenants.isUnsafe;
  if (output === 'json') {
    const own = {
      safe,
      ...(stopped.length > 0 && { stopsSluice: stopped }),
      ...(isolates && { isolatesProber: true }),
      ...(failover !== 'sluice' && { failover }),
      ...(unwritten.length > 0 && { unwritten }),
      ...namespaceFields(tenants),
      ...(notes.length > 0 && { notes }),
    };
    writeJson(
      terminal,
      { ...recordOf(found), ...own, ...(bgp !== undefined && { routing: bgp }) },
      2,
    );
  } else {
    if (stopped.length > 0) terminal.out(stopText(stopped, failover));
    if (isolates) terminal.out(isolationText(failover));
    if (unwritten.length > 0) terminal.out(unwrittenText(unwritten));
    if (changed.others || bgp === undefined) terminal.out(textOf(found));
    terminal.out(namespaceText(tenants));
    if (assists && found.addresses.some(({ to }) => to !== '')) terminal.out(ASSIST_TEXT);
    if (bgp !== undefined && (changed.bgp || changesBgp(bgp))) terminal.out(bgpText(bgp));
  }
  return safe && !wouldDegrade(bgp) ? exit.fine : UNSAFE;
}

function unwrittenText(addresses: ReturnType<typeof strandedBy>): string {
  const names = list(addresses.map(({ address, egressIP }) => `${address} (${egressIP})`));
  const text = `Not safe: the status still has ${names} there, although Sluice has decided`;
  return `${printable(`${text} otherwise. See: sluice why ${addresses[0]?.egressIP}`)}\n`;
}

async function filesOf({ files, recursive }: PlanAsk): Promise<Files> {
  const inputs: Input[] = [];
  // kubectl takes `-f a,b`, too.
  for (const path of files.flatMap((one) => (existsSync(one) ? [one] : one.split(','))))
    inputs.push(...(await readInputs(path, recursive)));
  return parseFiles(inputs);
}

async function draftOf(
  snapshot: Snapshot,
  { objects }: Files,
  ask: PlanAsk,
  nowMs: number,
): Promise<{ draft: Draft; doubtAbout: (found: Outcome) => Doubt | undefined }> {
  const draft = new Draft(snapshot);
  const existing = objects.filter((one) => knownOf(draft, one) !== undefined);
  const live = (existing.length > 0 && (await ask.readLive?.(existing))) || new Map();
  const assumed = applyObjects(draft, objects, { nowMs, live });
  makeChanges(draft, ask);
  const doubtAbout = (found: Outcome): Doubt | undefined => {
    if (assumed.length === 0) return undefined;
    const worst = new Draft(snapshot);
    applyObjects(worst, objects, { nowMs, live, worst: true });
    makeChanges(worst, ask, true);
    return doubtOf(snapshot, found, worst, assumed, nowMs);
  };
  return { draft, doubtAbout };
}

function planBgp(snapshot: Snapshot, { facts }: Draft, nowMs: number): BgpPlan {
  if (snapshot.isBgpOff) throw bgpIsOff(exit.unavailable);
  const missing = missingForBgpPlan(snapshot);
  if (missing !== '')
    throw incomplete(`bgp has not read the whole cluster yet: waiting for ${missing}`);
  return bgpPlanOf(snapshot, facts, nowMs);
}

const incomplete = (why: string): Failure =>
  new Failure(exit.unavailable, `${why}. See: sluice status`);

/** Throws Failure 64 when no change is given. */
export function requireChange(ask: PlanAsk): void {
  const changes = [ask.lose, ask.label, ask.unlabel, ask.delete, ask.files];
  if (changes.every(({ length }) => length === 0))
    throw new Failure(exit.usage, 'no change given. Try: sluice plan --lose node/NAME');
}

const isSafe = ({ addresses }: Plan): boolean =>
  !addresses.some(({ what }) => what === 'unassigned');

const wouldDegrade = (bgp: BgpPlan | undefined): boolean =>
  bgp !== undefined &&
  (bgp.cutOff.length > 0 ||
    bgp.phases.some(({ from, to }) => from === 'Ready' && to === 'Degraded'));

/** Of the publisher's events, only the report of its way matters for a plan. */
async function eventsOf(log: Readable, signal: AbortSignal): Promise<readonly StoredEvent[]> {
  const reads = await Promise.all([
    readLatest(log, ['watcher', 'assigner', 'aws-sync', 'bgp'], signal),
    readLatest(log, ['publisher'], signal, 'platform.cluster'),
  ]);
  return reads.flat();
}
