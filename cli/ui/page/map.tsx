/** The map: zones or pools, in them nodes, on them addresses. */
import { ZONE } from '../../../core/annotations.ts';
import type { MapNode } from '../wire.ts';
import { groupNodes, type Group, groupKeys } from './data/groups.ts';
import { isDown, isSnapshot, type Model } from './data/model.ts';
import { NodeCard } from './node-card.tsx';
import { adding, type Place, type Go } from './data/place.ts';
import { pure, useMemo, useState } from './preact.ts';
import { count, loadText } from './words.ts';

/** A group with more nodes is shown as one square for each node, until it is opened. */
const MOST_CARDS = 60;
/** When a large group is opened, so many nodes are shown at first, and each time more. */
const PAGE = 120;
/** With more addresses than this, a card counts them until its node is selected. */
const MAX_LISTED = 60;

interface Props {
  readonly model: Model;
  /** The model as a plan would leave it. */
  readonly planned: Model | undefined;
  readonly place: Place;
  readonly go: Go;
}

export function ClusterMap({ model, planned, place, go }: Props) {
  const { nodes, addresses } = planned ?? model;
  const today = planned && model.addresses;
  const drains = useMemo(() => drainsOf(model), [model.verdict, model.routing]);
  // Cards are drawn anew when what they say about the last minute may have changed.
  const atMs = Math.floor(model.atMs / 10_000) * 10_000;
  const keys = useMemo(() => groupKeys(nodes), [nodes]);
  const by = keys.includes(place.by) ? place.by : (keys[0] ?? '');
  const groups = useMemo(() => groupNodes(nodes, by), [nodes, by]);
  const isLarge = nodes.size > MOST_CARDS * 2;
  const isCompact =
    [...addresses.values()].reduce((sum, { length }) => sum + length, 0) > MAX_LISTED;
  if (model.moment === undefined) return null;
  if (nodes.size === 0) return <p class="empty">There are no nodes on the event log yet.</p>;
  return (
    <section class="map" aria-labelledby="nodes">
      <div class="bar">
        <h2 id="nodes">{count(nodes.size, 'node')}</h2>
        {keys.length > 1 && (
          <label>
            by{' '}
            <select value={by} onChange={({ currentTarget }) => go({ by: currentTarget.value })}>
              {keys.map((key) => (
                <option key={key} value={key}>
                  {key === ZONE ? 'zone' : key}
                </option>
              ))}
            </select>
          </label>
        )}
        {(isLarge || planned || !isSnapshot(model)) && (
          <Legend isLarge={isLarge} isPlan={!!planned} />
        )}
      </div>
      <div class={isLarge ? 'groups large' : 'groups'}>
        {groups.map((group) => (
          <GroupBox
            key={group.name}
            group={group}
            addresses={addresses}
            today={today}
            drains={drains}
            atMs={atMs}
            isCompact={isCompact}
            isZone={by === ZONE && group.name !== ''}
            selected={place.on}
            lost={place.lose}
            go={go}
          />
        ))}
      </div>
    </section>
  );
}

/** The words for drained nodes that still do some work, by node. */
function drainsOf({ verdict, routing }: Model): ReadonlyMap<string, string> {
  const routers = (routing?.config?.drains ?? []).filter(({ state }) => state !== 'Withdrawn');
  const nodesWith = (wanted: string): readonly string[] =>
    verdict.problems
      .filter(({ reason }) => reason === wanted)
      .map(({ object }) => object.slice('node/'.length));
  // The config does not know the routers of hand-written sessions.
  const stillRouting = [...routers.map(({ node }) => node), ...nodesWith('RoutesNotWithdrawn')];
  return new Map([
    ...stillRouting.map((node) => [node, 'draining, still routes'] as const),
    ...nodesWith('DrainNotFinished').map((node) => [node, 'draining'] as const),
  ]);
}

function Legend({ isLarge, isPlan }: { readonly isLarge: boolean; readonly isPlan: boolean }) {
  return (
    <ul class="legend" aria-label="Legend">
      {isLarge && (
        <li>
          <i class="cell load-0" /> <i class="cell load-2" /> <i class="cell load-4" /> a node with
          no, some, many addresses
        </li>
      )}
      <li>
        <i class="mark moved">←</i> {isPlan ? 'would move here' : 'came here in the last minute'}
      </li>
      <li>
        <i class="mark late">…</i> not written to the cluster yet
      </li>
      <li>
        <i class="mark bad">▲</i> needs attention
      </li>
    </ul>
  );
}

