/** Runs the rows of replays.tsv. What a replay must give is read from the files of the release, with none of today's readers. */

import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { execaSync } from 'execa';
import { expect } from 'vitest';
import type { Valid } from '../../checkers/verdict.ts';
import type { ResultJson } from '../../src/cli/run-output.ts';
import { withoutCause, withoutSubclass } from '../../src/core/subclass.ts';
import { freshFolder } from './command-lines.ts';
import { parseConditions, readTable, runClewInHost, runClew, type Conditions } from './project.ts';

export interface Replay extends Conditions {
  /** A run, a schedule file or a pack. */
  readonly path: string;
  readonly flags: readonly string[];
  /** Today's name of the recorded class, or `unknown` for a drawn plan that may get no verdict. */
  readonly exception: string | undefined;
}

export const readReplays = (): readonly Replay[] =>
  readTable('replays.tsv').map(([when = '', words = '', exception]) => {
    const [path = '', ...flags] = words.split(' ');
    return { ...parseConditions(when), path, flags, exception };
  });

const isPack = (path: string): boolean => path.endsWith('.clewpack');

/** The schedule files and packs of the releases. */
export const storedPlans = (project: string): readonly string[] =>
  globSync(['data/**/*.{json,clewpack}', '*/clew-regressions/*/*.json'], { cwd: project }).filter(
    (path) => isPack(path) || /^\{\s*"format": ?"clew-schedule"/.test(readFileSync(join(project, path), 'utf8')),
  );

interface StoredPlan {
  readonly course: { readonly kind: string };
  readonly found?: { readonly failure: string };
}

interface StoredResults {
  readonly valid: Valid;
  readonly checkers: Readonly<Record<string, { readonly valid: Valid }>>;
}

/** A run of 0.1.0 has no schedule, and a regression file has no results. */
function recordedAt(path: string): { readonly plan?: StoredPlan; readonly results?: StoredResults } {
  const isRun = statSync(path).isDirectory();
  const read = (name: string): unknown => {
    if (isPack(path)) {
      const input = zstdDecompressSync(readFileSync(path));
      return JSON.parse(execaSync('tar', ['-xOf', '-', `run/${name}`], { input }).stdout);
    }
    const file = join(isRun ? path : dirname(path), name);
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  };
  const plan = read(isRun || isPack(path) ? 'schedule.json' : basename(path)) as StoredPlan;
  return { plan, results: read('results.json') as StoredResults };
}

const checkOf = (failure: string): string => failure.split(/: | › /, 1)[0] ?? failure;

export async function expectToReplay(project: string, { path, flags, needs, exception }: Replay): Promise<void> {
  const { plan, results } = recordedAt(join(project, path));
  const words = ['replay', path, ...flags, '--no-variations', '--json', '--store', freshFolder(project)];
  const { stdout, all } = await (needs.includes('ip') ? runClew : runClewInHost)(project, words);
  expect(stdout, all).toMatch(/^\{/);
  const { valid, runs, outcome } = JSON.parse(stdout) as ResultJson & { readonly outcome: string | null };
  expect(runs, all).toMatchObject([{ error: null }]);
  if (plan === undefined || plan.course.kind === 'drawn') {
    // Its seed may draw another run, which misses the bug. The systems of the runs that passed have none.
    expect(results?.valid === true ? [exception ?? true] : [true, false, exception], all).toContain(valid);
    return;
  }

  expect(valid, all).toBe(results?.valid ?? false);
  if (plan.found === undefined) return;
  const recorded = withoutCause(plan.found.failure);
  const classes = (runs[0]?.failures ?? []).map(({ failure }) => withoutCause(failure));
  // A class without a subclass stands for all of them.
  expect([...classes, ...classes.map(withoutSubclass)]).toContain(exception ?? recorded);
  const failed = Object.entries(results?.checkers ?? {}).flatMap(([name, one]) => (one.valid === false ? name : []));
  expect(new Set(classes.map(checkOf))).toEqual(new Set([checkOf(recorded), ...failed]));
  expect(['exact', 'same-history', 'same-failure'], all).toContain(outcome);
}
