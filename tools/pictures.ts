/** `make pictures`: screenshots of `sluice ui` for the README, on a real control plane. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import { isolateProcess } from '../dev/controlplane/environment.ts';
import { openBrowser, openPage } from '../dev/ui/browser.ts';
import { assignAddresses, openSite, routeNetworks, type Site } from '../dev/ui/site.ts';

isolateProcess();

/** Seconds, node, whether ready. Failures more than a minute apart are two incidents. */
const incidents = [
  [10, 'worker-6', false],
  [25, 'worker-6', true],
  [40, 'worker-9', false],
  [10, 'worker-5', false],
] as const;

/** Returns the link to an address that had no node during one of the incidents. */
async function play({ cluster }: Site): Promise<string> {
  const partners = ['10.0.30.10', '10.0.30.11', '10.0.30.12'];
  await cluster.egressIP('partners', partners, { 'egress-pool': 'partners' });
  let link = '';
  for (const [seconds, node, ready] of incidents) {
    await sleep(seconds * 1_000);
    const lost = partners.find((address) => cluster.nodeOf('partners', address) === '');
    const at = new Date(Date.now() - 10_000).toISOString();
    if (lost !== undefined) link ||= `#at=${at}&on=egressip/partners/${lost}`;
    console.log(`${node} ${ready ? 'is back' : 'fails'}`);
    await cluster.setReady(node, ready);
  }
  return link;
}

async function photograph(browser: Browser, url: string, past: string): Promise<void> {
  for (const [name, hash, colorScheme, last] of [
    ['map', '', 'light', '.moved'],
    ['timeline', past, 'dark', '.said.bad'],
    ['what-if', '#lose=zone/rack-a', 'light', '.planned'],
  ] as const) {
    const viewport = { width: 1536, height: 1000 };
    const page = await openPage(browser, `${url}${hash}`, [], { viewport, colorScheme });
    await page.getByLabel('Length of the timeline').selectOption({ label: '5 min' });
    await page.locator(last).first().waitFor();
    if (name === 'map') await page.locator('.ongoing .fold').first().click();
    // Until the animations have ended.
    await sleep(3_000);
    const path = `docs/images/${name}.png`;
    await page.screenshot({ path });
    await page.close();
    console.log(path);
  }
}

const [site, browser] = await Promise.all([openSite(), openBrowser()]);
try {
  await routeNetworks(site);
  await assignAddresses(site);
  await photograph(browser, site.url, await play(site));
} finally {
  await browser.close();
  await site.stop();
}
