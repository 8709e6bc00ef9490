/** The page of `sluice ui` in a real browser, on a real control plane. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { remedyWords, sentence } from '../../../cli/shared/blocks.ts';
import type { Browser, Page } from 'playwright-core';
import { Instruction } from '../../../core/shell.ts';
import { claimObject, rangeObject, untilClaim } from '../../../dev/cluster/claim-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { finish, start } from '../../cli/process.ts';
import { lacks } from '../../lacks.ts';
import { hasBrowser, openBrowser, openPage } from '../../../dev/ui/browser.ts';
import { assignAddresses, openSite, routeNetworks, type Site } from '../../../dev/ui/site.ts';

const IP = '10.0.20.10';
const key = `egressip/prod-web/${IP}`;

interface PlanRecord {
  readonly addresses: readonly { readonly address: string; readonly to: string }[];
}

function describeInBrowser(title: string, tests: () => void): void {
  if (hasBrowser()) describe(title, tests);
  else
    it(title, function () {
      lacks(this, 'Chromium is not installed');
    });
}

describeInBrowser('the page of sluice ui', function () {
  let site: Site;
  let browser: Browser;
  let page: Page;
  const complaints: string[] = [];

  /** The card of the node that shows the address. */
  const hostOf = async (address = key): Promise<string> => {
    const card = page.locator('.node', { has: page.locator(`[data-key="${address}"]`) });
    return (await card.locator('.title b').textContent()) ?? '';
  };
  const cli = async (...args: readonly string[]): Promise<unknown> => {
    const { out, err } = await finish(start([...args, '-o', 'json'], site.env));
    assert.notEqual(out, '', err);
    return JSON.parse(out) as unknown;
  };
  /** Goes to another place on the page. */
  const visit = async (hash: string): Promise<void> => {
    await page.evaluate(`location.hash = ${JSON.stringify(hash)}`);
    await page.locator('.node').first().waitFor();
  };

  before(async function () {
    [site, browser] = await Promise.all([openSite(), openBrowser()]);
    page = await openPage(browser, site.url, complaints);
  });
  after(async function () {
    await browser?.close();
    await site?.stop();
  });

  it('shows each address on its node, and BGP sessions', async function () {
    await assignAddresses(site);
    await site.cluster.untilAssigned('prod-web', / on .* on /);
    await page.locator(`[data-key="${key}"]`).waitFor();
    assert.equal(await hostOf(), site.cluster.nodeOf('prod-web', IP));
    await page.getByRole('heading', { name: 'All 7 addresses are on their nodes' }).waitFor();
    await routeNetworks(site);
    await page.locator('.sessions').getByText('Established').nth(5).waitFor();
    await page
      .getByLabel('Networks')
      .filter({ hasText: /prod.*10.100.0.0\/16/ })
      .waitFor();
  });

  it('finds a namespace, and shows its addresses', async () => {
    await page.getByRole('searchbox').fill('kube-pub');
    await page.getByRole('button', { name: 'kube-public namespace' }).click();
    const details = page.locator('.details');
    await details.getByText(/^Namespace kube-public is selected by/).waitFor();
    await details.getByText(`${IP} of prod-web is on ${await hostOf()}`).waitFor();
    await details.getByRole('button', { name: 'Close' }).click();
  });

  let failed: string | undefined;
  afterEach(async () => {
    if (failed === undefined) return;
    await site.cluster.setReady(failed, true);
    failed = undefined;
    await page.goto('about:blank');
    await page.goto(site.url);
  });

  it('shows an address moving away from a node that fails, and the time before', async function () {
    const before = await hostOf();
    const beforeMs = Date.now();
    await site.cluster.setReady(before, false);
    failed = before;
    const moved = page.locator(`[data-key="${key}"].moved`, { hasText: `← ${before}` });
    await moved.waitFor();
    console.log(`      seen on the map ${Date.now() - beforeMs} ms after the node failed`);
    await page.getByRole('heading', { name: '1 node down' }).waitFor();
    await site.cluster.until(
      'it has moved',
      () => !['', before].includes(site.cluster.nodeOf('prod-web', IP)),
    );
    assert.equal(await hostOf(), site.cluster.nodeOf('prod-web', IP));
    const incident = page.locator('.incident', { hasText: before });
    await incident.getByRole('button', { expanded: false }).click();
    const move = incident.getByRole('button', { name: `${IP} prod-web` });
    const after = site.cluster.nodeOf('prod-web', IP);
    await move.filter({ hasText: `${before} → ${after}` }).waitFor();
    await move.press('Enter');
    await page.locator('.chosen .answer', { hasText: `on ${before}` }).waitFor();
    await page.keyboard.press('Escape');
    await move.and(page.locator(':focus')).waitFor();
    await visit(`on=node/${before}`);
    await page.locator('.chosen table', { hasText: 'WENT TO' }).getByText(IP).waitFor();
    await page.locator('.chosen .past').getByText('not ready').first().waitFor();
    // A link from the incident channel.
    const link = new URL(`/#at=${new Date(beforeMs).toISOString()}`, site.url).href;
    await page.goto('about:blank');
    await page.goto(link);
    assert.equal(await hostOf(), before);
    await page.getByRole('button', { name: 'Play' }).click();
    await page.getByText('Live', { exact: true }).waitFor();
    assert.notEqual(await hostOf(), before);
    await site.cluster.setReady(before, true);
    failed = undefined;
    await page.getByRole('heading', { name: 'All 7 addresses are on their nodes' }).waitFor();
    await incident
      .and(page.locator(':not(.ongoing)'))
      .getByText(/^ended/)
      .waitFor();
  });

  it('withdraws its all-clear when the server falls silent', async function () {
    const other = await openPage(browser, site.url, []);
    await other.clock.install();
    let isSilent = false;
    await other.routeWebSocket(/api\/live/, (socket) => {
      socket.connectToServer().onMessage((message) => isSilent || socket.send(message));
    });
    await other.reload();
    await other.locator('.node').first().waitFor();
    isSilent = true;
    await eventually('the page notices', { everyMs: 500 }, async () => {
      await other.clock.fastForward(10_000);
      return other.getByText('The server does not answer').isVisible();
    });
    assert.match((await other.locator('h1').textContent()) ?? '', /No data since \d\d:/);
    assert.match(await other.title(), /^▲ No data since/);
    await other.getByText('Not live').waitFor();
    await other.close();
  });

  it('explains an address and plans a loss as the command line does', async function () {
    const four = [10, 11, 12, 13].map((last) => `10.0.30.${last}`);
    await site.cluster.egressIP('partners', four, { 'egress-pool': 'partners' });
    const troubles = page.getByLabel('Needs attention');
    await troubles.getByRole('button', { name: /needs another node/ }).click();
    const [answer] = (await cli('why', 'partners', '10.0.30.13')) as readonly {
      readonly summary: string;
      readonly advice: string;
    }[];
    const details = page.locator('.details');
    await details
      .getByText(answer?.summary.split(': ')[1] || 'no answer')
      .first()
      .waitFor();
    await details
      .getByText(answer?.advice.split('\n')[0] || 'no advice')
      .first()
      .waitFor();
    await page.keyboard.press('Escape');

    const zone = page.getByLabel('rack-a', { exact: true });
    await zone.getByRole('button', { name: 'What if it fails?' }).click();
    const { addresses } = (await cli('plan', '--lose', 'zone/rack-a')) as PlanRecord;
    assert.ok(addresses.length > 0);
    await page.locator('.address.planned').first().waitFor();
    for (const { address, to } of addresses) {
      const card = page.locator('.node', { has: page.getByText(to, { exact: true }) });
      const place = to === '' ? page.locator('.foreseen') : card;
      await place.getByText(address, { exact: true }).waitFor();
    }
    await page.getByText('2 BGP sessions of 1 node would be closed.').waitFor();
    assert.equal(await page.getByText('would close').count(), 2);
    await page.getByRole('button', { name: 'End the plan' }).click();
    assert.equal(await page.locator('.planned').count(), 0);
  });

  it('can be used with the keyboard alone', async function () {
    await page.goto(new URL('/', site.url).href);
    await page.reload();
    await page.locator('.node').first().waitFor();
    const focused = page.locator(':focus');
    await page.keyboard.press('Tab');
    assert.match((await focused.textContent()) ?? '', /Skip to the timeline/);
    await page.keyboard.press('Tab');
    await page.keyboard.type(IP);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: IP }).waitFor();
    await eventually('the address has the focus', async () => (await focused.textContent()) === IP);
    await page.getByText(/is on worker-/).waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('heading', { name: 'What happened' }).waitFor();
    await page.getByRole('searchbox').and(focused).waitFor();
    await page.getByRole('slider', { name: 'Time' }).focus();
    for (let step = 0; step < 4; step++) await page.keyboard.press('ArrowLeft');
    await page.getByText('back to live').waitFor();
    assert.match(page.url(), /#at=/);
    await page.keyboard.press('End');
    await page.getByText('Live', { exact: true }).waitFor();
  });

  it('shows any text of the cluster as text', async function () {
    const hostile = '<img src=x onerror=alert(1)>';
    await site.cluster.egressIP('hostile', [hostile], { 'egress-pool': 'dmz' });
    await page.getByText(hostile).first().waitFor();
    assert.equal(await page.locator('img').count(), 0);
  });

  it('offers the command of a remedy for copying', async function () {
    const name = await hostOf();
    const cordon = (unschedulable: boolean) =>
      site.cluster.api.patch(`/api/v1/nodes/${name}`, { spec: { unschedulable } });
    await cordon(true);
    const card = page.locator('.card', { hasText: 'a cordon moves no address' });
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await card.getByRole('button', { name: 'Copy' }).click();
    await card.getByText('Copied').waitFor();
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), `sluice drain ${name}`);
    await cordon(false);
  });

  it('offers the harmless remedy first, and each piece of advice by itself', async function () {
    const select = (value: string) =>
      site.cluster.api.patch('/apis/networking.openshift.io/v1alpha1/cudnbgpconfigs/cluster', {
        spec: { routerNodeSelector: { bgp_router: value } },
      });
    await select('ture');
    const card = page.locator('.card', { hasText: 'interrupt the last path' });
    await card.waitFor();
    const [first, second] = await card.locator('.remedy').allTextContents();
    assert.match(first ?? '', /^To do: correct the selector .*: kubectl label node /);
    assert.match(second ?? '', /^to go on and interrupt the last path, run: kubectl annotate /);
    await select('true');
    await card.waitFor({ state: 'detached' });

    const commands = ['kubectl get pods', "kubectl exec POD -- vtysh -c 'show bgp summary'"];
    const advice = commands.map((command) => new Instruction('See: ', command));
    const json = { blocks: advice.map((text) => sentence(remedyWords(text), 'advice')) };
    await page.route('**/api/why?*', (route) => route.fulfill({ json }));
    await visit('on=cudnbgpconfig/cluster');
    const offered = page.locator('.details .advice code');
    await offered.first().waitFor();
    assert.deepEqual(await offered.allTextContents(), commands);
    await page.unroute('**/api/why?*');
    await visit('');
  });

  it('explains a claim that is refused, and then its address and its range', async function () {
    const { api } = site.cluster;
    const podSelector = { matchLabels: { egress: 'claimed' } };
    const claim = claimObject('default', 'web', { range: 'dmz', podSelector });
    await api.apply(claim);
    const troubles = page.getByLabel('Needs attention');
    await troubles.getByRole('button', { name: /RangeNotFound/ }).click();
    const details = page.locator('.details');
    await details.locator('.said.bad', { hasText: 'no EgressIPRange dmz' }).waitFor();
    const egressNodeSelector = { matchLabels: { 'egress-pool': 'dmz' } };
    await api.apply(rangeObject('dmz', ['10.0.40.10-10.0.40.19'], { egressNodeSelector }));
    assert.deepEqual(await untilClaim(api, claim), ['10.0.40.10']);
    await details.getByRole('heading', { name: 'default/web' }).waitFor();
    await details.locator('.answer', { hasText: 'is Ready' }).waitFor();
    await details.getByText('From range dmz it has 10.0.40.10').waitFor();
    await page.locator('[data-key="egressip/claim.default.web/10.0.40.10"]').waitFor();
    await visit('on=egressiprange/dmz');
    await details
      .getByText(/1 used/)
      .first()
      .waitFor();
  });

  const places = ['', `on=${key}`, 'on=node/worker-1', 'lose=node/worker-1'];

  it('passes an accessibility checker, light and dark', async function () {
    const axe = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
    await page.evaluate(readFileSync(axe, 'utf8'));
    for (const colorScheme of ['light', 'dark'] as const)
      for (const hash of places) {
        await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
        await visit(hash);
        const found = (await page.evaluate(
          'axe.run({ resultTypes: ["violations"] }).then(({ violations }) => violations.flatMap' +
            '(({ nodes }) => nodes.map((n) => n.failureSummary + n.html.slice(0, 200))))',
        )) as readonly string[];
        assert.deepEqual(found, [], `${colorScheme}, ${hash}`);
      }
  });

  it('fits into any width from 360 to 3,000 pixels', async function () {
    for (const width of [360, 768, 1440, 3000])
      for (const hash of places) {
        await page.setViewportSize({ width, height: 900 });
        await visit(hash);
        const overflow = await page.evaluate(
          'document.documentElement.scrollWidth - document.documentElement.clientWidth',
        );
        assert.equal(overflow, 0, `${width} px wide, ${hash}`);
      }
  });

  it('asks no other server for anything, and has no errors', () => {
    assert.deepEqual(complaints, []);
  });
});
