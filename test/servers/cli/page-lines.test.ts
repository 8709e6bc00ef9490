/** Each line that `why` and `plan` print is on the page. `PICTURES=FOLDER` keeps screenshots. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { claimObject } from '../../../dev/cluster/claim-objects.ts';
import { egressIPObject, egressIPs } from '../../../dev/cluster/objects.ts';
import { hasBrowser, openBrowser, openPage, photograph } from '../../../dev/ui/browser.ts';
import { openSite, routeNetworks, type Site } from '../../../dev/ui/site.ts';
import { ask } from '../../cli/direct/ask.ts';
import { lacks } from '../../lacks.ts';

const MAX_WAIT_MS: number = 30_000;
const dmz = { 'egress-pool': 'dmz' };
const twelve = Array.from({ length: 12 }, (_, index) => `10.0.21.${index + 1}`);

/** Each EgressIP selects the namespace of its own name. */
const cases: readonly (readonly [
  name: string,
  addresses: readonly string[],
  nodes: Readonly<Record<string, string>>,
  more?: object,
])[] = [
  ['web', ['10.0.20.10'], dmz],
  ['partial', ['10.0.20.11'], dmz, { trafficSelector: { matchLabels: { to: 'partners' } } }],
  ['twelve', twelve, { pair: 'yes' }],
  ['six', ['10.0.20.12', '2001:db8::12'], { stack: 'dual' }],
  ['empty', [], dmz],
  ['repeats', ['10.0.20.10'], dmz],
  ['own', ['10.0.0.1'], dmz],
  ['gold', ['10.0.20.13'], { tier: 'gold' }],
  ['slash', ['10.0.20.130/32'], dmz],
];

