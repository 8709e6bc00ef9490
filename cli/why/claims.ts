/** `sluice why` about a claim, a range, or an address that a range holds. */
import { addressStatuses } from '../../analysis/account.ts';
import { aboutEgressIPs, isWell, problemRecord, problemsOf } from '../../analysis/problems.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import {
  CLAIMS_OFF,
  claimTitle,
  claimViews,
  egressIPsIn,
  hasClaims,
  holdOn,
  rangeViews,
  type Readiness,
} from '../../analysis/why.ts';
import { claimKey, claimOfKey, egressIPNameOf, textOfClaimKey } from '../../core/events/claims.ts';
import { didYouMean } from '../../core/names.ts';
import { moment, printable } from '../../core/sentences.ts';
import {
  link,
  paragraphs,
  plainText,
  remedyWords,
  sentence,
  words,
  type Words,
  writeBlocks,
} from '../shared/blocks.ts';
import { exit, Failure } from '../shared/failure.ts';
import { addressIn, type ObjectName } from '../shared/object-name.ts';
import { requireListed } from '../shared/listed.ts';
import { readSnapshot } from '../shared/read-snapshot.ts';
import type { Readable } from '../shared/read.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';
import { conditionTable } from './bgp.ts';
import { causesOf, MAX_CAUSES } from './causes.ts';
import type { Listed, WhyAsk } from './question.ts';
import { causeBlocks } from './text.ts';

interface Subject {
  readonly title: string;
  readonly view: Readiness;
  /** Sentences for people, and the same as fields for programs. */
  readonly details: readonly Words[];
  readonly fields: object;
}

/** Exit code 0 when it is Ready, and the addresses of a claim are on their nodes. */
export async function whyClaim(
  log: Readable,
  target: ObjectName,
  { output, settings, isPast }: WhyAsk,
  terminal: Terminal,
): Promise<number> {
  const snapshot = await readSnapshot(log, { settings, shortcut: {} }, terminal.signal);
  if (!isPast) requireListed(snapshot);
  const kind = target.kind === 'egressipclaim' ? 'egressipclaim' : 'egressiprange';
  const all = problemsOf(snapshot, terminal.nowMs(), terminal);
  const egressIP = kind === 'egressipclaim' ? egressIPNameOf(claimOfKey(target.name)) : '';
  const objects = [`egressip/${egressIP}`, `${kind}/${target.name}`];
  const left = all.find((one) => one.kind.topic === 'CLAIMS' && objects.includes(one.object));
  if (left && !snapshot.latest('watcher', kind, target.name)?.event.kind.endsWith('Observed'))
    throw new Failure(exit.notFine, printable(left.cause), `To do: ${String(left.remedy)}`);
  const subject = (kind === 'egressipclaim' ? claimNamed : rangeNamed)(snapshot, target.name);
  const { title, view, details, fields } = subject;
  const problems = aboutEgressIPs(all, new Set(egressIP ? [egressIP] : []));
  const ready = view.ready && isWell(problems);
  const { reason, message, conditions } = view;
  const phase = ready ? 'Ready' : view.ready ? 'last reported as Ready' : `not Ready (${reason})`;
  const summary = `${title} is ${phase}${message && `: ${message}`}.`;
  const warnings = problems.map(
    ({ cause, remedy }) =>
      words`Warning: ${cause}.${remedy ? words` To do: ${remedyWords(remedy)}` : ''}`,
  );
  if (output === 'json') {
    const verdict = {
      ready,
      reason,
      summary,
      details: [...details, ...warnings].map(plainText),
      conditions,
    };
    writeJson(terminal, { kind, ...fields, ...verdict, problems: problems.map(problemRecord) }, 2);
  } else {
    const decided = snapshot.latest('assigner', kind, target.name);
    const causes = decided && (await causesOf(log, decided, snapshot, MAX_CAUSES, terminal.signal));
    const sentences = [
      sentence(summary, ready ? 'answer' : 'bad'),
      ...details.map((line) => sentence(line)),
      ...warnings.map((line) => sentence(line, 'warning')),
    ];
    const past = causeBlocks(causes ?? [], terminal.nowMs());
    writeBlocks(terminal, paragraphs(sentences, conditionTable(conditions), past));
  }
  return ready ? exit.fine : exit.notFine;
}

