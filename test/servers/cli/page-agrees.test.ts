/** After each step of a seeded sequence (`SEED=`), the page says what the commands say. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { DRAIN, EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import { nodes } from '../../../dev/cluster/objects.ts';
import { hasBrowser, openBrowser, openPage } from '../../../dev/ui/browser.ts';
import { openSite, routeNetworks, type Site } from '../../../dev/ui/site.ts';
import { steps } from '../../hooks.ts';
import { lacks } from '../../lacks.ts';
import { draw } from '../../simulator/draw.ts';
import { combinations } from '../../seeds.ts';
import { type Answers, commandAnswers, pageAnswers, type Questions } from './page-answers.ts';
import { holdPlayback } from './page-player.ts';

type Way = 'ask' | 'assist';

const SEED: number = Number(process.env['SEED'] ?? 1);
/** The page pauses seven times as long as an answer took, which is long on a busy machine. */
const MAX_WAIT_MS: number = 120_000;
/** The timeline of a young log moves on twice in each second. */
const REST_MS: number = 4_000;
const questions: Questions = { egressIP: 'web', address: '10.0.20.10', lost: 'worker-1' };
const asked: string = `on=egressip/web/${questions.address}&lose=node/${questions.lost}`;
/** The first is a router. No other node may host an address. */
const hosts: readonly string[] = ['worker-1', 'worker-2', 'worker-3'];

type Step = readonly [title: string, run: (site: Site) => Promise<unknown>];

const setReady = (node: string, ready: boolean): Step => [
  `${node} ${ready ? 'is back' : 'fails'}`,
  ({ cluster }) => cluster.setReady(node, ready),
];

const drain = (node: string, value: string | null): Step => [
  `${node} is ${value === null ? 'undrained' : 'drained'}`,
  ({ cluster }) =>
    cluster.api.patch(`${nodes}/${node}`, { metadata: { annotations: { [DRAIN]: value } } }),
];

const request = (addresses: number): Step => [
  `web has ${addresses} addresses`,
  ({ cluster }) =>
    cluster.egressIP(
      'web',
      Array.from({ length: addresses }, (_, index) => `10.0.20.1${index}`),
    ),
];

/** Each change is undone later, so the troubles overlap in another way for each seed. */
function sequenceOf(way: Way): readonly Step[] {
  const random = draw(SEED, way);
  const [spare, host] = [random.one(hosts.slice(1)), random.one(hosts)];
  const stories: Step[][] = [
    [setReady(spare, false), setReady(spare, true)],
    [drain(host, 'true'), drain(host, null)],
    [request(random.between(3, 4)), request(2)],
  ];
  // Then the plan loses the last router.
  if (way === 'ask') stories.push([drain('worker-4', 'true'), drain('worker-7', 'true')]);
  return stories.flat().flatMap(() => {
    const open = stories.filter(({ length }) => length > 0);
    return random.one(open).splice(0, 1);
  });
}

async function assertAgrees(
  title: string,
  pages: readonly [planning: Page, plain: Page],
  expect: () => Promise<Answers>,
  playsMs = 0,
): Promise<Answers> {
  for (const endMs = Date.now() + playsMs + MAX_WAIT_MS; ; await sleep(100)) {
    const [expected, shown] = [await expect(), await pageAnswers(...pages)];
    if (isDeepStrictEqual(shown, expected)) return expected;
    if (Date.now() > endMs) assert.deepEqual(shown, expected, `seed ${SEED}, after "${title}"`);
  }
}

