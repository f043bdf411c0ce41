/**
 * The checks of a finished run, in the order in which they run. That is also the order of the run's failures, of which
 * the first gives the reason of the verdict. So wrong data comes before an outage, and an outage before a warning.
 */

import type { Verdict } from '../../../checkers/verdict.ts';
import { cutoffVerdict } from './cutoff.ts';
import { addFieldAdvice } from './field-advice.ts';
import { finalReadsVerdict } from './final-reads.ts';
import type { FinishedRun } from './finished-run.ts';
import { addErrorCheckers, addHistoryCheckers } from './check-history.ts';
import { addLimitAdvice } from './limit-advice.ts';
import { addClaims } from './replication.ts';
import type { Results } from './results.ts';
import { addOperationsServed, progressVerdict } from './service.ts';
import { settingsVerdict } from './settings.ts';
import { excuseStarvation } from './starvation.ts';
import { noteUnsupported } from './unsupported-calls.ts';
import { addGeneratorAdvice } from './use/generator.ts';
import { addChecksWithoutFaults } from './without-faults.ts';
import { loadsVerdict } from './loads.ts';

interface Row {
  readonly name: string;
  /** Default: always. `earlier` has the results of the rows above. */
  readonly applies?: (run: FinishedRun, earlier: Results) => boolean;
}

/** One check. Its verdict is stored under the name of the row. */
interface SingleCheck extends Row {
  /** Null or undefined if it has nothing to say about this run. */
  readonly check: (run: FinishedRun) => Verdict | null | undefined;
  /** A pass without a warning appears only in the list of checks. */
  readonly isQuiet?: true;
  /** It is about the set-up of the test, and no guarantee of the system, so the list of checks leaves it out. */
  readonly isUnlisted?: true;
}

/** Adds several results, or revises those of the rows above. */
interface ResultsUpdate extends Row {
  readonly update: (results: Results, run: FinishedRun) => void;
}

const interrupted: Verdict = { valid: 'unknown', reason: 'the run was interrupted before its end' };

const checkTable: readonly (SingleCheck | ResultsUpdate)[] = [
  // The workload's checkers, the consistency model, crashes, invariants, and the effects of the faults.
  { name: 'history', update: addHistoryCheckers },
  { name: 'progress', check: progressVerdict },
  { name: 'errors', applies: ({ supports }) => supports.runPrograms, update: addErrorCheckers },
  { name: 'without-faults', update: addChecksWithoutFaults },
  { name: 'claims', update: addClaims },
  { name: 'final-reads', check: finalReadsVerdict, isQuiet: true },
  { name: 'operations-served', update: addOperationsServed },
  { name: 'undeclared-refusals', check: ({ watchers }) => watchers.service.refusals.verdict() },
  { name: 'recovery-time', check: ({ watchers }) => watchers.service.slow.verdict() },
  { name: 'error-rate', check: ({ watchers }) => watchers.service.reliability.verdict() },
  // Each check that has a time limit belongs above this row.
  { name: 'limit-advice', update: addLimitAdvice },
  { name: 'field-advice', applies: ({ supports }) => supports.runPrograms, update: addFieldAdvice },
  { name: 'generator-advice', update: addGeneratorAdvice },
  { name: 'interrupted', applies: ({ hooks }) => hooks.signal?.aborted === true, check: () => interrupted },
  { name: 'machine', applies: ({ cluster }) => cluster.kind !== 'sim', update: excuseStarvation },
  // Any process is busy on a starved machine, which has its own note.
  { name: 'rate', applies: (_run, earlier) => !earlier.has('machine'), check: ({ end }) => end.rate },
  { name: 'system-calls', update: (results, { cluster }) => noteUnsupported(results, cluster.native?.()) },
  { name: 'limits', check: ({ cutoff, kind }) => cutoff.record && cutoffVerdict(cutoff.record, kind) },
  { name: 'loads', check: loadsVerdict, isUnlisted: true },
  { name: 'settings', check: settingsVerdict, isUnlisted: true },
  { name: 'logged-exceptions', check: ({ watchers }) => watchers.exceptions.verdict(), isUnlisted: true },
  { name: 'command-errors', check: ({ faults }) => faults.commands.verdict(faults.target.records), isUnlisted: true },
];

export const checkTableRows = checkTable.map(({ name }) => name);

/** Adds the result of each row that applies. */
export function applyCheckTable(results: Results, run: FinishedRun): void {
  for (const row of checkTable) {
    if (row.applies?.(run, results) === false) continue;
    if ('update' in row) row.update(results, run);
    else results.add(row.name, row.check(run), row);
  }
}
