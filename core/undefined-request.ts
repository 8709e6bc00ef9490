/** The Warning by which a node of OVN-Kubernetes refuses a pod a second EgressIP. */
import { property, textOf } from './json.ts';
import { parseTimeMs } from './kube-object.ts';

export const MAX_UNDEFINED_REQUESTS: number = 500;

export const UNDEFINED_REQUESTS: string =
  '/api/v1/namespaces/default/events?fieldSelector=reason%3DUndefinedRequest';

export interface UndefinedRequest {
  /** The EgressIP that the pod does not get. */
  readonly refused: string;
  /** The EgressIP to which the node has bound the pod. */
  readonly serving: string;
  /** `NAMESPACE/NAME`. */
  readonly pod: string;
  /** When it was last reported; 0 = the Event does not say. */
  readonly atMs: number;
}

const NAME = '([a-z0-9.-]{1,253})';
const MESSAGE = new RegExp(
  `EgressIP object ${NAME} will not be configured for pod ${NAME}[_/]${NAME} ` +
    `since another egressIP object ${NAME} is serving it`,
);

/** The two APIs of Events name them differently. */
const timeFields: readonly (readonly string[])[] = [
  ['series', 'lastObservedTime'],
  ['lastTimestamp'],
  ['deprecatedLastTimestamp'],
  ['eventTime'],
  ['metadata', 'creationTimestamp'],
];

/** Undefined for any other Event. A tenant could forge one in its own namespace. */
export function undefinedRequestIn(event: unknown): UndefinedRequest | undefined {
  if (property(event, 'reason') !== 'UndefinedRequest') return undefined;
  if (property(event, 'metadata', 'namespace') !== 'default') return undefined;
  const found = MESSAGE.exec(textOf(property(event, 'message') ?? property(event, 'note')));
  if (found === null) return undefined;
  const [, refused = '', namespace, name, serving = ''] = found;
  const times = timeFields.map((path) => parseTimeMs(property(event, ...path)));
  return { refused, serving, pod: `${namespace}/${name}`, atMs: times.find(Boolean) ?? 0 };
}

/** What a command has read with the rights of its caller. No component reads these Events. */
export interface RefusedPods {
  /** Undefined = the Events could not be read. */
  readonly requests: readonly UndefinedRequest[] | undefined;
  /** The names of all EgressIPs, if there is a request. */
  readonly existing: ReadonlySet<string>;
}

export const undefinedRequestsIn = (events: readonly unknown[]): readonly UndefinedRequest[] =>
  events.flatMap((event) => undefinedRequestIn(event) ?? []);
