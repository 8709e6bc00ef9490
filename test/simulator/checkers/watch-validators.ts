/**
 * Nine rules for the events of a watch, after etcd's robustness tests: checked against the history
 * of the server.
 */
import type { Collection, KubeObject, WatchEvent } from '../../../core/ports.ts';
import type { Change } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import type { Simulation } from '../simulation.ts';

/** What one reflector has shown so far. */
interface Shown {
  readonly collection: Collection;
  /** The objects as its reader must believe them to be; undefined before the first list. */
  known: Map<string, KubeObject> | undefined;
  /** The version that this picture is of. */
  version: number;
  /** The version from which it watched last; 0 after a list. */
  resumed: number;
}

interface Batch {
  readonly state: Simulation;
  readonly shown: Shown;
  readonly watchEvents: readonly Exclude<WatchEvent, { kind: 'Replaced' | 'NotServed' }>[];
  /** The changes of the collection since the version that was known before. */
  readonly changes: readonly Change[];
}

type Rule = (batch: Batch) => string | undefined;

const versionOf = (object: KubeObject): number => Number(object.metadata.resourceVersion);

const twice = (state: Simulation): boolean => state.faults.fired.has('watch event twice');

/** The change that a watchEvent shows; undefined = there never was one like it. */
function changeOf(
  { state, shown }: Batch,
  watchEvent: Batch['watchEvents'][number],
): Change | undefined {
  return state.server.history.find((change) => {
    if (change.collection !== shown.collection) return false;
    if (watchEvent.kind === 'Upserted') return change.version === versionOf(watchEvent.object);
    return change.type === 'DELETED' && change.object.metadata.uid === watchEvent.uid;
  });
}

const versions = (batch: Batch): readonly number[] =>
  batch.watchEvents.map((watchEvent) => changeOf(batch, watchEvent)?.version ?? -1);

const rules: Readonly<Record<string, Rule>> = {
  'watch-filter': (batch) => {
    const strange = batch.watchEvents.find(
      (one) => one.collection !== batch.shown.collection || changeOf(batch, one) === undefined,
    );
    return strange && `${JSON.stringify(strange).slice(0, 200)} is not of the collection`;
  },
  'watch-ordered': (batch) => {
    const all = versions(batch);
    const back = all.findIndex((version, at) => at > 0 && version < (all[at - 1] ?? 0));
    return back < 0 ? undefined : `${all[back]} comes after ${all[back - 1]}`;
  },
  'watch-unique': (batch) => {
    if (twice(batch.state)) return undefined;
    const all = versions(batch);
    const again = all.find((version, at) => all.indexOf(version) !== at);
    return again === undefined ? undefined : `${again} is shown twice`;
  },
  'watch-reliable': (batch) => {
    const seen = new Set(versions(batch));
    const last = Math.max(...seen);
    const missed = batch.changes.find(({ version }) => version <= last && !seen.has(version));
    return missed && `${missed.version} of ${missed.object.metadata.name} is skipped`;
  },
  'watch-fresh': (batch) => {
    if (twice(batch.state)) return undefined;
    const old = versions(batch).find((version) => version <= batch.shown.version);
    return old === undefined ? undefined : `${old} is older than what is known`;
  },
  'watch-prev-kv': ({ shown, watchEvents }) => {
    const wrong = watchEvents.find(
      (one) => one.kind === 'Deleted' && uidBefore(shown, watchEvents, one) !== one.uid,
    );
    return wrong?.kind === 'Deleted' ? `${wrong.name} that is gone was never there` : undefined;
  },
  'watch-is-create': ({ shown, watchEvents, state }) => {
    if (twice(state)) return undefined;
    const wrong = watchEvents.find((one) => {
      if (one.kind !== 'Upserted') return false;
      const before = uidBefore(shown, watchEvents, one);
      return before !== undefined && before !== one.object.metadata.uid;
    });
    return wrong?.kind === 'Upserted' ? `${wrong.object.metadata.name} is another one` : undefined;
  },
};

