/** Describes tests with real parts, which are skipped with a reason where these cannot run. */
import type { Suite } from 'mocha';
import { lacks } from '../lacks.ts';

/** How to describe a suite on `ground`: what its tests need, or the reason why that is missing. */
export const describeReal =
  <G extends object>(ground: G | string) =>
  (title: string, body: (this: Suite, ground: () => G) => void): void => {
    describe(title, function () {
      if (typeof ground === 'string')
        before(function () {
          lacks(this, ground);
        });
      body.call(this, () => {
        if (typeof ground === 'string') throw new Error(ground);
        return ground;
      });
    });
  };
