/** The headline: it gives the all-clear only for what is written and confirmed. */
import { clockOf, count, grouped } from '../words.ts';
import { type Model, troublesIn } from './model.ts';

export interface Verdict {
  readonly isWell: boolean;
  readonly sentence: string;
}

const bad = (sentence: string): Verdict => ({ isWell: false, sentence });

/** `silentMs` = since when the server has not answered; undefined = it does. */
export function verdictOf(model: Model, silentMs: number | undefined): Verdict {
  if (silentMs !== undefined) return bad(`No data since ${clockOf(silentMs)} UTC`);
  if (model.atMs === 0) return { isWell: true, sentence: 'Reading the event log' };
  const { all, nowhere, nodes, sessions, components } = troublesIn(model);
  const placed = [...model.addresses].flatMap(([node, own]) => (node === '' ? [] : own));
  const unwritten = placed.filter(
    ({ node, statusNode, shadow }) => node !== statusNode && !(shadow && statusNode !== ''),
  );
  const gone = placed.filter(({ statusNode }) => statusNode !== '' && !model.nodes.has(statusNode));
  const addresses = ({ length }: readonly unknown[], state: string): string | false =>
    length > 0 && `${count(length, 'address', 'addresses')} ${state}`;
  const parts = [
    addresses(nowhere, 'without a node'),
    addresses(unwritten, 'not written yet'),
    addresses(gone, 'on a node that is gone'),
    nodes.length > 0 && `${count(nodes.length, 'node')} down`,
    sessions.length > 0 && `${count(sessions.length, 'BGP session')} down`,
    components.length > 0 && `${count(components.length, 'component')} of Sluice not running`,
  ].filter((part) => part !== false);
  if (parts.length > 0) return bad(parts.join(', '));
  if (model.isolated !== '' || (model.live && model.components.warnings.length > 0))
    return bad('The state of the addresses is unconfirmed');
  if (all === 0) return { isWell: true, sentence: 'No egress addresses yet' };
  return { isWell: true, sentence: `All ${grouped(all)} addresses are on their nodes` };
}
