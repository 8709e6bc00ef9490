/** The body of a message on the log: one envelope around one event (package `protobufjs`). */
import protobuf from 'protobufjs/minimal.js';
import { withTodayValues } from '../old-names.ts';
import { type Event, RULES_VERSION, type StoredEvent } from '../../core/events/event.ts';
import { sluice } from '../../proto/gen/events.js';

/** The content of the body. The message itself says where it is on the log. */
export type EnvelopeContent = Pick<
  StoredEvent,
  'event' | 'causes' | 'summary' | 'atMs' | 'positions' | 'emptyCycles' | 'rules'
>;

type Arm = NonNullable<sluice.v1.Envelope['event']>;

/** An envelope as the generated code reads it: `event` names the field that is set. */
type DecodedEnvelope = Omit<EnvelopeContent, 'event'> & { event?: Arm } & Partial<
    Record<Arm, object>
  >;

const { Envelope } = sluice.v1;

/** Absent fields get the defaults of proto3, and are never undefined. */
const whole = { defaults: true, arrays: true, objects: true, oneofs: true, longs: Number };

/**
 * `EgressIPObserved` -> `egressIPSeen`. Does not compile while a kind has no arm in the envelope.
 */
function armOf<Kind extends Event['kind']>(kind: Kind): Uncapitalize<Kind> & Arm {
  return `${kind.charAt(0).toLowerCase()}${kind.slice(1)}` as Uncapitalize<Kind> & Arm;
}

/** As protobuf bytes. */
export function encode({
  event,
  causes,
  summary,
  atMs,
  positions,
  emptyCycles,
  rules = RULES_VERSION,
}: EnvelopeContent): Uint8Array {
  const envelope: object = {
    causes,
    summary,
    atMs,
    positions,
    emptyCycles,
    // Without positions, nothing can be replayed under any rules.
    rules: positions === undefined ? undefined : rules,
    [armOf(event.kind)]: event,
  };
  return Envelope.encode(envelope).finish();
}

/**
 * The opposite of `encode`. Undefined when the bytes are no envelope, when the kind of event is
 * unknown (a newer writer), or when the object of the event is missing.
 */
export function decode(bytes: Uint8Array): EnvelopeContent | undefined {
  const opened = open(bytes);
  const content = opened?.event && opened[opened.event];
  if (!opened?.event || !content || Object.values(content).includes(null)) return undefined;
  const kind = `${opened.event.charAt(0).toUpperCase()}${opened.event.slice(1)}`;
  const { causes, summary, atMs, positions = [], emptyCycles = [], rules = 0 } = opened;
  return {
    event: withTodayValues({ kind, ...content } as Event),
    causes,
    summary,
    atMs,
    // Only where it is given: most readers do not need it.
    ...(positions.length > 0 && { positions }),
    ...(emptyCycles.length > 0 && { emptyCycles }),
    ...(positions.length > 0 && rules !== RULES_VERSION && { rules }),
  };
}

/**
 * The library joins a short text from pieces, and they stay in memory as long as the text does.
 * Node reads it in one piece.
 */
class FlatReader extends protobuf.BufferReader {
  constructor({ buffer, byteOffset, length }: Uint8Array) {
    super(Buffer.from(buffer, byteOffset, length));
  }

  override stringVerify(): string {
    const start = this.pos;
    const text = this.string();
    if (!text.includes('\ufffd')) return text;
    // Node puts this character in the place of invalid bytes, which the library refuses.
    this.pos = start;
    return super.stringVerify();
  }
}

function open(bytes: Uint8Array): DecodedEnvelope | undefined {
  try {
    return Envelope.toObject(Envelope.decode(new FlatReader(bytes)), whole) as DecodedEnvelope;
  } catch {
    return undefined;
  }
}
