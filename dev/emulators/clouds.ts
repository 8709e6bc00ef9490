/** The clouds that `make up CLOUD=` starts, with the place that the examples name. */
import { openAzure } from './azure/open.ts';
import { openGcp } from './gcp/open.ts';
import type { Machine } from './https.ts';

interface Started {
  /** For aws-sync. */
  readonly env: Readonly<Record<string, string>>;
  readonly machines: readonly Machine[];
  stop(): Promise<void>;
}

export type EmulatedCloud = 'azure' | 'gcp';

/** Each writes its files into `folder`. Writes take seconds here, not minutes. */
export const emulatedClouds: Readonly<Record<EmulatedCloud, (folder: string) => Promise<Started>>> =
  {
    azure: async (folder) => {
      const { cloud, env, close } = await openAzure(folder);
      cloud.writeMs = 3_000;
      const machines = [1, 2, 3].map((n) =>
        cloud.machine(`worker-${n}`, `10.0.2.${n + 3}`, `${n}`),
      );
      return { env, machines, stop: close };
    },
    gcp: async (folder) => {
      const { cloud, env, close } = await openGcp(folder);
      Object.assign(cloud, { writeMs: 500, restartMs: 5_000 });
      Object.assign(cloud.spokes, { createMs: 3_000, updateMs: 1_000 });
      const machines = [1, 2, 3].map((n) => cloud.machine(`worker-${n}`, `10.0.2.${n + 3}`));
      return { env, machines, stop: close };
    },
  };