/** The two sides are read at different times. */
const normal = (text: string): string =>
  text
    .replace(/(?<=\(| for )(\d+[smhd])+/g, 'AGE')
    .replace(/\s+/g, ' ')
    .trim();

/** The text of the elements, without their controls. */
async function textsOf(page: Page, selector: string): Promise<readonly string[]> {
  const texts: string[] = await page.evaluate(`[...document.querySelectorAll('${selector}')]
    .map((element) => {
      const copy = element.cloneNode(true);
      for (const one of copy.querySelectorAll('.command > :not(code)')) one.remove();
      for (const one of copy.querySelectorAll('.command')) one.replaceWith(one.textContent.trim());
      return copy.textContent;
    })`);
  return texts.map(normal);
}

/** A sentence must be there whole, and the cells of a row must be in one row. */
async function missingLines(page: Page, panel: string, printed: string): Promise<string[]> {
  const whole = (await textsOf(page, panel)).join(' ');
  const rows = await textsOf(page, `:is(${panel}) :is(.folded tbody, tr, li)`);
  const isHead = (line: string): boolean => /^[A-Z ]*$/.test(line);
  return printed.split('\n').filter((line) => {
    if (isHead(line) || whole.includes(normal(line))) return false;
    const cells = line.split(/ {2,}/).map(normal);
    return !rows.some((row) => cells.every((cell) => cell === '–' || row.includes(cell)));
  });
}

describe('each line of a command is on the page', function () {
  if (!hasBrowser())
    return void it('in a browser', function () {
      lacks(this, 'Chromium is not installed');
    });
  let site: Site;
  let browser: Browser;
  let page: Page;

  async function assertShown(hash: string, panel: string, words: readonly string[]): Promise<void> {
    await page.evaluate(`location.hash = ${JSON.stringify(hash)}`);
    for (const endMs = Date.now() + MAX_WAIT_MS; ; await sleep(200)) {
      const { out, err } = await ask(words, { env: site.env, nowMs: Date.now });
      assert.notEqual(err + out, '');
      const missing = await missingLines(page, panel, err.replace(/^sluice: /, '') + out);
      if (missing.length === 0) break;
      if (Date.now() > endMs) assert.deepEqual(missing, [], `sluice ${words.join(' ')}`);
    }
    await photograph(page, hash.replace(/\W+/g, '-'));
  }
  const assertExplained = (object: string, ...address: readonly string[]): Promise<void> =>
    assertShown(`on=${[object, ...address].join('/')}`, '.chosen', ['why', object, ...address]);

  before(async () => {
    [site, browser] = await Promise.all([openSite(), openBrowser()]);
    const { cluster, system } = site;
    await routeNetworks(site);
    await cluster.node('dual', { labels: { stack: 'dual' }, ipv6: '2001:db8::10/64' });
    await cluster.label('worker-9', { stack: 'dual' });
    for (const node of ['worker-2', 'worker-3']) await cluster.label(node, { pair: 'yes' });
    for (const name of [...cases.map(([one]) => one), 'unselected'])
      await system.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    for (const [name, addresses, nodes, more] of cases) {
      const object = egressIPObject(name, addresses, nodes);
      const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': name } };
      const spec = { ...(object['spec'] as object), namespaceSelector, podSelector: {}, ...more };
      await cluster.api.apply({ ...object, spec });
      if (name === 'web') await cluster.untilAssigned(name, / on /);
    }
    for (const name of ['twelve', 'six']) await cluster.untilAssigned(name, / on .* on /);
    await cluster.setReady(cluster.nodeOf('web', '10.0.20.10'), false);
    await system.untilIdle();
    page = await openPage(browser, site.url, []);
  });
  after(async () => {
    await browser?.close();
    await site?.stop();
  });

  it('for each namespace', async () => {
    for (const name of [...cases.map(([one]) => one), 'unselected', 'prod-apps'])
      await assertExplained(`namespace/${name}`);
    await assertExplained('namespace/six');
    await page.getByText('2001:db8::12 cannot be used').waitFor();
  });

  it('for each EgressIP and address', async () => {
    for (const [name, addresses] of cases) {
      await assertExplained(`egressip/${name}`);
      for (const address of addresses) await assertExplained(`egressip/${name}`, address);
    }
  });

  it('for each node, and for BGP routing', async () => {
    for (const name of site.cluster.nodes.objects.keys()) await assertExplained(`node/${name}`);
    for (const object of ['cudnbgpconfig/cluster', 'cudnbgprouting/prod'])
      await assertExplained(object);
  });

  it('for each plan', async () => {
    const nodes = [...site.cluster.nodes.objects.keys()].map((name) => `node/${name}`);
    const panel = '.plan, .changes';
    for (const lost of [...nodes, 'zone/rack-a'])
      await assertShown(`lose=${lost}`, panel, ['plan', '--lose', lost]);
    const label = ['node/worker-5', 'tier=gold'];
    await assertShown(`label=${label.join('+')}`, panel, ['plan', '--label', ...label]);
  });

  it('for the only router of a neighbor, also in the headroom', async () => {
    await assertShown('lose=node/worker-4', '.plan, .changes', ['plan', '--lose', 'worker-4']);
    await page.locator('.plan .said.warning', { hasText: 'worker-4' }).waitFor();
    const { out } = await ask(['status'], { env: site.env, nowMs: Date.now });
    const lines = [...out.matchAll(/^HEADROOM +(.+)$/gm)].map(([, line = '']) => line);
    assert.ok(
      lines.some((line) => line.includes('worker-4')),
      out,
    );
    await page.getByRole('button', { name: 'End the plan' }).click();
    for (const line of lines) await page.locator('.headroom').getByText(line).waitFor();
  });

  it('for a near miss that does not exist, which leads to its claim', async () => {
    const spec = { range: 'dmz', podSelector: {} };
    await site.cluster.api.apply(claimObject('unselected', 'web', spec));
    await assertExplained('namespace/unselected');
    await page.locator('.chosen').getByRole('button', { name: 'claim.unselected.web' }).click();
    await page.locator('.chosen').getByText('no EgressIPRange dmz').first().waitFor();
  });

  it('for a reserved address that another controller has assigned', async () => {
    const egressIP = '10.0.255.255';
    const object = egressIPObject('reserved', [egressIP], { 'egress-pool': 'partners' });
    const status = { items: [{ egressIP, node: 'worker-9' }] };
    await site.system.plane.builtIn.call('POST', egressIPs, { ...object, status });
    await assertExplained('egressip/reserved', egressIP);
    for (const panel of ['.chosen', '.troubles'])
      await page.locator(panel).getByText('is the broadcast address').first().waitFor();
  });

  it('also with --all, and on a phone', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    await assertExplained('namespace/twelve');
    await page.getByRole('button', { name: '--all' }).click();
    const words = ['why', 'namespace/twelve', '--all'];
    await assertShown(new URL(page.url()).hash, '.chosen', words);
    await assertShown('by=&on=egressip/gold/10.0.20.13', '.chosen', ['why', 'gold']);
    await assertShown('by=&on=node/worker-2', '.chosen', ['why', 'node/worker-2']);
    await assertShown('by=&lose=node/worker-2', '.plan, .changes', ['plan', '--lose', 'worker-2']);
  });
});
