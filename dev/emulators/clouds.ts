/** The clouds that `make up CLOUD=` starts, with the place that the examples name. */
import { ADDRESSES } from './azure/azure.ts';
import { openAzure } from './azure/open.ts';
import type { Accepts } from './frrk8s/daemon-set.ts';
import { openGcp } from './gcp/open.ts';
import type { Machine } from './https.ts';

interface Started {
  /** For aws-sync. */
  readonly env: Readonly<Record<string, string>>;
  readonly machines: readonly Machine[];
  /** A neighbor of the cloud needs a peer for the node; any other accepts. */
  readonly accepts: Accepts;
  stop(): Promise<void>;
}

export type EmulatedCloud = 'azure' | 'gcp';

/** Each writes its files into `folder`. Writes take seconds here, not minutes. */
export const emulatedClouds: Readonly<Record<EmulatedCloud, (folder: string) => Promise<Started>>> =
  {
    azure: async (folder) => {
      const { cloud, env, close } = await openAzure(folder);
      Object.assign(cloud, { writeMs: 3_000, interfaceWriteMs: 1_000 });
      const machines = [1, 2, 3].map((n) =>
        cloud.machine(`worker-${n}`, `10.0.2.${n + 3}`, `${n}`),
      );
      const accepts: Accepts = (neighbor, address) =>
        !ADDRESSES.includes(neighbor) || cloud.working.some(({ peerIp }) => peerIp === address);
      return { env, machines, accepts, stop: close };
    },
    gcp: async (folder) => {
      const { cloud, env, close } = await openGcp(folder);
      Object.assign(cloud, { writeMs: 500, restartMs: 5_000 });
      Object.assign(cloud.spokes, { createMs: 3_000, updateMs: 1_000 });
      const machines = [1, 2, 3].map((n) => cloud.machine(`worker-${n}`, `10.0.2.${n + 3}`));
      const accepts: Accepts = (neighbor, address) => {
        cloud.operations.settle();
        return (
          !cloud.interfaces.some(({ ipRange }) => String(ipRange).startsWith(`${neighbor}/`)) ||
          cloud.peers.some(
            (one) => one['ipAddress'] === neighbor && one['peerIpAddress'] === address,
          )
        );
      };
      return { env, machines, accepts, stop: close };
    },
  };
