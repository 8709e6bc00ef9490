/** Serves one call of the emulated AWS: a pure function of state, call and time. */
import { authenticate, authorize, limitOf, permissionsOf, take } from './access.ts';
import {
  createTags,
  describeInstances,
  describeSubnets,
  modifyNetworkInterfaceAttribute,
} from './actions/instances.ts';
import {
  createRouteServerPeer,
  deleteRouteServerPeer,
  describeRouteServerEndpoints,
  describeRouteServerPeers,
  describeRouteServers,
  getRouteServerPropagations,
} from './actions/route-servers.ts';
import { assumeRoleWithWebIdentity, getCallerIdentity } from './actions/sts.ts';
import { accountOf, advanceTime, regionOf } from './cloud.ts';
import { checkAfter, checkBefore, type Outcome } from './invariants.ts';
import type { EmulatedCloud, Fault, Key } from './model.ts';
import {
  type Action,
  expired,
  type Params,
  Refusal,
  type Request,
  text,
  throttled,
} from './request.ts';
import type { XmlObject } from './xml.ts';

export interface Answer {
  readonly service: 'ec2' | 'sts';
  readonly action: string;
  readonly requestId: string;
  /** HTTP status of the reply. */
  readonly status: number;
  /** '' for success. */
  readonly code: string;
  readonly message: string;
  readonly body: XmlObject;
  /** `cut`: the connection is closed without an answer; `hang`: it stays open without one. */
  readonly delivery: 'reply' | 'cut' | 'hang';
  readonly afterMs: number;
}

/** Carries out the call and returns what the client gets. */
export function serve(cloud: EmulatedCloud, call: Call, nowMs: number): Answer {
  advanceTime(cloud, nowMs);
  cloud.hasBegun = true;
  const name = text(call.params, 'Action');
  const key = cloud.keys.get(call.keyId);
  const fault = faultFor(cloud.faults, {
    account: key?.account ?? '',
    region: call.region,
    action: name,
    params: call.params,
  });
  const request = requestOf(cloud, call, name, key, nowMs);
  const effect = perform(request, call, fault);
  const answer = answerOf(cloud, call, name, fault, effect);
  cloud.log.push({ atMs: nowMs, action: name, code: answer.code, applied: effect.applied });
  return answer;
}

function requestOf(
  cloud: EmulatedCloud,
  call: Call,
  action: string,
  key: Key | undefined,
  nowMs: number,
): Request {
  const lags = cloud.options.lagsMs;
  const lagMs = lags.length === 1 ? (lags[0] ?? 0) : cloud.random.one(lags);
  return {
    cloud,
    account: accountOf(cloud, key?.account ?? ''),
    region: regionOf(cloud, key?.account ?? '', call.region),
    key,
    client: call.client ?? '',
    action,
    params: call.params,
    nowMs,
    asOfMs: nowMs - lagMs,
  };
}

function answerOf(
  cloud: EmulatedCloud,
  { service }: Call,
  action: string,
  fault: Fault | undefined,
  { body, refusal }: Effect,
): Answer {
  const requestId = requestIdOf(cloud);
  const afterMs = fault?.kind === 'slow' ? (fault.ms ?? 1_000) : 0;
  const status = refusal?.status ?? 200;
  const code = refusal?.code ?? '';
  const message = refusal?.message ?? '';
  const answer = { service, action, requestId, status, code, message, body, afterMs };
  switch (fault?.kind) {
    case 'cut':
    case 'lost-reply':
      return { ...answer, delivery: 'cut' };
    case 'hang':
    case 'hang-after-apply':
      return { ...answer, delivery: 'hang' };
    case 'fail-after-apply': {
      const internal = { status: 500, code: 'InternalError', message: 'An internal error' };
      return { ...answer, ...(refusal === undefined ? internal : {}), delivery: 'reply' };
    }
    default:
      return { ...answer, delivery: 'reply' };
  }
}

function requestIdOf(cloud: EmulatedCloud): string {
  const digits = (count: number): string =>
    Array.from({ length: count }, () => Math.floor(cloud.random.next() * 16).toString(16)).join('');
  return [8, 4, 4, 4, 12].map(digits).join('-');
}

// Checks of a call, in EC2's order, then its action.

export interface Call {
  readonly service: 'ec2' | 'sts';
  readonly region: string;
  readonly keyId: string;
  readonly sessionToken: string;
  /** With `Action` and `Version`. */
  readonly params: Params;
  /** Tells apart processes that share a key. */
  readonly client?: string;
}

const versions = { ec2: '2016-11-15', sts: '2011-06-15' };

/** What the call did, whatever the client learns. */
export interface Effect {
  readonly body: XmlObject;
  readonly refusal: Refusal | undefined;
  readonly applied: boolean;
}

/** Runs the action and checks the invariants before and after it. */
export function perform(request: Request, call: Call, fault: Fault | undefined): Effect {
  const action = actions.get(request.action);
  const mutates = action?.mutates ?? false;
  const before = checkBefore(request, mutates && !isDryRun(request.params));
  let effect: Effect;
  try {
    if (fault?.kind === 'cut' || fault?.kind === 'hang')
      throw new Refusal('Unsent', 'The connection ends before the call is read', 0);
    const body = admitted(request, call, action, fault).run(request);
    effect = { body, refusal: undefined, applied: mutates };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    effect = { body: {}, refusal: error, applied: false };
  }
  checkAfter(request, before, outcomeOf(request, effect, mutates, fault));
  return effect;
}

