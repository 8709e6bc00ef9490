/** The primary network interfaces of virtual machines, and their IP forwarding. */
import type { CloudChange, CloudInstance, CloudSnapshot } from '../../core/cloud-port.ts';
import { isObject, listOf, property, textOf } from '../../core/json.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { failed } from '../cloud/json-client.ts';
import { type Arm, isGone, operationOf, READ_OPERATION } from './arm.ts';

const INTERFACES = 'Microsoft.Network/networkInterfaces';
const WRITE = `${INTERFACES}/write`;

/** The pauses between readings after a write, ten minutes in all. Then discoveries follow it. */
const pausesMs = Array.from({ length: 65 }, (_, index) => Math.min(index + 1, 10) * 1_000);

const stateOf = (nic: unknown): string => textOf(property(nic, 'properties', 'provisioningState'));
const hasFailed = (nic: unknown): boolean => ['Failed', 'Canceled'].includes(stateOf(nic));

/** An interface names its machine, so no permission on machines is needed. */
export async function readInstances(
  arm: Arm,
  ids: readonly string[],
): Promise<Pick<CloudSnapshot, 'instances' | 'instancesFailure'>> {
  const groups = new Set(ids.map((id) => id.split('/').slice(0, 5).join('/')));
  const all: unknown[] = [];
  for (const group of groups)
    try {
      all.push(...(await arm.list(`${INTERFACES}/read`, `${group}/providers/${INTERFACES}`)));
    } catch (error) {
      if (error instanceof CallFailed && error.failure.failureClass === 'permission')
        return { instances: [], instancesFailure: error.failure };
      if (!isGone(error)) throw error;
    }
  const byMachine = Map.groupBy(all, (one) =>
    textOf(property(one, 'properties', 'virtualMachine', 'id')).toLowerCase(),
  );
  const instances = ids.flatMap((id) => {
    const primary = primaryOf(byMachine.get(id) ?? []);
    return primary === undefined ? [] : [instanceOf(id, primary)];
  });
  return { instances, instancesFailure: undefined };
}

/** The only one need not say that it is primary. */
const primaryOf = (all: readonly unknown[]): unknown =>
  all.length === 1 ? all[0] : all.find((one) => property(one, 'properties', 'primary') === true);

function instanceOf(id: string, nic: unknown): CloudInstance {
  const properties = property(nic, 'properties');
  const configuration = primaryOf(listOf(property(properties, 'ipConfigurations')));
  const forwards = property(properties, 'enableIPForwarding');
  // The field has the new value as soon as a write is accepted, and keeps it if the write fails.
  const isKnown = typeof forwards === 'boolean' && stateOf(nic) === 'Succeeded';
  return {
    id,
    state: 'running',
    zone: '',
    subnet: '',
    interface: textOf(property(nic, 'id')),
    address: textOf(property(configuration, 'properties', 'privateIPAddress')),
    sourceDestCheck: isKnown ? (forwards ? 'off' : 'on') : '',
    ...(stateOf(nic) === 'Updating' && { isChanging: true }),
  };
}

/** A PUT replaces the whole interface, so all that was read goes back, unless it has changed. */
export async function setForwarding(
  arm: Arm,
  { interface: id, sourceDestCheck }: Extract<CloudChange, { kind: 'check' }>,
): Promise<null> {
  const nic = await arm.get(`${INTERFACES}/read`, id);
  const { properties, etag } = nic;
  if (!isObject(properties) || listOf(properties['ipConfigurations']).length === 0)
    throw arm.unreadable(`${INTERFACES}/read`);
  const changed = { ...properties, enableIPForwarding: sourceDestCheck === 'off' };
  const reply = await arm.put(WRITE, id, { ...nic, properties: changed }, textOf(etag));
  if (!hasFailed(await whenEnded(arm, id, reply.body))) return null;
  const failure = await arm.failureAt(operationOf(reply), WRITE);
  const unnamed = `Azure accepted the write, which then failed; ${READ_OPERATION} shows why`;
  throw failed('refused', WRITE, failure?.code ?? 'Failed', failure?.message ?? unnamed);
}

/** The interface after its write. Reading it needs no further permission, unlike the operation. */
async function whenEnded(arm: Arm, id: string, accepted: unknown): Promise<unknown> {
  const hasEnded = (nic: unknown): boolean => stateOf(nic) === 'Succeeded' || hasFailed(nic);
  if (hasEnded(accepted)) return accepted;
  for (const ms of pausesMs) {
    await arm.sleep(ms);
    const nic = await arm.get(`${INTERFACES}/read`, id).catch((error: unknown) => {
      // The write was accepted, so a reading that fails is no refusal of it.
      throw error instanceof CallFailed
        ? new CallFailed({ ...error.failure, failureClass: 'network' })
        : error;
    });
    if (hasEnded(nic)) return nic;
  }
  throw failed('server', WRITE, 'NotDone', 'Azure accepted the write, but has not finished it');
}
