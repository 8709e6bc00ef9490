/** The assigner as a process: it needs NATS, and no permission at all in the cluster. */
import { readSelector } from '../../core/selector.ts';
import { serve } from '../../runtime/serve.ts';
import { withHeadroom } from './headroom/metrics.ts';
import { assigner } from './service.ts';

await serve('assigner', async ({ config }) => ({
  service: withHeadroom(assigner({ excluded: readSelector(config.noHostSubnetNodes) })),
  adapters: { paceMs: 15 },
}));
