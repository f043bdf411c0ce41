/** The linearization on the page of a checked history, in Chromium. */

import axe from 'axe-core';
import { expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { renderHistoryReport } from '../../reports/run/page.ts';
import { ownStack, stackHistory, type StackOptions } from '../checkers/linearizability/own-stack.ts';
import { opener } from './opening.ts';

const { open } = opener();

async function pageOf(options: StackOptions, dark = false) {
  const history = stackHistory(3, options);
  const model = { ...ownStack, describe: (state: string) => `<b>${state}</b>` };
  const verdict = checkLinearizable(history, model, { linearization: true, now: () => 0 });
  const report = await renderHistoryReport({
    file: 'history.jsonl',
    format: 'clew',
    model: model.name,
    history,
    hasTimes: true,
    lineOf: (index) => index + 1,
    results: { valid: verdict.valid, reason: verdict.reason ?? '', checkers: { linearizable: verdict } },
    command: 'clew check history.jsonl',
    clew: '0.0.0',
    tookMs: { reading: 1, checking: 1 },
  });
  return { steps: verdict.linearizations?.[0]?.steps ?? [], ...(await open(report, { javaScript: true, dark })) };
}

/** For each point from left to right, the operation whose bar it is on; and how many bars or states cover another. */
const geometry = `(() => {
  const all = (selector) => [...document.querySelectorAll('#linearization ' + selector)];
  const bars = all('.bar > :is(rect, path)').map((shape) => ({ box: shape.getBBox(), title: shape.previousSibling.textContent }));
  const points = all('.point circle').map(({ cx, cy }) => [cx.baseVal.value, cy.baseVal.value]).sort((a, b) => a[0] - b[0]);
  const boxes = [...bars.map(({ box }) => box), ...all('.point rect').map((shape) => shape.getBBox())];
  return {
    order: points.map(([x, y]) => bars.find(({ box }) => box.y + box.height === y && box.x < x && x < box.x + box.width)?.title.split(', process')[0]),
    covered: boxes.filter((a) => boxes.some((b) => a !== b && a.y === b.y && a.x <= b.x && b.x < a.x + a.width)).length,
  };
})()`;

it.each([
  ['a valid history', { count: 60 }],
  ['many timeouts', { count: 120, timeouts: 0.12 }],
  ['a coarse clock', { count: 120, tick: 8 }],
  ['a failure', { count: 120, staleAfter: 80 }],
])('the page of %s has each point on its bar, in order, with the states', async (_, options) => {
  const { page, steps, noise, requests } = await pageOf(options);
  expect(steps.length).toBeGreaterThan(50);
  expect(await page.evaluate(geometry)).toEqual({ order: steps.map(({ text }) => text), covered: 0 });
  const states = await page.locator('#linearization .point .state').allTextContents();
  expect(states).toEqual(steps.filter(({ changes }) => changes).map(({ state }) => state));
  expect(await page.locator('#linearization .names .name').count()).toBeLessThanOrEqual(13);
  expect([...noise, ...requests]).toEqual([]);
  await page.context().close();
});

it('the page of a long history says what it leaves out', async () => {
  const { page } = await pageOf({ count: 1100 });
  expect(await page.locator('#linearization .states').innerText()).toContain('Only the first 1,000 of 1,100 steps');
  await page.context().close();
});

it.each([false, true])('a failure shows its known state, fits a phone and passes axe-core (dark: %s)', async (dark) => {
  const { page } = await pageOf({ count: 60, staleAfter: 20 }, dark);
  expect(await page.locator('.window').innerText()).toMatch(/^Known state after .*: <b>\d*<\/b>/);
  await page.evaluate(axe.source);
  const violations = `axe.run({ resultTypes: ['violations'] }).then((all) => all.violations.map((one) => [one.id, one.nodes[0].html]))`;
  expect(await page.evaluate(violations)).toEqual([]);
  await page.setViewportSize({ width: 390, height: 800 });
  await page.evaluate(`document.querySelectorAll('details').forEach((fold) => { fold.open = true; })`);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  expect(await page.locator('.window li:visible').last().innerText()).toContain('is impossible');
  await page.context().close();
});
