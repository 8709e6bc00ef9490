/** CloudPrivateIPConfigs in a rehearsal: the expected and the observed ones. */
import { z } from 'zod';
import { parseAddress } from '../../core/address.ts';
import { CLOUD_OWNER } from '../../core/annotations.ts';
import { cloudName } from '../../core/cloud-private-ip.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS } from '../../core/kinds.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { flag, mapping, mustBe, text } from './forms.ts';
import type { Place } from './place.ts';

/** Fields that are undefined do not matter. */
export interface ExpectedConfig {
  readonly address: string;
  /** 'none' = the object does not exist or is being deleted. */
  readonly node: string;
  readonly owner?: string | undefined;
  readonly assigned?: string | undefined;
  readonly deleting?: boolean | undefined;
}

/** YAML reads a bare `True` as a flag. */
const conditionStatus = z
  .union([z.string(), z.boolean()], mustBe('True, False or Unknown'))
  .transform((status) => (typeof status === 'string' ? status : status ? 'True' : 'False'));

const expectedFields = z.preprocess(
  (value) => (typeof value === 'string' ? { node: value } : value),
  mapping(
    {
      node: text,
      owner: text.optional(),
      assigned: conditionStatus.optional(),
      deleting: flag.optional(),
    },
    'a node, none or a mapping',
  ),
);

/** `worker-1`, `none`, or `{node, owner, assigned, deleting}`. */
export const readConfig = (address: string, place: Place): ExpectedConfig => ({
  address,
  ...place.read(expectedFields),
});

interface ObservedConfig {
  readonly node: string;
  readonly owner: string;
  readonly statusNode: string;
  readonly assigned: string;
  readonly deleting: boolean;
}

export function observedConfig(
  { cluster }: Simulation,
  address: string,
): ObservedConfig | undefined {
  const parsed = parseAddress(address);
  const object = cluster.get(
    CLOUD_PRIVATE_IP_CONFIGS,
    parsed === undefined ? address : cloudName(parsed),
  );
  if (object === undefined) return undefined;
  const { metadata, status } = object;
  const [condition] = listOf(property(status, 'conditions'));
  return {
    node: textOf(property(object['spec'], 'node')),
    owner: textOf(property(metadata, 'annotations', CLOUD_OWNER)),
    statusNode: textOf(property(status, 'node')),
    assigned: textOf(property(condition, 'status')),
    deleting: property(metadata, 'deletionTimestamp') !== undefined,
  };
}

/** Whether the cloud has assigned the address to the node for this EgressIP. */
export function isConfirmed(
  config: ObservedConfig | undefined,
  owner: string,
  node: string,
): boolean {
  if (config === undefined || config.deleting || config.owner !== owner) return false;
  return config.node === node && config.statusNode === node && config.assigned === 'True';
}

/** What differs from the expectation, or undefined. */
export function configDifference(
  expected: ExpectedConfig,
  observed: ObservedConfig | undefined,
): string | undefined {
  if (expected.node === 'none') {
    const gone = observed === undefined || observed.deleting;
    return gone ? undefined : `its spec still has ${observed.node}`;
  }
  if (observed === undefined) return 'it does not exist';
  const keys = ['node', 'owner', 'assigned', 'deleting'] as const;
  const wrong = keys.filter(
    (key) => expected[key] !== undefined && expected[key] !== observed[key],
  );
  return wrong.length === 0
    ? undefined
    : wrong.map((key) => `${key} is ${observed[key]}`).join(', ');
}
