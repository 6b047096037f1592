// Opens the built site in Chromium: the one that CHROMIUM names, or `chromium` in the PATH.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { chromium } from 'playwright-core';
import { serve } from 'vitepress';
import { PAGES, REPOSITORY, ROOT } from './manual.mjs';

/** What people search for, and a page that has to be among the first results. */
const SEARCHES = {
  'failover': 'docs/explanation/postgresql-failover', 'point-in-time recovery': 'docs/how-to/restore', 'backup': 'docs/how-to/backup', 'scrape': 'docs/how-to/metrics',
  'securityContext': 'docs/how-to/recipes', 'imagePullSecrets': 'docs/how-to/recipes', 'nodeSelector': 'docs/how-to/pods', 'readiness probe': 'docs/how-to/health',
  'Ingress': 'docs/how-to/exposure', 'NetworkPolicy': 'docs/how-to/connections', 'CronJob': 'docs/how-to/worker-and-jobs', 'pg_dump': 'docs/how-to/connect-dump-inspect',
  'WordPress': 'docs/how-to/recipes', 'rollback': 'docs/how-to/updates', 'StatelessWebAppProps': 'api/typescript/app', 'node_selector': 'api/python/pod',
};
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

test('every link leads to a page and a heading, and every page fits on a phone', async () => {
  const page = await browser.newPage({ viewport: { width: 375, height: 700 }, javaScriptEnabled: false });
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
  assert.deepEqual(PAGES.slice(1).map(({ path }) => site + path.replace('.md', '.html')).filter((url) => !pages.has(url)), []);
  assert.deepEqual([...pages.keys()].filter((url) => pages.get(url).width > 375), []);
});

test('the search finds the page for a term', async (t) => {
  const page = await open(t, '');
  await page.click('#local-search button');
  const missed = {};
  for (const [term, path] of Object.entries(SEARCHES)) {
    await page.fill('#localsearch-input', '');
    await page.waitForSelector('a.result', { state: 'detached' });
    await page.fill('#localsearch-input', term);
    await page.waitForSelector('a.result');
    const results = (await page.locator('a.result').evaluateAll((links) => links.map((link) => link.pathname))).slice(0, FIRST_RESULTS);
    if (!results.includes(`/${path}.html`)) missed[term] = results.join(' ');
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

test('all diagrams are drawn', async (t) => {
  for (const { path, text } of PAGES.filter((page) => /^```mermaid/m.test(page.text))) {
    const page = await open(t, path.replace('.md', '.html'));
    await page.locator('.diagram > svg').nth(text.match(/^```mermaid/gm).length - 1).waitFor();
  }
});

test('an example can be switched to Python', async (t) => {
  const example = (await open(t, 'docs/how-to/web-app.html')).locator('.vp-code-group').first();
  await example.locator('label', { hasText: 'Python' }).click();
  assert.match(await example.locator('.active code').innerText(), /^from cdk8s_patterns import .*StatelessWebApp/m);
});

test('llms.txt links to each page as Markdown', async () => {
  const get = async (path) => (await fetch(site + path)).text();
  const paths = [...(await get('llms.txt')).matchAll(/\]\((.+)\)$/gm)].map(([, path]) => path);
  assert.deepEqual(PAGES.map(({ path }) => path).filter((path) => !paths.includes(path)), []);
  for (const path of paths) assert.match(await get(path), /^# /, path);
});
