/** Makes the default runs that a command line of this benchmark asks for, and prints the verdict of each. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import type { ResultsRecord } from '../../src/store/run.ts';
import { loadSystem } from '../../src/runner/resolve/extensions.ts';
import { systems } from '../../systems/index.ts';

export function parseOptions(words: readonly string[]) {
  const args = [...words];
  const testOptions = args.includes('--') ? args.splice(args.indexOf('--')).slice(1) : [];
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      cluster: { type: 'string', default: 'netns' },
      mutants: { type: 'string' },
      /** Leaves this system out of the bundled ones. */
      except: { type: 'string' },
      correct: { type: 'boolean', default: false },
      runs: { type: 'string', default: '1' },
      seed: { type: 'string', default: '1' },
      jobs: { type: 'string', default: '1' },
      /** Keeps the runs here. */
      store: { type: 'string' },
      write: { type: 'boolean', default: false },
    },
  });
  return { ...values, names: positionals, testOptions };
}

type Options = ReturnType<typeof parseOptions>;

interface Case {
  readonly system: string;
  readonly mutant: string | null;
}

interface Run extends Case {
  readonly valid: ResultsRecord['valid'];
  readonly failed: readonly string[];
}

async function casesOf(system: string, values: Options): Promise<readonly Case[]> {
  if (values.correct) return [{ system, mutant: null }];
  const mutants = values.mutants?.split(',') ?? (await loadSystem(system)).system.mutants.map(({ name }) => name);
  return mutants.map((mutant) => ({ system, mutant }));
}

async function runsOf({ system, mutant }: Case, values: Options): Promise<readonly Run[]> {
  const store = values.store ?? (await mkdtemp(join(tmpdir(), 'clew-bench-')));
  const clew = join(import.meta.dirname, '../../src/cli/clew.mjs');
  const planted = mutant === null ? [] : ['--mutant', mutant, '--no-hints'];
  const options = ['--cluster', values.cluster, '--seed', values.seed, '--runs', values.runs, '--store', store];
  const { stdout, stderr } = await execa(
    process.execPath,
    [clew, 'test', system, ...planted, ...options, '--json', ...values.testOptions],
    { reject: false },
  );
  const { runs = [] } = JSON.parse(stdout || '{}') as { runs?: readonly { seed: number; directory: string }[] };
  const name = `${system} ${mutant ?? ''}`.padEnd(40);
  if (runs.length < Number(values.runs)) console.log(`${name} made ${runs.length} runs: ${stderr.slice(-300)}`);
  const results: Run[] = [];
  for (const { seed, directory } of runs) {
    const {
      valid,
      checkers,
      reason = '',
    } = JSON.parse(await readFile(join(directory, 'results.json'), 'utf8')) as ResultsRecord;
    const failed = Object.keys(checkers).filter((checker) => checkers[checker]?.valid === false);
    const warnings = Object.values(checkers).flatMap(({ warning }) => warning ?? []);
    const verdict = valid === true ? 'valid' : valid === false ? `invalid (${failed.join(', ')})` : 'unknown';
    console.log(`${name} seed ${seed}: ${verdict} ${[reason, ...warnings].join(' ').slice(0, 140)}`);
    results.push({ system, mutant, valid, failed });
  }
  if (values.store === undefined) await rm(store, { recursive: true });
  return results;
}

export interface Counts {
  readonly system: string;
  /** As planned, so that a run that broke counts as a miss. */
  readonly runs: number;
  readonly invalid: number;
  readonly withoutInvariants: number;
  readonly unknown: number;
  readonly valid: number;
}

export const systemsOf = ({
  names,
  except,
}: {
  readonly names: readonly string[];
  readonly except?: string;
}): readonly string[] =>
  names.length > 0 ? names : systems.map(({ name }) => name).filter((name) => name !== 'canary' && name !== except);

/** Returns the counts of each system. */
export async function measure(options: Options): Promise<readonly Counts[]> {
  const { jobs, runs: runsEach } = options;
  const cases = (await Promise.all(systemsOf(options).map((system) => casesOf(system, options)))).flat();
  const queue = cases.values();
  const all: Run[] = [];
  await Promise.all(
    Array.from({ length: Number(jobs) }, async () => {
      for (const next of queue) all.push(...(await runsOf(next, options)));
    }),
  );
  return Array.from(
    Map.groupBy(cases, (one) => one.system),
    ([system, own]) => {
      const runs = all.filter((run) => run.system === system);
      const count = (valid: Run['valid']): number => runs.filter((run) => run.valid === valid).length;
      return {
        system,
        runs: own.length * Number(runsEach),
        invalid: count(false),
        withoutInvariants: runs.filter(({ failed }) => failed.some((checker) => checker !== 'invariants')).length,
        unknown: count('unknown'),
        valid: count(true),
      };
    },
  );
}
