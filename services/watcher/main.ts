/** Runs the watcher: it reads the cluster and probes nodes. */
import { openClock } from '../../adapters/clock.ts';
import { isApiReady } from '../../adapters/kubernetes/readiness.ts';
import { openProber } from '../../adapters/probes/prober.ts';
import { clusterOf } from '../../runtime/cluster.ts';
import { probeSettings, tuningOf } from '../../runtime/config/probe-file.ts';
import { watcherSettingsOf } from '../../runtime/config/watcher-settings.ts';
import { silenceOf, watchDependency } from '../../runtime/dependency-health.ts';
import { serve } from '../../runtime/serve.ts';
import type { Tuning } from './actions.ts';
import { unwatchedTimes, watcherPerform, watcherSources, watchOptional } from './adapter.ts';
import { podsOfRelease } from './objects/installation.ts';
import { theNodes, thePodNetwork } from './probes/dependency.ts';
import { watcher } from './service.ts';

await serve('watcher', async ({ config, logger, signal, vacancies }) => {
  const answers = (within: AbortSignal): Promise<boolean> => isApiReady(cluster, within);
  const kubernetesHealth = watchDependency('the Kubernetes API', answers, logger, signal);
  const cluster = await clusterOf(config, kubernetesHealth.trouble);
  const { probeCaFile: caFile, probeServerName: serverName } = config;
  const prober = openProber({
    tls: caFile === '' ? undefined : { caFile, serverName },
    hostCidrs: config.probeHostCidrs,
  });
  const tuning = tuningOf(config);
  const pods = config.pods === '' ? undefined : podsOfRelease(config.pods);
  const settings = { ...watcherSettingsOf(config), pods };
  const clock = openClock();
  const { probeSettings: path } = config;
  const reportFailure = (sentence: string): void => logger.warn(sentence);
  const tunings = (within: AbortSignal): AsyncIterable<Tuning> =>
    probeSettings(path, tuning, clock, reportFailure, within);
  // A client of its own, whose problems leave the watcher ready.
  const podCluster = await clusterOf(config, reportFailure);
  const tuned = path === '' ? undefined : tunings;
  const sources = watcherSources(cluster, clock, settings, tuned, podCluster);
  const apiSilentMs = silenceOf(answers, signal, config.standby);
  return {
    service: watcher(settings),
    adapters: {
      paceMs: 15,
      sources: (within) => [
        unwatchedTimes(vacancies(within)),
        ...sources(within),
        ...(pods === undefined ? [] : [watchOptional(podCluster, pods, clock, within)]),
      ],
      perform: watcherPerform(prober, cluster),
    },
    dependencies: [theNodes, thePodNetwork],
    checks: () => [kubernetesHealth.check(apiSilentMs())],
    apiSilentMs,
    close: async () => {
      prober.close();
      await Promise.all([cluster.close(), podCluster.close()]);
    },
  };
});
