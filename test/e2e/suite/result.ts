/** The folder with the result of a run. People send it to others, so it has no credential. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { redactText } from '../../../cli/support-bundle/redact.ts';
import { printable } from '../../../core/sentences.ts';

export interface Outcome {
  readonly part: string;
  readonly title: string;
  readonly state: 'passed' | 'FAILED' | 'not run';
  readonly ms: number;
  /** What was expected and found, why it could not run, or what was measured. */
  readonly detail: string;
}

export function newFolder(parent: string): string {
  mkdirSync(parent, { recursive: true });
  const time = new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '');
  return mkdtempSync(join(parent, `${time}Z-`));
}

/** The path and the query of a URL may have a token. */
const withoutCredentials = (text: string): string =>
  printable(redactText(text.replaceAll(/(https?:\/\/)(?:[^\s/]*@)?([^\s/?#]+)\S*/g, '$1$2')));

export function lineOf({ part, title, state, ms, detail }: Outcome): string {
  const time = state === 'not run' ? '' : `${(ms / 1_000).toFixed(1)} s`;
  const head = `${state.padEnd(8)}${time.padStart(8)}  ${part}: ${title}`;
  return detail === '' ? head : `${head}\n${' '.repeat(20)}${withoutCredentials(detail)}`;
}

const countOf = (outcomes: readonly Outcome[], wanted: Outcome['state']): number =>
  outcomes.filter(({ state }) => state === wanted).length;

export const totalsOf = (outcomes: readonly Outcome[]): string =>
  (['passed', 'FAILED', 'not run'] as const)
    .map((state) => `${countOf(outcomes, state)} ${state.toLowerCase()}`)
    .join(', ');

/** `facts` are the versions and the platform. */
export function writeResult(
  folder: string,
  facts: Readonly<Record<string, string>>,
  outcomes: readonly Outcome[],
): void {
  const head = Object.entries(facts).map(
    ([name, value]) => `${name.padEnd(18)}${printable(value)}`,
  );
  const lines = [...head, '', ...outcomes.map(lineOf), '', totalsOf(outcomes), ''];
  writeFileSync(join(folder, 'summary.txt'), lines.join('\n'));
  writeFileSync(join(folder, 'junit.xml'), junitOf(facts, outcomes));
}

/** Mocha's own reporter would leave out why a scenario did not run, and add local paths. */
function junitOf(facts: Readonly<Record<string, string>>, outcomes: readonly Outcome[]): string {
  const quoted = (text: string): string =>
    `"${printable(text).replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`)}"`;
  const cases = outcomes.map(({ part, title, state, ms, detail }) => {
    const text = quoted(withoutCredentials(detail));
    const inner = {
      passed: detail && `<system-out>${text.slice(1, -1)}</system-out>`,
      FAILED: `<failure message=${text}/>`,
      'not run': `<skipped message=${text}/>`,
    }[state];
    const time = (ms / 1_000).toFixed(3);
    const names = `classname=${quoted(part)} name=${quoted(title)}`;
    return `  <testcase ${names} time="${time}">${inner}</testcase>`;
  });
  const properties = Object.entries(facts).map(
    ([name, value]) => `    <property name=${quoted(name)} value=${quoted(value)}/>`,
  );
  const [failures, skipped] = [countOf(outcomes, 'FAILED'), countOf(outcomes, 'not run')];
  const counts = `failures="${failures}" skipped="${skipped}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="Sluice" tests="${outcomes.length}" ${counts}>`,
    ...['  <properties>', ...properties, '  </properties>'],
    ...cases,
    '</testsuite>\n',
  ].join('\n');
}
