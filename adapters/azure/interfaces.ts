/** The primary network interfaces of virtual machines, and their IP forwarding. */
import type { CloudChange, CloudInstance, CloudSnapshot } from '../../core/cloud-port.ts';
import { isObject, listOf, property, textOf } from '../../core/json.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { type Arm, isGone } from './arm.ts';

const INTERFACES = 'Microsoft.Network/networkInterfaces';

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
  // After a write that failed, the field has the new value although the network does not.
  const hasFailed = property(properties, 'provisioningState') === 'Failed';
  return {
    id,
    state: 'running',
    zone: '',
    subnet: '',
    interface: textOf(property(nic, 'id')),
    address: textOf(property(configuration, 'properties', 'privateIPAddress')),
    sourceDestCheck: typeof forwards !== 'boolean' || hasFailed ? '' : forwards ? 'off' : 'on',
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
  await arm.put(`${INTERFACES}/write`, id, { ...nic, properties: changed }, textOf(etag));
  return null;
}
