/** Instances, their network interfaces and subnets, and tags of everything. */
import { storeOf } from '../cloud.ts';
import type { Instance, NetworkInterface, Region, Resource, Subnet, Tags } from '../model.ts';
import { type Listing, page } from '../page.ts';
import {
  invalidValue,
  list,
  missing,
  mutation,
  type Params,
  read,
  Refusal,
  type Request,
  required,
  tags,
  text,
  unknownId,
} from '../request.ts';
import type { Xml, XmlObject } from '../xml.ts';

const codes: Readonly<Record<Instance['state'], number>> = {
  pending: 0,
  running: 16,
  'shutting-down': 32,
  terminated: 48,
  stopping: 64,
  stopped: 80,
};

const instances = ({ region, asOfMs }: Request): Listing<Instance> => ({
  store: region.instances,
  prefix: 'i',
  idParam: 'InstanceId',
  facetsOf: (instance) => ({
    'instance-id': [instance.id],
    'instance-state-name': [instance.state],
    'instance-state-code': [String(codes[instance.state])],
    'vpc-id': [instance.vpcId],
    'subnet-id': [instance.subnetId],
    'availability-zone': [instance.zone],
    'private-ip-address': interfacesOf(region, instance.id, asOfMs).map(({ address }) => address),
  }),
  filterNames: [
    'instance-id',
    'instance-state-name',
    'instance-state-code',
    'vpc-id',
    'subnet-id',
    'availability-zone',
    'private-ip-address',
  ],
});

export const describeInstances = read(['InstanceId'], (request) => {
  const { items, nextToken } = page(request, instances(request));
  const reservationSet = items.map((instance) => ({
    reservationId: `r-${instance.id.slice(2)}`,
    ownerId: request.account.id,
    groupSet: [],
    instancesSet: [instanceItem(request, instance)],
  }));
  return { reservationSet, nextToken };
});

function instanceItem({ region, asOfMs, account }: Request, instance: Instance): XmlObject {
  const all = interfacesOf(region, instance.id, asOfMs);
  const primary = primaryOf(all);
  return {
    instanceId: instance.id,
    instanceState: { code: codes[instance.state], name: instance.state },
    launchTime: new Date(instance.launchedMs).toISOString(),
    placement: { availabilityZone: instance.zone, tenancy: 'default' },
    privateIpAddress: primary?.address,
    subnetId: primary === undefined ? undefined : instance.subnetId,
    vpcId: primary === undefined ? undefined : instance.vpcId,
    sourceDestCheck: primary?.sourceDestCheck,
    networkInterfaceSet: all.map((eni) => interfaceItem(eni, account.id)),
    tagSet: tagSetUnlessEmpty(instance.tags),
  };
}

const interfaceItem = (eni: NetworkInterface, owner: string): XmlObject => ({
  networkInterfaceId: eni.id,
  ownerId: owner,
  status: eni.state,
  sourceDestCheck: eni.sourceDestCheck,
  subnetId: eni.subnetId,
  vpcId: eni.vpcId,
  privateIpAddress: eni.address,
  attachment: attachmentOf(eni),
  privateIpAddressesSet: [{ privateIpAddress: eni.address, primary: true }],
});

// Network interfaces and their source/destination check.

/** The interfaces of an instance, the primary one first. */
export function interfacesOf(region: Region, id: string, asOfMs: number): NetworkInterface[] {
  const own = region.interfaces.allAt(asOfMs).filter(({ instanceId }) => instanceId === id);
  return own.sort((a, b) => a.cardIndex - b.cardIndex || a.deviceIndex - b.deviceIndex);
}

/** Device 0 of card 0: other cards have a device 0 of their own. */
export const primaryOf = (all: readonly NetworkInterface[]): NetworkInterface | undefined =>
  all.find(({ deviceIndex, cardIndex }) => deviceIndex === 0 && cardIndex === 0);

export function attachmentOf(eni: NetworkInterface): XmlObject | undefined {
  if (eni.instanceId === '') return undefined;
  return {
    attachmentId: `eni-attach-${eni.id.slice(4)}`,
    instanceId: eni.instanceId,
    deviceIndex: eni.deviceIndex,
    networkCardIndex: eni.cardIndex,
    status: eni.state === 'in-use' ? 'attached' : eni.state,
  };
}

