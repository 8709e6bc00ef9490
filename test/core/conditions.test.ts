/** Which condition explains the phase of a config or a routing. */
import assert from 'node:assert/strict';
import { mainProblemOf } from '../../core/conditions.ts';

const falseWith = (type: string, reason: string) =>
  ({ type, reason, status: 'False', message: '' }) as const;

const patching = falseWith('NetworkOperatorPatched', 'Patching');
const withoutFrr = falseWith('FRRNamespaceReady', 'WaitingForFRR');
const refused = falseWith('FRRConfigurationApplied', 'ApplyFailed');
const applying = falseWith('FRRConfigurationApplied', 'Applying');
const zoneDown = falseWith('SessionsEstablished', 'ZoneDown');
const tooMany = falseWith('PrefixesWithinLimit', 'TooManyPrefixes');

describe('the condition that explains a phase', () => {
  for (const [step, failure] of [
    [patching, refused],
    [withoutFrr, refused],
    [applying, tooMany],
  ] as const)
    it(`is ${failure.reason} for Degraded, although ${step.reason} comes first`, () => {
      assert.equal(mainProblemOf({ phase: 'Degraded', conditions: [step, failure] }), failure);
    });

  it('is the missing FRR, and not the sessions that it costs', () => {
    const conditions = [withoutFrr, zoneDown];
    assert.equal(mainProblemOf({ phase: 'Degraded', conditions }), withoutFrr);
  });

  it('is the first step while the config is Configuring', () => {
    const conditions = [patching, refused];
    assert.equal(mainProblemOf({ phase: 'Configuring', conditions }), patching);
  });
});
