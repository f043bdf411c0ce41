import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, expectTypeOf, it } from 'vitest';
import { renderGithubNight } from '../../../reports/nights/github.ts';
import { summariseNight } from '../../../reports/nights/summary.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { earliestBaseline } from '../../../src/search/fuzz/nights/compare.ts';
import { planOfSchedule, plansOfSchedule, scheduleOf } from '../../../src/search/fuzz/nights/schedules.ts';
import { nightsBefore } from '../../../src/search/fuzz/nights/tracking.ts';
import { drawFor } from '../../../src/search/fuzz/plan/strategy.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { openNights, writeNights } from '../../../src/store/nights-file.ts';
import { emptyNights, type Night, type Nights, type TrackedFailure } from '../../../src/store/nights.ts';
import type schema from '../../../src/store/schemas/nights.json';
import { temporaryFolder } from '../../temporary-folder.ts';
import { badYear, subject, withFailures } from './year.ts';

const path = join(temporaryFolder('nights-file'), 'nights.json');
const first = withFailures(emptyNights(subject), ['lost'], [1, 2]);

it('the file of 365 bad nights has less than 10 MB, and keeps the latest schedules', { tags: ['long'] }, async () => {
  await writeNights({ path, isDamaged: false }, badYear());
  expect(statSync(path).size).toBeLessThan(10e6);
  const { nights, failures } = (await openNights(path, subject)).nights;
  expect(nights).toHaveLength(365);
  expect([failures[0], failures.at(-1)]).toMatchObject([
    { failure: 'linearizable', schedule: {} },
    { failure: 'crashes: assertion 365', schedule: {} },
  ]);
});

it.each([
  ['empty', ''],
  ['cut off', JSON.stringify(first).slice(0, 200)],
  ['without its failures', JSON.stringify({ ...first, failures: null })],
  ['wrong in a commit', JSON.stringify(first).replace(/"hash":"\w+"/, '"hash":"--all"')],
])('a file that is %s gives a fresh start, and is kept', async (_, text) => {
  writeFileSync(path, text);
  const opened = await openNights(path, subject);
  expect(opened.nights).toEqual(emptyNights(subject));
  expect(opened.problem).toContain('is damaged');
  await writeNights(opened, first);
  expect(readFileSync(`${path}.damaged`, 'utf8')).toBe(text);
});

it.each([
  [{ version: 2 }, 'its version is 2'],
  [{ system: 'other' }, 'the nights of "fuzz other"'],
  [{ command: 'test' }, 'the nights of "test store"'],
  [{ format: undefined }, 'not a nights file'],
])('a file with %o is refused', async (change, message) => {
  writeFileSync(path, JSON.stringify({ ...first, ...change }));
  await expect(openNights(path, subject)).rejects.toThrow(message);
});

it('a schedule can choose neither a module nor a setting that the definition lacks', async () => {
  const { requested } = await resolveFuzz({ system: 'raft', workload: 'register' });
  const plan = (await drawFor(requested))(1);
  const schedule = scheduleOf(plan, requested);
  const other = './other.ts';
  const naming = { system: other, workload: other, cluster: 'ssh', course: { ...plan.course, faultModules: [other] } };
  expect(await planOfSchedule({ ...schedule, ...naming }, requested)).toEqual(plan);
  await expect(planOfSchedule({ ...schedule, settings: { bin: other } }, requested)).rejects.toThrow(
    'no variation bin',
  );
});

it('each declared value takes the place of one that was renamed', async () => {
  const { requested } = await resolveFuzz({ system: 'raft', workload: 'register' });
  const schedule = scheduleOf((await drawFor(requested))(1), requested);
  const [name = '', values] = Object.entries((await loadAnySystem('raft')).system.variations)[0] ?? [];
  const plans = await plansOfSchedule({ ...schedule, settings: { [name]: 'renamed' } }, requested);
  expect(plans.map(({ settings }) => settings[name])).toEqual(values);
});

it('a failure that returns after an unchecked absence is back', () => {
  const { nights } = withFailures(withFailures(withFailures(first, []), ['lost']), ['lost']);
  expect(nights.map(({ results }) => results[0]?.status)).toEqual(['new', 'not seen', 'back', 'known']);
});

it('a repeated night follows the nights before it, and only the last one is replaced', () => {
  const all = withFailures(withFailures(first, ['stale']), ['crash']);
  const repeated = all.nights.map((night) => nightsBefore(all, night.firstSeed, night, 0));
  expect(repeated.map(({ before }) => before.nights.length)).toEqual([0, 1, 2]);
  expect(repeated.map(({ isLatest }) => isLatest)).toEqual([false, false, true]);
});

it('tried sites add up, until a night finds no other', () => {
  const second = withFailures(first, [], [2, 3]);
  expect(second.triedSites).toEqual([1, 2, 3]);
  expect(withFailures(second, [], [1]).triedSites).toEqual([1]);
});

it('the job summary leads with what is new, and has a commit’s subject as text', () => {
  const text = renderGithubNight(summariseNight(withFailures(first, ['stale'])));
  expect(text).toMatch(/^# ✗ Failures: 1 new, 1 not seen\n.*new: stale.*onerror.*not seen: lost/s);
  expect(text).not.toMatch(/<img|\[a\]|http:\/\//);
});

it('the schema has the fields of the types', () => {
  type Fields = typeof schema.properties;
  expectTypeOf<keyof Fields>().toEqualTypeOf<keyof Nights>();
  expectTypeOf<keyof Fields['nights']['items']['properties']>().toEqualTypeOf<keyof Night>();
  expectTypeOf<keyof Fields['failures']['items']['properties']>().toEqualTypeOf<keyof TrackedFailure>();
});

it.each([
  [{}, 4],
  [{ status: 'back' }, 8],
  [{ isRenamed: true }, 8],
  [{ isMatchedByName: true }, 8],
] as const)('with %j in night 8 of 10, the earliest baseline is night %i', (change, expected) => {
  let all = first;
  while (all.nights.length < 10) all = withFailures(all, ['lost']);
  const nights = all.nights.map((night) =>
    night.number === 8 ? { ...night, results: night.results.map((one) => ({ ...one, ...change })) } : night,
  );
  expect(earliestBaseline({ nights })).toBe(expected);
});
