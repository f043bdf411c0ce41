import { describe, expect, it } from 'vitest';
import { listAbout } from '../../../reports/format/truncate.ts';
import { value as formatValue } from '../../../reports/format/values.ts';
import { thinned } from '../../../reports/html/axis.ts';
import { excerptOf } from '../../../reports/summary/excerpt.ts';
import { renderReport } from '../../../reports/run/page.ts';
import { shownRun, statisticsOf } from '../../../reports/summary/shown-run.ts';
import { timesOfCalls } from '../../../reports/summary/statistics.ts';
import { renderJunit } from '../../../reports/text/junit.ts';
import { renderTimeline } from '../../../reports/timeline/page.ts';
import { CompactHistory } from '../../../src/history/compact-history.ts';
import type { Json } from '../../../src/history/operation.ts';
import { pairs } from '../../../src/history/pairs.ts';
import { searchSeeds } from '../../seeds.ts';
import { sampleRun } from '../sample-run.ts';
import { restart, serverRun } from '../server-run.ts';

describe('a long run', () => {
  function longRun(seed: number) {
    const whole = sampleRun({ seed, stale: true, ratePerS: 20 });
    const history = new CompactHistory(0);
    for (const operation of whole.history) history.add(operation);
    return { whole, history, shown: shownRun({ ...whole, history }, { whole: 100, excerpt: 40 }) };
  }
  const { whole, history, shown } = longRun(7);

  it('keeps few operations, and the statistics of all', () => {
    expect(shown.history.length).toBeLessThan(whole.history.length / 3);
    expect(shown.long?.statistics).toEqual(
      statisticsOf(timesOfCalls(pairs(whole.history)), history.at(-1)?.time ?? 0, {
        ...whole.test,
        trace: whole.trace,
      }),
    );
  });

  it('has the report of its whole history, but for the sentence that says what is left out, and the count of recent calls', async () => {
    // An excerpt can't show a node's earlier errors, or reads long after the violation.
    const { whole: all, shown: part } = await searchSeeds(
      { first: 7, count: 40 },
      longRun,
      async (run) =>
        (await renderReport(run.whole)).includes('>0 of its last') &&
        !(await renderReport(run.shown)).includes('of this excerpt of the run'),
    );
    const page = await renderReport(part);
    const sentence = /Counts and charts cover all operations.*around the first violation/;
    expect(page).toMatch(sentence);
    const calls = /(?<=0 of its last )\d+/;
    expect(page.replace(sentence, 'All of them').replace(calls, '')).toBe((await renderReport(all)).replace(calls, ''));
    expect(renderJunit(part)).toBe(renderJunit(all));
  });

  it('has a timeline around its violation', () => {
    const page = renderTimeline(shown, 'report.html');
    expect(page).toContain(`40 of ${history.callCount.toLocaleString('en')} operations`);
    expect(page).toContain('class="ok wrong"');
  });
});

it(
  'a run of a million operations, with errors and restarts throughout, has a small page',
  { tags: ['long'] },
  async () => {
    const [callCount, wrong] = [1_000_000, 700_001];
    const nodeOf = (i: number): string => `n${1 + (i % 3)}`;
    const history = new CompactHistory();
    for (let i = 0; i < callCount; i++) {
      const call = { process: i % 3, node: nodeOf(i), f: 'read', key: `k${i % 5}`, value: null };
      const outcome =
        i % 7 === 0 ? ({ type: 'fail', error: `request ${i} was refused` } as const) : ({ type: 'ok' } as const);
      history.add({ ...call, index: 2 * i, type: 'invoke', time: i * 1e6 });
      history.add({ ...call, ...outcome, index: 2 * i + 1, time: i * 1e6 + 5e5 });
    }
    const trace = Array.from({ length: 3000 }, (_, i) => restart(nodeOf(i), 333 * i + 1, 333 * i + 100)).flat();
    const finding = { kind: 'stale', reason: 'it is stale', operation: 2 * wrong, others: [] };
    const stale = { valid: false, reason: finding.reason, findings: [finding] };
    const page = await renderReport(shownRun({ ...serverRun({ calls: [], trace, checkers: { stale } }), history }));
    expect(page).toContain(`<h3>${nodeOf(wrong)} at 700.00`);
    expect(page.length).toBeLessThan(1e6);
  },
);

describe('an excerpt', () => {
  /** Calls of one client, each on its own key. */
  function reads(count: number, value: Json): CompactHistory {
    const history = new CompactHistory();
    for (let index = 0; index < 2 * count; index++) {
      const type = index % 2 === 0 ? 'invoke' : 'ok';
      history.add({ index, process: 0, type, f: 'read', key: `k${index >> 1}`, value, time: index });
    }
    return history;
  }

  it('has the operations that a finding names, however far apart', () => {
    const stale = { valid: false, findings: [{ kind: 'stale', reason: 'stale', operation: 900, others: [11] }] };
    const { history } = excerptOf(reads(500, 1), { valid: false, checkers: { stale } }, 3);
    expect(pairs(history).map(({ invocation }) => invocation.index)).toEqual([10, 898, 900, 902, 998]);
  });

  it('has fewer operations if their values are large', () => {
    expect(excerptOf(reads(500, 'x'.repeat(1e6)), null, 100).window).toEqual({ first: 0, last: 18 });
  });
});

it('a crowded bar keeps its wide periods', () => {
  const periods = Array.from({ length: 9000 }, (_, i) => ({ fromNs: i, toNs: i + (i === 8999 ? 500 : 1) }));
  const kept = thinned(periods, (ns) => ns / 100);
  expect(kept.length).toBeLessThan(40);
  expect(kept).toEqual(expect.arrayContaining([periods[0], periods[8999]]));
});

it('a very long list is shown by its ends, or by the part that a finding names', () => {
  const list = Array.from({ length: 20_000 }, (_, i) => i);
  expect(formatValue(list)).toMatch(/^\[0 1 .* 99 … 19,800 more … 19900 .* 19999\]$/);
  expect(listAbout(list, { values: [7000] }, 20)).toBe('[… 6999 7000 7001 …]');
  expect(listAbout(list, { missing: [20_000] }, 20)).toBe('20,000 values without 20000');
});
