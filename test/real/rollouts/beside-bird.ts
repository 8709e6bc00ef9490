/** Two routers with BFD, whose first neighbor is FRR, and whose second is BIRD. */
import { birdObstacle } from '../../../dev/labs/bgp/bird.ts';
import { lacks } from '../../lacks.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { besideBird, openRoutedSite, type RoutedSite, slowPollMs } from '../bgp/routed-site.ts';

export const WITH_BFD = { livenessDetection: 'bfd', holdTime: '90s' } as const;

export function describeBesideBird(title: string, tests: (site: () => RoutedSite) => void): void {
  describeRealBgp(`${title}, beside BIRD`, function (ground) {
    this.timeout(2_400_000);
    let site: RoutedSite;
    before(async function () {
      if (birdObstacle() !== '') lacks(this, birdObstacle());
      const options = { pollMs: slowPollMs, bgp: WITH_BFD, nodes: besideBird };
      site = await openRoutedSite(ground(), options);
    });
    after(() => site?.stop());
    tests(() => site);
  });
}
