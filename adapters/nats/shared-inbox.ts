/**
 * An inbox that the replicas of a component share. It lies within the inboxes of their login, so
 * it needs no permission of its own.
 */
import {
  type Connection,
  type Delivery,
  REQUEST_MS,
  type SharedRequest,
  Unanswered,
  unanswered,
} from './connection.ts';

export function sharedInbox(
  connection: Connection,
  inbox: string,
  listener: (label: string, answer: Delivery) => void,
): SharedRequest {
  const waiting = new Map<string, (result: Delivery | Unanswered) => void>();
  connection.onChange(() => {
    for (const end of waiting.values()) end(new Unanswered('the connection broke'));
  });
  connection.subscribe((answer) => {
    const [label = '', id = ''] = answer.subject.split('.').slice(-2);
    waiting.get(id)?.(answer);
    if (answer.data.length > 0) listener(label, answer);
  }, `${inbox}.*.*`);
  return (label, subject, data, headers = {}) =>
    new Promise((resolve, reject) => {
      const id = connection.unique();
      const end = (result: Delivery | Unanswered): void => {
        clearTimeout(timer);
        waiting.delete(id);
        if (result instanceof Unanswered) reject(result);
        // Only the status "no responders" has no body.
        else if (result.data.length === 0) reject(unanswered(subject, '503'));
        else resolve(result);
      };
      const timer = setTimeout(() => end(unanswered(subject, 'TIMEOUT')), REQUEST_MS).unref();
      waiting.set(id, end);
      connection.publish(subject, data, headers, `${inbox}.${label}.${id}`);
    });
}