function claimNamed(snapshot: Snapshot, key: string): Subject {
  const all = new Map(claimViews(snapshot).map((one) => [textOfClaimKey(claimKey(one)), one]));
  const view = named(snapshot, 'EgressIPClaim', textOfClaimKey(key), all);
  const { namespace, name, range, status: { egressIP = '', addresses: own = [] } = {} } = view;
  const exists = egressIPsIn(snapshot).some((one) => one.name === egressIP);
  const statuses = exists ? addressStatuses(snapshot, egressIP) : undefined;
  const addresses = own.map((address) => ({ address, node: statuses?.get(address)?.actual ?? '' }));
  const places = addresses.map(({ address, node }) => `${address} on ${node || 'no node'}`);
  const details = [
    own.length === 0
      ? `It has no address of range ${range}. See: sluice ranges ${range}`
      : `From range ${range} it has ${places.join(', ')}.`,
    ...(exists
      ? [words`For the choice of nodes: ${link(`sluice why ${egressIP}`, `egressip/${egressIP}`)}`]
      : []),
  ];
  const fields = { namespace, name, range, egressIP, addresses };
  return { title: claimTitle(view), view, details, fields };
}

function rangeNamed(snapshot: Snapshot, name: string): Subject {
  const all = new Map(rangeViews(snapshot).map((one) => [one.name, one]));
  const view = named(snapshot, 'EgressIPRange', name, all);
  const { total = 0, used = 0, held = 0, free = 0, groups = [] } = view.status ?? {};
  const details = [
    `Addresses: ${used} used, ${held} held, ${free} free. See: sluice ranges ${name}`,
    ...groups.map((group) => `Group ${group.name}: ${group.free} of ${group.total} free.`),
  ];
  const fields = { name, total, used, held, free, groups };
  return { title: `range ${name}`, view, details: view.status ? details : [], fields };
}

/** Throws Failure 1 if there is no such object. */
export function named<View>(
  snapshot: Snapshot,
  kind: string,
  name: string,
  all: ReadonlyMap<string, View>,
): View {
  const view = all.get(name);
  if (view !== undefined) return view;
  if (!hasClaims(snapshot)) throw claimsAreOff(exit.notFine, snapshot);
  throw new Failure(exit.notFine, `there is no ${kind} "${name}".${didYouMean(name, all.keys())}`);
}

export const claimsAreOff = (code: number, snapshot: Snapshot): Failure =>
  !snapshot.knows('components')
    ? new Failure(
        exit.unavailable,
        'the ranges and claims are unknown: they need both kinds, and the namespaces',
      )
    : new Failure(code, CLAIMS_OFF, 'Set claims.enabled in the chart, or see: sluice check');

/** Throws Failure 1 if the target is an address that a range holds, and no EgressIP lists. */
export function refuseHeld(
  snapshot: Snapshot,
  listed: Listed,
  target: string,
  nowMs: number,
): void {
  const address = addressIn(target);
  if (address === undefined || !hasClaims(snapshot)) return;
  if (listed.has(target) || listed.values().some((own) => own.includes(address))) return;
  const hold = holdOn(snapshot, address);
  if (hold === undefined) return;
  const earlier = hold.isEarlier ? ' of an earlier namespace' : '';
  const owner = hold.claim === '' ? 'its last user' : claimTitle(claimOfKey(hold.claim)) + earlier;
  const until = hold.untilMs === Infinity ? '' : ` until ${moment(hold.untilMs, nowMs)}`;
  const problem = `range ${hold.range} holds ${address}${until}, because ${owner} released it`;
  const advice = 'To give it to one claim, use spec.handOver; to end the hold, spec.endHolds';
  throw new Failure(exit.notFine, problem, advice);
}
