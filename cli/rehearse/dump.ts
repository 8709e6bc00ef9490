/** What a dump of a cluster says without stating it: its platform, and what the cloud confirmed. */
import { parseAddress } from '../../core/address.ts';
import { CLOUD_OWNER } from '../../core/annotations.ts';
import { CLOUD_FINALIZER, cloudName, isCloud } from '../../core/cloud-private-ip.ts';
import { type JsonObject, property, textOf } from '../../core/json.ts';
import { assignedItems } from '../../core/kube-object.ts';
import { platformOf } from '../shared/platform.ts';
import { reference } from './names.ts';
import type { Reference, Script, ScriptAction } from './script.ts';

export function withDump(script: Script): Script {
  const objects = (kind: Reference['kind']): readonly JsonObject[] =>
    script.found.flatMap((one) => (one.do === 'apply' && one.on.kind === kind ? [one.object] : []));
  const platform = script.platform || platformOf(objects('infrastructure'), objects('node'));
  if (!isCloud(platform) || objects('cloudprivateipconfig').length > 0)
    return { ...script, platform };
  // A script that names its platform may describe a status that the cloud does not confirm.
  const dumped = objects('egressip').filter(
    (one) => script.platform === '' || property(one, 'metadata', 'uid') !== undefined,
  );
  return { ...script, platform, found: [...script.found, ...dumped.flatMap(confirmations)] };
}

/** On a cloud, an address enters a status only after the cloud has confirmed it. */
function confirmations(egressIP: JsonObject): readonly ScriptAction[] {
  return assignedItems(egressIP).flatMap((item): ScriptAction[] => {
    const address = parseAddress(textOf(property(item, 'egressIP')));
    if (address === undefined) return [];
    const [name, node] = [cloudName(address), property(item, 'node')];
    const annotations = { [CLOUD_OWNER]: property(egressIP, 'metadata', 'name') };
    const object = {
      metadata: { name, annotations, finalizers: [CLOUD_FINALIZER] },
      spec: { node },
      status: { node, conditions: [{ type: 'Assigned', status: 'True' }] },
    };
    return [{ do: 'apply', on: reference('cloudprivateipconfig', name), object }];
  });
}
