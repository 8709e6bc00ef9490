/** Probes the webhook of pools through the API server. Its failure pauses nothing (ADR 52). */
import type { WebhookHealth } from '../../../core/events/outcome.ts';
import { property } from '../../../core/json.ts';
import { parseTimeMs } from '../../../core/kube-object.ts';
import { cut } from '../../../core/limits.ts';
import { WEBHOOK_EXPIRES } from '../../../core/pools-admission.ts';
import type { KubeAnswer, KubeRequest } from '../../../core/ports.ts';
import { printable } from '../../../core/sentences.ts';
import type { Metric } from '../../../core/service.ts';
import type { ProbeAction, Probed } from '../reconcile/actions.ts';
import { dryRunOf, mergePatch } from '../reconcile/requests.ts';
import { gauge } from '../state/counters.ts';
import type { Standing } from '../state/standing.ts';
import { remindOfUnmarked } from '../targets/egressip/unmarked.ts';
import type { State } from '../targets/kinds.ts';
import { reportWay } from './report.ts';

const MAX_FAILURE_LENGTH = 400;

/** Each look at the evidence is followed by a probe. Until the first one ends, the log counts. */
export function observeWebhook(standing: Standing, isInstalled: boolean): void {
  standing.hasWebhook = isInstalled;
  standing.isProbeDue = isInstalled;
  standing.webhook = isInstalled ? standing.reported?.webhook : undefined;
}

export function probeActions({ standing }: State, record: string): readonly ProbeAction[] {
  if (!standing.isProbeDue || record === '') return [];
  standing.isProbeDue = false;
  return [{ kind: 'Probe', request: probeRequest(record) }];
}

/** A dry run stores nothing. It removes the annotation, so only the webhook can have added it. */
export function probeRequest(record: string): KubeRequest {
  return dryRunOf(mergePatch(record, { metadata: { annotations: { [WEBHOOK_EXPIRES]: null } } }));
}

export function finishProbe(state: State, { answer, atMs }: Probed): void {
  const { standing } = state;
  if (!standing.hasWebhook) return;
  const health = healthIn(answer);
  const isUp = health.failure === '';
  const wasUp = standing.didProbePass;
  standing.didProbePass = isUp;
  if (isUp && !wasUp) remindOfUnmarked(state, atMs);
  // One failure may have met a dying replica. The text of an outage stays that of its beginning.
  const isKnownDown = (standing.webhook?.failure ?? '') !== '';
  if (!isUp && (wasUp || isKnownDown)) return;
  standing.webhook = health;
  reportWay(state);
}

function healthIn({ status, body, message }: KubeAnswer): WebhookHealth {
  const expiresMs = parseTimeMs(property(body, 'metadata', 'annotations', WEBHOOK_EXPIRES));
  if (status === 200 && expiresMs > 0) return { failure: '', expiresMs };
  const failure = status === 200 ? 'the API server did not call it' : message || `status ${status}`;
  return { failure: printable(cut(failure, MAX_FAILURE_LENGTH)), expiresMs: 0 };
}

export function* webhookMetrics({ standing: { webhook }, egressIPs }: State): Generator<Metric> {
  if (webhook === undefined) return;
  const isUp = webhook.failure === '';
  yield gauge('pools_webhook_up', 'Whether the API server reaches the webhook.', Number(isUp));
  const unmarked = [...egressIPs.values()].filter(({ uid, marked }) => uid !== '' && !marked);
  yield gauge('pools_webhook_unmarked_egressips', 'EgressIPs without a mark.', unmarked.length);
  const help = 'When the certificate of the webhook expires, in Unix time.';
  if (isUp) yield gauge('pools_webhook_expiry_seconds', help, webhook.expiresMs / 1000);
}
