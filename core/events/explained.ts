/** Which object `sluice why` explains for an event. */
import { isResource } from './apis.ts';

const ofNodes: readonly string[] = ['node', 'probe', 'interface', 'mismatch'];
const others: readonly string[] = ['egressip', 'egressipclaim', 'egressiprange'];

/** `node/worker-1` for the topic `probe/worker-1`; '' where there is no such object. */
export function objectOfTopic(kind: string, name: string): string {
  if (ofNodes.includes(kind)) return `node/${name}`;
  return others.includes(kind) || isResource(kind) ? `${kind}/${name}` : '';
}
