/** Results are stored and accepted by name, so no two checkers of a run may share one. */

import { takesCompact, type Checker } from './verdict.ts';

/** Reports and `clew check` take a result with such a name for Clew's own. */
const reservedNames = [
  'invariants',
  'races',
  'duplicate-rows',
  'crashes',
  'stats',
  'faults',
  'availability',
  'exceptions',
  'refusals',
  'machine',
  'interrupted',
  'run',
  'required-checks',
];

/** `name` if it is free, and otherwise the first free one of `name#2`, `name#3` and so on. */
export function freeName(name: string, taken: readonly string[]): string {
  let free = name;
  for (let number = 2; taken.includes(free); number++) free = `${name}#${number}`;
  return free;
}

/** Numbers each checker of a workload whose name is reserved, or is that of an earlier checker. */
export function withDistinctNames(checkers: readonly Checker[]): readonly Checker[] {
  const taken = [...reservedNames];
  return checkers.map((checker) => {
    const name = freeName(checker.name, taken);
    taken.push(name);
    return name === checker.name ? checker : { ...copyOf(checker), name };
  });
}

/** A checker may be an instance of a class, whose methods a copy would lack. */
export const copyOf = (checker: Checker): Checker => ({
  ...checker,
  name: checker.name,
  ...(!takesCompact(checker) && { check: checker.check.bind(checker) }),
  ...(checker.summary && { summary: checker.summary.bind(checker) }),
  ...(checker.watch && { watch: checker.watch.bind(checker) }),
});
