/** Two routers with BFD, and two neighbors, of which one or both run BIRD. */
import { birdObstacle } from '../../../dev/labs/bgp/bird.ts';
import { lacks } from '../../lacks.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { besideBirds, openRoutedSite, type RoutedSite, slowPollMs } from '../bgp/routed-site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';

const WITH_BFD = { livenessDetection: 'bfd', holdTime: '90s' } as const;

export function describeBesideBird(
  title: string,
  birds: 1 | 2,
  tests: (site: () => RoutedSite) => void,
): void {
  describeRealBgp(`${title}, beside BIRD`, function (ground) {
    this.timeout(TIMEOUT_MS * 4);
    let site: RoutedSite;
    before(async function () {
      if (birdObstacle() !== '') lacks(this, birdObstacle());
      const options = { pollMs: slowPollMs, bgp: WITH_BFD, nodes: besideBirds(birds) };
      site = await openRoutedSite(ground(), options);
    });
    after(() => site?.stop());
    tests(() => site);
  });
}
