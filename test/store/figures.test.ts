/** Numeric metrics of runs, from the seeds of a campaign to its text output and its page. */

import { expect, it } from 'vitest';
import { figureSections, describeFigures } from '../../reports/campaign/figures.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import { sumOfFigures, figuresIn } from '../../src/store/figures.ts';
import { PageCharts } from '../../reports/charts/page-charts.ts';

const figures = [{ probe: 'rounds', title: 'Rounds', by: 'coin' }];
const run = (coin: string, ...numbers: readonly number[]) => {
  const counts = Map.groupBy(numbers, (number) => number);
  const told = new Map([['rounds', new Map([...counts].map(([number, all]) => [number, all.length]))]]);
  return figuresIn(told, figures, { coin }).figures;
};

it('a campaign has the sum of its runs, for each value of the setting, whatever their order', () => {
  const runs = [run('own', 9, 1, 1), run('common', 1, 2), run('own', 1, 20), run('own')];
  const sumOf = (all: typeof runs) => {
    const sum = sumOfFigures(figures);
    for (const told of all) sum.add(told);
    return sum.all();
  };
  const all = sumOf(runs);
  expect(all).toEqual([
    {
      ...figures[0],
      groups: [
        { group: 'common', runs: 1, counts: [[1, 1], [2, 1]] }, // prettier-ignore
        { group: 'own', runs: 2, counts: [[1, 3], [9, 1], [20, 1]] }, // prettier-ignore
      ],
    },
  ]);
  expect(sumOf(runs.toReversed())).toEqual(all);

  const record = { figures: all } as unknown as CampaignRecord;
  expect(describeFigures(record)).toEqual([
    'Rounds: coin common: median 1, p99 2, max 2; coin own: median 1, p99 20, max 20',
  ]);
  const [section] = figureSections(record, new PageCharts());
  const rows = [...(section?.body.markup ?? '').matchAll(/<tr>\s*<td class="number">(.*?)<\/td>(.*?)<\/tr>/gs)];
  expect(rows.map(([, range, cells = '']) => [range, ...(cells.match(/[\d.]+ %/g) ?? [])])).toEqual([
    ['1', '50.0 %', '60.0 %'],
    ['2', '50.0 %'],
    ...[3, 4, 5, 6, 7].map((number) => [String(number)]),
    ['8 to 16', '20.0 %'],
    ['17 to 32', '20.0 %'],
  ]);
});

it('a campaign whose system has no figures says nothing of them', () => {
  expect(figuresIn(new Map(), [], {})).toEqual({});
  expect(describeFigures({} as CampaignRecord)).toEqual([]);
});
