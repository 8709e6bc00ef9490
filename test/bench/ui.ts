/** The page of `sluice ui` with 5,000 nodes and 20,000 addresses, in a real browser. */
import { hasBrowser, openBrowser } from '../../dev/ui/browser.ts';
import { serveLargeCluster } from '../cli/ui/large.ts';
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

/** Nothing where there is no browser. */
export async function benchUi(): Promise<readonly Row[]> {
  if (!hasBrowser()) {
    console.log('ui is skipped: this machine has no Chromium');
    return [];
  }
  const stop = new AbortController();
  const url = await serveLargeCluster(stop.signal);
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
    ];
  } finally {
    await browser.close();
    stop.abort();
  }
}