const isDryRun = (params: Params): boolean => text(params, 'DryRun') === 'true';

function outcomeOf(
  request: Request,
  effect: Effect,
  mutates: boolean,
  fault: Fault | undefined,
): Outcome {
  const lost = ['fail-after-apply', 'lost-reply', 'hang-after-apply'].includes(fault?.kind ?? '');
  return {
    mutates: mutates && !isDryRun(request.params),
    applied: effect.applied,
    delivered: effect.refusal === undefined && !lost,
    more: effect.body['nextToken'] !== undefined,
  };
}

/** The action, if the call may run it. Throws Refusal otherwise. */
function admitted(
  request: Request,
  call: Call,
  action: Action | undefined,
  fault: Fault | undefined,
): Action {
  const { cloud, account, region, params, nowMs } = request;
  const refusal = refusalOf(fault, call.service);
  if (refusal !== undefined) throw refusal;
  if (action?.service !== call.service || text(params, 'Version') !== versions[call.service])
    throw new Refusal(
      'InvalidAction',
      `The action ${request.action} is not valid for this web service.`,
    );
  if (request.action !== 'AssumeRoleWithWebIdentity') {
    const key = authenticate(cloud, call.service, call.keyId, call.sessionToken, nowMs);
    checkThrottle(request, call);
    if (region.disabled)
      throw new Refusal('OptInRequired', 'You are not subscribed to this service.');
    const tagged = params.has('TagSpecification.1.ResourceType');
    if (call.service === 'ec2') authorize(account, key, permissionsOf(request.action, tagged));
  }
  checkNames(action, params);
  if (isDryRun(params))
    throw new Refusal(
      'DryRunOperation',
      'Request would have succeeded, but DryRun flag is set.',
      412,
    );
  return action;
}

function checkThrottle({ region, action, params, nowMs }: Request, { service }: Call): void {
  const limit = limitOf(action, service, params);
  if (!take(region.buckets, `${action} ${limit.name}`, limit, nowMs)) throw throttled();
}

function checkNames({ takes }: Action, params: Params): void {
  for (const name of params.keys()) {
    const first = name.split('.')[0] ?? '';
    if (!takes.includes(first) && first !== 'Action' && first !== 'Version')
      throw new Refusal('UnknownParameter', `The parameter ${first} is not recognized`);
  }
}

interface FaultTarget {
  readonly account: string;
  readonly region: string;
  readonly action: string;
  readonly params: Params;
}

/** The first fault that applies to the call; it is removed once it has applied `times` times. */
export function faultFor(faults: Fault[], call: FaultTarget): Fault | undefined {
  const fault = faults.find((one) => hits(one, call));
  if (fault === undefined) return undefined;
  if ((fault.skip ?? 0) > 0) {
    fault.skip = (fault.skip ?? 0) - 1;
    return undefined;
  }
  fault.times = (fault.times ?? 1) - 1;
  if (fault.times <= 0) faults.splice(faults.indexOf(fault), 1);
  return fault;
}

function hits(fault: Fault, call: FaultTarget): boolean {
  if (fault.action !== '*' && fault.action !== call.action) return false;
  if ((fault.account ?? call.account) !== call.account) return false;
  if ((fault.region ?? call.region) !== call.region) return false;
  return Object.entries(fault.when ?? {}).every(([name, value]) => {
    const given = call.params.get(name);
    return value === '*' ? given !== undefined : given === value;
  });
}

/** The error that a fault causes before the call has an effect, if any. */
export function refusalOf(fault: Fault | undefined, service: string): Refusal | undefined {
  switch (fault?.kind) {
    case 'throttle':
      return service === 'sts' ? new Refusal('Throttling', 'Rate exceeded') : throttled();
    case 'unavailable':
      return new Refusal(
        'Unavailable',
        'The server is overloaded and cannot handle the call.',
        503,
      );
    case 'internal':
      return new Refusal('InternalError', 'An internal error has occurred', 500);
    case 'expired':
      return expired(service);
    case 'error':
      return new Refusal(
        fault.code ?? 'InternalError',
        fault.message ?? 'Ordered by a test',
        fault.status ?? 400,
      );
    default:
      return undefined;
  }
}

export const actions: ReadonlyMap<string, Action> = new Map([
  ['AssumeRoleWithWebIdentity', assumeRoleWithWebIdentity],
  ['CreateRouteServerPeer', createRouteServerPeer],
  ['CreateTags', createTags],
  ['DeleteRouteServerPeer', deleteRouteServerPeer],
  ['DescribeInstances', describeInstances],
  ['DescribeRouteServerEndpoints', describeRouteServerEndpoints],
  ['DescribeRouteServerPeers', describeRouteServerPeers],
  ['DescribeRouteServers', describeRouteServers],
  ['DescribeSubnets', describeSubnets],
  ['GetCallerIdentity', getCallerIdentity],
  ['GetRouteServerPropagations', getRouteServerPropagations],
  ['ModifyNetworkInterfaceAttribute', modifyNetworkInterfaceAttribute],
]);
