/** Reads what a step expects. */
import { parseAddress } from '../../core/address.ts';
import type { JsonObject } from '../../core/json.ts';
import { readConfig } from './cloud-config.ts';
import { count, listOf, mapping, parsed, text } from './forms.ts';
import type { Names } from './names.ts';
import { failKey, type Place } from './place.ts';
import type { Check, ExpectedAddress, Reference } from './script.ts';

export function readChecks(expect: Place, names: Names): readonly Check[] {
  return expect.readEach<Check>({
    status: (place) => place.entries().map(([name, items]) => readStatus(name, items, names)),
    events: (place) => place.entries().flatMap(([on, list]) => readEvents(on, list, names)),
    writes: (place) => [{ of: 'writes', position: place.keyPosition, count: place.read(count) }],
    probed: (place) => [
      { of: 'probed', position: place.keyPosition, nodes: readNodes(place, names).toSorted() },
    ],
    marks: (place) => place.entries().map(([name, mark]) => readMark(name, mark, names)),
    cloudPrivateIPConfigs: (place) =>
      place.entries().map(([address, config]) => ({
        of: 'cloudPrivateIPConfig',
        position: config.keyPosition,
        config: readConfig(addressOf(address, config), config),
      })),
    egressipclaims: (place) => readFields('egressipclaim', claimFields, place, names),
    egressipranges: (place) => readFields('egressiprange', rangeFields, place, names),
    tail: (place) =>
      place.items().map((item) => ({ of: 'tail', position: item.position, text: item.read(text) })),
  });
}

const address = parsed((given) => parseAddress(given)?.text, 'a valid IP address');
const claimFields = mapping({ reason: text, addresses: listOf(address) }).partial();
const rangeFields = mapping({ reason: text, used: count, held: count, free: count }).partial();

/** `shop/web: {reason: Assigned, addresses: [10.0.1.100]}`: some fields of the status. */
const readFields = (
  kind: Reference['kind'],
  form: typeof claimFields | typeof rangeFields,
  all: Place,
  names: Names,
): readonly Check[] =>
  all.entries().map(([name, place]) => {
    const on = names.defined(kind, name, failKey(place));
    const fields = place.read<JsonObject>(form);
    if (Object.keys(fields).length === 0) place.fail('name at least one field');
    return { of: 'fields', position: place.keyPosition, on, fields };
  });

const addressOf = (key: string, place: Place): string =>
  parseAddress(key)?.text ?? place.failKey(`"${key}" is not a valid IP address`);

function readNodes(place: Place, names: Names): string[] {
  if (place.value === 'none') return [];
  return place
    .items()
    .map((item) => names.defined('node', item.read(text), (message) => item.fail(message)).name);
}

function readMark(name: string, place: Place, names: Names): Check {
  names.defined('egressip', name, failKey(place));
  return { of: 'mark', position: place.keyPosition, name, mark: place.read(text) };
}

/** `none`, or address → a node, some nodes, `any` or `none`. */
function readStatus(name: string, place: Place, names: Names): Check {
  const { name: known } = names.refer(name, 'egressip', failKey(place));
  const entries = place.value === 'none' ? [] : place.entries();
  const items = entries.map(([address, nodes]) => readExpectedAddress(address, nodes, names));
  return { of: 'status', position: place.keyPosition, name: known, items };
}

function readExpectedAddress(key: string, place: Place, names: Names): ExpectedAddress {
  const address = addressOf(key, place);
  const { value } = place;
  if (value === 'any' || value === 'none') return { address, nodes: value };
  return { address, nodes: readNodes(place, names) };
}

const expectedEvent = parsed((given) => {
  const [, reason, note = ''] = /^([A-Za-z]+)(?::\s*(.+))?$/.exec(given) ?? [];
  return reason === undefined ? undefined : { reason, note };
}, 'of the form "Reason" or "Reason: note"');

/** `Moved`, `Moved: part of the note`, several of them, or `none`. */
function readEvents(name: string, place: Place, names: Names): readonly Check[] {
  const on = names.refer(name, 'egressip', failKey(place));
  if (place.value === 'none')
    return [{ of: 'event', position: place.position, on, reason: undefined, note: '' }];
  return place
    .items()
    .map((item) => ({ of: 'event', position: item.position, on, ...item.read(expectedEvent) }));
}
