/** Whether the webhook of pools works, and whether the cluster still needs it. */
import { type Finding, ok } from '../../analysis/check.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { expiryOf, hasWebhook, reportIn, webhookProblems } from '../../analysis/webhook.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { servesMutatingPolicies } from './install.ts';

/** Only a running publisher keeps its report on the webhook current. */
export function webhookFindings(
  snapshot: Snapshot,
  isProbed: boolean,
  nowMs: number,
): readonly Finding[] {
  const check = 'webhook';
  const webhook = reportIn(snapshot)?.webhook;
  if (webhook === undefined) return [];
  if (!isProbed) return [{ check, state: 'unknown', detail: 'no publisher probes it', advice: '' }];
  const [found] = webhookProblems(webhook, nowMs);
  if (found === undefined)
    return [ok(check, `answers, with a certificate until ${expiryOf(webhook)}`)];
  return [{ check, state: found.state, detail: found.detail, advice: found.advice }];
}

export function needlessWebhook(answers: ReadonlyMap<string, KubeAnswer>): readonly Finding[] {
  if (!hasWebhook(answers) || !servesMutatingPolicies(answers)) return [];
  const detail = 'the cluster serves MutatingAdmissionPolicy, which needs no webhook';
  const advice = 'change to the policy (docs/reference/pools-webhook.md)';
  return [{ check: 'policy for pools', state: 'warning', detail, advice }];
}
