/** Zab's local reads are sequentially consistent in every run, but not always linearizable. */

import { expect, test } from 'vitest';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { columnsWithLists } from '../../../src/history/columns-builder.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { workloads } from '../../../src/workloads/index.ts';
import { planOf, systemUnderTestOf } from '../../search/fuzz/plans.ts';

const seeds = [1, 2, 3];

test('some run with local reads is not linearizable, and each is sequential', async () => {
  const workload = workloads.find(({ name }) => name === 'local-reads');
  if (workload === undefined) throw new Error('there is no such workload');
  const found = [];
  for (const seed of seeds) {
    const plan = planOf('zab', null, seed, { workload: { argument: workload.name, workload } });
    const history: Operation[] = [];
    const { failures } = await simulate(plan, systemUnderTestOf(plan), {
      onOperation: (operation) => history.push(operation),
    });
    expect(failures).toEqual([]);
    const { models } = checkSpectrum(columnsWithLists(history), {
      only: ['linearizable', 'sequential'],
      explains: false,
    });
    found.push(models.map(({ valid }) => valid));
  }
  expect(found.map(([, sequential]) => sequential)).toEqual(seeds.map(() => true));
  expect(found.map(([linearizable]) => linearizable)).toContain(false);
});