for (const way of combinations(['ask', 'assist'] as const))
  describe(`the page and the commands, ${way === 'ask' ? 'by default' : 'in assist'}`, function () {
    if (!hasBrowser())
      return void it('agree', function () {
        lacks(this, 'Chromium is not installed');
      });
    steps();
    let site: Site;
    let browser: Browser;
    let pages: readonly [Page, Page];
    const complaints: string[] = [];
    /** What the commands said at rest, from `atMs` until the next step. */
    const past: { title: string; atMs: number; answers: Answers }[] = [];

    const open = (url: string, time: string): Promise<[Page, Page]> =>
      Promise.all([
        openPage(browser, `${url}#${time}${asked}`, complaints),
        openPage(browser, `${url}#${time}`, complaints),
      ]);

    before(async () => {
      [site, browser] = await Promise.all([openSite(way), openBrowser()]);
      for (const name of [...site.cluster.nodes.objects.keys()])
        await site.cluster.label(name, { [EGRESS_ASSIGNABLE]: hosts.includes(name) ? '' : null });
      if (way === 'ask') await routeNetworks(site);
      // A question about an EgressIP that the map does not have yet is refused with 404.
      await site.cluster.egressIP(questions.egressIP, [questions.address]);
      const first = await openPage(browser, site.url, complaints);
      await first.getByText(questions.address).first().waitFor();
      await first.close();
      pages = await open(site.url, '');
    });
    after(async () => {
      await browser?.close();
      await site?.stop();
    });

    it('agree after each failure, drain and edit', async () => {
      for (const [title, run] of [request(2), ...sequenceOf(way)]) {
        await run(site);
        // The answers count only if nothing was written while they were read.
        for (let isAtRest = false; !isAtRest;) {
          const before = await site.system.untilIdle(500);
          const answers = await assertAgrees(title, pages, () =>
            commandAnswers(site.env, questions),
          );
          const atMs = Date.now();
          isAtRest = isDeepStrictEqual(await site.system.writeCounts(), before);
          if (isAtRest) past.push({ title, atMs, answers });
        }
      }
      const verdicts = new Set(past.map(({ answers }) => answers.verdict));
      assert.ok(verdicts.has('Not safe'), 'no plan of the sequence was unsafe');
      assert.ok(
        past.some(({ answers }) => answers.moves.length > 0),
        'no plan moved an address',
      );
    });

    it('agree at rest without a question', async () => {
      const requests: string[] = [];
      const before = await site.system.untilIdle(2_000);
      for (const page of pages) page.on('request', (one) => requests.push(one.url()));
      await sleep(REST_MS);
      // Two routers are still drained, so Sluice goes on asking for their sessions.
      const inquiries = { bgpsessionstates: 0 };
      const after = await site.system.writeCounts();
      assert.deepEqual({ ...after, ...inquiries }, { ...before, ...inquiries });
      assert.deepEqual(requests, []);
      await Promise.all(pages.map((one) => one.close()));
    });

    it('agree during playback, and a link has the time on the clock', async () => {
      const startMs = past[0]?.atMs ?? 0;
      const player = { untilMs: startMs + 1 };
      const played = await open(site.url, `at=${new Date(startMs).toISOString()}&`);
      for (const page of played) {
        await holdPlayback(page, player);
        await page.getByLabel('Speed').selectOption('1');
        await page.getByRole('button', { name: 'Play' }).click();
      }
      for (const { title, atMs, answers } of past) {
        // During trouble, playback takes as long as the step did.
        const playsMs = atMs - player.untilMs;
        player.untilMs = atMs + 1;
        await assertAgrees(`${title}, played`, played, async () => answers, playsMs);
      }
      const [page] = played;
      await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      const clockMs = async (): Promise<number> =>
        Date.parse((await page.locator('.clock time').getAttribute('datetime')) ?? '');
      const earliestMs = await clockMs();
      await page.getByRole('button', { name: 'Copy link' }).click();
      const link = String(await page.evaluate('navigator.clipboard.readText()'));
      const linkMs = Date.parse(/at=([^&]+)/.exec(link)?.[1] ?? '');
      assert.ok(startMs < earliestMs && earliestMs <= linkMs && linkMs <= (await clockMs()), link);
      assert.deepEqual(complaints, []);
    });
  });
