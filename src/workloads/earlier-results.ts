/**
 * Up to 0.9.0, the history of a server had the arguments of some updates in place of their results. A checker that was
 * written for that would now fail a correct server whose client returns what its driver does.
 */

import { copyOf } from '../../checkers/names.ts';
import { takesCompact, type Checker, type Verdict } from '../../checkers/verdict.ts';
import { attempt } from '../core/errors.ts';
import { canonical, isList } from '../core/json.ts';
import { listed } from '../history/format.ts';
import type { History, Json } from '../history/operation.ts';
import { pairs, type Pair } from '../history/pairs.ts';

const earlierNames = ['write', 'append', 'cas', 'add', 'broadcast', 'increment', 'enqueue', 'transfer'];

/** Other values with the same order, and the same ones equal. */
const shifted = (value: Json): Json =>
  typeof value === 'number'
    ? value + 2 ** 40
    : typeof value === 'string'
      ? `~${value}`
      : isList(value)
        ? value.map(shifted)
        : value;

/** The function `check` has this mark, so a copy of the checker keeps it. */
const needsNoResults = Symbol('needs no results');

/** Marks a bundled checker of data, which would warn of each result that it does not know. */
export function needingNoResults<Marked extends Checker>(checker: Marked): Marked {
  Object.assign(checker.check, { [needsNoResults]: true });
  return checker;
}

/** The calls whose completion differs from what 0.9.0 recorded. */
const changedIn = (history: History): readonly Pair[] =>
  pairs(history).filter(
    ({ invocation: { f, value }, completion }) =>
      earlierNames.includes(f) && completion?.type === 'ok' && canonical(completion.value) !== canonical(value),
  );

function withArguments(history: History, calls: readonly Pair[], change = (value: Json): Json => value): History {
  const argumentAt = new Map(calls.map(({ invocation, completion }) => [completion?.index, invocation.value]));
  return history.map((one) =>
    argumentAt.has(one.index) ? { ...one, value: change(argumentAt.get(one.index) ?? null) } : one,
  );
}

/**
 * Such a checker passes the history with the arguments, and with no other values in their place. One that wants results,
 * for example distinct ones, can't tell the arguments from other values, and its verdict on the results stands.
 */
export function withEarlierResults(checker: Checker): Checker {
  if (needsNoResults in checker.check)
    return { ...copyOf(checker), check: (history) => checker.check(withArguments(history, changedIn(history))) };
  // Bundled models take the arguments from the invocations.
  if (takesCompact(checker)) return checker;
  const passes = (history: History): boolean => attempt(() => checker.check(history).valid === true, false);
  const check = (history: History): Verdict => {
    const changed = changedIn(history);
    if (changed.length === 0) return checker.check(history);
    const found = attempt<Verdict | null>(() => checker.check(history), null);
    if (found?.valid === true) return found;
    const earlier = withArguments(history, changed);
    if (found !== null && (!passes(earlier) || passes(withArguments(history, changed, shifted)))) return found;
    const names = listed([...new Set(changed.map(({ invocation }) => `"${invocation.f}"`))]);
    const warning = `The checker ${checker.name} seems to expect the argument of ${names} in the completion, and got it there in place of the result. If that is right, return nothing from the client's method.`;
    return { ...checker.check(earlier), warning };
  };
  return { ...copyOf(checker), check };
}
