/** The questions whose results depend on the clock. One process runs at a time. */

import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../src/core/package.ts';
import { quote } from '../../src/core/shell.ts';
import { runBenchmark, runClew, type Context, type Question } from './question.ts';

/** The manual has the main figures, and this folder has the others. */
const page = 'bench/figures/SPEED.md';
const inManual = { page: 'docs/evidence/speed.md' } as const;

/** The table that a benchmark prints. The exit code 2 means that the table is complete, and has a check without a verdict. */
async function tableOf(...args: readonly (string | number)[]): Promise<string> {
  const lines = (await runBenchmark(args, [0, 2])).split('\n').filter((line) => line.startsWith('|'));
  if (lines.length < 3) throw new Error(`the benchmark ${args[0]} printed no rows`);
  return lines.join('\n');
}

/** A question that one command line of a benchmark answers. */
const benchmarkQuestion = (args: string, trialArgs: readonly string[]): Question => ({
  page,
  method: `The table is the output of \`npm run bench -- ${args}\`.`,
  measure: async ({ isTrial }) => ({ result: await tableOf(...args.split(' '), ...(isTrial ? trialArgs : [])) }),
});

export const dataCheckers = benchmarkQuestion('data-checkers --operations 1000000', ['set', '--operations', '100']);
export const transactions = {
  ...benchmarkQuestion('registers --transactions 1000000', ['--transactions', '100']),
  ...inManual,
};
/** Take a new seed after tuning the explanations on this one. */
export const violations = {
  ...benchmarkQuestion('violations --seed 8202', ['--events', '10000', '--rounds', '1', '--only', 'stack']),
  ...inManual,
};
export const installed = benchmarkQuestion('small --installed', ['--rounds', '1']);
export const campaign = { ...benchmarkQuestion('campaign --seeds 300 --rounds 1', ['--seeds', '2']), ...inManual };
export const isolation = benchmarkQuestion('isolation --seconds 3', ['--only', 'postgres serializable']);

async function buildPorcupine({ folder }: Context) {
  const go = execa({ cwd: join(packageRoot, 'bench/porcupine') });
  const program = join(folder, 'porcupine');
  await go`go build -buildvcs=false -o ${program} .`;
  const { stdout } = await go`go list -m -json github.com/anishathalye/porcupine`;
  const { Version, Dir } = JSON.parse(stdout) as Readonly<Record<'Version' | 'Dir', string>>;
  const { stdout: compiler } = await go`go env GOVERSION`;
  return { program, sources: Dir, about: `The comparison is with Porcupine ${Version}, built with ${compiler}.` };
}

const limits = { rounds: 3, seconds: 10, gigabytes: 4 };

export const linearizability: Question = {
  ...inManual,
  method: `Times are wall-clock medians of ${limits.rounds} rounds, in which the tools take turns. A process is stopped after ${limits.seconds} s or at ${limits.gigabytes} GB, and is then not repeated.`,
  prepare: buildPorcupine,
  async measure(context) {
    const { program, about } = await buildPorcupine(context);
    const table = await tableOf(
      ...['linearizability', '--peer', `porcupine=${quote(program)} {history}`],
      ...['--limit', limits.seconds, '--memory', limits.gigabytes],
      ...(context.isTrial ? ['--rounds', 1, '--only', '1k, 5 clients'] : ['--rounds', limits.rounds]),
    );
    return { result: `${table}\n\n${about}` };
  },
};

/** Take a new seed after tuning the search on this one. */
const ownModelsArgs = 'own-models --seed 8101 --budget 1.5 --rounds 3';

export const ownModels: Question = {
  page,
  method: `The table is the output of \`npm run bench -- ${ownModelsArgs}\`: each check has 1.5 s, or 6 s at 20,000 and 15 s at 200,000 operations, and a process is stopped at 2 GB. The correct histories of 20,000 operations get three rounds, of which the median counts; the others get one.`,
  prepare: buildPorcupine,
  async measure(context) {
    const { about } = await buildPorcupine(context);
    const output = await runBenchmark([
      ...ownModelsArgs.split(' '),
      ...(context.isTrial ? ['--only', 'stack, 1,000'] : []),
    ]);
    const [details = '', summary = ''] = output.split('\n\n');
    return { result: `${summary}\n\n${about}`, details };
  },
};

const verdictsIn = (output: string): readonly unknown[] =>
  output.split('\n').map((line) => (JSON.parse(line) as { readonly valid?: unknown }).valid);

const smallRounds = 9;

export const smallHistories: Question = {
  page,
  method: `The histories are all logs of etcd in Porcupine's test data that are not empty. The CPU time is the median of ${smallRounds} rounds, in which the tools take turns.`,
  prepare: buildPorcupine,
  async measure(context) {
    const { program, sources, about } = await buildPorcupine(context);
    const files = globSync(join(sources, 'test_data/jepsen/*.log')).filter((file) => statSync(file).size > 0);
    const ours = verdictsIn(await runClew(['check', ...files, '--model', 'cas-register', '--no-evidence', '--json']));
    const theirs = verdictsIn((await execa(program, files)).stdout);
    const same = theirs.filter((verdict, index) => verdict === ours[index]).length;
    const peer = `porcupine=${quote(program)} {histories}`;
    const table = await tableOf('small', ...files, '--peer', peer, '--rounds', context.isTrial ? 1 : smallRounds);
    return { result: `${table}\n\n${about} The verdicts agree for ${same} of ${files.length} histories.` };
  },
};
