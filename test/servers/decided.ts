import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { runTest, type RunResult } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';

const attempts = 3;

/** A fault may hit where nothing was to be lost, and a race may not happen: what must be found is looked for in several runs. */
export const untilFound = { runs: 5, failFast: true } as const;

/**
 * Does a test. One that a busy machine leaves undecided is done again, with more time for it and between its faults, and says why it was
 * undecided.
 */
export async function decided({
  timeLimitS,
  faultIntervalS,
  ...options
}: TestOptions & { readonly timeLimitS: number }): Promise<RunResult> {
  for (let attempt = 1; ; attempt++) {
    const interval = faultIntervalS === undefined ? {} : { faultIntervalS: attempt * faultIntervalS };
    const times = { timeLimitS: attempt * timeLimitS, ...interval };
    const result = await runTest({ ...options, ...times }, silentObserver, new AbortController().signal);
    if (result.valid !== 'unknown') return result;
    process.stdout.write(`undecided: ${result.runs.map(({ reason }) => reason).join('; ')}\n`);
    if (attempt === attempts) return result;
  }
}
