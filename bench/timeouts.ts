/**
 * `npm run bench -- timeouts`: what the check says about histories with 2 % timeouts, on the models of `own-models`.
 * A stale history should get a verdict or a bounded answer that names a stale response. A correct history whose timed-out
 * calls take effect very late must never be invalid. The budget is CPU time, so the machine may be busy.
 */

import { Command } from 'commander';
import { checkOperations } from '../src/check/check.ts';
import type { OperationRecord } from '../src/check/records.ts';
import type { Model } from '../src/check/typed-model.ts';
import { markdown, seconds } from './lib/format.ts';
import { dataTypes, type TypeName } from './own-models/data-types.ts';
import { historyOf, recordsOf, type Shape } from './own-models/history.ts';
import { modelOf } from './own-models/model.ts';
import { services } from './own-models/services.ts';

const { seed, budget, operations, only } = new Command('npm run bench -- timeouts')
  .option('--seed <n>', 'of the histories', Number, 1)
  .option('--budget <seconds>', 'of CPU time, for each check', Number, 1.5)
  .option('--operations <n>', 'in each history', Number, 2000)
  .option('--only <pattern>', 'only the models whose names match', '')
  .parse()
  .opts<{ seed: number; budget: number; operations: number; only: string }>();

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

interface Result {
  readonly name: string;
  readonly answer: 'valid' | 'invalid' | 'bounded' | 'unknown';
  readonly bounds: string;
  readonly namesStale: boolean;
  readonly ms: number;
}

function resultOf(name: string, shape: Pick<Shape, 'clients' | 'isStale' | 'lateBy'>): Result {
  const service = services[name as keyof typeof services] as (typeof services)['lock'] | undefined;
  const model = (service?.model ?? modelOf(dataTypes[name as TypeName])) as Model<unknown>;
  const stale = new Set<number>();
  const onStale = (invocation: number): void => void stale.add(invocation);
  const history = historyOf(
    service ?? dataTypes[name as TypeName],
    { ...shape, operations, timeouts: 0.02, onStale },
    seed,
  );
  const records = recordsOf(history) as readonly OperationRecord[];
  const began = cpuMs();
  const { valid, failures, undecided, indexOf } = checkOperations(records, model, {
    timeBudgetMs: 1000 * budget,
    now: cpuMs,
  });
  const ms = cpuMs() - began;
  const bounded = undecided.find(({ bounds }) => bounds !== undefined);
  const blamed = failures[0]?.invocation ?? bounded?.operation ?? -1;
  return {
    name: `${name}, ${shape.clients} clients`,
    answer: valid === 'unknown' ? (bounded === undefined ? 'unknown' : 'bounded') : valid ? 'valid' : 'invalid',
    bounds:
      valid === 'unknown'
        ? Object.entries(bounded?.bounds ?? {})
            .flat()
            .join(' ')
        : '',
    namesStale: stale.has(Number(records[indexOf(blamed)]?.start)),
    ms,
  };
}

const names = Object.keys({ ...dataTypes, ...services }).filter((name) => new RegExp(only).test(name));
const resultsOf = (shape: Pick<Shape, 'isStale' | 'lateBy'>): readonly Result[] =>
  names.flatMap((name) => [5, 10].map((clients) => resultOf(name, { ...shape, clients })));
const stale = resultsOf({ isStale: true });
const late = resultsOf({ isStale: false, lateBy: operations / 2 });

const rows = stale.map(({ name, answer, bounds, namesStale, ms }, i) => [
  name,
  `${answer} ${bounds}`,
  namesStale ? 'yes' : 'no',
  seconds(ms),
  `${late[i]?.answer} ${late[i]?.bounds}`,
]);
const among = (results: readonly Result[], answer: Result['answer']): number =>
  results.filter((result) => result.answer === answer).length;
console.log(markdown({ columns: ['history', 'stale', 'names a stale response', 'CPU time', 'late effects'], rows }));
console.log(
  `\nstale: ${among(stale, 'invalid')} of ${stale.length} are invalid, ${among(stale, 'bounded')} have a bounded answer, ` +
    `and ${stale.filter(({ namesStale }) => namesStale).length} name a stale response`,
);
console.log(`late effects: ${among(late, 'invalid')} of ${late.length} are invalid`);
process.exitCode = Number(among(late, 'invalid') > 0);
