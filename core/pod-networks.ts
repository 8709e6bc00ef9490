/** Reads the networks and addresses of a Pod. What is invalid is left out. */
import { parseAddress, parseCidr } from './address.ts';
import { POD_NETWORKS } from './annotations.ts';
import { isObject, listOf, parseJson, property, textOf } from './json.ts';

interface Network {
  /** `default`, or `NAMESPACE/NAME`. */
  readonly name: string;
  readonly role: string;
  /** Canonical, and without a prefix length. */
  readonly addresses: readonly string[];
}

export interface PodNetworks {
  /** From the annotation, which a tenant may forge. */
  readonly networks: readonly Network[];
  /** Undefined = the pod has none yet. */
  readonly primary: Network | undefined;
  /** The primary network is not the default one, or will not be. */
  readonly isUserDefined: boolean;
  /** From the kubelet, which reports only those of the default network. */
  readonly statusAddresses: readonly string[];
}

export function podNetworksOf(pod: unknown): PodNetworks {
  const annotation = parseJson(textOf(property(pod, 'metadata', 'annotations', POD_NETWORKS)));
  const networks = Object.entries(isObject(annotation) ? annotation : {}).map(networkOf);
  const primary = networks.find(({ role }) => role === 'primary');
  const isLocked = property(annotation, 'default', 'role') === 'infrastructure-locked';
  const isUserDefined = primary === undefined ? isLocked : primary.name !== 'default';
  const statusAddresses = listOf(property(pod, 'status', 'podIPs')).flatMap(
    (entry) => parseAddress(textOf(property(entry, 'ip')))?.text ?? [],
  );
  return { networks, primary, isUserDefined, statusAddresses };
}

/** Releases without user-defined networks write no role. */
function networkOf([name, entry]: readonly [string, unknown]): Network {
  const role = textOf(property(entry, 'role')) || (name === 'default' ? 'primary' : 'secondary');
  const addresses = listOf(property(entry, 'ip_addresses')).flatMap(
    (text) => parseCidr(textOf(text))?.address.text ?? [],
  );
  return { name, role, addresses };
}
