/** Designs of pools that break its rule. */
import { type Mutant, patch } from './mutant.ts';

const RULES: string = 'core/pools-admission.ts';
const ADMISSION: string = 'test/simulator/pools-admission.ts';
const UNMARKED: string = 'services/publisher/targets/egressip/unmarked.ts';
const rejected = { from: 'a rejected design of pools', world: 'pools' } as const;

export const poolsMutants: readonly Mutant[] = [
  {
    ...rejected,
    name: 'admission gives a new EgressIP no placeholders',
    seed: 400_021,
    patches: [patch(RULES, 'if (isMarked ||', 'if (true ||')],
  },
  {
    ...rejected,
    name: 'the publisher erases placeholders before the mark is there',
    seed: 400_001,
    patches: [patch(UNMARKED, 'if (marked ||', 'if (true ||')],
  },
  {
    ...rejected,
    name: 'placeholders stay beside a mark',
    seed: 400_001,
    patches: [patch(UNMARKED, 'if (marked ||', 'if ((marked && items.length > 0) ||')],
  },
  {
    ...rejected,
    name: 'the webhook fails open for the built-in controller',
    seed: 400_003,
    patches: [patch(ADMISSION, "webhookFailure('keep', this.state)", 'serve(request)')],
  },
  {
    ...rejected,
    name: 'the webhook fails open for a new EgressIP',
    seed: 400_035,
    patches: [
      patch(ADMISSION, "this.#sometimes('a dead webhook refused a creation')", 'return sent'),
    ],
  },
];
