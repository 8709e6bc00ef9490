/** Runs aws-sync, the only component that calls a cloud, and only if the spec names one. */
import { openAwsCloud } from '../../adapters/aws/cloud.ts';
import { hasCredentials } from '../../adapters/aws/ec2.ts';
import { openAzureCloud } from '../../adapters/azure/cloud.ts';
import { openClock } from '../../adapters/clock.ts';
import { byPlace } from '../../adapters/cloud/by-place.ts';
import { openGcpCloud } from '../../adapters/gcp/cloud.ts';
import { serve } from '../../runtime/serve.ts';
import { defaultTimes } from './actions.ts';
import { awsPerform, theCloud } from './adapter.ts';
import { awsSync } from './service.ts';

await serve('aws-sync', async ({ config, mayWrite }) => {
  const clock = openClock();
  const aws = {
    clock,
    random: Math.random,
    mayWrite,
    get environment(): boolean {
      return hasCredentials(process.env);
    },
  };
  const cloud = byPlace({
    aws: async () => openAwsCloud(aws),
    azure: async () => openAzureCloud({ clock, env: process.env, mayWrite }),
    gcp: async () => openGcpCloud({ clock, random: Math.random, env: process.env, mayWrite }),
  });
  return {
    service: awsSync({
      times: defaultTimes,
      peersPerEndpoint: config.awsPeersPerEndpoint,
      isShadow: config.mode === 'shadow',
    }),
    adapters: { paceMs: 50, perform: awsPerform(cloud, clock) },
    dependencies: [theCloud(cloud)],
    close: () => cloud.close(),
  };
});
