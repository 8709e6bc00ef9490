/** A node with the addresses that it hosts. */
import type { Go } from './data/place.ts';
import type { MapNode } from '../wire.ts';
import { isDown, keyOf, type Placed } from './data/model.ts';
import { pure, useState } from './preact.ts';
import { useShortNames } from './short-names.ts';
import { grouped, loadText } from './words.ts';

/** A node hosts a few addresses; the rest is shown on demand. */
const MOST_ADDRESSES = 40;
/** A compact card shows this many of the addresses that move. */
const MAX_MOVING = 3;
const RECENT_MS = 60_000;
/** A write takes much less than this. */
const WRITE_MS = 3_000;

/** Most nodes need no words. */
const states: Partial<Record<MapNode['condition'], string>> = {
  available: '',
  'not probed yet': '',
  excluded: 'hosts no egress IPs',
  'not infrastructure-ready': 'no OVN annotations',
};

interface Props {
  readonly node: MapNode;
  readonly addresses: readonly Placed[] | undefined;
  /** During a plan: how many addresses it has without the plan. */
  readonly loadToday: number | undefined;
  /** What a drain has not achieved yet. */
  readonly drain: string | undefined;
  readonly atMs: number;
  /** What is explained, if it may be here. */
  readonly selected: string;
  /** A plan takes it away. */
  readonly lost: boolean;
  /** It counts the addresses that stay where they are. */
  readonly isCompact: boolean;
  readonly go: Go;
}

export const NodeCard = pure((props: Props) => <Card {...props} />);

function Card(props: Props) {
  const { node, addresses = [], loadToday, drain, atMs, selected, lost, isCompact, go } = props;
  const [isWhole, setWhole] = useState(false);
  const short = useShortNames();
  const { name, condition, drainReason } = node;
  const on = `node/${name}`;
  const isBad = isDown(node);
  const leaves = drainReason !== '' ? (drain ?? 'drained') : node.cordoned && 'cordoned';
  const state = (!isBad && leaves) || (states[condition] ?? condition);
  const kind = lost ? 'lost' : isBad ? 'bad' : addresses.length === 0 ? 'free' : '';
  const isChosen = ({ egressIP, address }: Placed): boolean =>
    keyOf(egressIP, address) === selected;
  const isOpen = !isCompact || selected === on || addresses.some(isChosen);
  const change = (placed: Placed): string => changeOf(placed, atMs, loadToday !== undefined);
  const planned = addresses.filter((placed) => placed.planned);
  const all = [...planned, ...addresses.filter((placed) => !placed.planned)];
  const some = isOpen
    ? all.filter((placed, index) => index < MOST_ADDRESSES || isChosen(placed))
    : all.filter((placed) => change(placed) !== '').slice(0, MAX_MOVING);
  const listed = isWhole ? all : some;
  const unlistedMoves = planned.length - some.filter((placed) => placed.planned).length;
  const today = loadToday ?? addresses.length;
  const load = isCompact && today + addresses.length > 0 && loadText(today, addresses.length);
  const mark = lost ? 'would be lost' : [state, load].filter(Boolean).join(', ');
  return (
    <li class={`node ${kind}`}>
      <button
        type="button"
        class="title"
        aria-pressed={selected === on}
        onClick={() => go({ on: selected === on ? '' : on })}
      >
        <b title={name}>{short(name)}</b>
        <span class="mark">{mark}</span>
      </button>
      <ul>
        {listed.map((one) => (
          <Address
            key={keyOf(one.egressIP, one.address)}
            one={one}
            kind={change(one)}
            selected={selected}
            go={go}
          />
        ))}
        {node.problems !== undefined && (
          <li class="rest" title={node.problems.join('; ')}>
            ▲ invalid annotation
          </li>
        )}
        {node.label !== undefined && (
          <li class="rest" title={node.label.text}>
            {labelText(node.label)}
          </li>
        )}
        {node.stopsSluice !== undefined && (
          <li class="rest" title={`It runs ${node.stopsSluice}`}>
            ▲ its loss stops Sluice
          </li>
        )}
        {some.length > 0 && all.length > some.length && (
          <li>
            <button type="button" class="quiet" onClick={() => setWhole(!isWhole)}>
              {isWhole ? 'Show fewer' : restText(all.length - some.length, unlistedMoves)}
            </button>
          </li>
        )}
      </ul>
    </li>
  );
}

const restText = (rest: number, moves: number): string =>
  moves > 0 ? `and ${grouped(moves)} more would move here` : `and ${grouped(rest)} more`;

function labelText({ action, written, fine }: NonNullable<MapNode['label']>): string {
  if (!fine) return '▲ trouble with its label';
  if (!written) return 'label not written yet';
  return action === 'remove' ? 'label removed by Sluice' : 'keeps its label';
}

interface AddressProps {
  readonly one: Placed;
  /** From `changeOf`. */
  readonly kind: string;
  readonly selected: string;
  readonly go: Go;
}

/** During a plan, a real move is not marked, because it would look like a planned one. */
function changeOf(placed: Placed, atMs: number, isPlan: boolean): string {
  const { node, statusNode, previous, restored, sinceMs, planned } = placed;
  // In shadow mode this stays so, and is no trouble.
  const isUnwritten = node !== statusNode && atMs - sinceMs > WRITE_MS;
  const isRecent = !isPlan && (previous !== '' || restored) && atMs - sinceMs < RECENT_MS;
  return planned ? 'planned' : isUnwritten ? 'late' : isRecent ? 'moved' : '';
}

function Address({ one, kind, selected, go }: AddressProps) {
  const { egressIP, address, statusNode, previous, restored, planned } = one;
  const short = useShortNames();
  const key = keyOf(egressIP, address);
  const origin = restored && !planned ? '' : short(previous);
  const where = statusNode === '' ? 'not written yet' : `still on ${short(statusNode)}`;
  return (
    <li>
      <button
        type="button"
        class={`address ${kind}`}
        data-key={key}
        aria-pressed={selected === key}
        onClick={() => go({ on: selected === key ? '' : key })}
      >
        <span class="ip">{address}</span> <span class="who">{egressIP}</span>
        {kind !== '' && (
          <span class="from">{kind === 'late' ? `… ${where}` : `← ${origin || 'no node'}`}</span>
        )}
      </button>
    </li>
  );
}
