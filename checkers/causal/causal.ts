/** Checks a history for causal consistency (CC) and causal convergence (CCv) in one pass. */

import type { HistoryColumns } from '../../src/history/columns.ts';
import type { Json } from '../../src/history/operation.ts';
import { causality, clockBytesMax, type Causality } from '../dependencies/causality.ts';
import { checkCC } from './cc.ts';
import { checkCCv } from './ccv.ts';
import { conflicts, type Conflicts } from './conflicts.ts';
import type { ConsistencyModel, ModelVerdict } from '../dependencies/patterns.ts';
import { relations } from '../dependencies/relate.ts';
import { explain } from '../explanation/explain.ts';
import { findingOf } from '../explanation/finding.ts';
import { headline } from '../explanation/describe.ts';
import type { Finding } from '../finding.ts';
import { mergeValid, readsAny, type Checker, type Valid, type Verdict } from '../verdict.ts';
import { requireObservation } from '../observed.ts';
import { firstWithEveryKind } from '../../src/core/arrays.ts';
import { sharedColumns } from '../../src/history/compact-history.ts';

/** The input from which the causal models are decided. */
export interface CausalAnalysis {
  readonly causal: Causality;
  readonly found: Conflicts;
}

/**
 * The verdicts for CC and CCv of a history of single reads and writes. If the history has any other operation, both are
 * unknown and name the first one. `init` is the initial value of every key; the default, null, means absent.
 */
export function checkCausal(
  columns: HistoryColumns,
  init: Json = null,
  bytesMax: number = clockBytesMax,
): readonly ModelVerdict[] {
  const related = relations(columns, init);
  if ('kind' in related) {
    const reason = `operation ${columns.invoked[related.row] ?? '?'}: ${related.objection}`;
    return (['CC', 'CCv'] as const).map((model) => undecided(model, reason));
  }
  const { causal, found } = analysis(causality(related, bytesMax));
  return [checkCC(causal, found), checkCCv(causal, found)];
}

export function analysis(causal: Causality): CausalAnalysis {
  return { causal, found: conflicts(causal) };
}

function undecided(model: ConsistencyModel, reason: string): ModelVerdict {
  return { model, valid: 'unknown', reason, violations: [], found: 0 };
}

// Causal convergence as one of the checkers of a run.

/** All indices are those of invocations in the history. */
interface CausalVerdict extends Verdict {
  /** For each model whether it holds. */
  readonly models: Readonly<Record<string, Valid>>;
  /** The total number of violations, repeats included. */
  readonly found: number;
  /** The first violations. */
  readonly findings: readonly Finding[];
}

const findingsMax = 20;

/** Checks that the history is causally consistent and converges: CC and CCv (Bouajjani et al., POPL 2017). */
export function causal(): Checker<CausalVerdict> {
  return {
    name: 'causal',
    description:
      'reads that no causal order of reads and writes allows, and orders of writes that sessions disagree on (CC, CCv)',
    check: readsAny((history) => {
      const columns = sharedColumns(history);
      return requireObservation(verdictOn(columns), columns);
    }),
    summary({ models }) {
      const holding = Object.keys(models).filter((model) => models[model] === true);
      return `No read contradicts causal consistency: ${holding.join(' and ')} hold.`;
    },
  };
}

function verdictOn(columns: HistoryColumns): CausalVerdict {
  const verdicts = checkCausal(columns);
  const valid = mergeValid(verdicts.map((verdict) => verdict.valid));
  // The weakest model that fails gives the simplest explanation.
  const worst = verdicts.find((verdict) => verdict.valid === valid);
  return {
    valid,
    ...(valid === true || worst?.reason === undefined ? {} : { reason: worst.reason }),
    models: Object.fromEntries(verdicts.map((verdict) => [verdict.model, verdict.valid])),
    found: worst?.found ?? 0,
    findings: worst === undefined ? [] : findingsOf(worst, columns),
  };
}

/**
 * Only the first few violations are explained in detail. Each keeps the kind that it has in the full history, even if
 * its minimal sub-history shows another pattern.
 */
function findingsOf(verdict: ModelVerdict, columns: HistoryColumns): readonly Finding[] {
  const related = verdict.valid === false ? relations(columns) : null;
  if (related === null || 'kind' in related) return [];
  const explained = explain(verdict, related).map(findingOf);
  return firstWithEveryKind(verdict.violations, findingsMax, ({ pattern }) => pattern).map((violation, i): Finding => {
    const { pattern: kind, key, core } = violation;
    const at = core.map((row) => columns.invoked[row] ?? -1);
    const brief = { reason: headline(columns, violation), operation: at.at(-1) ?? -1, others: at.slice(0, -1), key };
    return { ...(explained[i] ?? brief), kind };
  });
}
