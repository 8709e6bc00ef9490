/** Instances that the cloud fails to read. Their nodes keep their peers, and get no new ones. */
import { configTopic } from '../../../core/events/apis.ts';
import type { Region } from '../discovery/region.ts';
import { CONFIG, type State } from '../state.ts';
import type { Draft } from './draft.ts';
import { failureText, PATIENCE_MS } from './retries.ts';

export function reportUnreadable(state: State, region: Region, draft: Draft): void {
  const failing = [...region.instances.values()].filter(({ failure }) => failure !== undefined);
  region.unreadableSinceMs =
    failing.length === 0 ? 0 : region.unreadableSinceMs || region.snapshotMs;
  const last = state.lastReported('AwsDecided', `${configTopic(state.config ?? {})}/${CONFIG}`);
  const isLong = region.snapshotMs - region.unreadableSinceMs >= PATIENCE_MS;
  for (const { id, failure } of failing) {
    const what = `instance ${id}`;
    const because = failure === undefined ? '' : failureText(failure);
    // After a restart the last report shows that it has lasted.
    const wasReported =
      last?.phase === 'Degraded' && last.conditions.some(({ message }) => message.includes(what));
    if (isLong || wasReported) draft.fail(what, because);
    else draft.wait(what, because);
  }
}
