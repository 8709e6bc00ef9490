/** Pools fail over, and the cluster manager starts, while the webhook or the publisher is down. */
import { blockStart, markOf, untilServed } from './pools-site.ts';
import {
  DMZ,
  describeCases,
  describePools,
  itFailsOverWhile,
  site,
  webhook,
} from './pools-suite.ts';

describePools(() => {
  describeCases('with a webhook that fails', () =>
    itFailsOverWhile('is down', () => webhook.kill()),
  );
  describeCases('with an EgressIP that has no mark', unmarked);
});

function unmarked(): void {
  it('gets a free mark if it is created while the manager and the publisher are down', async () => {
    await Promise.all([site.stopSluice(), site.manager.stop()]);
    await site.request('late', ['10.0.5.2', '10.0.5.3'], DMZ);
    await site.manager.restart();
    await site.until('it has a mark', () => markOf(site, 'late') !== undefined);
    await site.restartSluice();
  });

  it('16: blocks a start beside a dead webhook, until that returns', async () => {
    await blockStart(site, 'blocking', '10.0.5.4');
    await webhook.restore();
    await untilServed(site);
    await site.request('next', ['10.0.5.5'], DMZ);
  });
}
