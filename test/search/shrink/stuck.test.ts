/** Shrinking of servers that are stuck: the short final check, and the symptoms that have to stay. */

// @module-tag long

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/store/failures.ts';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import type { ListedPlan } from '../../../src/search/shrink/edits.ts';
import { run } from '../../runner/check/races/runs.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

const kill = (node: string, atMs: number) => ({ kind: 'kill', node, atMs, untilMs: atMs + 100 }) as const;

function planOf(check: 'progress' | 'replicas-agree'): ListedPlan {
  const nodes = ['n1', 'n2', 'n3'];
  const hasPhase = check === 'progress';
  const operations = Array.from({ length: hasPhase ? 24 : 3 }, (_, i) => ({
    atMs: 500 * i,
    thread: i % 3,
    f: 'generate',
    value: null,
  }));
  return planFrom(
    {
      format: 'clew-schedule',
      version: 4,
      clew: '0.5.0',
      system: join(import.meta.dirname, 'stuck-cluster.ts'),
      mutant: null,
      workload: 'unique-ids',
      nodes,
      concurrency: 6,
      seed: 1,
      settings: {},
      simulator: { os: { statusMs: 500 } },
      progress: hasPhase ? { fromMs: 2000, settleMs: 5000, quorum: nodes } : null,
      course: { kind: 'listed', operations, faults: [kill('n2', 100), kill('n2', 600)], healMs: [2000] },
    },
    'the plan',
  ) as ListedPlan;
}

it.each(['progress', 'replicas-agree'] as const)(
  'a failure of %s is shrunk with a short check, keeps its cause, and fails with the full timeouts',
  async (check) => {
    const original = planOf(check);
    const failing = await run(original);
    const [failure = ''] = failing.failures.map(classOf);
    expect(failure).toContain(check);
    const reasons: (string | undefined)[] = [];
    const { plan, isMinimal } = await shrinkListed(failing, await systemUnderTestOf(original), failure, {
      budgetMs: 300_000,
      onProgress: (_, smaller) => reasons.push(smaller.plan.found?.reason),
    });
    // One kill fails in the same class, but with another error and another line in the log.
    expect(plan.course.faults).toMatchObject([{ kind: 'kill' }, { kind: 'kill' }]);
    expect(plan.course.operations.length).toBeLessThanOrEqual(2);
    expect(isMinimal).toBe(true);
    expect(reasons[0]).not.toMatch(/\b(?<!\.)5 s/);
    expect(plan.found?.reason).toMatch(/\b(?<!\.)5 s/);
    expect((await run(plan)).failures[0]?.reason).toBe(plan.found?.reason);
  },
);
