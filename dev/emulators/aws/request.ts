/** Requests to EC2 and STS: their parameters, and the errors for invalid ones. */
import type { Account, EmulatedCloud, Key, Region, Tags } from './model.ts';
import type { XmlObject } from './xml.ts';

export interface Request {
  readonly cloud: EmulatedCloud;
  readonly account: Account;
  readonly region: Region;
  /** Undefined for AssumeRoleWithWebIdentity, which is not signed. */
  readonly key: Key | undefined;
  readonly client: string;
  readonly action: string;
  readonly params: Params;
  readonly nowMs: number;
  /** Reads show the state at this time: replicas lag. */
  readonly asOfMs: number;
}

/** An action of EC2 or STS. Throws Refusal. */
export interface Action {
  readonly service: 'ec2' | 'sts';
  /** The names of its parameters, without indexes. */
  readonly takes: readonly string[];
  readonly mutates: boolean;
  readonly run: (request: Request) => XmlObject;
}

export const read = (takes: readonly string[], run: Action['run']): Action => ({
  service: 'ec2',
  takes: [...takes, 'Filter', 'MaxResults', 'NextToken', 'DryRun'],
  mutates: false,
  run,
});

export const mutation = (takes: readonly string[], run: Action['run']): Action => ({
  service: 'ec2',
  takes: [...takes, 'DryRun'],
  mutates: true,
  run,
});

// Parameters have flat names such as `Filter.1.Value.2`.

export type Params = ReadonlyMap<string, string>;

export function paramsOf(form: string): Map<string, string> {
  return new Map(new URLSearchParams(form));
}

export const text = (params: Params, name: string): string => params.get(name) ?? '';

/** Throws MissingParameter when it is absent. */
export function required(params: Params, name: string): string {
  const value = text(params, name);
  if (value === '') throw missing(name);
  return value;
}

/** The indexes after a name, in order: `Tag.1.Key`, `Tag.2.Key` gives 1 and 2. */
function indexes(params: Params, name: string): number[] {
  const found = [...params.keys()].flatMap((key) => {
    if (!key.startsWith(`${name}.`)) return [];
    const index = Number(key.slice(name.length + 1).split('.')[0]);
    return Number.isInteger(index) && index > 0 ? [index] : [];
  });
  return [...new Set(found)].sort((a, b) => a - b);
}

/** `RouteServerId.1`, `RouteServerId.2`, …: empty if it is missing. */
export const list = (params: Params, name: string): string[] =>
  indexes(params, name).map((index) => text(params, `${name}.${index}`));

export interface FilterParam {
  readonly name: string;
  readonly values: readonly string[];
}

export const filters = (params: Params): FilterParam[] =>
  indexes(params, 'Filter').map((index) => ({
    name: text(params, `Filter.${index}.Name`),
    values: list(params, `Filter.${index}.Value`),
  }));

/** Tags below a name; the value defaults to ''. */
export function tags(params: Params, name: string): Tags {
  const pairs = indexes(params, name).map((index): [string, string] => [
    required(params, `${name}.${index}.Key`),
    text(params, `${name}.${index}.Value`),
  ]);
  if (pairs.some(([key]) => key.startsWith('aws:')))
    throw new Refusal(
      'InvalidParameterValue',
      "Tag keys starting with 'aws:' are reserved for internal use",
    );
  return Object.fromEntries(pairs);
}

/** The tags of `TagSpecification.N` for one kind of resource; another kind is refused. */
export function tagSpecification(params: Params, kind: string): Tags {
  const all = indexes(params, 'TagSpecification').map((index) => {
    const given = text(params, `TagSpecification.${index}.ResourceType`);
    if (given !== kind)
      throw new Refusal('InvalidParameterValue', `'${given}' is not a valid taggable resource`);
    return tags(params, `TagSpecification.${index}.Tag`);
  });
  return Object.assign({}, ...all) as Tags;
}

// Errors of EC2 and STS.

export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: string;
  readonly status: number;

  constructor(code: string, message: string, status = 400) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

export const invalidValue = (parameter: string, value: string, why = ''): Refusal =>
  new Refusal(
    'InvalidParameterValue',
    `Value (${value}) for parameter ${parameter} is invalid.${why === '' ? '' : ` ${why}`}`,
  );

export const missing = (parameter: string): Refusal =>
  new Refusal('MissingParameter', `The request must contain the parameter ${parameter}`);

/** Names of id kinds in error codes. */
const kinds: Readonly<Record<string, string>> = {
  rs: 'RouteServerId',
  rse: 'RouteServerEndpointId',
  rsp: 'RouteServerPeerId',
  subnet: 'SubnetID',
  i: 'InstanceID',
  eni: 'NetworkInterfaceID',
};

const form = /^[a-z]+-([0-9a-f]{8}|[0-9a-f]{17})$/;

/** The error for ids that are malformed or not found. */
export function unknownId(prefix: string, ids: readonly string[]): Refusal {
  const kind = kinds[prefix] ?? 'ID';
  const bad = ids.find((id) => !id.startsWith(`${prefix}-`) || !form.test(id));
  if (bad !== undefined) return new Refusal(`Invalid${kind}.Malformed`, `Invalid id: "${bad}"`);
  const [first] = ids;
  const message =
    ids.length === 1
      ? `The ${kind} '${first}' does not exist`
      : `The ${kind}s '${ids.join(', ')}' do not exist`;
  return new Refusal(`Invalid${kind}.NotFound`, message);
}

export const throttled = (): Refusal =>
  new Refusal('RequestLimitExceeded', 'Request limit exceeded.', 503);

/** Expired credentials: EC2 and STS answer with different codes. */
export const expired = (service: string): Refusal =>
  service === 'sts'
    ? new Refusal('ExpiredToken', 'The security token included in the request is expired', 403)
    : new Refusal('RequestExpired', 'Request has expired.');
