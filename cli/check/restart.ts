/** Whether the chart has kept an old pod of NATS, which has the only copy of the history. */
import { type Finding, warning } from '../../analysis/check.ts';
import { property, textOf } from '../../core/json.ts';
import { labelOf, type Release } from '../shared/release.ts';

const digestOf = (object: unknown): string =>
  textOf(property(object, 'metadata', 'annotations', 'sluice.dev/nats-pod'));

/** `settings` is the ConfigMap of the components, which names the pod that the values ask for. */
export function restartFindings(release: Release, settings: unknown): readonly Finding[] {
  const wanted = digestOf(settings);
  const isDue = release.pods
    .filter((pod) => labelOf(pod, 'component') === 'nats')
    .filter((pod) => property(pod, 'status', 'phase') === 'Running')
    .filter((pod) => property(pod, 'metadata', 'deletionTimestamp') === undefined)
    .some((pod) => digestOf(pod) !== wanted);
  if (wanted === '' || !isDue) return [];
  const tail = `sluice tail -n ${release.namespace} --release ${release.name}`;
  const archive = `${tail} --archive > sluice-history.jsonl`;
  return [
    warning(
      'restart of NATS',
      'a restart is due, and will erase the history, because NATS has no volume',
      `restart it when it suits you (docs/install/upgrade.md), but first run: ${archive}`,
    ),
  ];
}
