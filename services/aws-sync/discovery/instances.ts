/** The instance that `spec.providerID` of a node names, in any cloud. */
import type { Cloud } from '../../../core/events/clouds.ts';

export interface Instance {
  readonly cloud: Cloud;
  /** AWS: `i-…`. Azure: the resource ID in lower case. Google: `project/zone/name`. */
  readonly id: string;
  /** '' = not given. */
  readonly zone: string;
}

/** Undefined if it is none that Sluice can manage. */
export function instanceOf(providerID: string): Instance | undefined {
  if (providerID.startsWith('azure://')) {
    const id = providerID.slice('azure://'.length).toLowerCase();
    return AZURE_MACHINE.test(id) ? { cloud: 'azure', id, zone: '' } : undefined;
  }
  if (!providerID.startsWith('gce://')) return ec2InstanceOf(providerID);
  const [, id, zone = ''] = /^gce:\/\/([\w.:-]+\/([a-z0-9-]+)\/[a-z0-9-]+)$/.exec(providerID) ?? [];
  return id === undefined ? undefined : { cloud: 'gcp', id, zone };
}

/** The interfaces of a scale set cannot be written one by one. */
const AZURE_MACHINE = new RegExp(
  '^/subscriptions/[\\w-]+/resourcegroups/[^/?#%]+' +
    '/providers/microsoft\\.compute/virtualmachines/[\\w.-]+$',
);

/** `aws:///zone/i-…`, `aws:////i-…`, `aws:///i-…`, `aws://zone/i-…` or `i-…`. */
function ec2InstanceOf(providerID: string): Instance | undefined {
  const rest = providerID.startsWith('aws://') ? providerID.slice('aws://'.length) : providerID;
  if (rest === providerID && providerID.includes('/')) return undefined;
  const parts = rest.split('/').filter((part) => part !== '');
  const id = parts.at(-1) ?? '';
  if (!/^i-[0-9a-f]+$/.test(id) || parts.length > 2) return undefined;
  return { cloud: 'aws', id, zone: parts.length === 2 ? (parts[0] ?? '') : '' };
}
