/** Leaves out what belongs to other programs. No pattern finds each secret in their settings. */
import { listOf, property, textOf } from '../../core/json.ts';
import { labelOf } from '../shared/release.ts';

/** Under OLM, a person may have written these without the labels of the chart. */
const OWN_CONFIG_MAP = /^sluice-(config|probes|log)$/;

/** The pods of hooks lack `part-of`, and OLM labels only the template of a Deployment. */
const hasOwnLabel = (object: unknown): boolean =>
  labelOf(object, 'part-of') === 'sluice' || labelOf(object, 'name') === 'sluice';

const isOwn = (object: unknown): boolean =>
  hasOwnLabel(object) ||
  hasOwnLabel(property(object, 'spec', 'template')) ||
  OWN_CONFIG_MAP.test(textOf(property(object, 'metadata', 'name')));

/** Takes a list of workloads or ConfigMaps, as the API server gives it. */
export const withoutOtherPrograms = (list: unknown): object => ({
  ...(list as object),
  items: listOf(property(list, 'items')).filter(isOwn),
});
