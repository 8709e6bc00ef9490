/**
 * The policy or the webhook of pools discards the statuses of the built-in controller. It outlives
 * a release whose namespace is deleted, and then nothing fails over.
 */
import { type Finding, problem, unread } from '../../analysis/check.ts';
import { guardsIn } from '../../analysis/webhook.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { wayNames, type Way, wayOf } from '../../core/ways.ts';
import { type Get, settingsOf } from '../shared/release-settings.ts';
import { labelOf } from '../shared/release.ts';

const CHECK: string = 'policy for pools';

/** OLM gives a Deployment only some of the labels of its pods. */
const PUBLISHERS: string = 'deployments?labelSelector=app.kubernetes.io%2Fcomponent%3Dpublisher';

export function wayFrom(setting: (name: string) => string): Way {
  const name = wayNames.find((one) => one === setting('SLUICE_TAKE_OVER')) ?? 'ask';
  return wayOf(name, setting('SLUICE_MODE') === 'shadow' ? 'shadow' : 'enforce');
}

export const needsGuard = ({ needs }: Way): boolean => needs === 'status-policy';

/** The release in pools may be in any namespace, and may have no pods at the moment. */
export async function leftGuardFindings(
  get: Get,
  answers: ReadonlyMap<string, KubeAnswer>,
): Promise<readonly Finding[]> {
  const [guard] = guardsIn(answers);
  if (guard === undefined) return [];
  const listed = await get(`/apis/apps/v1${scopeOf(guard)}/${PUBLISHERS}`);
  if (listed.status !== 200) return [unread(CHECK, listed)];
  let failed: KubeAnswer | undefined;
  for (const deployment of listOf(property(listed.body, 'items'))) {
    const pod = property(deployment, 'spec', 'template');
    if (labelOf(pod, 'part-of') !== 'sluice') continue;
    const namespace = textOf(property(deployment, 'metadata', 'namespace'));
    const release = { namespace, name: labelOf(pod, 'instance'), pods: [pod] };
    const settings = await settingsOf(get, release, 'publisher');
    if (needsGuard(wayFrom((name) => settings.env[name] ?? ''))) return [];
    if (settings.unread?.status !== 404) failed ??= settings.unread;
  }
  if (failed !== undefined) return [unread(CHECK, failed)];
  const detail =
    `the ${textOf(property(guard, 'kind'))} sluice-keeps-status exists without a release ` +
    'in pools, so no address fails over';
  const advice =
    'install pools again, or delete it ' +
    '(docs/install/uninstall.md#if-the-namespace-was-deleted-first)';
  return [problem(CHECK, detail, advice)];
}

/** A tenant can give a Deployment any label, so the guard's namespace counts if it has one. */
function scopeOf(guard: unknown): string {
  const [webhook] = listOf(property(guard, 'webhooks'));
  const namespace =
    textOf(property(webhook, 'clientConfig', 'service', 'namespace')) ||
    textOf(property(guard, 'metadata', 'annotations', 'meta.helm.sh/release-namespace'));
  return namespace === '' ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
}