interface GroupProps {
  readonly group: Group;
  readonly addresses: Model['addresses'];
  /** During a plan: where the addresses are without it. */
  readonly today: Model['addresses'] | undefined;
  readonly drains: ReadonlyMap<string, string>;
  readonly atMs: number;
  readonly isCompact: boolean;
  readonly isZone: boolean;
  readonly selected: string;
  readonly lost: readonly string[];
  readonly go: Go;
}

function GroupBox(props: GroupProps) {
  const { group, addresses, today, drains, atMs, isCompact, isZone, selected, lost, go } = props;
  const { name, nodes } = group;
  const [shown, setShown] = useState(0);
  const isLarge = nodes.length > MOST_CARDS;
  const down = nodes.filter(isDown);
  const totalOf = (lists: Model['addresses']): number =>
    nodes.reduce((sum, node) => sum + (lists.get(node.name)?.length ?? 0), 0);
  const cards = isLarge ? (shown > 0 ? nodes.slice(0, shown) : down.slice(0, 12)) : nodes;
  // Azure's zones are numbers.
  const title = name === '' ? 'Other nodes' : isZone && /^\d+$/.test(name) ? `Zone ${name}` : name;
  const isLost = (node: MapNode): boolean =>
    lost.includes(`node/${node.name}`) || lost.includes(`zone/${node.zone}`);
  return (
    <section class="group" aria-label={title}>
      <div class="bar">
        <h3>{title}</h3>
        <p>
          {isLarge && `${count(nodes.length, 'node')}, `}
          {/\d$/.test(title) && !isLarge && '· '}
          {loadText(totalOf(today ?? addresses), totalOf(addresses))}
          {isLarge && down.length > 0 && <b class="bad"> ▲ {down.length} down</b>}
        </p>
        {isZone && (
          <button
            type="button"
            class="quiet"
            onClick={() => go({ lose: adding(lost, `zone/${name}`) })}
          >
            What if it fails?
          </button>
        )}
        {isLarge && (
          <button type="button" class="quiet" onClick={() => setShown(shown > 0 ? 0 : PAGE)}>
            {shown > 0 ? 'Close' : 'Open'} <span class="hidden">{title}</span>
          </button>
        )}
      </div>
      {isLarge && shown === 0 && <Cells nodes={nodes} addresses={addresses} go={go} />}
      <ul class="nodes">
        {cards.map((node) => (
          <NodeCard
            key={node.name}
            node={node}
            addresses={addresses.get(node.name)}
            loadToday={today && (today.get(node.name)?.length ?? 0)}
            drain={drains.get(node.name)}
            atMs={atMs}
            selected={
              selected.startsWith('egressip/') || selected === `node/${node.name}` ? selected : ''
            }
            isCompact={isCompact}
            lost={isLost(node)}
            go={go}
          />
        ))}
      </ul>
      {isLarge && shown > 0 && shown < nodes.length && (
        <button type="button" class="more" onClick={() => setShown(shown + PAGE)}>
          Show more of {nodes.length} nodes
        </button>
      )}
    </section>
  );
}

interface CellsProps {
  readonly nodes: readonly MapNode[];
  readonly addresses: Model['addresses'];
  readonly go: Go;
}

/** One square for each node. With the keyboard, the group is opened or a node is searched. */
const Cells = pure(({ nodes, addresses, go }: CellsProps) => {
  const choose = ({ target }: Event): void => {
    const { node } = (target as HTMLElement).dataset;
    if (node !== undefined) go({ on: `node/${node}` });
  };
  const down = nodes.filter(isDown).length;
  const label = `${count(nodes.length, 'node')}, ${down} down. Open the group to see them.`;
  return (
    <div class="cells" role="img" aria-label={label} onClick={choose}>
      {nodes.map((node) => {
        const load = addresses.get(node.name)?.length ?? 0;
        const state = isDown(node) ? 'bad' : `load-${Math.min(4, Math.ceil(load / 2))}`;
        return (
          <i key={node.name} class={`cell ${state}`} data-node={node.name} title={node.name} />
        );
      })}
    </div>
  );
});