/** The uid of what has that name just before a watchEvent. */
function uidBefore(
  { known }: Shown,
  watchEvents: Batch['watchEvents'],
  until: Batch['watchEvents'][number],
): string | undefined {
  const name = until.kind === 'Upserted' ? until.object.metadata.name : until.name;
  let uid = known?.get(name)?.metadata.uid;
  for (const one of watchEvents) {
    if (one === until) break;
    if (one.kind === 'Upserted' && one.object.metadata.name === name) uid = one.object.metadata.uid;
    if (one.kind === 'Deleted' && one.name === name) uid = undefined;
  }
  return uid;
}

export function watchValidators(): Checker {
  const all = new Map<string, Shown>();
  const of = (by: string, watched: Collection): Shown => {
    const [collection = watched] = watched.split('?');
    const fresh: Shown = { collection, known: undefined, version: 0, resumed: 0 };
    const shown = all.get(`${by} ${watched}`) ?? fresh;
    all.set(`${by} ${watched}`, shown);
    return shown;
  };
  return {
    name: 'watch-validators',
    onSeen: (state, by, collection, events) => {
      const shown = of(by.name, collection);
      const [first] = events;
      if (first?.kind === 'NotServed') shown.known = undefined;
      else if (first?.kind === 'Replaced')
        takeList(state, shown, first.objects, by.listed.get(collection));
      else if (shown.known === undefined) state.fail('watch-filter', 'news before a list');
      else takeNews(state, shown, events as Batch['watchEvents']);
    },
    onWatch: (state, by, collection, version) => {
      const shown = of(by.name, collection);
      if (shown.known === undefined) return;
      resumable(state, shown, version);
      if (version < shown.resumed)
        state.fail('watch-bookmarkable', `watches from ${version} after ${shown.resumed}`);
      shown.resumed = version;
    },
  };
}

/**
 * A complete picture is the collection as it was at one version; `of` = the last that was listed.
 */
function takeList(
  state: Simulation,
  shown: Shown,
  objects: readonly KubeObject[],
  of: number | undefined,
): void {
  shown.known = new Map(objects.map((object) => [object.metadata.name, object]));
  shown.resumed = 0;
  const { history } = state.server;
  const newest = Math.max(0, ...objects.map(versionOf));
  const later = history.filter(({ version }) => version >= newest).map(({ version }) => version);
  const all = [newest, ...later, of ?? newest];
  const fits = all.findLast((version) => isPicture(state, shown, version));
  if (fits === undefined) state.fail('watch-atomic', `a list of ${shown.collection} never was`);
  else shown.version = fits;
}

function takeNews(state: Simulation, shown: Shown, watchEvents: Batch['watchEvents']): void {
  const changes = state.server.history.filter(
    ({ collection, version }) => collection === shown.collection && version > shown.version,
  );
  const batch: Batch = { state, shown, watchEvents, changes };
  for (const [name, rule] of Object.entries(rules)) {
    const problem = rule(batch);
    if (problem !== undefined) state.fail(name, `${shown.collection}: ${problem}`);
  }
  shown.version = Math.max(shown.version, ...versions(batch));
  for (const one of watchEvents)
    if (one.kind === 'Upserted') shown.known?.set(one.object.metadata.name, one.object);
    else shown.known?.delete(one.name);
  if (!isPicture(state, shown, shown.version))
    state.fail('watch-atomic', `${shown.collection} never was as it is shown now`);
}

function isPicture(state: Simulation, { known, collection }: Shown, version: number): boolean {
  const { objects } = state.server.listAt(collection, version);
  if (objects.length !== known?.size) return false;
  return objects.every((one) => {
    const own = known.get(one.metadata.name);
    return own !== undefined && versionOf(own) === versionOf(one);
  });
}

/** It goes on from a version up to which everything was shown, so nothing is lost in between. */
function resumable(state: Simulation, shown: Shown, version: number): void {
  if (!isPicture(state, shown, version))
    state.fail(
      'watch-resumable',
      `${shown.collection} goes on at ${version}, and missed something`,
    );
}
