/** Decides whether subsets of one part's operations are linearizable. Shrinking makes many such queries. */

import { outcomes } from '../../../src/history/columns.ts';
import type { CompleteModel } from '../../models/model.ts';
import { decidePart, type MethodChoice } from '../decision.ts';
import { registerSelector } from '../methods/register-zones.ts';
import { asItWas, ofUnknownOutcome } from '../methods/register/selection.ts';
import { forgetOutcome, subPart, type Part } from '../part.ts';
import { keepsResults, restoreResults } from './recorded-results.ts';

/**
 * Both lists hold indices in the part, in increasing order. `others` count as operations of unknown outcome. Null if
 * stopped.
 */
export type SelectionDecider = (
  kept: readonly number[],
  others: readonly number[],
  stop: () => boolean,
) => boolean | null;

export function selectionDecider(model: CompleteModel<unknown>, part: Part, methods: MethodChoice): SelectionDecider {
  const select = methods === 'best' ? registerSelector(model, part) : null;
  const chosen = new Uint8Array(part.count);
  return (kept, others, stop) => {
    if (select !== null) {
      chosen.fill(0);
      for (const index of kept) chosen[index] = asItWas;
      for (const index of others) chosen[index] = ofUnknownOutcome;
      const answer = select(chosen);
      if (answer !== null) return answer;
    }
    const answer = decidePart(model, selection(model, part, kept, others), stop, methods);
    return answer === null ? null : answer.kind === 'valid';
  };
}

/** The part with only the operations `kept`, and with `others` as operations of unknown outcome. */
export function selection(
  model: CompleteModel<unknown>,
  part: Part,
  kept: readonly number[],
  others: readonly number[],
): Part {
  // A comparison that is known to have failed changes nothing.
  const optional = keepsResults(model) ? others.filter((index) => part.outcome[index] !== outcomes.mismatch) : others;
  const selected = optional.length === 0 ? subPart(part, kept) : withUnknown(part, kept, optional);
  if (keepsResults(model)) restoreResults(selected);
  return selected;
}

function withUnknown(part: Part, kept: readonly number[], others: readonly number[]): Part {
  const isOther = new Set(others);
  const indices = [...kept, ...others].sort((a, b) => a - b);
  const result = subPart(part, indices);
  indices.forEach((index, i) => {
    if (isOther.has(index)) forgetOutcome(result, i);
  });
  return result;
}
