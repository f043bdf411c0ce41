/** Decides the session guarantees, causal consistency and sequential consistency of sets and lists that only grow. */

import type { HistoryColumns } from '../../../src/history/columns.ts';
import type { ViolationExplanation } from '../../explanation/explained.ts';
import type { Verdict } from '../../verdict.ts';
import { guarantees } from '../sessions.ts';
import { causalViolation, orderViolation } from './causal.ts';
import { describeRow, explainViolation, type CollectionModel } from './explain.ts';
import { guaranteeViolation } from './guarantees.ts';
import { collectionsOf, type CollectionType, type CollectionViolation } from './history.ts';

export interface CollectionVerdict extends Verdict {
  readonly explanations?: readonly ViolationExplanation[];
}

/** Weakest first. A read shows all updates that it has seen, so the variants of a guarantee are all the same. */
export const collectionModels = [
  ...guarantees,
  ...guarantees.flatMap((guarantee) => [`${guarantee}-graded`, `${guarantee}-any-order`] as const),
  'CC',
  'CCv',
  'sequential',
] as const;

/** Returns a function that decides a model. All are unknown if an element was added to one key twice. */
export function collectionChecks(
  columns: HistoryColumns,
  type: CollectionType,
  bytesMax: number,
): (model: (typeof collectionModels)[number]) => CollectionVerdict {
  const history = collectionsOf(columns, type);
  if ('repeated' in history) {
    const reason = `${describeRow(columns, type, history.repeated)}: that was ${type === 'set' ? 'added' : 'appended'} twice`;
    return () => ({ valid: 'unknown', reason });
  }
  const verdictOf = (model: CollectionModel, violation: CollectionViolation | 'full' | null): CollectionVerdict => {
    if (violation === null) return { valid: true };
    if (violation === 'full')
      return { valid: 'unknown', reason: 'the causal order needs more memory: raise --memory-budget' };
    const explanation = explainViolation(history, model, violation);
    return { valid: false, reason: `${explanation.headline} (${explanation.pattern})`, explanations: [explanation] };
  };
  const causal = verdictOf('CC', causalViolation(history, bytesMax));
  const decide = (model: CollectionModel): CollectionVerdict => {
    if (model === 'CC') return causal;
    if (model === 'CCv' || model === 'sequential')
      return causal.valid === true ? verdictOf(model, orderViolation(history, model)) : causal;
    return causal.valid === true ? causal : verdictOf(model, guaranteeViolation(history, model));
  };
  const decided = new Map<CollectionModel, CollectionVerdict>();
  return (name) => {
    const model = name.replace(/-(?:graded|any-order)$/, '') as CollectionModel;
    return decided.getOrInsertComputed(model, () => decide(model));
  };
}
