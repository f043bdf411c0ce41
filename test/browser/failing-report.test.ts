/** The failing page of each chapter of systems, in Chromium. */

import axe from 'axe-core';
import { expect, it } from 'vitest';
import { chapters } from '../../systems/index.ts';
import { failingPage } from '../reports/failing-page.ts';
import { labelDefects } from './label-defects.ts';
import { opener } from './opening.ts';

const { open, directory } = opener();

const bugs = [
  ['raft', 'stale-read'],
  ['ben-or', 'too-few-proposals'],
  ['locks', 'wall-clock'],
  ['lamport-mutex', 'asks-nobody'],
  ['causal-store', 'lww-wall-clock'],
  ['two-phase-commit', 'aborts-alone'],
] as const;

it('this file covers every chapter', () => {
  expect(
    chapters.filter(({ systems }) => !systems.some(({ name }) => bugs.some(([system]) => system === name))),
  ).toEqual([]);
});

it.each(bugs)('the page of %s with %s fits five screens and a phone, and passes axe-core', async (system, mutant) => {
  const report = await failingPage({ system, mutant, storeDirectory: directory() });
  const { page } = await open(report, { javaScript: true, dark: system === 'causal-store' });
  expect(await page.evaluate('document.documentElement.scrollHeight')).toBeLessThanOrEqual(5 * 800);
  const explanation = await page.locator('main > #sequence').boundingBox();
  expect((explanation?.y ?? Infinity) + (explanation?.height ?? 0)).toBeLessThanOrEqual(2 * 800);
  expect(await labelDefects(page)).toEqual([]);
  await page.evaluate(axe.source);
  const violations = `axe.run({ resultTypes: ['violations'] }).then((all) => all.violations.map((one) => [one.id, one.nodes[0].html]))`;
  expect(await page.evaluate(violations)).toEqual([]);
  await page.setViewportSize({ width: 390, height: 800 });
  await page.evaluate(`document.querySelectorAll('.fold').forEach((fold) => { fold.open = true; })`);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  expect(await labelDefects(page)).toEqual([]);
  await page.context().close();
});
