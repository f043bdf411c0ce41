/**
 * Visualisations of histories, as data. A workload or checker says what to show, and reports render it
 * (`reports/run/picture.ts`).
 */

import type { History } from '../src/history/operation.ts';
import type { Checker, Verdict } from './verdict.ts';

/** A bar for an interval, or a dot for a moment. */
export interface Mark {
  /** Who or what it is. */
  readonly name: string;
  /** Marks with the same `row` share a row of their lane. Absent: marks with the same name do. */
  readonly row?: string;
  /** The name of the mark that this one continues, in another row of the same lane. A line joins them. */
  readonly after?: string;
  /** One of the picture's `states`. */
  readonly state: string;
  /** Its start in ns since the test started, like an operation's `time`; or a number in the picture's `unit`. */
  readonly from: number;
  /** Where the mark ends, or null if it lasts until the end. Absent: the mark is a dot. */
  readonly to?: number | null;
  /** Shown inside the bar if there is room, or instead of the dot. */
  readonly label?: string;
  /**
   * The operations that the mark shows, by the indices of their invocations. The report names their lines in the
   * history.
   */
  readonly operations: readonly number[];
  /**
   * The names of the marks that it came from. A picture with such marks is drawn as a graph: one column for each lane,
   * with the marks from top to bottom and their labels next to them.
   */
  readonly origins?: readonly string[];
  /** In a graph, consecutive marks of one group get a frame. */
  readonly group?: string;
}

/** The marks of one thing, such as a key. */
export interface Lane {
  /** The label of the lane. */
  readonly name: string;
  /** Its bars and dots. */
  readonly marks: readonly Mark[];
}

/** A timeline that a workload or a checker adds to the report. */
export interface Picture {
  /** The heading of its section. */
  readonly title: string;
  /** What a lane and a bar are, in a sentence or two. */
  readonly legend: string;
  /** The colour of each state. */
  readonly states: Readonly<Record<string, 'grey' | 'blue' | 'green' | 'amber' | 'red'>>;
  /** The most important first: a report draws only the first 24. */
  readonly lanes: readonly Lane[];
  /** What `from` and `to` count if not time, such as revisions of a store. */
  readonly unit?: string;
}

/** A checker that also visualises the history. */
export interface DrawingChecker<Evidence extends Verdict = Verdict> extends Checker<Evidence> {
  /** Null if there is nothing to show. */
  picture(history: History, verdict: Evidence): Picture | null;
}

const colours: readonly unknown[] = ['grey', 'blue', 'green', 'amber', 'red'] satisfies Picture['states'][string][];

/** Validates `value` as a `Picture`. Returns the path of the first invalid field, such as `lanes[0].name`, or null. */
export function flawIn(value: unknown): string | null {
  const isText = (text: unknown): boolean => typeof text === 'string';
  const isMark = (mark: unknown): boolean => {
    const {
      name,
      state,
      from,
      to,
      label = '',
      row = '',
      after = '',
      group = '',
      operations,
      origins = [],
    } = fieldsIn(mark);
    return (
      [name, state, label, row, after, group].every(isText) &&
      Array.isArray(origins) &&
      origins.every(isText) &&
      Number.isFinite(from) &&
      (to === undefined || to === null || Number.isFinite(to)) &&
      Array.isArray(operations) &&
      operations.every(Number.isInteger)
    );
  };
  const { title, legend, states, lanes, unit = '' } = fieldsIn(value);
  for (const [name, text] of Object.entries({ title, legend, unit })) if (!isText(text)) return name;
  if (typeof states !== 'object' || !Object.values(fieldsIn(states)).every((colour) => colours.includes(colour)))
    return 'states';
  if (!Array.isArray(lanes)) return 'lanes';
  for (const [i, lane] of lanes.entries()) {
    const { name, marks } = fieldsIn(lane);
    if (!isText(name)) return `lanes[${i}].name`;
    if (!Array.isArray(marks)) return `lanes[${i}].marks`;
    const wrong = marks.findIndex((mark) => !isMark(mark));
    if (wrong >= 0) return `lanes[${i}].marks[${wrong}]`;
  }
  return null;
}

const fieldsIn = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
