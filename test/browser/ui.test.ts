import { createReadStream } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { executeAndStore } from '../../src/runner/store/execute-and-store.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { exportStore } from '../../src/cli/ui/export.ts';
import { serveStore, type Serving } from '../../src/cli/ui/serve.ts';
import { addRun, temporaryFolders } from '../cli/ui/stores.ts';
import { launchChromium } from './chromium.ts';
import { leaderCompletenessPlan } from './plan.ts';

const newFolder = temporaryFolders();
let browser: Browser;
let serving: Serving;
let files: Server;
/** Where the same pages are: served, opened from disk, and below a folder of a web server, as on GitHub Pages. */
const places = { served: '', 'from disk': '', 'in a subfolder': '' };

beforeAll(async () => {
  browser = await launchChromium();
  const [store, folder] = [await newFolder(), await newFolder()];
  // The same run with the planted bug and without.
  for (const plan of [leaderCompletenessPlan(), { ...leaderCompletenessPlan(), mutant: null }]) {
    await executeAndStore(plan, await systemUnderTestOf(plan), { store }, silentObserver);
  }
  const well = { stats: { valid: true } };
  for (const day of [18, 19, 20]) {
    const startedAt = `2026-12-${day}T02:17:00.000Z`;
    await addRun(store, { name: `r${day}`, startedAt, faults: ['kill'], checkers: well });
    await addRun(store, { name: `p${day}`, system: 'paxos', startedAt, checkers: well });
  }
  await exportStore(store, folder, () => undefined);
  serving = await serveStore(store, 0);
  files = createServer(({ url = '' }, response) => {
    const name = /^\/project\/pages\/([^?]*)/.exec(url)?.[1];
    const type = name?.endsWith('.js') === true ? 'text/javascript' : 'text/html';
    response.setHeader('content-type', type);
    createReadStream(join(folder, name === '' ? 'index.html' : (name ?? '-')))
      .on('error', () => response.destroy())
      .pipe(response);
  }).listen(0, '127.0.0.1');
  await once(files, 'listening');
  places.served = serving.address;
  places['from disk'] = pathToFileURL(join(folder, 'index.html')).href;
  places['in a subfolder'] = `http://127.0.0.1:${(files.address() as AddressInfo).port}/project/pages/`;
});
afterAll(async () => {
  serving.end();
  files.close();
  await browser.close();
});

async function open(
  address: string,
  width = 1280,
): Promise<{ readonly page: Page; readonly noise: readonly string[] }> {
  const page = await (await browser.newContext({ viewport: { width, height: 900 } })).newPage();
  const noise: string[] = [];
  page.on('console', (message) => noise.push(message.text()));
  page.on('pageerror', (error) => noise.push(error.message));
  await page.goto(address);
  return { page, noise };
}

describe.each(Object.keys(places) as (keyof typeof places)[])('pages %s', (place) => {
  it('list all runs, or those that match a filter, also after a reload', async () => {
    const { page, noise } = await open(places[place]);
    const rows = page.locator('.entries tbody tr');
    expect(await rows.count()).toBe(8);
    await page.getByLabel('System').selectOption('paxos');
    await page.getByRole('button', { name: 'Show' }).click();
    await expect.poll(() => rows.count()).toBe(3);
    expect(page.url()).toContain('system=paxos');
    await page.reload();
    await expect.poll(() => rows.count()).toBe(3);
    expect(await page.getByLabel('System').inputValue()).toBe('paxos');
    await page.goBack();
    await expect.poll(() => rows.count()).toBe(8);
    expect(noise).toEqual([]);
    await page.context().close();
  });

  it('lead from a violation to its report and back', async () => {
    const { page, noise } = await open(places[place]);
    await page.getByRole('link', { name: '✗ invalid' }).click();
    expect(await page.locator('h1').innerText()).toContain('Invalid');
    await page.getByRole('link', { name: 'All runs' }).click();
    expect(await page.locator('.entries').count()).toBe(1);
    expect(noise).toEqual([]);
    await page.context().close();
  });
});

describe.each(Object.keys(places) as (keyof typeof places)[])('the steps of a run, %s', (place) => {
  it('start at the violation, advance by clicks and keys, and survive a reload', async () => {
    const { page, noise } = await open(places[place]);
    await page.getByRole('link', { name: '✗ invalid' }).click();
    await page.getByRole('link', { name: 'Step by step' }).click();
    const where = page.locator('.where');
    await expect.poll(() => where.innerText()).toMatch(/^Step \d+ of/);
    const at = async (): Promise<number> =>
      Number(/Step ([\d,]+)/.exec(await where.innerText())?.[1]?.replace(',', ''));
    const begun = await at();
    expect(await page.locator('.what').innerText()).toMatch(/^n\d: .*committed/i);

    await page.getByTitle('The turning point before').click();
    await expect.poll(at).toBeLessThan(begun - 5);
    const turn = await at();
    for (let i = 0; i < 4; i++) await page.getByRole('button', { name: 'Next' }).click();
    await page.keyboard.press('ArrowRight');
    await expect.poll(at).toBe(turn + 5);
    await expect.poll(() => page.url()).toContain(`#at=${turn + 5}`);
    const seen = await page.locator('main').innerText();
    expect(await page.locator('.messages-now .arrow').count()).toBeGreaterThan(5);
    expect(await page.locator('.node-states tbody tr').count()).toBe(3);

    await page.reload();
    await expect.poll(at).toBe(turn + 5);
    expect(await page.locator('main').innerText()).toBe(seen);
    expect(noise).toEqual([]);
    await page.context().close();
  });
});

it.each(Object.keys(places) as (keyof typeof places)[])(
  'two runs are compared up to where they diverge, %s',
  async (place) => {
    const { page, noise } = await open(places[place]);
    await page.getByRole('button', { name: 'Compare' }).click();
    await expect.poll(() => page.locator('main').innerText()).toMatch(/Tick two runs/);
    await page.goBack();
    for (const box of await page.getByLabel('Compare this run').all()) await box.check();
    await page.getByRole('button', { name: 'Compare' }).click();
    await expect.poll(() => page.locator('.parting').innerText()).toMatch(/^[\d,]{2,} steps are the same/);
    const [one = '', other = ''] = await page.locator('.next-steps li:first-child').allInnerTexts();
    expect(one).not.toBe(other);
    expect(await page.locator('main > .sides').first().innerText()).toMatch(
      /Run A ✗ invalid[^]*\d+ faults?: [^]*Run B ✓ valid/,
    );
    expect(await page.locator('.compared').first().innerText()).toMatch(
      /System\s+raft, mutant commit-prior-term\s+raft$/m,
    );
    const [, at] = /^([\d,]+) steps/.exec(await page.locator('.parting').innerText()) ?? [];
    await page.getByRole('link', { name: 'Continue from here' }).first().click();
    await expect
      .poll(() => page.locator('.where').innerText())
      .toContain(`Step ${Number(at?.replace(',', '')) + 1} of`);
    expect(noise).toEqual([]);
    await page.context().close();
  },
);

it('no page is wider than a phone screen', async () => {
  const { page } = await open(places.served, 400);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(400);
  await page.context().close();
});
