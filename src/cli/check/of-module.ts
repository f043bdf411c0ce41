/** `clew check --checker ./mine.ts`: runs the user's own checker, or the checkers of a workload. */

import { resolve } from 'node:path';
import { proofLines } from '../../../checkers/data/data-checker.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { withDistinctNames } from '../../../checkers/names.ts';
import { runChecker, mergeValid, type Checker, type Verdict } from '../../../checkers/verdict.ts';
import type { Settings } from '../../definitions/protocol.ts';
import { withIndices } from '../../check/renumber.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { linesOf, wholeHistoryOf } from '../../history/history-of.ts';
import type { ReadColumnsOptions } from '../../history/read-columns.ts';
import { moduleAt } from '../../runner/resolve/export-of.ts';
import { importModule } from '../../runner/resolve/load-module.ts';
import { checkChecker, checkWorkload } from '../../runner/resolve/own-parts.ts';
import { isWorkloadDefinition } from '../../workloads/definition.ts';
import type { Question } from './question.ts';
import { labelsOf } from '../../history/line-label.ts';

export interface ModuleOptions {
  readonly read: ReadColumnsOptions;
  /** A path, which may end with `#` and the name of an export. */
  readonly argument: string;
  readonly settings: Readonly<Record<string, unknown>>;
  readonly budgetMs: number;
}

interface Loaded {
  readonly checkers: readonly Checker[];
  /** All operations that its checkers know; null if the module does not say. */
  readonly operations: readonly string[] | null;
}

async function load({ argument, settings, budgetMs }: ModuleOptions): Promise<Loaded> {
  const [, path = argument, wanted] = /^(.*)#([\w$]+)$/s.exec(argument) ?? [];
  const exports = await importModule(await moduleAt(path, 'checker'));
  const name = wanted ?? ['workload', 'checker'].find((one) => one in exports);
  const value = exports[name ?? ''];
  if (value === undefined) {
    const expected = wanted === undefined ? 'neither "checker" nor "workload"' : `no "${wanted}"`;
    throw new UsageError(`${path} exports ${expected} (it exports ${Object.keys(exports).join(', ') || 'nothing'})`);
  }
  const isWorkload =
    isWorkloadDefinition(value) || (typeof value === 'object' && value !== null && 'checkers' in value);
  const workload = isWorkload ? checkWorkload(value, null, resolve(path)) : null;
  const known = workload === null ? [] : workload.settingNames;
  const unknown = Object.keys(settings).find((setting) => known?.includes(setting) === false);
  if (unknown !== undefined) throw unknownName(`setting of ${argument}`, unknown, known ?? []);
  const checkers = workload?.checkers(budgetMs, undefined, settings as Settings) ?? [
    checkChecker(value, resolve(path)),
  ];
  if (checkers.length === 0)
    throw new UsageError(`the workload in ${path} has no checkers of its own: use --consistency`);
  const isComplete = isWorkloadDefinition(value) && value.extends === undefined;
  return { checkers: withDistinctNames(checkers), operations: isComplete ? Object.keys(value.operations ?? {}) : null };
}

export async function ofModule(options: ModuleOptions): Promise<Question> {
  const { checkers, operations } = await load(options);
  return {
    read: { ...options.read, run: true, internsValues: false },
    decide(read) {
      const { history, clientOf } = wholeHistoryOf(read.columns);
      const lineOf = linesOf({ columns: read.columns, lineOf: labelsOf(read) });
      const other = history.find(({ process, f }) => process !== 'nemesis' && operations?.includes(f) === false);
      if (other !== undefined)
        throw new UsageError(
          `line ${lineOf(clientOf(other.index))} has the operation "${other.f}", and the workload in ${options.argument} declares only ${operations?.join(', ')}: if it is another name for one of these, pass --rename ${other.f}=NAME`,
        );
      const all = checkers.map((checker) => {
        const found: Verdict & { readonly findings?: readonly Finding[] } = runChecker(checker, history);
        return { name: checker.name, found: { ...found, findings: found.findings ?? [] } };
      });
      const valid = mergeValid(all.map(({ found }) => found.valid));
      const { name, found } = all.find((one) => one.found.valid === valid) as (typeof all)[number];
      const [unread] = read.columns.unread ?? [];
      const doubt = unread &&
        valid === true && { valid: 'unknown' as const, reason: `"${unread.name}" ${unread.place} was not understood` };
      const verdict = { ...withIndices(found, clientOf), ...doubt };
      return {
        verdict,
        title: valid === true ? all.map((one) => one.name).join(', ') : name,
        isPromise: true,
        operations: read.columns.count,
        hints: [],
        decidedBy: name,
        lines: () => ({
          says: [verdict.reason ?? verdict.summary, verdict.advice, verdict.warning].filter(
            (sentence) => sentence !== undefined,
          ),
          proof: proofLines(found, history, (index) => lineOf(clientOf(index))),
          how: ' checked',
        }),
        json: () => ({ checker: name, ...verdict }),
        checker: name,
        hasPositions: false,
      };
    },
  };
}
