/** The verdicts on a server that detaches from its supervisor. They are the same on each cluster. */

import { join } from 'node:path';
import { expect } from 'vitest';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { decided } from '../servers/decided.ts';

export const daemonModule = join(import.meta.dirname, 'daemon.clew.mjs');

/** The flags of `daemon.cjs`, and whether it is correct with them. */
const isCorrect = { none: true, 'pid-file': true, 'memory-only': false, 'wipes-on-term': false };

export async function expectDaemonVerdict(flag: keyof typeof isCorrect, fault: string, options: Partial<TestOptions>) {
  const { valid, runs } = await decided({
    system: daemonModule,
    faults: [fault],
    faultIntervalS: 2,
    timeLimitS: 4,
    rate: 20,
    seed: 1,
    // On a busy machine, a run may end before the restarted server has responded.
    ...(!isCorrect[flag] && { runs: 3, failFast: true }),
    ...options,
    settings: { flag, ...options.settings },
  });
  const reason = runs.at(-1)?.reason;
  expect(valid, reason ?? undefined).toBe(isCorrect[flag]);
  if (!isCorrect[flag]) expect(reason).toMatch(/both got the id/);
}
