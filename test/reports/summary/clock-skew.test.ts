import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeClassSkew } from '../../../reports/campaign/failure-text.ts';
import { largestOffset, type ClockFault } from '../../../reports/summary/clocks.ts';
import { readShownRun } from '../../../reports/summary/shown-run.ts';
import { inputOfRun } from '../../../reports/summary/input.ts';
import { summarise } from '../../../reports/summary/summary.ts';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { unpackRun } from '../stored-runs.ts';

const store = temporaryFolder('skew');

const fault = (shape: string, done: ClockFault['done'], fromS: number, toS: number): ClockFault => ({
  kind: 'clock',
  shape,
  done,
  nodes: ['n1'],
  fromNs: fromS * 1e9,
  toNs: toS * 1e9,
});
const jump = (offsetMs: number, fromS: number, toS: number) => fault('jump', { offsetMs }, fromS, toS);

it.each([
  ['an earlier jump counts', [jump(100, 1, 2), jump(-500, 3, 4)], -500],
  ['overlapping jumps add up', [jump(100, 1, 3), jump(200, 2, 4)], 300],
  ['successive jumps do not add up', [jump(100, 1, 2), jump(200, 2, 3)], 200],
  ['a drift counts until the failure', [fault('drift', { rate: 1.5 }, 8, 20)], 1000],
  ['a later jump does not count', [jump(100, 11, 12)], undefined],
  ['timers do not count', [fault('timers', { rate: 1.3 }, 1, 20)], undefined],
])('for the offset of a failure, %s', (_title, faults, expected) => {
  expect(largestOffset(faults, 'linearizable', 10e9)?.offsetMs).toBe(expected);
});

it('a jump after a wrong result does not count, whichever check has found that', () => {
  expect(largestOffset([jump(5000, 11, 12)], 'causal', 10e9, true)).toBeUndefined();
});

it('a write may get lost by a jump after its acknowledgement', () => {
  expect(largestOffset([jump(100, 11, 12)], 'updates', 10e9)).toEqual({ node: 'n1', offsetMs: 100, atMs: 11_000 });
});

it('a class names its offset and maxClockSkewMs only if it is known to need a clock fault', () => {
  const clockOffset = { seed: 7, node: 'n1', offsetMs: 7_200_000, atMs: 1000 };
  const found = { failure: 'linearizable', seeds: [7], count: 1, reason: '', smallest: null, clockOffset };
  const smallest = {
    seed: 7,
    directory: '',
    operations: 2,
    faults: 1,
    nodes: 3,
    isMinimal: true,
    faultKinds: ['kill'],
  };
  const own = './mine.ts';
  expect(describeClassSkew(found, own)).toBeNull();
  expect(describeClassSkew({ ...found, smallest: { ...smallest, faultKinds: ['clock'] } }, own)).toMatch(
    /seed 7: n1’s was 2 h ahead.*maxClockSkewMs/,
  );
  expect(describeClassSkew({ ...found, smallest: { ...smallest, faultKinds: ['clock'] } }, 'spanner')).toMatch(
    /2 h ahead.*need not be the cause\.$/,
  );
  expect(describeClassSkew({ ...found, smallest }, own)).toBeNull();
  expect(describeClassSkew({ ...found, failure: 'linearizable › stale read, needs only timing' }, own)).toBeNull();
});

it('a run with a skew gets advice only if it is shrunk, or has no other kind of fault', async () => {
  const shrunk = inputOfRun(await readShownRun(unpackRun('quorum-clock', store)));
  const kill = { id: 9, kind: 'kill', shape: 'one', done: { nodes: ['n1'] } };
  const killed = [
    { process: 'nemesis', type: 'invoke', f: 'start-kill', value: { id: 9 }, time: 50e6 },
    { process: 'nemesis', type: 'info', f: 'start-kill', value: kill, time: 50e6 },
  ] as const;
  const history = [...shrunk.history, ...killed.map((one, i) => ({ ...one, index: shrunk.history.length + i }))];
  const hasAdvice = (changes: object): boolean =>
    summarise({ ...shrunk, isOwnSystem: true, ...changes })
      .remarks.join(' ')
      .includes('maxClockSkewMs');
  expect([{ history }, { isShrunk: false }, { history, isShrunk: false }].map(hasAdvice)).toEqual([true, true, false]);
});

it('the report of a bundled system states the skew, and does not advise changing the definition', async () => {
  const run = await readShownRun(unpackRun('quorum-clock', store));
  const remarksOf = (test: object): string =>
    summarise(inputOfRun({ ...run, test: { ...run.test, ...test } })).remarks.join(' ');
  expect(remarksOf({})).toMatch(/Clocks were skewed(?!.*maxClockSkewMs)/);
  expect(remarksOf({ system: './mine.ts' })).toContain('maxClockSkewMs');
});

it('the terminal and the reports of a campaign and its run state the skew', { tags: ['long'] }, async () => {
  const line = 'fuzz quorum-store --mutant wall-clock --faults clock --seeds 1..200 --fail-fast --jobs 1';
  const { stdout } = await clew([...line.split(' '), '--store', store]);
  const pages = globSync(join(store, 'quorum-store/campaign-*/**/report.html')).map((path) =>
    readFileSync(path, 'utf8'),
  );
  expect(pages.length).toBeGreaterThanOrEqual(2);
  for (const text of [stdout, ...pages])
    expect(text).toMatch(/Clocks were skewed.*(?:ahead|behind).*need not be the cause/);
});
