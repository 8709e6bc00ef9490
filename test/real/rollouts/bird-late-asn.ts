/** BIRD is told of a new local ASN late, and waits after the errors that it has seen meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { describeBesideBird } from './beside-bird.ts';

const NEW_ASN: number = 65_010;

export function describeLateAsn(minutes: number): void {
  describeBesideBird(`a new ASN that the neighbors learn ${minutes} min late`, 2, (site) => {
    it('reaches both routers without a consent', async () => {
      await site().edit({ localASN: NEW_ASN });
      await eventually(
        'the first router has left',
        { withinMs: 300_000 },
        () => site().routes.length === 1,
      );
      await sleep(minutes * 60_000);
      await Promise.all(site().rig.birds.map((bird) => bird.expectAsn(NEW_ASN)));
      await site().untilSettled();
      await site().untilRoutes('ab');
      console.log(`    without a route: ${Math.round(site().takeOutageMs() / 1_000)} s`);
    });
  });
}
