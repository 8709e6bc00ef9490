/** Checks an expectation. */
import { EGRESSIP_MARK } from '../../core/annotations.ts';
import { listOf, property } from '../../core/json.ts';
import { list } from '../../core/sentences.ts';
import { configDifference, observedConfig } from './cloud-config.ts';
import type { Check, ExpectedAddress } from './script.ts';
import type { Since } from './since.ts';
import type { Item, Stage } from './stage.ts';

export interface Finding {
  /** The expectation as one line. */
  readonly what: string;
  /** What was found instead; undefined = the expectation is met. */
  readonly instead: string | undefined;
}

export function examine(check: Check, stage: Stage, since: Since): Finding {
  switch (check.of) {
    case 'status':
      return checkStatus(check.name, check.items, stage.items(check.name));
    case 'event':
      return checkEvent(check, since);
    case 'writes':
      return compare(`writes ${check.count}`, check.count, since.writes);
    case 'probed':
      return compare(
        `probed ${list(check.nodes, 10) || 'none'}`,
        check.nodes.join(', '),
        since.probed.join(', '),
      );
    case 'mark': {
      const mark = stage.annotation(check.name, EGRESSIP_MARK);
      const got = check.mark === 'set' ? (mark === '' ? 'none' : 'set') : mark || 'none';
      return compare(`mark of ${check.name} ${check.mark}`, check.mark, got);
    }
    case 'cloudPrivateIPConfig': {
      const { config } = check;
      const instead = configDifference(config, observedConfig(stage.simulation, config.address));
      return { what: `CloudPrivateIPConfig of ${config.address} on ${config.node}`, instead };
    }
    case 'fields':
      return checkFields(check, stage);
    case 'tail': {
      const found = since.summaries.some((summary) => summary.includes(check.text));
      return { what: `tail: "${check.text}"`, instead: found ? undefined : 'no such event' };
    }
  }
}

function compare(what: string, expected: string | number, got: string | number): Finding {
  return { what, instead: expected === got ? undefined : `got ${got === '' ? 'none' : got}` };
}

function checkFields({ on, fields }: Extract<Check, { of: 'fields' }>, stage: Stage): Finding {
  const status = property(stage.simulation.cluster.get(on.collection, on.name), 'status');
  const conditions = listOf(property(status, 'conditions'));
  const ready = conditions.find((one) => property(one, 'type') === 'Ready');
  const keys = Object.keys(fields);
  const found = keys.map((key) => [key, property(key === 'reason' ? ready : status, key)] as const);
  const [expected, got] = [fieldsText(Object.entries(fields)), fieldsText(found)];
  return compare(`${on.kind}/${on.name}: ${expected}`, expected, got);
}

const fieldsText = (fields: readonly (readonly [string, unknown])[]): string =>
  fields
    .map(
      ([key, value]) => `${key} ${[value ?? []].flat().map(String).toSorted().join(' ') || 'none'}`,
    )
    .join(', ');

function checkStatus(
  name: string,
  expected: readonly ExpectedAddress[],
  items: readonly Item[],
): Finding {
  const words = expected.map(({ address, nodes }) => `${address} ${describeNodes(nodes)}`);
  const what = `status of ${name}: ${words.join(', ') || 'empty'}`;
  const present = expected.filter(({ nodes }) => nodes !== 'none');
  const fits =
    items.length === present.length &&
    present.every(({ address, nodes }) => {
      const node = items.find(({ egressIP }) => egressIP === address)?.node;
      return node !== undefined && (nodes === 'any' || nodes.includes(node));
    });
  const got = items.map(({ egressIP, node }) => `${egressIP} on ${node}`).join(', ');
  return { what, instead: fits ? undefined : `got ${got || 'empty'}` };
}

function describeNodes(nodes: ExpectedAddress['nodes']): string {
  if (nodes === 'any') return 'on any node';
  return nodes === 'none' ? 'on no node' : `on ${nodes.join(' or ')}`;
}

function checkEvent(check: Extract<Check, { of: 'event' }>, since: Since): Finding {
  const { on, reason, note } = check;
  const own = since.events.filter((event) => event.kind === on.kind && event.name === on.name);
  const observed = own.map((event) => `${event.reason}: ${event.note}`).join(' | ');
  const head = `event on ${on.kind}/${on.name}:`;
  if (reason === undefined)
    return { what: `${head} none`, instead: own.length === 0 ? undefined : `got ${observed}` };
  const found = own.some((event) => event.reason === reason && event.note.includes(note));
  return {
    what: `${head} ${reason}${note === '' ? '' : ` with "${note}"`}`,
    instead: found ? undefined : `got ${observed || 'none'}`,
  };
}
