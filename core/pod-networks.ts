/** Reads the networks and addresses of a Pod. What is invalid is left out. */
import { type Address, parseAddress, parseCidr } from './address.ts';
import { FURTHER_NETWORKS, POD_NETWORKS } from './annotations.ts';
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

/** A default route of a pod that leads through a further network. */
export interface Diversion {
  readonly family: Address['family'];
  readonly network: string;
}

export interface FurtherNetworks {
  readonly hasAny: boolean;
  /** At most one for each family. */
  readonly diversions: readonly Diversion[];
}

const familiesIn = (addresses: unknown): readonly Address['family'][] =>
  listOf(addresses).flatMap((text) => parseAddress(textOf(text))?.family ?? []);

/**
 * OVN-Kubernetes gives a pod no gateway of a family whose `default-route` another network asks for.
 * If it gave one all the same, the request came too late or does not apply to the primary network.
 */
export function furtherNetworksOf(pod: unknown): FurtherNetworks {
  const annotations = property(pod, 'metadata', 'annotations');
  const text = textOf(property(annotations, FURTHER_NETWORKS));
  const requests = listOf(parseJson(text));
  const attached = parseJson(textOf(property(annotations, POD_NETWORKS)));
  const primary = podNetworksOf(pod).primary?.name ?? 'default';
  const served = familiesIn(property(attached, primary, 'gateway_ips'));
  const diversions = ([4, 6] as const)
    .filter((family) => !served.includes(family))
    .flatMap((family) => {
      const asking = requests.find((one) =>
        familiesIn(property(one, 'default-route')).includes(family),
      );
      return asking === undefined ? [] : { family, network: textOf(property(asking, 'name')) };
    });
  return { hasAny: /\w/.test(text), diversions };
}
