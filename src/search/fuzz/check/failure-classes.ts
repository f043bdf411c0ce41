/** Groups the failed runs of a campaign by class. A run belongs to the class of each of its failures. */

import { omitUndefined } from '../../../core/omit-undefined.ts';
import { withoutCause, type FailureNames } from '../../../core/subclass.ts';
import { rankOf } from '../../../runner/check/races/findings.ts';
import { acceptanceOf, type Acceptance } from '../../../store/acceptance.ts';
import type { FailureClass } from '../../../store/campaign.ts';
import type { SeedResult, SeedFailure } from '../../../store/seed-results.ts';

/** The fields of a failed run that its class keeps, for shrinking and for the summary. */
export interface FailedRun extends Pick<
  SeedResult,
  'seed' | 'operations' | 'plan' | 'syncScope' | 'probes' | 'traits'
> {
  /** The class that came first in this run, if it is another one. This failure may be its consequence. */
  readonly earlier?: string;
}

interface Member extends FailedRun, FailureNames, Pick<SeedFailure, 'isWrongData'>, Pick<FailureClass, 'clockOffset'> {
  readonly reason: string;
}

const classSeedsMax = 100;

/** Sorts first the runs that are the least likely to show another bug. */
export const byClarity = (a: FailedRun, b: FailedRun): number =>
  Number(a.earlier !== undefined) - Number(b.earlier !== undefined) ||
  Number(a.probes === undefined) - Number(b.probes === undefined) ||
  (a.probes === undefined ? 0 : (a.traits?.length ?? 0) - (b.traits?.length ?? 0));

export interface ClassCount {
  /** The name of the class. */
  readonly failure: string;
  /** How many runs it has. */
  readonly count: number;
}

export interface FailureClasses {
  /** Adds a run to the class of each of its failures. */
  add(result: SeedResult): void;
  /** Undoes `add`. */
  remove(result: SeedResult): void;
  /** All classes: the worst and then the most frequent first, and accepted ones last. */
  counts(): readonly ClassCount[];
  /** Whether `accept` lists this failure, or each run of the class with this name. */
  readonly isAccepted: (failure: string) => boolean;
  /** The present and earlier names of each failure of each run. */
  names(): readonly FailureNames[];
  /** The runs that have a failure of this class. */
  failed(failure: string): readonly FailedRun[];
  /** The entry of a class in the campaign's record, without the results of shrinking. */
  classOf(counted: ClassCount): Omit<FailureClass, 'smallest' | 'problem'>;
  /** The classes to shrink, in order. With `onlyFirst`, those that are the first failure of some run. */
  toShrink(onlyFirst: boolean): readonly string[];
}

/** Classes are listed in these groups, in this order. */
const groups = { ordinary: 0, withoutCause: 1, consequence: 2, accepted: 3 };

export function failureClasses(accept: readonly Acceptance[]): FailureClasses {
  const classes = new Map<string, Member[]>();
  /** For each class, in how many runs it is the first failure that is not accepted. */
  const leads = new Map<string, number>();
  const leadsOf = (failure: string): number => leads.get(failure) ?? 0;
  const failed = (failure: string): readonly Member[] => classes.get(failure) ?? [];
  const isAccepted = (failure: string): boolean => acceptanceOf(accept, failure) !== undefined;
  /** The first failure that is not accepted, with each of its causes. */
  const firstIn = ({ failures }: SeedResult): SeedResult['failures'] => {
    const open = failures.filter((one) => !isAccepted(one.failure));
    return open.filter(({ failure }) => withoutCause(failure) === withoutCause(open[0]?.failure ?? ''));
  };
  const exampleOf = (failure: string): Member =>
    failed(failure).reduce((best, run) => ((byClarity(run, best) || run.seed - best.seed) < 0 ? run : best));
  /** Undefined unless the class has only occurred after another one, and so may be its consequence. */
  const follows = (failure: string): string | undefined =>
    leadsOf(failure) > 0 || isAccepted(failure) ? undefined : exampleOf(failure).earlier;
  const causesOf = (failure: string): readonly string[] =>
    [...classes.keys()].filter((other) => other !== failure && withoutCause(other) === failure);
  /** Its runs were only left out of probing, and others stand for them. An inconclusive run may be a rare bug of its own. */
  const isRepresented = (failure: string): boolean =>
    causesOf(failure).some((other) => leadsOf(other) > 0) &&
    failed(failure).every(({ probes }) => probes === undefined);
  const groupOf = (failure: string): number => {
    if (isAccepted(failure)) return groups.accepted;
    if (follows(failure) !== undefined) return groups.consequence;
    return causesOf(failure).length > 0 ? groups.withoutCause : groups.ordinary;
  };
  const counts = (): readonly ClassCount[] =>
    [...classes]
      .map(([failure, runs]) => ({ failure, count: runs.length, group: groupOf(failure) }))
      .sort(
        (a, b) =>
          a.group - b.group ||
          rankOf(a.failure) - rankOf(b.failure) ||
          b.count - a.count ||
          leadsOf(b.failure) - leadsOf(a.failure) ||
          (a.failure < b.failure ? -1 : 1),
      )
      .map(({ failure, count }) => ({ failure, count }));

  return {
    counts,
    isAccepted,
    names: () => [...classes.values()].flat(),
    failed,
    classOf({ failure, count }) {
      const example = exampleOf(failure);
      const { seed, reason, syncScope, isWrongData, earlierName } = example;
      const offsets = failed(failure).flatMap((run) => run.clockOffset ?? []);
      const clockOffset = example.clockOffset ?? offsets.sort((a, b) => a.seed - b.seed)[0];
      const accepted = acceptanceOf(accept, failure)?.reason;
      const others = failed(failure).flatMap((run) => (run.seed === seed ? [] : run.seed));
      return {
        failure,
        seeds: [seed, ...others.sort((a, b) => a - b)].slice(0, classSeedsMax),
        count,
        reason,
        ...omitUndefined({ syncScope, clockOffset, isWrongData, earlierName, follows: follows(failure), accepted }),
        ...(causesOf(failure).length > 0 && { isRemainder: true }),
      };
    },
    toShrink: (onlyFirst) =>
      counts()
        .map(({ failure }) => failure)
        .filter((failure) =>
          onlyFirst ? leadsOf(failure) > 0 : !isAccepted(failure) && follows(failure) === undefined,
        )
        .filter((failure) => !isRepresented(failure)),
    add(result) {
      const { seed, operations, plan, syncScope, probes, traits } = result;
      const first = firstIn(result);
      for (const { failure } of first) leads.set(failure, leadsOf(failure) + 1);
      for (const { failure, earlierName, isWrongData, reason, clockOffset } of result.failures) {
        const earlier =
          first[0]?.atMs === undefined || first.some((one) => one.failure === failure) ? undefined : first[0].failure;
        const runs = classes.get(failure) ?? [];
        classes.set(failure, runs);
        runs.push({
          failure,
          seed,
          operations,
          reason,
          ...omitUndefined({ earlierName, isWrongData, plan, syncScope, probes, traits, earlier }),
          ...(clockOffset && { clockOffset: { ...clockOffset, seed } }),
        });
      }
    },
    remove(result) {
      for (const { failure } of firstIn(result)) leads.set(failure, leadsOf(failure) - 1);
      for (const { failure } of result.failures) {
        const others = failed(failure).filter(({ seed }) => seed !== result.seed);
        if (others.length === 0) classes.delete(failure);
        else classes.set(failure, others);
      }
    },
  };
}
