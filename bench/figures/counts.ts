/** What campaigns find. Each campaign has one job, and two of them run at a time. */

import { hash } from 'node:crypto';
import { globSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { messageOf } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { count } from '../../src/history/format.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { correctSystems } from '../families/parts.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { readCases, selectCases, type Case } from '../known-bugs/cases.ts';
import { stored, verdictOf, type Result } from '../known-bugs/results.ts';
import { escaped, resultTable } from '../known-bugs/tables.ts';
import { markdown } from '../lib/format.ts';
import type { Target } from '../mutants/search.ts';
import { runBenchmark, runClew, type Question } from './question.ts';

/** Develop the search with other seeds. */
const firstSeed = 8001;

/** Throws only once all items have ended, so that none is left running beside the next question. */
export async function twoAtATime<Item, Output>(
  items: readonly Item[],
  run: (item: Item) => Promise<Output>,
): Promise<Output[]> {
  const outputs: Output[] = [];
  const errors: unknown[] = [];
  const queue = items.entries();
  async function work(): Promise<void> {
    for (const [index, item] of queue) {
      try {
        outputs[index] = await run(item);
      } catch (thrown) {
        errors.push(thrown);
      }
    }
  }
  await Promise.all([work(), work()]);
  if (errors.length > 0) throw new AggregateError(errors, errors.map(messageOf).join('\n'));
  return outputs;
}

/** A third of the cases. Only their names decide, so that earlier results can't. */
export function sampleOf<Named extends Pick<Case, 'name'>>(cases: readonly Named[]): readonly Named[] {
  const sorted = cases.toSorted((a, b) => (hash('sha256', a.name) < hash('sha256', b.name) ? -1 : 1));
  return sorted.slice(0, Math.round(cases.length / 3));
}

function publishedBugs(groups: readonly Case['group'][], seconds: number): Question {
  const fixedSeconds = 10;
  const all = selectCases(readCases(join(packageRoot, 'bench/known-bugs')), groups).filter(
    ({ faults }) => faults === undefined,
  );
  const sample = sampleOf(all);
  // No campaign could make a case in doubt count as found.
  const names = sample.filter(({ doubt }) => doubt === undefined).map(({ name }) => name);
  return {
    page: 'track-record.md',
    method:
      `The sample is a third of the ${all.length} cases that need no faults on request: the first ${sample.length} in the order of the SHA-256 of their names. ` +
      `A campaign starts at seed ${firstSeed}, and gets ${seconds} s of CPU time on the version with the bug, which is a third of the benchmark's default. ` +
      `On the fixed version it repeats the failing seed, and goes on until it has used ${fixedSeconds} s. ` +
      `A case whose symptom can't tell its bug from another is not run, and counts as a miss; the sample has ${sample.length - names.length}.`,
    prepare: ({ folder }) => runBenchmark(['known-bugs', ...names, '--start-only', '--results', folder]),
    async measure({ folder, isTrial }) {
      const budgets = ['--budget', isTrial ? 10 : seconds, '--fixed-budget', isTrial ? 1 : fixedSeconds];
      const options = [...budgets, '--first-seed', isTrial ? 1 : firstSeed, '--set-aside', '--results', folder];
      const results = await twoAtATime(isTrial ? names.slice(0, 1) : names, async (name) => {
        // The exit code is also 1 if no run had a verdict, which counts as a miss.
        await runBenchmark(['known-bugs', name, ...options], [0, 1]);
        const result = jsonLines<Result>(join(folder, 'results.jsonl')).findLast((one) => one.name === name);
        if (result === undefined || result.error !== undefined)
          throw new Error(`${name}: ${result?.error ?? 'the benchmark stored no result'}`);
        return stored(result);
      });
      const found = results.filter((result) => verdictOf(result) === 'found').length;
      return {
        result: `**Campaigns found ${found} of ${count(sample.length, 'bug')}.**`,
        details: resultTable(sample, new Map(results.map((result) => [result.name, result]))),
      };
    },
  };
}

export const libraries = publishedBugs(['node', 'go'], 40);
export const replicated = publishedBugs(['replicated'], 100);

const mutantSeconds = 2;

export const plantedBugs: Question = {
  page: 'track-record.md',
  method: `Each mutant of each protocol gets one campaign from seed ${firstSeed}. It counts as found if a run fails within ${mutantSeconds} s of CPU time of the simulating thread, without Clew's start.`,
  async measure({ folder, isTrial }) {
    const options = ['--seconds', mutantSeconds, '--first-seeds', isTrial ? 1 : firstSeed, '--cache', folder, '--json'];
    const systems = await twoAtATime(isTrial ? correctSystems.slice(0, 1) : correctSystems, async (system) => {
      const output = await runBenchmark(['mutants', '--systems', system.name, ...options]);
      const [[found]] = JSON.parse(output) as [[readonly Target[]]];
      const missed = system.mutants.filter(({ name }) => !found.some(({ mutant }) => mutant === name));
      return { system, found, missed };
    });
    const total = systems.flatMap(({ system }) => system.mutants).length;
    const rows = systems.map(({ system, found, missed }) => [
      system.name,
      `${found.length} of ${system.mutants.length}`,
      missed.map(({ name }) => name).join(', '),
    ]);
    return {
      result: `**Campaigns found ${systems.flatMap(({ found }) => found).length} of ${count(total, 'mutant')}.**`,
      details: markdown({ columns: ['system', 'found', 'missed'], rows }),
    };
  },
};

const serviceSeconds = 20;

function tally(runs: readonly SeedResult[]) {
  const failed = runs.filter(({ failures }) => failures.length > 0);
  const undecided = runs.filter(({ failures, unknown }) => failures.length === 0 && unknown !== null);
  return { failed, undecided };
}

export const falseAlarms: Question = {
  page: 'track-record.md',
  method: `Each service of \`examples/services\` gets one campaign from seed ${firstSeed}, with \`--set fixed=true --jobs 1 --budget ${serviceSeconds}s\`. Every failed run counts as a false alarm.`,
  async measure({ folder, isTrial }) {
    const files = globSync('examples/services/*.clew.ts', { cwd: packageRoot }).toSorted();
    const seeds = isTrial ? '1..1' : `${firstSeed}..${firstSeed + 100_000}`;
    const options = ['--set', 'fixed=true', '--jobs', 1, '--no-shrink', '--budget', `${serviceSeconds}s`];
    const services = await twoAtATime(isTrial ? files.slice(0, 1) : files, async (file) => {
      const name = basename(file, '.clew.ts');
      const store = join(folder, name);
      rmSync(store, { recursive: true, force: true });
      const output = await runClew(['fuzz', `./${file}`, ...options, '--seeds', seeds, '--store', store]);
      const [results] = globSync('*/campaign-*/results.jsonl', { cwd: store });
      if (results === undefined) throw new Error(`the campaign on ${name} stored no results: ${output}`);
      return { name, runs: jsonLines<SeedResult>(join(store, results)) };
    });
    const rows = services.map(({ name, runs }) => {
      const { failed, undecided } = tally(runs);
      const failures = failed.map(({ seed, failures }) => escaped(`seed ${seed}: ${failures[0]?.failure}`));
      return [name, String(runs.length), String(undecided.length), failures.join('; ') || 'none'];
    });
    const all = services.flatMap(({ runs }) => runs);
    const { failed, undecided } = tally(all);
    return {
      result: `**${failed.length} of ${count(all.length, 'run')} failed** on ${count(services.length, 'correct service')}, and ${undecided.length} had no verdict.`,
      details: markdown({ columns: ['service', 'runs', 'no verdict', 'failed'], rows }),
    };
  },
};
