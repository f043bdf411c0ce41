/** Decides one model for a small history, with evidence. Shrinking and explanations call this repeatedly. */

import type { HistoryColumns } from '../../src/history/columns.ts';
import { accessesOf, type Accesses } from '../dependencies/accesses.ts';
import { causality, clockBytesMax } from '../dependencies/causality.ts';
import { checkCC } from '../causal/cc.ts';
import { checkCCv } from '../causal/ccv.ts';
import { checkCM } from '../causal/cm.ts';
import { conflicts } from '../causal/conflicts.ts';
import type { ModelVerdict } from '../dependencies/patterns.ts';
import { checkPRAM } from '../causal/pram.ts';
import { relate } from '../dependencies/relate.ts';
import type { Relations } from '../dependencies/relations.ts';
import type { Budget, Deadline } from '../budget.ts';
import { checkSequential } from '../sequential/sequential.ts';
import { checkSessions, type SessionVerdict } from '../sessions/sessions.ts';
import { transactionModels } from '../transactions/anomalies.ts';
import { transactionAnalysis } from '../transactions/transactions.ts';
import type { Init } from '../models/init.ts';

/** The model to check and, for session guarantees, the mode or the others that have to hold with it. */
export type Question = Pick<ModelVerdict, 'model'> & Pick<SessionVerdict, 'mode' | 'together'>;

export interface Decided {
  readonly verdict: ModelVerdict;
  readonly relations: Relations;
}

const unlimited: Budget = { deadline: Infinity, bytesMax: Infinity, now: () => 0 };
/** Null where the model does not apply to the history. `time` limits sequential consistency, which may take long. */
export function decideModel(question: Question, columns: HistoryColumns, init: Init, time?: Deadline): Decided | null {
  const ofTransactions = transactionModels.find((known) => known.model === question.model);
  if (ofTransactions !== undefined) {
    const { relations, verdictOf } = transactionAnalysis(columns, init);
    return relations === null ? null : { verdict: verdictOf(ofTransactions), relations };
  }
  const accesses = accessesOf(columns, init);
  return 'kind' in accesses ? null : decideAccesses(question, accesses, time);
}

/** Decides a model of single operations. */
export function decideAccesses({ model, mode, together = [] }: Question, accesses: Accesses, time?: Deadline): Decided {
  const relations = relate(accesses);
  const causal = causality(relations, clockBytesMax);
  const found = conflicts(causal);
  switch (model) {
    case 'CC':
      return { verdict: checkCC(causal, found), relations };
    case 'CCv':
      return { verdict: checkCCv(causal, found), relations };
    case 'CM':
      return { verdict: checkCM(causal, found), relations };
    case 'PRAM':
      return { verdict: checkPRAM(causal), relations };
    case 'sequential':
      return {
        verdict: checkSequential(accesses, causal, found, { ...unlimited, ...time }),
        relations,
      };
    default: {
      const requested = [...together, model];
      const all = checkSessions(causal, (one, itsMode) => requested.includes(one) && itsMode === mode, {
        first: together,
      });
      const verdict = all.find(({ valid }) => valid === false) ?? all.at(-1);
      if (verdict === undefined) throw new RangeError(`${model} is not a model of single operations`);
      return { verdict, relations };
    }
  }
}
