/** The same answers from two sources: the text of the commands, and what the page shows. */
import type { Page } from 'playwright-core';
import { main } from '../../../cli/main.ts';
import { screenAt } from '../../cli/stage.ts';

export interface Questions {
  readonly egressIP: string;
  readonly address: string;
  /** The node that the plan loses. */
  readonly lost: string;
}

export interface Answers {
  readonly verdict: string;
  /** `ADDRESS on NODE`, as the map draws them. */
  readonly moves: readonly string[];
  readonly planLines: readonly string[];
  readonly planProblems: number;
  readonly why: string;
  /** `NODE: VERDICT` */
  readonly nodes: readonly string[];
  /** The objects with a problem; the page groups them by cause. */
  readonly troubled: readonly string[];
  readonly isWell: boolean;
  readonly sessions: readonly string[];
  readonly headroom: readonly string[];
}

const verdicts: Readonly<Record<number, string>> = { 0: 'Safe', 2: 'Not safe', 3: 'Not confirmed' };

const PLAN_LINE: RegExp = /^(.*(?:status write|chooses|be closed|Not safe:|Warning:).*)$/;

const sortedSet = (texts: readonly string[]): string[] => [...new Set(texts)].sort();

const nameOf = (object: string): string =>
  object.startsWith('cudnbgpconfig/') ? 'BGP routing' : (object.split('/')[1] ?? '');

const linesIn = (text: string, pattern: RegExp): string[] =>
  text.split('\n').flatMap((line) => pattern.exec(line)?.slice(1).join(' ') ?? []);

export async function commandAnswers(
  env: NodeJS.ProcessEnv,
  { egressIP, address, lost }: Questions,
): Promise<Answers> {
  const run = async (...words: readonly string[]) => {
    const screen = screenAt(0, { env, nowMs: Date.now, err: () => {} });
    return { code: await main(words, screen), text: screen.text() };
  };
  const json = async (...words: readonly string[]) =>
    JSON.parse((await run(...words, '-o', 'json')).text);
  const [plan, planned, [why], status, { problems }] = await Promise.all([
    run('plan', '--lose', lost),
    json('plan', '--lose', lost),
    json('why', egressIP, address),
    run('status', '--all'),
    json('status'),
  ]);
  const changes: { address: string; to: string }[] = planned.addresses;
  const troubles: { object: string; address?: string }[] = problems;
  const nodes: { node: string; verdict: string }[] = why.nodes;
  return {
    verdict: verdicts[plan.code] ?? `exit code ${plan.code}`,
    moves: changes.flatMap((one) => (one.to === '' ? [] : `${one.address} on ${one.to}`)).sort(),
    planLines: linesIn(plan.text, PLAN_LINE),
    planProblems: planned.problems.length,
    why: why.summary,
    nodes: nodes.map(({ node, verdict }) => `${node}: ${verdict}`).sort(),
    troubled: sortedSet(troubles.map(({ object, address: own }) => own ?? nameOf(object))),
    isWell: status.code === 0,
    sessions: linesIn(status.text, / (worker-\d) +([\d.]+) +\d+ +(.+?) {2}/).sort(),
    headroom: linesIn(status.text, /^HEADROOM +(.*)$/).sort(),
  };
}

const textsOf = async (page: Page, selector: string): Promise<string[]> =>
  (await page.locator(selector).allTextContents()).map((text) => text.replace(/\s+/g, ' ').trim());

/** One page has the plan and the panel open, and another one has the headroom. */
export async function pageAnswers(planning: Page, plain: Page): Promise<Answers> {
  const pairs = (rows: string, first: string, second: string): Promise<string[][]> =>
    planning.evaluate(`[...document.querySelectorAll('${rows}')].flatMap((row) =>
      [...row.querySelectorAll('${second}')].map((one) =>
        [row.querySelector('${first}').textContent, one.textContent]))`);
  const moves = await pairs('.node', '.title b', '.planned .ip');
  const nodes = await pairs('.chosen .folded tr:first-child', 'td', 'th button');
  const titles = await textsOf(plain, '.troubles .card > .head > b');
  const effects = await textsOf(plain, '.troubles details button');
  const sessions = await textsOf(plain, '[aria-label^="BGP in"] li');
  return {
    verdict: (await textsOf(planning, '.plan .verdict')).join(),
    moves: moves.map(([node, address]) => `${address} on ${node}`).sort(),
    planLines: linesIn((await textsOf(planning, '.sentences p')).join('\n'), PLAN_LINE),
    planProblems: await planning.locator('.foreseen .card').count(),
    why: (await textsOf(planning, '.chosen :is(.answer, .said.bad)'))
      .join()
      .replace(/ \((\d+[smh])+\)/, ''),
    nodes: nodes.map(([verdict, node]) => `${node}: ${verdict}`).sort(),
    // A card that only counts its effects has no object of its own.
    troubled: sortedSet([
      ...titles.filter((title) => !/^(\d+ address|BGP sessions)/.test(title)),
      ...effects.map((text) => text.split(' ')[0] ?? ''),
    ]),
    isWell: (await plain.locator('header.well').count()) === 1,
    sessions: sessions.map((text) => text.replace(/ (━━|╍ ╍|▲)/g, '')).sort(),
    headroom: (await textsOf(plain, '.headroom p')).sort(),
  };
}
