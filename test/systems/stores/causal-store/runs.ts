/** Complete runs of the causal store, and what its clients saw. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { History } from '../../../../src/history/operation.ts';
import { silentObserver } from '../../../../src/runner/execute/run-events.ts';
import type { TestOptions } from '../../../../src/runner/resolve/test-options.ts';
import { runTest } from '../../../../src/runner/run-test.ts';
import { readRun } from '../../../../src/store/read.ts';
import { simulated } from '../../../runner/simulated.ts';
import { causalPatterns, diverged } from './patterns.ts';

export interface Seen {
  readonly seed: number;
  readonly history: History;
  /** Coverage points that nodes passed, in this run or in others that were asked for with it. */
  readonly passed: ReadonlySet<string>;
  /** A node stopped by itself, or the run broke. */
  readonly broken: boolean;
}

/** Runs with seeds from `seed` on, in the order of their seeds. */
export async function runs(options: Partial<TestOptions> & { readonly seed: number }): Promise<readonly Seen[]> {
  const { cluster = 'sim' } = options;
  return cluster === 'sim' ? simulatedRuns(options) : realRuns(options);
}

async function simulatedRuns(options: Partial<TestOptions>): Promise<readonly Seen[]> {
  const passed = new Set<string>();
  const all = await simulated({ system: 'causal-store', world: 'drawn', ...options }, ({ kind, name }) => {
    if (kind === 'probe') passed.add(name);
  });
  return all.map(({ seed, history, verdicts }) => {
    return { seed, history, passed, broken: verdicts['crashes']?.valid !== true };
  });
}

async function realRuns(options: Partial<TestOptions>): Promise<readonly Seen[]> {
  const storeDirectory = mkdtempSync(join(tmpdir(), 'clew-causal-'));
  try {
    const asked = { system: 'causal-store', ...options, storeDirectory };
    const result = await runTest(asked, silentObserver, new AbortController().signal);
    const all: Seen[] = [];
    for (const { seed, directory, broke } of result.runs) {
      const { history, trace, results } = await readRun(directory);
      all.push({
        seed,
        history,
        passed: new Set(trace.flatMap(({ kind, name }) => (kind === 'probe' ? [name] : []))),
        broken: broke !== null || results?.checkers['crashes']?.valid !== true,
      });
    }
    return all;
  } finally {
    rmSync(storeDirectory, { recursive: true, force: true });
  }
}

/** The bad patterns of a history, and `Diverged` when nodes showed different values in the end. */
export function faultsOf({ history }: Seen): ReadonlySet<string> {
  return new Set([...causalPatterns(history).keys(), ...(diverged(history).length > 0 ? ['Diverged'] : [])]);
}
