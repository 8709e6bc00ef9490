/** The table of a router's standings. */
import { standingRules } from '../../services/bgp/state/standing.ts';
import { section } from './table.ts';

const useTexts = {
  drain: 'a drain counts on it',
  edit: 'an edit counts on it',
  verdict: 'its own turn is judged',
} as const;

export function standingSections(): string[] {
  const rows = standingRules.map(([when, , standing, ...uses]) => [
    when,
    standing,
    uses.map((use) => useTexts[use]).join(', ') || '–',
  ]);
  return [section('Standings of a router', ['when', 'standing', 'effect'], rows)];
}
