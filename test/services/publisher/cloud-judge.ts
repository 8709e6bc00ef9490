/** A cloud controller in single steps, and a judge of what the publisher writes meanwhile. */
import { CLOUD_FINALIZER } from '../../../core/cloud-private-ip.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import {
  type CloudStatus,
  finalizersOf,
  hasStatus,
  nextStep,
  statusObject,
} from '../../../simulation/cloud-protocol.ts';
import type { ClusterModel, Json } from './cluster-model.ts';

const CONFIGS = 'cloudprivateipconfigs';

/** One step of the cloud controller (rule C2). False when it has nothing to do. */
export function cloudStep(
  model: ClusterModel,
  name: string,
  cloud: {
    readonly nodes: ReadonlySet<string>;
    readonly canMove: boolean;
    readonly fails: boolean;
  },
): boolean {
  const object = model.get(CONFIGS, name);
  if (object === undefined) return false;
  const report = (status: CloudStatus): void =>
    model.edit(CONFIGS, name, (one) => (one.status = statusObject(status, 0)));
  const others = finalizersOf(object).filter((one) => one !== CLOUD_FINALIZER);
  const setFinalizers = (finalizers: readonly string[]): void =>
    model.edit(CONFIGS, name, ({ metadata }) => (metadata.finalizers = finalizers));
  const step = nextStep(object, cloud.canMove, (node) => cloud.nodes.has(node));
  if (step.kind === 'None') return false;
  if (step.kind === 'Write') report(step.status);
  else if (step.kind === 'Call') {
    const failed = { node: step.failedOn, assigned: 'False', message: 'quota' } as const;
    if (!hasStatus(object, step.pending)) report(step.pending);
    else if (cloud.fails) report(failed);
    else if (step.done !== undefined) report(step.done);
    else setFinalizers(others);
  } else setFinalizers([...others, CLOUD_FINALIZER]);
  return true;
}

const itemsOf = (object: Json): readonly string[] =>
  listOf(property(object?.status, 'items')).map(
    (item) => `${textOf(property(item, 'egressIP'))} ${textOf(property(item, 'node'))}`,
  );

/** What the publisher may never write on a cloud (rule C3); `violations` grows with each. */
export function judge(model: ClusterModel, violations: string[]): void {
  const holders = (address: string): readonly string[] =>
    model
      .list('egressips')
      .filter((object) => itemsOf(object).some((item) => item.startsWith(`${address} `)))
      .map(({ metadata }) => metadata.name);

  const judgeStatus = (before: Json, after: Json): void => {
    const { name } = after.metadata;
    for (const item of itemsOf(after).filter((one) => !itemsOf(before).includes(one))) {
      const [address = '', node] = item.split(' ');
      const others = holders(address).filter((holder) => holder !== name);
      if (others.length > 0)
        violations.push(`${item} enters ${name} while ${others.join()} has it`);
      const config = model.cloudConfig(address);
      const isThere = config?.node === node && config?.statusNode === node;
      const isConfirmed = isThere && config?.assigned === 'True' && !config.deleting;
      if (!isConfirmed || config.owner !== name)
        violations.push(`${item} of ${name} is not confirmed: ${JSON.stringify(config)}`);
    }
  };

  const judgeConfig = (before: Json, after: Json): void => {
    const { name, annotations } = before.metadata;
    if (!annotations?.['k8s.ovn.org/egressip-owner-ref'])
      violations.push(`${name} has no owner and is written`);
    const isMoved = after?.spec.node !== before.spec.node || after.metadata.deletionTimestamp;
    if (isMoved && holders(name).length > 0)
      violations.push(`${name} is moved or deleted while ${holders(name).join()} has it`);
  };

  model.onWrite = (before, after) => {
    if ((before ?? after).spec.egressIPs !== undefined) judgeStatus(before, after);
    else if (before !== undefined) judgeConfig(before, after);
  };
}
