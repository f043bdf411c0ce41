/** What the comparison with sequential runs covered, for a service without a model. */

import { count } from '../history/format.ts';

export interface Compared {
  /** The trials that had overlapping calls or a fault, and were judged. */
  readonly trials: number;
  /** How many of them are undecided, by cause. */
  readonly undecided: Readonly<Record<string, number>>;
  /** By path in a response, such as `book.id`, why its values did not have to be equal. */
  readonly ignored: Readonly<Record<string, string>>;
  /** By operation, how many trials passed only because Clew guessed that its result reports an error. */
  readonly excused?: Readonly<Record<string, number>>;
  /** By class, the reason of a trial that no order explains, but that did not fail again by itself. */
  readonly suspects?: Readonly<Record<string, string>>;
  /** For each update that has raced, whether some response depended on it. */
  readonly observed?: Readonly<Record<string, boolean>>;
  /** The trials whose tables were compared too. */
  readonly byData?: number;
  /** The trials that were not judged because the run stopped at its first race. */
  readonly skipped?: number;
}

export const describeSuspect = (what: string): string => `a suspect did not fail again by itself: ${what}`;

/** Why a run without a failure has no verdict either. Undefined if it has one. */
export function doubtAbout({ suspects = {}, skipped }: Partial<Compared> = {}): string | undefined {
  const [suspect] = Object.keys(suspects);
  if (suspect !== undefined) return describeSuspect(suspect);
  if (skipped === undefined) return undefined;
  return `the run stopped at a race that has been accepted since, before ${count(skipped, 'further trial')}; --resume repeats it`;
}

export function withoutAccepted(
  { suspects = {}, ...rest }: Compared,
  isAccepted: (failure: string) => boolean,
): Compared {
  const open = Object.entries(suspects).filter(([failure]) => !isAccepted(failure));
  return open.length === 0 ? rest : { ...rest, suspects: Object.fromEntries(open) };
}

export function describeUnobserved({ observed = {}, byData = 0 }: Compared): readonly string[] {
  const names = Object.keys(observed).filter((f) => observed[f] === false);
  const remedy =
    byData === 0 ? 'add a read that shows it' : `the tables were compared in ${count(byData, 'trial')} without faults`;
  return names.length === 0 ? [] : [`no response showed the effect of ${names.join(', ')}: ${remedy}`];
}

export const describeExcused = ({ excused = {} }: Compared): readonly string[] =>
  Object.entries(excused).map(
    ([f, times]) =>
      `${count(times, 'trial')} excused: a result of ${f} looked like an error after a fault ("isError" overrides this guess)`,
  );

const sorted = <Value>(entries: Readonly<Record<string, Value>>): Readonly<Record<string, Value>> =>
  Object.fromEntries(Object.entries(entries).toSorted(([a], [b]) => (a < b ? -1 : 1)));

function merged<Value>(
  one: Readonly<Record<string, Value>> | undefined,
  other: Readonly<Record<string, Value>> | undefined,
  merge: (a: Value, b: Value) => Value,
): Readonly<Record<string, Value>> {
  const all = { ...one };
  for (const [name, value] of Object.entries(other ?? {}))
    all[name] = Object.hasOwn(all, name) ? merge(all[name] as Value, value) : value;
  return sorted(all);
}

/** Where runs disagree about a path, the sum has the allowance that hides the most. */
const byBreadth = ['order', 'id', 'time', 'token', 'value', 'everything'];

/** The result does not depend on the order in which runs are added. */
export function sumOfCompared(one: Compared | undefined, other: Compared | undefined): Compared | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const add = (a: number, b: number): number => a + b;
  const byData = (one.byData ?? 0) + (other.byData ?? 0);
  const skipped = (one.skipped ?? 0) + (other.skipped ?? 0);
  return {
    trials: one.trials + other.trials,
    undecided: merged(one.undecided, other.undecided, add),
    ignored: merged(one.ignored, other.ignored, (a, b) => (byBreadth.indexOf(a) > byBreadth.indexOf(b) ? a : b)),
    ...((one.excused ?? other.excused) && { excused: merged(one.excused, other.excused, add) }),
    ...((one.suspects ?? other.suspects) && {
      suspects: merged(one.suspects, other.suspects, (a, b) => (a < b ? a : b)),
    }),
    ...((one.observed ?? other.observed) && { observed: merged(one.observed, other.observed, (a, b) => a || b) }),
    ...(byData > 0 && { byData }),
    ...(skipped > 0 && { skipped }),
  };
}
