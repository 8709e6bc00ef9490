/** The parts in which the map gets the words of a problem. */
import assert from 'node:assert/strict';
import type { Problem } from '../../analysis/problems.ts';
import { command } from '../../cli/shared/blocks.ts';
import { partsOf } from '../../cli/shared/problem-parts.ts';
import { Instruction } from '../../core/shell.ts';

const kind = { reason: 'Any', severity: 'problem', topic: 'BGP', headline: () => '' } as const;
const CONSENT = 'kubectl annotate node a go=on';
const offering = `it has stopped; to go on, run: ${CONSENT}`;
const problem: Problem = { kind, object: 'node/a', cause: offering };

describe('the parts of a problem', () => {
  it('have the command of the remedy, and apart from it the one that the cause offers', () => {
    const remedy = new Instruction('run: ', 'sluice drain a');
    const offer = new Instruction('to go on, run: ', CONSENT);
    assert.deepEqual(partsOf({ ...problem, remedy, offer }), {
      cause: ['it has stopped'],
      remedy: ['run: ', command('sluice drain a')],
      offer: ['to go on, run: ', command(CONSENT)],
    });
  });

  it('offer no command in a cause that only quotes one, as of a tenant or a webhook', () => {
    for (const object of ['egressip/web', 'egressipclaim/team:web', 'bgprouting/prod', 'node/a']) {
      const { cause, offer } = partsOf({ ...problem, object });
      assert.deepEqual([cause, offer], [[offering], []]);
    }
  });

  it('have a place on the map instead of a reference to sluice why', () => {
    const referring = { ...problem, remedy: 'see sluice why node/b', explainedAt: 'node/b' };
    const found = [referring, problem].map((one) => partsOf(one));
    assert.deepEqual(
      found.map(({ remedy, explainedAt }) => [remedy, explainedAt]),
      [
        [[], 'node/b'],
        [[], 'node/a'],
      ],
    );
  });
});
