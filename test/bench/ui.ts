/** The page of `sluice ui` with 5,000 nodes and 20,000 addresses, in a real browser. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { hasBrowser, openBrowser } from '../../dev/ui/browser.ts';
import { nodeName } from './cluster.ts';
import type { Row } from './row.ts';

const SECONDS = 4;

/** Scrolls for some seconds while nodes fail, and counts the frames that are drawn. */
const scroll = `new Promise((resolve) => {
  const map = document.querySelector('main');
  const start = performance.now();
  let [frames, longest, last] = [0, 0, start];
  const step = (now) => {
    frames += 1;
    longest = Math.max(longest, now - last);
    last = now;
    map.scrollTop = (1 + Math.sin((now - start) / 600)) * 600;
    if (now - start < ${SECONDS * 1_000}) requestAnimationFrame(step);
    else resolve({ rate: frames / ${SECONDS}, longest });
  };
  requestAnimationFrame(step);
})`;

/** The first answers use up the burst that is allowed after a rest. */
const WARM_UP_MS: number = 30_000;
const MEASURED_MS: number = 60_000;

/** The processor time of the server, with its simulated cluster, while a plan is open. */
async function benchPlan(page: Page, server: ChildProcess): Promise<readonly Row[]> {
  const cpuMs = async (): Promise<number> => {
    server.send('cpu');
    return Number((await once(server, 'message'))[0]);
  };
  await page.evaluate(`location.hash = 'lose=node/${nodeName(1)}'`);
  await page.getByText('status write').waitFor({ timeout: 120_000 });
  await sleep(WARM_UP_MS);
  let plans = 0;
  page.on('response', (response) => (plans += Number(response.url().includes('/api/plan'))));
  const beforeMs = await cpuMs();
  await sleep(MEASURED_MS);
  const percent = (100 * ((await cpuMs()) - beforeMs)) / MEASURED_MS;
  const name = 'map of 5000 nodes with a plan';
  return [
    { name: `${name}: CPU of the server`, value: percent, unit: '% of a core', limit: 33 },
    { name: `${name}: renewals`, value: plans, unit: 'per minute', least: 1 },
  ];
}

/** Nothing where there is no browser. */
export async function benchUi(): Promise<readonly Row[]> {
  if (!hasBrowser()) {
    console.log('ui is skipped: this machine has no Chromium');
    return [];
  }
  const server = fork(new URL('ui-server.ts', import.meta.url), { execArgv: [] });
  const [url] = (await once(server, 'message')) as [string];
  const browser = await openBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1920, height: 1080 } });
    const started = performance.now();
    await page.goto(url);
    await page.locator('.cell').first().waitFor();
    const opened = performance.now() - started;
    await page.locator('.incident').first().waitFor();
    const { rate, longest } = (await page.evaluate(scroll)) as { rate: number; longest: number };
    return [
      { name: 'map of 5000 nodes: until it is shown', value: opened, unit: 'ms' },
      { name: 'map of 5000 nodes: frames while it scrolls', value: rate, unit: 'per s' },
      { name: 'map of 5000 nodes: longest frame', value: longest, unit: 'ms' },
      ...(await benchPlan(page, server)),
    ];
  } finally {
    await browser.close();
    server.kill();
  }
}
