/** What applies to the checkers that users write, and not to Clew's own. */

import type { AnyHistory } from '../src/history/compact-history.ts';
import type { PassEvidence } from './checks.ts';
import { copyOf } from './names.ts';
import { checkWith, notChecked, readsAny, takesCompact, type Checker, type Verdict } from './verdict.ts';

/** Null if a pass can rest on it. */
function whyNoEvidence({ count = NaN, unit }: Partial<PassEvidence>): string | null {
  if (!Number.isSafeInteger(count) || count < 0 || typeof unit !== 'string' || unit === '')
    return `its "passEvidence" needs a whole number and a noun, as in { count: 12, unit: 'call' }`;
  return count === 0 ? `it had no ${unit} to judge` : null;
}

/** A checker that states its evidence is not tried on altered results, so its pass needs at least one observation. */
export function needingEvidence(checker: Checker): Checker {
  const check = (history: AnyHistory): Verdict => {
    const found: Omit<Verdict, 'passEvidence'> & { passEvidence?: PassEvidence | null } = checkWith(checker, history);
    const { passEvidence = null, ...verdict } = found;
    if (verdict.valid !== true || passEvidence === null) return verdict;
    const why = whyNoEvidence(passEvidence);
    return { ...verdict, ...(why === null ? { passEvidence } : notChecked(why)) };
  };
  return { ...copyOf(checker), check: takesCompact(checker) ? readsAny(check) : check };
}
