/** How a component connects to the log. */
import type { LogOptions } from '../adapters/nats/options.ts';
import type { ServiceName } from '../core/events/event.ts';
import type { Config } from './config/config.ts';

export function logOptionsOf(config: Config, name: ServiceName): LogOptions {
  const { natsUser: user, natsPassword: password, natsCredentials: credentials } = config;
  const { natsCaFile: caFile, natsCertFile: certFile, natsKeyFile: keyFile } = config;
  const tls = { ...(caFile !== '' && { caFile }), ...(certFile !== '' && { certFile, keyFile }) };
  return {
    servers: config.natsUrl.split(','),
    name: `sluice-${name}`,
    prefix: config.prefix,
    replicas: config.logReplicas,
    makes: config.logStreams === 'make',
    limits: config,
    hasLease: true,
    ...(user !== '' && { user, password }),
    ...(credentials !== '' && { credentials }),
    ...(Object.keys(tls).length > 0 && { tls }),
  };
}
