/** Decisions about BGP routing, for tests of the publisher. */
import type { AwsDecision } from '../../../core/events/aws.ts';
import type { BgpDecision, Condition, ManagedKind, Phase } from '../../../core/events/bgp.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { canonicalJson } from '../../../core/json.ts';
import { type PublisherHarness, routingHarness } from './harness.ts';
import type { Json } from './cluster-model.ts';

type ObjectDecided = Extract<BgpDecision, { kind: 'ObjectDecided' }>;
type ConfigDecided = Extract<BgpDecision, { kind: 'BgpConfigDecided' }>;
type RoutingDecided = Extract<BgpDecision, { kind: 'BgpRoutingDecided' }>;
export type AwsDecided = Extract<AwsDecision, { kind: 'AwsDecided' }>;

export const LABELS = {
  'app.kubernetes.io/managed-by': 'cudn-bgp-routing-operator',
  'sluice.dev/advertised': 'true',
};

export const frrSpec: Json = {
  nodeSelector: { matchLabels: { bgp_router: 'true' } },
  bgp: {
    routers: [
      {
        asn: 65_001,
        neighbors: [
          {
            address: '10.0.1.47',
            asn: 64_512,
            disableMP: true,
            toReceive: { allowed: { mode: 'all' } },
          },
        ],
      },
    ],
  },
};

/** An object that should exist, unless `given` says otherwise. */
export function decided(
  object: ManagedKind,
  name: string,
  given: Partial<Omit<ObjectDecided, 'spec'>> & { readonly spec?: Json } = {},
): ObjectDecided {
  const { spec = frrSpec, ...rest } = given;
  return {
    kind: 'ObjectDecided',
    object,
    name,
    uid: '',
    desired: 'present',
    labels: LABELS,
    removedLabels: [],
    owner: 'cudnbgpconfig/cluster',
    condition: 'FRRConfigurationApplied',
    because: 'zone a wants it',
    ...rest,
    spec: rest.desired === 'absent' ? '' : canonicalJson(spec),
  };
}

/** The FRRConfiguration cudn-bgp-a. */
export const frr = (given?: Parameters<typeof decided>[2]): ObjectDecided =>
  decided('FRRConfiguration', 'cudn-bgp-a', given);

export const frrIn = ({ model }: PublisherHarness): Json =>
  model.get('frrconfigurations', 'cudn-bgp-a');

export const condition = (
  type: string,
  status: Condition['status'] = 'True',
  reason = 'Applied',
  message = 'all is well',
): Condition => ({ type, status, reason, message });

/** The decision of one kind on an object of generation 1; `usual` has its other fields. */
const decisionOf =
  <Decided>(usual: Omit<Decided, 'uid' | 'generation' | 'phase' | 'conditions' | 'kubeEvents'>) =>
  (uid: string, phase: Phase, conditions: readonly Condition[], given: Partial<Decided> = {}) =>
    ({ ...usual, uid, generation: 1, phase, conditions, kubeEvents: [], ...given }) as Decided;

const fresh = { finalizer: true, wasReady: false, sinceMs: 0 };

export const configDecided = decisionOf<ConfigDecided>({
  kind: 'BgpConfigDecided',
  name: 'cluster',
  ...fresh,
});

export const routingDecided = decisionOf<RoutingDecided>({
  kind: 'BgpRoutingDecided',
  name: 'prod',
  network: 'prod',
  ownsNetwork: true,
  ...fresh,
});

export const awsDecided = decisionOf<AwsDecided>({
  kind: 'AwsDecided',
  name: 'cluster',
  status: '',
  released: false,
});

export const kubeEvent = (reason: KubeEvent['reason'], note: string): KubeEvent => ({
  reason,
  type: 'Normal',
  note,
});

const OURS = 'networking.openshift.io/v1alpha1';

/** A CUDNBgpConfig `cluster` in the cluster; returns its uid. */
export function config(bench: PublisherHarness, aws = false): string {
  const spec = {
    bgp: { localASN: 65_001, ...(!aws && { availabilityZones: [] }) },
    routerNodeSelector: { bgp_router: 'true' },
    ...(aws && { aws: { region: 'us-east-1', routeServerIDs: ['rs-1'] } }),
  };
  const object = { apiVersion: OURS, kind: 'CUDNBgpConfig', metadata: { name: 'cluster' }, spec };
  return bench.model.put('cudnbgpconfigs', object).metadata.uid;
}

/** The publisher creates FRRConfigurations only in such a cluster. */
export function withConfig(bench: PublisherHarness = routingHarness()): PublisherHarness {
  config(bench);
  return bench;
}

/** A CUDNBgpRouting in the cluster; returns its uid. */
export function routing(bench: PublisherHarness, name = 'prod'): string {
  const spec = { network: { name, subnets: ['10.100.0.0/16'] } };
  const object = { apiVersion: OURS, kind: 'CUDNBgpRouting', metadata: { name }, spec };
  return bench.model.put('cudnbgproutings', object).metadata.uid;
}

/** The FRRConfiguration cudn-bgp-a and its owner were written as decided. */
export async function settled(webhook?: (spec: Json) => Json): Promise<PublisherHarness> {
  const bench = routingHarness(undefined, undefined, webhook);
  const uid = config(bench);
  const conditions = [condition('FRRConfigurationApplied')];
  await bench.append('bgp', configDecided(uid, 'Ready', conditions), frr());
  await redecided(bench);
  bench.writes();
  bench.outcomes();
  return bench;
}

/** bgp has read the created object, and decides the same for its uid. */
export async function redecided(bench: PublisherHarness, name = 'cudn-bgp-a'): Promise<void> {
  const uid = bench.model.get('frrconfigurations', name)?.metadata.uid ?? '';
  await bench.append('bgp', decided('FRRConfiguration', name, { uid }));
}

/** A condition in the status of the CUDNBgpConfig. */
export const standing = (bench: PublisherHarness, type: string): Json =>
  bench.model
    .get('cudnbgpconfigs', 'cluster')
    .status?.conditions.find((one: Json) => one.type === type);
