/** The overview of a year of nights, in an export of an export. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { exportStore } from '../../src/cli/ui/export.ts';
import { writeNights } from '../../src/store/nights-file.ts';
import { badYear, markup } from '../cli/nights/year.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { launchChromium } from './chromium.ts';

const folder = temporaryFolder('nights-pages');

it('the overview is small, begins with what is new, and shows a commit’s subject as text', async () => {
  await writeNights({ path: join(folder, 'store/nights.json'), isDamaged: false }, badYear());
  await exportStore(join(folder, 'store'), join(folder, 'earlier/pages'), () => undefined);
  await exportStore(join(folder, 'earlier'), join(folder, 'pages'), () => undefined);
  const index = join(folder, 'pages/index.html');
  expect(statSync(index).size).toBeLessThan(1e6);

  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 400, height: 800 } });
  const errors: string[] = [];
  page.on('console', (message) => errors.push(message.text()));
  page.on('pageerror', (error) => errors.push(error.message));
  // With a filter, the page's script renders it again.
  for (const verdict of ['', 'invalid']) {
    await page.goto(`${pathToFileURL(index).href}${verdict && `?verdict=${verdict}`}`);
    await expect.poll(() => page.locator('[name=verdict]').inputValue(), { timeout: 30_000 }).toBe(verdict);
    expect(await page.locator('h1').innerText()).toBe('✗ Failures: 1 new, 1 known, 198 not seen');
    const card = page.locator('.night-failure').first();
    expect((await card.boundingBox())?.y).toBeLessThan(600);
    expect(await card.innerText()).toMatch(/^new crashes: assertion 365 1,234 of 100,000 runs/);
    expect(await card.innerText()).toContain(markup);
    expect(await page.locator('.nights tr', { hasText: 'linearizable' }).innerText()).toMatch(
      /1\.2%\s+1,234 of 100,000.*450,410 of 36,500,000/s,
    );
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(400);
  }
  expect(errors).toEqual([]);
});
