// Opens the built site in Chromium: the one that CHROMIUM names, or `chromium` in the PATH.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { chromium } from 'playwright-core';
import { serve } from 'vitepress';
import { PAGES, PARTS, REPOSITORY, ROOT, urlOf } from './manual.mjs';

/** What people search for, and the end of the path of a page that has to be among the first results. */
const SEARCHES = {
  'point-in-time recovery': 'restore', 'backup': 'backup', 'nodeSelector': 'pods', 'readiness probe': 'health',
  'Ingress': 'exposure', 'NetworkPolicy': 'connections', 'rollback': 'updates', 'failover': 'failover',
  'scrape': 'metrics', 'securityContext': 'pods', 'imagePullSecrets': 'defaults', 'CronJob': 'worker-and-jobs',
  'pg_dump': 'everyday-tasks', 'WordPress': 'applications',
  'StatelessWebAppProps': 'api/typescript/apps', 'node_selector': 'api/python/pods',
};
const PHONE = { width: 375, height: 700 };
const LAPTOP = { width: 1366, height: 768 };
const FIRST_RESULTS = 8;

const { server } = await serve({ port: 0 });
if (!server.listening) await once(server, 'listening');
const site = `http://localhost:${server.address().port}/`;
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? execFileSync('which', ['chromium'], { encoding: 'utf8' }).trim() });
after(() => browser.close().then(() => server.close()));

/** Opens a page. Errors of scripts and requests to other hosts fail the test. */
async function open(t, path, options = {}) {
  const page = await browser.newPage(options);
  const problems = [];
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => problems.push(`${page.url()}: ${error.message}`));
  await page.route((url) => !url.href.startsWith(site), (route) => route.abort().then(() => problems.push(route.request().url())));
  t.after(() => page.close().then(() => assert.deepEqual(problems, [])));
  await page.goto(site + path);
  await page.waitForFunction(() => document.querySelector('#app').__vue_app__);
  return page;
}

/** By how many pixels elements have to be scrolled sideways. */
async function overflowsOf(elements) {
  return new Set(await elements.evaluateAll((all) => all.map((element) => element.scrollWidth - element.clientWidth)));
}

test('every link points to a page and a heading, and every page fits on a phone', async () => {
  const page = await browser.newPage({ viewport: PHONE, javaScriptEnabled: false });
  const pages = new Map([[site, undefined]]);
  for (const url of pages.keys()) {
    assert.equal((await page.goto(url, { timeout: 0 })).status(), 200, url);
    pages.set(url, await page.evaluate(() => ({
      links: [...document.links].map((link) => link.href),
      ids: [...document.querySelectorAll('[id]')].map((element) => element.id),
      width: document.documentElement.scrollWidth,
    })));
    pages.get(url).links.map((link) => link.split('#')[0]).filter((link) => link.startsWith(site) && !pages.has(link)).forEach((link) => pages.set(link));
  }
  const sources = `${REPOSITORY}/tree/main/`;
  const isDead = ([url, anchor]) => url.startsWith(sources)
    ? !existsSync(join(ROOT, url.slice(sources.length)))
    : pages.has(url) && anchor && !pages.get(url).ids.includes(decodeURIComponent(anchor));
  assert.deepEqual([...pages.values()].flatMap(({ links }) => links.filter((link) => isDead(link.split('#')))), []);
  assert.deepEqual(PAGES.map((other) => site + urlOf(other)).filter((url) => !pages.has(url)), []);
  assert.deepEqual([...pages.keys()].filter((url) => pages.get(url).width > PHONE.width), []);
});

test('the sidebar has the pages of the manual in the order of the index pages', async (t) => {
  const page = await open(t, '');
  const links = await page.locator('.VPSidebar a').evaluateAll((all) => all.map((link) => link.href));
  const expected = PARTS.flatMap(({ pages }) => pages).map((other) => site + urlOf(other));
  assert.deepEqual(links.filter((link) => link.startsWith(`${site}docs/`)), expected);
});

test('no code of the README is cut off on a laptop', async (t) => {
  const page = await open(t, '', { viewport: LAPTOP });
  assert.deepEqual(await overflowsOf(page.locator('.vp-doc pre')), new Set([0]));
});

test('the tables of props fit on a laptop and on a phone, where the cells are labelled', async (t) => {
  const page = await open(t, 'api/typescript/apps.html');
  for (const viewport of [LAPTOP, PHONE]) {
    await page.setViewportSize(viewport);
    assert.deepEqual(await overflowsOf(page.locator('.vp-doc table')), new Set([0]));
  }
  const cell = page.locator('#statelesswebappprops ~ table td').nth(3);
  assert.match(await cell.evaluate((element) => getComputedStyle(element, '::before').content), /default/);
});

test('the search finds the page for a term', async (t) => {
  const page = await open(t, '');
  await page.click('#local-search button');
  const missed = {};
  for (const [term, wanted] of Object.entries(SEARCHES)) {
    await page.fill('#localsearch-input', '');
    await page.waitForSelector('a.result', { state: 'detached' });
    await page.fill('#localsearch-input', term);
    await page.waitForSelector('a.result');
    const results = (await page.locator('a.result').evaluateAll((links) => links.map((link) => link.pathname))).slice(0, FIRST_RESULTS);
    if (!results.some((path) => path.endsWith(`/${wanted}.html`))) missed[term] = results.join(' ');
  }
  assert.deepEqual(missed, {});
});

test('the theme follows the system, and can be switched', async (t) => {
  const page = await open(t, '', { colorScheme: 'dark' });
  const brightness = () => page.evaluate(() => Number(getComputedStyle(document.body).backgroundColor.match(/\d+/)));
  assert.ok(await brightness() < 50);
  await page.click('.VPNavBarAppearance button');
  assert.ok(await brightness() > 200);
});

test('all diagrams are drawn, and are legible on a phone', async (t) => {
  for (const source of PAGES.filter(({ text }) => /^```mermaid/m.test(text))) {
    const diagrams = (await open(t, urlOf(source), { viewport: PHONE })).locator('.diagram > svg');
    await diagrams.nth(source.text.match(/^```mermaid/gm).length - 1).waitFor();
    const scales = await diagrams.evaluateAll((all) => all.map((svg) => svg.clientWidth / svg.viewBox.baseVal.width));
    assert.ok(Math.min(...scales) > 2 / 3, source.file);
  }
});

test('an example can be switched to Python', async (t) => {
  const webApp = PAGES.find(({ file }) => file.endsWith('/health.md'));
  const example = (await open(t, urlOf(webApp))).locator('.vp-code-group').first();
  await example.locator('label', { hasText: 'Python' }).click();
  assert.match(await example.locator('.active code').innerText(), /^from cdk8s_patterns import .*StatelessWebApp/m);
});

test('llms.txt links to each page as Markdown', async () => {
  const get = async (path) => (await fetch(site + path)).text();
  const paths = [...(await get('llms.txt')).matchAll(/\]\((.+)\)$/gm)].map(([, path]) => path);
  assert.deepEqual(PAGES.map(({ path }) => path).filter((path) => !paths.includes(path)), []);
  for (const path of paths) assert.match(await get(path), /^# /, path);
});
