/** An attack on the event log with a stolen login. */
import { egressIPs } from '../../dev/cluster/objects.ts';
import { pathOf } from '../../dev/controlplane/api.ts';
import type { Installed } from '../chart/installed.ts';
import { type Login, steal } from './logins.ts';
import { messagesOf } from './messages.ts';
import { foreign, foreignNetwork, network } from './writes.ts';

/** Creates the objects that the events name, if they are missing. Returns how many it has sent. */
export async function sendHostileEvents(installed: Installed, login: Login): Promise<number> {
  const { api } = installed.plane;
  for (const object of foreign)
    if ((await api.call('GET', pathOf(object))).status === 404) await api.apply(object);
  const uidOf = async (path: string): Promise<string> => (await api.get(path)).metadata.uid;
  const messages = messagesOf(login, {
    network: await uidOf(network),
    foreignCudn: await uidOf(foreignNetwork),
    thief: await uidOf(`${egressIPs}/thief`),
  });
  const attacker = await steal(installed, login);
  try {
    await attacker.send(messages);
  } finally {
    await attacker.close();
  }
  return messages.length;
}
