import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { runTest } from '../../src/runner/run-test.ts';

const runsMax = 30;

/** The directory of the first simulated run that fails. Throws if none does. */
export async function failingRun(options: TestOptions): Promise<string> {
  for (let seed = 1; seed <= runsMax; seed++) {
    const test = { seed, cluster: 'sim', failFast: true, timeLimitS: 4, ...options } as const;
    const { runs, valid } = await runTest(test, silentObserver, new AbortController().signal);
    if (valid === false) return runs[0]?.directory ?? '';
  }
  throw new Error(`none of ${runsMax} runs fails`);
}

export const failingPage = async (options: TestOptions): Promise<string> =>
  readFile(join(await failingRun(options), 'report.html'), 'utf8');

/** The open sentences of "What led to it". */
export function sentencesIn(page: string): string {
  const [, rows = ''] = /<ol class="step-rows">(.*?)<\/ol>/s.exec(page) ?? [];
  return [...rows.matchAll(/<(p|summary)>(.*?)<\/\1>/gs)]
    .map(([, , text = '']) => text.replaceAll(/<[^>]*>/g, ''))
    .join(' ');
}
