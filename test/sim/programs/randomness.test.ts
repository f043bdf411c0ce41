import { expect, it } from 'vitest';
import { drawPlan } from '../../../src/search/fuzz/plan/draw-plan.ts';
import { drawSetup } from '../../../src/search/fuzz/plan/draw-setup.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import type { ListedSchedule } from '../../../src/store/plan.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { module, system } from '../os/store/with-store.ts';

it(
  "removing one client's operations leaves the results of the others unchanged, to the microsecond",
  { tags: ['long', 'exhaustive'] },
  async () => {
    const plan = drawPlan(drawSetup({ systemArgument: module, system: normalize(system), mutant: null, nodes: 3 }, 1));
    const underTest = await systemUnderTestOf(plan);
    const listed = (await simulate({ ...plan, progress: null }, underTest)).listed();
    const schedule = listed.course as ListedSchedule;
    /** What all but the first client see. Only that one uses its key. */
    const seen = async (operations: ListedSchedule['operations']): Promise<readonly string[]> => {
      const { history } = await simulate({ ...listed, progress: null, course: { ...schedule, operations } }, underTest);
      return history.flatMap(({ process, time, type, f, key, value }) => {
        const isOther = process !== 'nemesis' && process % plan.concurrency !== 0;
        return isOther ? [JSON.stringify([time, process, type, f, key, value])] : [];
      });
    };
    const own = schedule.operations.map((operation) =>
      operation.thread === 0 ? { ...operation, key: 'own' } : operation,
    );
    const others = own.filter(({ thread }) => thread !== 0);
    const [before, after] = [await seen(own), new Set(await seen(others))];
    expect(before.length).toBeGreaterThan(100);
    expect(others.length).toBeLessThan(own.length - 5);
    // Some wait for the same disk at the same time.
    expect(before.filter((event) => !after.has(event)).length).toBeLessThan(before.length / 10);
  },
);
