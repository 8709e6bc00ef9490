/** Whether an installation by OLM has its ConfigMaps, and keeps them through the next upgrade. */
import { type Finding, ok, unread, warning } from '../../analysis/check.ts';
import { listOf, property } from '../../core/json.ts';
import { configMapPath, type Get } from '../shared/release-settings.ts';
import { labelOf, type Release } from '../shared/release.ts';

const GUIDE: string = 'docs/install/olm.md';
const NAMES: readonly string[] = ['sluice-config', 'sluice-probes', 'sluice-log'];

export const isOfOlm = ({ pods }: Release): boolean =>
  pods.some((pod) => labelOf(pod, 'managed-by') === 'olm');

export async function olmFindings(get: Get, release: Release): Promise<readonly Finding[]> {
  if (!isOfOlm(release)) return [];
  const check = 'ConfigMaps';
  const answers = await Promise.all(NAMES.map((name) => get(configMapPath(release, name))));
  const refused = answers.find(({ status }) => status !== 200 && status !== 404);
  if (refused !== undefined) return [unread(check, refused)];
  const missing = NAMES.filter((_, index) => answers[index]?.status === 404);
  if (missing.length > 0) {
    const detail = `missing: ${missing.join(', ')}. A new pod gets the defaults in place of those`;
    return [warning(check, detail, `create them (${GUIDE}#from-090-or-earlier)`)];
  }
  const owned = NAMES.filter((_, index) => isOwnedByOlm(answers[index]?.body));
  if (owned.length === 0) return [ok(check, 'an upgrade keeps the settings and the record')];
  const patch = `--type=merge -p '{"metadata": {"ownerReferences": null}}'`;
  const command = `kubectl -n ${release.namespace} patch configmap ${owned.join(' ')} ${patch}`;
  const detail = `OLM deletes ${owned.join(', ')} with the release that has brought them`;
  return [warning(check, detail, `before the upgrade, run: ${command}`)];
}

const isOwnedByOlm = (object: unknown): boolean =>
  listOf(property(object, 'metadata', 'ownerReferences')).some(
    (owner) => property(owner, 'kind') === 'ClusterServiceVersion',
  );
