/** Numeric metrics of runs (`System.figures`): a histogram for each run, and their sum for a campaign. */

import type { Figure, Json } from '../definitions/protocol.ts';
import { formatValue } from '../core/json.ts';

/** The numbers that one run recorded for one figure. */
export interface RecordedFigure {
  /** The value of the setting by which the figure compares runs; empty where it compares none. */
  readonly group: string;
  /** Each value, and how often it was recorded. */
  readonly counts: Counts;
}

type Counts = readonly (readonly [number: number, times: number])[];

/** A figure over all runs of a campaign. */
export interface Distribution extends Figure {
  readonly groups: readonly (RecordedFigure & { readonly runs: number })[];
}

type Summed = ReadonlyMap<number, number>;

const sorted = (counts: Summed): Counts => [...counts].sort(([a], [b]) => a - b);

/** The figures as a field of the run's result; absent if no node recorded a number. */
export function figuresIn(
  numbers: ReadonlyMap<string, Summed>,
  figures: readonly Figure[],
  settings: Readonly<Record<string, Json>>,
): { readonly figures?: Readonly<Record<string, RecordedFigure>> } {
  const recorded = figures.flatMap(({ probe, by }) => {
    const counts = sorted(numbers.get(probe) ?? new Map<number, number>());
    const value = by === undefined ? '' : (settings[by] ?? 'by default');
    const group = typeof value === 'string' ? value : formatValue(value);
    return counts.length === 0 ? [] : [[probe, { group, counts }] as const];
  });
  return recorded.length === 0 ? {} : { figures: Object.fromEntries(recorded) };
}

/** Adds up the figures of runs, in whatever order they come. */
export function sumOfFigures(figures: readonly Figure[] = []) {
  const sums = new Map(
    figures.map(({ probe }) => [probe, new Map<string, { runs: number; counts: Map<number, number> }>()]),
  );
  return {
    add(recorded: Readonly<Record<string, RecordedFigure>> = {}): void {
      for (const [probe, { group, counts }] of Object.entries(recorded)) {
        const groups = sums.get(probe);
        const sum = groups?.get(group) ?? { runs: 0, counts: new Map<number, number>() };
        groups?.set(group, sum);
        sum.runs++;
        for (const [number, times] of counts) sum.counts.set(number, (sum.counts.get(number) ?? 0) + times);
      }
    },
    all: (): readonly Distribution[] =>
      figures.map((figure) => ({
        ...figure,
        groups: [...(sums.get(figure.probe) ?? [])]
          .map(([group, { runs, counts }]) => ({ group, runs, counts: sorted(counts) }))
          .sort((a, b) => (a.group < b.group ? -1 : 1)),
      })),
  };
}
