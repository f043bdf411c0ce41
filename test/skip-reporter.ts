/** Says why tests were skipped, one line for each reason: a bare count hides the tests that never run. */

import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';
import { skipsFile, type Skip } from '../.ci/expected-skips.ts';

/** Null unless the test is left to another command. */
function whyFiltered(test: TestCase, { config }: Vitest): string | null {
  const filters = (config.tagsFilter ?? []).flatMap((filter) => filter.split(/\s*&&\s*|\s+and\s+/));
  if (filters.includes(test.tags.includes('exhaustive') ? '!exhaustive' : 'exhaustive'))
    return 'left to the other suite of .ci/run by the tag exhaustive';
  const isLong = test.tags.includes('long');
  if (filters.includes('long') && !isLong) return 'not tagged long: npm test runs them';
  if (filters.includes('!long') && isLong)
    return `tagged long: npm run test:${test.project.name === 'compat' ? 'compat' : 'long'} runs them`;
  return null;
}

function reasonOf(test: TestCase, { config }: Vitest): string | null {
  const result = test.result();
  if (result.state !== 'skipped') return null;
  if (result.note !== undefined) return result.note;
  // The caller asked for some tests only.
  if (config.testNamePattern !== undefined) return null;
  const unmet = config.tags.find(({ name, skip }) => skip === true && test.tags.includes(name));
  return unmet?.description ?? `this machine lacks what ${relative(config.root, test.module.moduleId)} needs`;
}

/** With the path of a JSON report, it also lists the skips beside that file. */
export function skipReporter(report?: string): Reporter {
  let vitest: Vitest;
  return {
    onInit(started) {
      vitest = started;
    },
    onTestRunEnd(modules: readonly TestModule[]) {
      const reasons: string[] = [];
      const skips: Skip[] = [];
      for (const test of modules.flatMap(({ children }) => [...children.allTests()])) {
        const [reason, filter] = [reasonOf(test, vitest), whyFiltered(test, vitest)];
        if (reason === null) continue;
        reasons.push(filter ?? reason);
        if (filter === null) skips.push({ file: test.module.relativeModuleId, name: test.fullName, reason });
      }
      if (report !== undefined) writeFileSync(skipsFile(report), JSON.stringify(skips));
      for (const [reason, { length }] of Map.groupBy(reasons, (one) => one))
        vitest.logger.log(`${String(length).padStart(5)} skipped, ${reason}`);
    },
  };
}
