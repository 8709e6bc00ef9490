/** Waits until a replica is the leader or a standby. */
import type { ServiceProcess } from '../../../dev/controlplane/services.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

export async function untilRole(
  service: ServiceProcess,
  role: 'leader' | 'standby',
): Promise<void> {
  const waiting = { everyMs: 10, detail: () => `\n${service.logTail()}` };
  await eventually(`the ${service.name} is ${role}`, waiting, async () => {
    return (await service.role()) === role;
  });
}
