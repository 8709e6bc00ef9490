/** Reads a profile: the folder that says what to test, and with which nodes and addresses. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { parseYamlDocuments, YamlError } from '../../../adapters/yaml.ts';
import { canonicalAddress, familyOf, parseAddress, parseCidr } from '../../../core/address.ts';

export const CONFIG_FILE: string = 'cudnbgpconfig.yaml';
export const ROUTING_FILE: string = 'cudnbgprouting.yaml';
export const EGRESS_FILE: string = 'egressip.yaml';

const MANIFESTS: string = join(import.meta.dirname, '..', 'manifests');
const MAX_FILE_BYTES: number = 1024 ** 2;

/** The suite does not start, and has written nothing. */
export class Refusal extends Error {}

const labels = z.record(z.string(), z.string());
const address = z.string().refine(parseAddress, 'must be an IP address');
const metadata = z.looseObject({ name: z.string(), labels: labels.optional() });
const apiVersion = z.enum(['networking.openshift.io/v1alpha1', 'networking.openshift.io/v1beta1']);
const groups = z.array(
  z.looseObject({
    nodeSelector: labels.optional(),
    neighbors: z.array(z.looseObject({ address })).min(1),
  }),
);
const isUnique = (texts: readonly string[]): boolean =>
  new Set(texts.map(canonicalAddress)).size === texts.length;

/** These name only the fields that the suite reads. The API server checks the others. */
const configSchema = z.looseObject({
  apiVersion,
  kind: z.enum(['CUDNBgpConfig', 'BGPCloudConfiguration']),
  metadata: metadata.extend({ annotations: labels.optional() }),
  spec: z.looseObject({
    platform: z.enum(['Manual', 'AWS']).optional(),
    routerNodeSelector: labels,
    forwardingNodeSelector: labels.optional(),
    bgp: z.looseObject({ availabilityZones: groups.optional(), peerGroups: groups.optional() }),
    aws: z
      .looseObject({
        region: z.string(),
        routeServerIDs: z.array(z.string()).min(1),
        sourceDestCheckScope: z.string().optional(),
        restoreSourceDestCheck: z.boolean().optional(),
      })
      .optional(),
  }),
});

const routingSchema = z.looseObject({
  apiVersion,
  kind: z.enum(['CUDNBgpRouting', 'BGPRouting']),
  metadata,
  spec: z.looseObject({
    network: z.looseObject({
      name: z.string(),
      subnets: z.array(z.string().refine(parseCidr, 'must be a subnet')).min(1),
    }),
  }),
});

const echoUrl = z
  .url({ protocol: /^https?$/ })
  .refine((url) => !/^[^/]*\/\/[^/]*@/.test(url), 'must have no login');

const egressSchema = z.strictObject({
  nodes: z.array(z.string()).min(2).max(100).refine(isUnique, 'has a node twice'),
  addresses: z.array(address).min(1).max(100).refine(isUnique, 'has an address twice'),
  echo: z.preprocess((given) => [given ?? []].flat(), z.array(echoUrl).max(2)),
  image: z.string().min(1).optional(),
  power: z.strictObject({ stop: z.string().min(1), start: z.string().min(1) }).optional(),
});

export type Config = z.infer<typeof configSchema>;
export type Routing = z.infer<typeof routingSchema>;
export type Egress = z.infer<typeof egressSchema>;

export interface Bgp {
  readonly config: Config;
  readonly routing: Routing;
}

export interface Profile {
  readonly folder: string;
  readonly bgp: Bgp | undefined;
  readonly egress: Egress | undefined;
}

/** `given` is the name of a folder in `test/e2e/manifests`, or a path. Throws Refusal. */
export function readProfile(given: string, isAws: boolean): Profile {
  const places = given.includes('/') ? [given] : [join(MANIFESTS, given), given];
  const folder = places.find((place) => statSync(place, { throwIfNoEntry: false })?.isDirectory());
  if (given === '' || folder === undefined) {
    const known = readdirSync(MANIFESTS).join(', ');
    throw new Refusal(`"${given}" is no profile. Name a folder, or one of these: ${known}`);
  }
  const files = [CONFIG_FILE, ROUTING_FILE, EGRESS_FILE];
  const other = readdirSync(folder).find((file) => /\.ya?ml$/.test(file) && !files.includes(file));
  if (other !== undefined)
    throw new Refusal(`${join(folder, other)}: a profile has only ${files.join(', ')}`);
  const has = (file: string): boolean => existsSync(join(folder, file));
  const egress = has(EGRESS_FILE) ? read(folder, EGRESS_FILE, egressSchema) : undefined;
  if (egress !== undefined && !isAws && !has(CONFIG_FILE) && !has(ROUTING_FILE))
    return { folder, bgp: undefined, egress };
  const config = read(folder, CONFIG_FILE, configSchema);
  const routing = read(folder, ROUTING_FILE, routingSchema);
  const profile = { folder, bgp: { config, routing }, egress };
  if (isAws && config.spec.aws === undefined)
    throw wrong(profile, CONFIG_FILE, 'spec.aws', 'is missing. Without AWS, use make test-e2e');
  if (!isAws && config.spec.aws !== undefined)
    throw wrong(profile, CONFIG_FILE, 'spec.aws', 'needs make test-e2e-aws');
  return profile;
}

export const wrong = (
  { folder }: Pick<Profile, 'folder'>,
  file: string,
  field: string,
  problem: string,
): Refusal => new Refusal([join(folder, file), field, problem].filter(Boolean).join(': '));

function read<T>(folder: string, file: string, schema: z.ZodType<T>): T {
  const path = join(folder, file);
  let documents: readonly unknown[];
  try {
    if (statSync(path).size > MAX_FILE_BYTES) throw new Error('is larger than 1 MiB');
    documents = parseYamlDocuments(readFileSync(path, 'utf8')).map(({ value }) => value);
  } catch (error) {
    const line = error instanceof YamlError ? `line ${error.position.line}` : '';
    throw wrong({ folder }, file, line, existsSync(path) ? (error as Error).message : 'is missing');
  }
  if (documents.length !== 1)
    throw wrong({ folder }, file, '', `must have one document, and has ${documents.length}`);
  const { success, data, error } = schema.safeParse(documents[0]);
  if (success) return data;
  const [issue] = error.issues;
  throw wrong({ folder }, file, z.core.toDotPath(issue?.path ?? []), issue?.message ?? '');
}

/** The echo server that can see this address: one with an address of its family, or with a name. */
export function echoFor({ echo }: Egress, egressIP: string): string | undefined {
  const literalOf = (url: string): string =>
    parseAddress(new URL(url).hostname.replaceAll(/[[\]]/g, ''))?.text ?? '';
  return echo.find(
    (url) => literalOf(url) === '' || familyOf(literalOf(url)) === familyOf(egressIP),
  );
}