/** The value of SourceDestCheck; throws InvalidParameterValue for neither true nor false. */
export function checkValueOf(params: Params): boolean {
  const value = text(params, 'SourceDestCheck.Value').toLowerCase();
  if (value === 'true' || value === 'false') return value === 'true';
  throw invalidValue('sourceDestCheck', value);
}

export function setCheck({ region, nowMs }: Request, eni: NetworkInterface, check: boolean): void {
  if (eni.sourceDestCheck !== check)
    region.interfaces.put({ ...eni, sourceDestCheck: check }, nowMs);
}

/** The real call changes one of these attributes at a time. */
const attributes = ['SourceDestCheck', 'Description', 'SecurityGroupId', 'Attachment'];

export const modifyNetworkInterfaceAttribute = mutation(
  ['NetworkInterfaceId', ...attributes],
  (request) => {
    const { region, params } = request;
    const id = required(params, 'NetworkInterfaceId');
    const eni = region.interfaces.get(id);
    if (eni === undefined) throw unknownId('eni', [id]);
    const named = new Set([...params.keys()].map((name) => name.split('.')[0] ?? ''));
    const given = attributes.filter((name) => named.has(name));
    if (given.length > 1)
      throw new Refusal('InvalidParameterCombination', 'Fields cannot be changed together');
    if (given.length === 0) throw missing('SourceDestCheck');
    if (given[0] === 'SourceDestCheck') setCheck(request, eni, checkValueOf(params));
    return { return: true };
  },
);

// Subnets and availability zones: where endpoints and nodes are.

const subnets = ({ region }: Request): Listing<Subnet> => ({
  store: region.subnets,
  prefix: 'subnet',
  idParam: 'SubnetId',
  facetsOf: (subnet) => ({
    'subnet-id': [subnet.id],
    'vpc-id': [subnet.vpcId],
    'availability-zone': [subnet.zone],
    'availability-zone-id': [subnet.zoneId],
    'cidr-block': [subnet.cidr],
    state: [subnet.state],
  }),
  filterNames: [
    'subnet-id',
    'vpc-id',
    'availability-zone',
    'availability-zone-id',
    'cidr-block',
    'state',
  ],
});

export const describeSubnets = read(['SubnetId'], (request) => {
  const { items, nextToken } = page(request, subnets(request));
  const subnetSet = items.map((subnet) => ({
    subnetId: subnet.id,
    state: subnet.state,
    vpcId: subnet.vpcId,
    cidrBlock: subnet.cidr,
    availableIpAddressCount: 200,
    availabilityZone: subnet.zone,
    availabilityZoneId: subnet.zoneId,
    ownerId: request.account.id,
    tagSet: tagSetUnlessEmpty(subnet.tags),
  }));
  return { subnetSet, nextToken };
});

// CreateTags changes all the resources that it names, or none.

const MOST_TAGS = 50;

/** Throws TagLimitExceeded for more tags than a thing may have. */
export function checkTagCount(given: Tags): void {
  if (Object.keys(given).length <= MOST_TAGS) return;
  throw new Refusal('TagLimitExceeded', `The maximum number of tags is ${MOST_TAGS}`);
}

export const createTags = mutation(['ResourceId', 'Tag'], (request) => {
  const given = tags(request.params, 'Tag');
  if (Object.keys(given).length === 0) throw missing('Tag');
  const tagged = named(request).map((resource) => ({
    ...resource,
    tags: { ...resource.tags, ...given },
  }));
  for (const resource of tagged) checkTagCount(resource.tags);
  return putAll(request, tagged);
});

function named({ region, params }: Request): Resource[] {
  const ids = list(params, 'ResourceId');
  if (ids.length === 0) throw missing('ResourceId');
  return ids.map((id) => {
    const resource = storeOf(region, id).get(id);
    if (resource === undefined) throw unknownId(id.slice(0, id.lastIndexOf('-')), [id]);
    return resource;
  });
}

function putAll({ region, nowMs }: Request, resources: readonly Resource[]): { return: boolean } {
  for (const resource of resources) storeOf(region, resource.id).put(resource, nowMs);
  return { return: true };
}

export const tagSet = (tags: Tags): Xml =>
  Object.entries(tags).map(([key, value]) => ({ key, value }));

/** Replies leave out the set for instances and subnets without tags. */
export const tagSetUnlessEmpty = (tags: Tags): Xml =>
  Object.keys(tags).length === 0 ? undefined : tagSet(tags);
