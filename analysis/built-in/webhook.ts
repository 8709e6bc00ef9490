/** What is wrong with the webhook of pools, by the publisher's last probes. */
import type { WebhookHealth } from '../../core/events/outcome.ts';
import type { BuiltInProblem } from './built-in-problem.ts';

/** The alerts about certificates have the same time. */
export const EXPIRES_SOON_MS = 14 * 86_400_000;

export const expiryOf = ({ expiresMs }: WebhookHealth): string =>
  new Date(expiresMs).toISOString().slice(0, 10);

export function webhookProblems(
  webhook: WebhookHealth | undefined,
  nowMs: number,
): readonly BuiltInProblem[] {
  if (webhook === undefined) return [];
  if (webhook.failure !== '') {
    const detail = `the webhook of pools fails, so no EgressIP can be created: ${webhook.failure}`;
    const advice = 'look at its pods and its certificate (docs/operate/alerts.md)';
    return [{ reason: 'WebhookDown', state: 'problem', egressIPs: [], detail, advice }];
  }
  if (webhook.expiresMs - nowMs >= EXPIRES_SOON_MS) return [];
  const detail = `the certificate of the webhook of pools expires on ${expiryOf(webhook)}`;
  const advice = 'replace it (docs/reference/pools-webhook.md)';
  return [{ reason: 'WebhookExpires', state: 'warning', egressIPs: [], detail, advice }];
}
