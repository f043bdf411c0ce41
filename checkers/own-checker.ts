/** What applies to the checkers that users write, and not to Clew's own. */

import { copyOf } from './names.ts';
import { checkWith, notChecked, readsAny, takesCompact, type Checker, type Verdict } from './verdict.ts';

/** A checker that states its evidence is not tried on altered results, so its pass needs at least one observation. */
export function needingEvidence(checker: Checker): Checker {
  const check: Parameters<typeof readsAny<Verdict>>[0] = (history) => {
    const verdict = checkWith(checker, history);
    const { valid, passEvidence } = verdict;
    return valid !== true || passEvidence === undefined || passEvidence.count > 0
      ? verdict
      : { ...verdict, ...notChecked(`it had no ${passEvidence.unit} to judge`) };
  };
  return { ...copyOf(checker), check: takesCompact(checker) ? readsAny(check) : check };
}
