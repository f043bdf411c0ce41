/**
 * Confirms a violation on its shrunk counterexample. That fails by itself also if shrinking has dropped its excuse, such as
 * a pop that timed out. Shrinking rules that out by asking the method whose verdict is in doubt, so the question is
 * repeated here: the counterexample has to fail with all omitted operations that could matter, of unknown outcome.
 */

import type { CompleteModel } from '../../models/model.ts';
import { confirmViolation, type Confirmation } from '../confirm.ts';
import { generalSearch } from '../decision.ts';
import { search } from '../general/search.ts';
import { subPart, type Part } from '../part.ts';
import type { Dependence } from './dependence.ts';
import { selection } from './selections.ts';
import { takenAway } from './taken-away.ts';

/** How often the general search may poll, which is some tens of microseconds apart. */
const pollsMax = 200;

/** `method` has decided `part`, and `kept` are the places of its counterexample. */
export function confirmShrunk(
  model: CompleteModel<unknown>,
  method: string,
  part: Part,
  depends: Dependence,
  kept: readonly number[],
): Confirmation {
  const alone = confirmViolation(model, subPart(part, kept));
  const others = alone.kind === 'confirmed' ? takenAway(part, depends, kept) : [];
  if (others.length === 0) return alone;
  const withExcuses = selection(model, part, kept, others);
  const plain = confirmViolation(model, withExcuses);
  if (plain.kind !== 'undecided' || method === generalSearch) return plain;
  // The plain search tries every subset of the excuses. The general one shares no code with the near-linear methods.
  let polls = 0;
  const answer = search(model, withExcuses).advance(() => ++polls > pollsMax);
  if (answer !== 'valid') return { kind: answer === 'invalid' ? 'confirmed' : 'undecided' };
  return { kind: 'refuted', problem: 'the operations that shrinking left out explain the counterexample' };
}
