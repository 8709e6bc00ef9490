/** The page during a long night: many tabs, links, clocks and the slider. */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import type { BandAnswer } from '../../../cli/ui/wire.ts';
import { claimObject } from '../../../dev/cluster/claim-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { hasBrowser, openBrowser, openPage, photograph } from '../../../dev/ui/browser.ts';
import { openSite, type Site, startUi } from '../../../dev/ui/site.ts';
import { lacks } from '../../lacks.ts';

describe('the page of sluice ui, through a night', function () {
  if (!hasBrowser())
    return void it('runs in a browser', function () {
      lacks(this, 'Chromium is not installed');
    });
  let site: Site;
  let browser: Browser;
  let page: Page;

  const visit = async (hash: string, url: string = site.url): Promise<void> => {
    const permissions = ['clipboard-read', 'clipboard-write'];
    page = await openPage(browser, `${url}#${hash}`, [], { permissions });
  };
  const sees = (text: string | RegExp, within: string = 'body'): Promise<void> =>
    page.locator(within).getByText(text).first().waitFor();
  const copy = async (name: string, within: string = 'body'): Promise<string> => {
    await page.locator(within).getByRole('button', { name, exact: true }).click();
    await sees('Copied');
    return page.evaluate('navigator.clipboard.readText()');
  };
  const clockMs = async (): Promise<number> =>
    Date.parse((await page.locator('.clock time').getAttribute('datetime')) ?? '');

  before(async () => {
    [site, browser] = await Promise.all([openSite(), openBrowser()]);
    await site.cluster.egressIP('web', ['10.0.20.10'], { 'egress-pool': 'dmz' });
    await site.cluster.untilAssigned('web', / on /);
  });
  afterEach(() => page.context().close());
  after(async () => {
    await browser?.close();
    await site?.stop();
  });

  it('answers in each of ten tabs', async () => {
    await visit('');
    const tabs: Page[] = [];
    for (let number = 0; number < 10; number++) {
      const tab = await page.context().newPage();
      await tab.goto(`${site.url}#on=node/worker-7`);
      await tab.getByText('worker-7 works').waitFor();
      tabs.push(tab);
    }
    await site.cluster.setReady('worker-7', false);
    for (const tab of tabs) await tab.getByText('worker-7 cannot host addresses').waitFor();
    await site.cluster.setReady('worker-7', true);
  });

  it('keeps the doubts of its time in a link, also on a map that starts later', async () => {
    await visit('lose=node/worker-4');
    await sees(/^Safe$/, '.plan');
    const publisher = site.system.services.service('publisher');
    publisher.freeze();
    await sees(/^Not confirmed$/, '.plan');
    await sees('not running', 'h1');
    assert.equal(
      await page
        .locator('.card', { hasText: 'publisher is' })
        .locator('.head')
        .evaluate((head) => head.tagName),
      'DIV',
    );
    const { hash } = new URL(await copy('Copy link'));
    publisher.thaw();
    await sees(/^Safe$/, '.plan');
    await page.context().close();
    await visit(hash.slice(1));
    await sees(/^Not confirmed$/, '.plan');
    await sees('not running', 'h1');
    await photograph(page, 'link');
    await page.context().close();
    const later = await startUi(site.env);
    try {
      await visit(hash.slice(1), later.url);
      await sees(/^Not confirmed$/, '.plan');
      await sees(/; whether Sluice ran is not confirmed$/, 'h1');
      await sees('the log does not show whether Sluice did', 'header');
      await photograph(page, 'link-later');
    } finally {
      await later.stop();
    }
  });

  it('moves the time with the pointer, also before the band', async () => {
    await visit(`at=${new Date(Date.now() - 600_000).toISOString()}`);
    await page.getByLabel('Length of the timeline').selectOption({ label: '5 min' });
    await sees('The log begins at');
    await sees('The log has nothing from this time', 'main');
    const timeMs = (): number => Date.parse(/at=([^&]+)/.exec(page.url())?.[1] ?? '');
    const beforeMs = timeMs();
    const { x, y, width } = (await page.getByRole('slider').boundingBox()) ?? assert.fail();
    await page.mouse.move(x + width / 2, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + width / 2 - 100, y + 10, { steps: 20 });
    await page.mouse.up();
    const expectedMs = (100 / width) * 300_000;
    assert.ok(Math.abs(beforeMs - timeMs() - expectedMs) < 2_000, `${beforeMs - timeMs()} ms`);
  });

  it("follows the server's clock, which stands while the server is away", async () => {
    const ui = await startUi(site.env);
    try {
      await visit('', ui.url);
      await page.clock.install({ time: Date.now() + 3_600_000 });
      await page.reload();
      await site.cluster.setReady('worker-8', false);
      await sees(/^\d+s$/, '.card .since');
      assert.ok(
        (await clockMs()) < (await site.cluster.setReady('worker-8', false).then(Date.now)),
      );
    } finally {
      await ui.stop();
    }
    await sees('No data since');
    const read = async (): Promise<unknown> => {
      await page.clock.runFor(11_000);
      return [await clockMs(), await page.locator('.card .since, .times').allTextContents()];
    };
    assert.deepEqual(await read(), await read());
    await site.cluster.setReady('worker-8', true);
  });

  it('reads a time with a zone, and says when it cannot read one', async () => {
    const atMs = Date.now() - 1_000;
    await visit(`at=${new Date(atMs + 7_200_000).toISOString().replace('Z', '+02:00')}`);
    await page.locator('.node').first().waitFor();
    assert.equal(await clockMs(), atMs);
    await page.evaluate('location.hash = "at=last+night"');
    await sees('The time "last night" cannot be read');
  });

  it('offers the command that gives an address a node, for the node that is chosen', async () => {
    await site.cluster.egressIP('gold', ['10.0.20.13'], { tier: 'gold' });
    await visit('');
    await page.locator('.troubles').getByLabel('Node').selectOption('worker-6');
    assert.equal(await copy('Copy', '.troubles'), 'kubectl label node worker-6 tier=gold');
    await photograph(page, 'gold');
    await site.cluster.label('worker-6', { tier: 'gold' });
    await site.cluster.untilAssigned('gold', /on worker-6/);
  });

  it('opens at Enter what the command would explain', async () => {
    await site.cluster.api.apply(claimObject('default', 'web', { range: 'dmz', podSelector: {} }));
    await visit('');
    await sees('RangeNotFound', '.troubles');
    for (const [text, answer] of [
      ['web', '10.0.20.10 of web is on'],
      ['default/web', 'no EgressIPRange dmz'],
      ['namespace/default', 'Namespace default is selected'],
    ] as const) {
      await page.getByRole('searchbox').fill(text);
      await page.keyboard.press('Enter');
      await sees(answer, '.chosen');
    }
  });

  it('marks the nodes of a lost zone in any grouping, and survives a label that goes', async () => {
    await visit('lose=zone/rack-a&by=egress-pool');
    await sees('would be lost');
    assert.equal(await page.locator('.node.lost').count(), 3);
    await page.evaluate('location.hash = "by=gone"');
    await page.getByLabel('rack-a', { exact: true }).waitFor();
    assert.notEqual(await page.locator('.map select').inputValue(), '');
  });

  it('breaks no line of a panel inside a flag', async () => {
    await visit('on=egressip/web');
    const flag = page.locator('.chosen').getByText('--from', { exact: true });
    await flag.waitFor();
    for (let width = 320; width < 440; width += 8) {
      await page.setViewportSize({ width, height: 700 });
      assert.equal(await flag.evaluate((own) => own.getClientRects().length), 1, `${width} px`);
    }
  });

  it('keeps the panel at Esc in the search, and Play beside it on a phone', async () => {
    await visit('on=node/worker-1');
    await sees('worker-1 works');
    await page.getByRole('searchbox').fill('web');
    await page.keyboard.press('Escape');
    await page.locator('.search ul').waitFor({ state: 'detached' });
    assert.equal(await page.locator('.chosen').count(), 1);
    await page.setViewportSize({ width: 360, height: 700 });
    const play = (await page.getByRole('button', { name: 'Play' }).boundingBox()) ?? assert.fail();
    const panel = (await page.locator('.chosen').boundingBox()) ?? assert.fail();
    assert.ok(panel.y + panel.height <= play.y && play.y + play.height <= 700);
  });

  const hostOf = (name: string): string =>
    site.cluster.egressIPs.objects.get(name)?.status?.items?.[0]?.node ?? assert.fail(name);
  const boxOf = async (selector: string) =>
    (await page.locator(selector).first().boundingBox()) ?? assert.fail(selector);

  it('ends an outage of Sluice without a further event', async () => {
    await visit('');
    const [assigner, host] = [site.system.services.service('assigner'), hostOf('web')];
    assigner.freeze();
    try {
      await sees('Sluice is down: assigner', '.outages');
      await site.cluster.setReady(host, false);
      await sees('waits for a new node', '.incidents');
    } finally {
      assigner.thaw();
    }
    await sees('Sluice was down: assigner', '.outages');
    await photograph(page, 'outage-ended');
    await site.cluster.setReady(host, true);
  });

  it('says how much earlier a node may have failed while the watcher stood still', async () => {
    await visit('');
    const [watcher, host] = [site.system.services.service('watcher'), hostOf('web')];
    await site.cluster.untilAssigned('web', new RegExp(`on ${host}`));
    watcher.freeze();
    await site.cluster.setReady(host, false);
    // The lease must really be this old.
    await setTimeout(6_000);
    watcher.thaw();
    await sees(
      new RegExp(`^${host} was reported .* may have begun up to .+ earlier$`),
      '.incidents',
    );
    await photograph(page, 'unwatched-failure');
    await site.cluster.setReady(host, true);
  });

  it('warns of an EgressIP whose family no pod has', async () => {
    await site.cluster.node('dual', { labels: { tier: 'six' }, ipv6: '2001:db8:113::1/64' });
    await site.cluster.egressIP('six', ['2001:db8:113::abc'], { tier: 'six' });
    await visit('');
    await sees('no pod can use', '.troubles');
    await photograph(page, 'unusable');
  });

  it('returns to the present at Back after a click on the band', async () => {
    await visit('');
    await page.getByRole('slider').click();
    await sees('Past · back to live');
    await page.goBack();
    await sees(/^Live$/, '.clock');
  });

  it('shows a small outage beside a large one, and no legend over them', async () => {
    await visit('');
    await page.route('**/api/band?*', async (route) => {
      const band: BandAnswer = await (await route.fetch()).json();
      const spans = band.spans.map((span, index) => ({
        ...span,
        unassigned: { 1: 1, 3: 72 }[Math.floor(index / 100)] ?? 0,
        nodesDown: 0,
      }));
      await route.fulfill({ json: { ...band, spans } });
    });
    await page.getByLabel('Length of the timeline').selectOption({ label: '15 min' });
    const isRedAt = (x: number, y: number): Promise<boolean> =>
      page.evaluate(`document.querySelector('.area').isPointInFill({ x: ${x}, y: ${y} })`);
    await eventually('the band has the large outage', {}, () => isRedAt(350, 10));
    await photograph(page, 'band');
    assert.ok(await isRedAt(150, 33));
    const [band, key] = [await boxOf('.band svg'), await boxOf('.key')];
    assert.ok(key.y >= band.y + band.height);
  });

  it('finds the nodes of a zone, and asks about a failure above their history', async () => {
    await visit('');
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole('searchbox').fill('rack-b');
    await page.locator('.search').getByRole('button').first().waitFor();
    await photograph(page, 'zone-search');
    const found = await page.locator('.search button').allTextContents();
    assert.deepEqual(
      found,
      [4, 5, 6].map((n) => `zone/rack-b node worker-${n}`),
    );
    await page.keyboard.press('Enter');
    await sees('worker-4 works');
    await photograph(page, 'node-panel');
    assert.ok(
      (await boxOf('.chosen button:has-text("fails?")')).y < (await boxOf('.chosen .paragraph')).y,
    );
  });

  it("has the heads of a plan's table above their cells on a phone", async () => {
    await visit('lose=node/dual');
    await page.setViewportSize({ width: 360, height: 700 });
    await sees('2001:db8:113::abc', '.changes');
    await page.locator('.changes').first().scrollIntoViewIfNeeded();
    await photograph(page, 'phone-plan');
    const edgesOf = (row: string) =>
      page
        .locator(`.changes ${row} tr`)
        .first()
        .locator('th, td')
        .evaluateAll((cells) => cells.map((cell) => cell.getBoundingClientRect().left));
    assert.deepEqual(await edgesOf('thead'), await edgesOf('tbody'));
  });
});
