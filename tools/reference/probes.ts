/** The prober's table of verdicts. */
import { rules } from '../../services/watcher/probes/rules.ts';
import { section } from './table.ts';

const verdictTexts = {
  unknown: 'none yet',
  suspect: 'suspect',
  unconfirmed: 'unconfirmed',
  unreachable: 'unreachable',
} as const;

export function verdictSections(): string[] {
  const rows = rules.map(([when, verdict, ...spans]) => [
    when.text,
    verdictTexts[verdict],
    ...spans.map((span) => (span === '-' ? '–' : span)),
  ]);
  return [
    section('Verdicts', ['when', 'verdict', 'new node', 'egress node', 'only a router'], rows),
  ];
}
