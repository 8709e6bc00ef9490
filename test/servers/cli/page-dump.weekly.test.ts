/** The first screen of the map for a large dump. `PICTURES=FOLDER` keeps screenshots. */
import assert from 'node:assert/strict';
import type { Browser, Page } from 'playwright-core';
import { main } from '../../../cli/main.ts';
import { hasBrowser, openBrowser, openPage, photograph } from '../../../dev/ui/browser.ts';
import { awsObjects, withDump } from '../../cli/direct/aws-dump.ts';
import { screenAt } from '../../cli/stage.ts';
import { lacks } from '../../lacks.ts';

async function assertFirstScreen(
  page: Page,
  name: string,
  texts: readonly string[],
  onlyIfWide: readonly string[] = [],
): Promise<void> {
  const height = 850;
  for (const width of [420, 1440]) {
    await page.setViewportSize({ width, height });
    await photograph(page, `${name}-${width}`);
    for (const text of width > 420 ? [...texts, ...onlyIfWide] : texts) {
      const box = await page.getByText(text).first().boundingBox();
      assert.ok(box !== null && box.y + box.height <= height, `${text}, ${width} px wide`);
    }
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width);
  }
}

describe('the map of a dump with 300 EgressIPs', () => {
  let browser: Browser | undefined;
  after(() => browser?.close());

  const visit = (isBroken: boolean, look: (page: Page) => Promise<void>): Promise<void> =>
    withDump(awsObjects(isBroken), async (path) => {
      browser ??= await openBrowser();
      const stop = new AbortController();
      const url = Promise.withResolvers<string>();
      const terminal = {
        ...screenAt(Date.now()),
        signal: stop.signal,
        out: url.resolve,
        err: () => {},
      };
      const running = main(['ui', '--from', path, '--port', '0', '--no-browser'], terminal);
      try {
        const complaints: string[] = [];
        const page = await openPage(browser, await url.promise, complaints);
        await page.locator('.node').first().waitFor();
        await look(page);
        assert.deepEqual(complaints, []);
        await page.close();
      } finally {
        stop.abort();
        await running;
      }
    });

  it('is calm while nothing is wrong, and has no live controls', async function () {
    if (!hasBrowser()) return lacks(this, 'Chromium is not installed');
    await visit(false, async (page) => {
      await assertFirstScreen(page, 'healthy', ['No problem found', '6 of 6 sessions established']);
      assert.equal(await page.locator('.trouble, .warning, .bad').count(), 0);
      assert.equal(await page.locator('footer, .clock, .details').count(), 0);
      await page.getByRole('button', { name: 'What if it fails?' }).first().click();
      await page.getByText('No EgressIP loses its last address').waitFor();
      await photograph(page, 'zone');
      assert.equal(await page.locator('.troubles li').count(), 1);
    });
  });

  it('shows every cause, the broken node and BGP without scrolling', async function () {
    if (!hasBrowser()) return lacks(this, 'Chromium is not installed');
    await visit(true, async (page) => {
      const causes = [
        'ip-10-0-16-12 is not ready; this affects 25 addresses',
        'not a valid IP address',
        'outside the networks',
        'BGP is not established in eu-west-1c',
        '4 of 6 sessions established',
      ];
      // On a phone the causes and their commands fill the screen, and the first one names the node.
      await assertFirstScreen(page, 'broken', causes, ['not ready, 25 addresses']);
      assert.equal(await page.locator('.troubles li').count(), 4);
      await page.locator('.node.bad:first-child .title').click();
      await page.locator('.address').first().click();
      await page.getByText('Each node').waitFor();
      await photograph(page, 'address');
      assert.equal(await page.locator('.address').count(), 25);
      assert.doesNotMatch(await page.locator('.page').innerText(), /compute\.internal|bgp-cc/);
    });
  });
});
