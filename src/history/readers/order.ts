/**
 * Determines the order of operations. In Jepsen's histories times may go back slightly, so the line order counts and
 * such times are raised to the latest one. In formats that clients write themselves, operations are sorted by time
 * instead.
 */

import { doubled } from '../../core/arrays.ts';
import { withoutRealTime, type Ambiguity } from '../ambiguity.ts';
import {
  inOrderOfTime,
  firstRowOutOfOrder,
  timesInOrder,
  timesInUnits,
  timesSinceStart,
  timeSpan,
  withEarlyInvocations,
} from '../by-time.ts';
import { NEVER, type HistoryColumns } from '../columns.ts';
import { epochUnit } from '../epoch-unit.ts';
import { LineNumbers } from './line-numbers.ts';
import type { SequenceProblem } from './problem.ts';
import { TimeOrigin, type Time } from './times.ts';
import { coarseClockWarning, ordersTies } from '../ties.ts';

export interface OrderOptions {
  /** Whether indices only have to increase, as in part of a history, instead of equalling the positions. */
  readonly sparse?: boolean;
  /** Whether a user may have filtered or merged the lines. Indices may then have gaps, or count for each process. */
  readonly mayBeEdited?: boolean;
  /**
   * What determines the order. `lines` (default), or `times`. `either` uses the lines, unless times go back, each
   * client's own times increase, and no operation has an index.
   */
  readonly order?: 'lines' | 'times' | 'either';
  /** Whether the order of the lines says nothing about events of different clients that have equal times. */
  readonly concurrentTies?: boolean | undefined;
  /** With `index`, indices say nothing. With `time`, times that go back say nothing against the order of the lines. */
  readonly ignore?: readonly string[] | undefined;
}

/** About ten years in ns. No test takes that long, so larger times are since 1970. */
const sinceStartMax = 3e17;

/** Guesses the unit of a time since 1970 (s, ms, µs or ns), and returns it in ns. */
const unitSince1970 = (time: number): number => (time < 1e11 ? 1e9 : time < 1e14 ? 1e6 : time < 1e17 ? 1e3 : 1);

export class Order {
  #sparse: boolean;
  readonly #mayBeEdited: boolean;
  readonly #ignoresIndices: boolean;
  readonly #ignoresTimes: boolean;
  /** The first missing index, and the line after it. One between two lines replaces one before the first. */
  #gap: { readonly index: number; readonly line: number } | null = null;
  /** The last index of each process, for as long as each has counted up from `#firstIndex`. */
  #ownIndices: Map<number, number> | null;
  #firstIndex = -1;
  #hasOwnIndices = false;
  #by: 'lines' | 'times' | 'either';
  /** Operations so far. */
  positions = 0;
  readonly origin = new TimeOrigin();
  /** The latest time so far. */
  latest = 0;
  #first = NaN;
  /** The unit, in ns, of times since 1970; 0 if times are in ns since the start. */
  unitNs = 0;
  /** Whether the name of a field has given the unit, which is then not guessed. */
  hasUnit = false;
  #noteOnUnit: string | null = null;
  /** Nanoseconds have no fractions: times that do are in seconds. */
  #isInSeconds = false;
  /** The line of the next operation, from 1; 0: each is on a line of its own. */
  line = 0;
  readonly lines = new LineNumbers();
  /** The first and the last time as the history has written them, once it is ordered. */
  span: readonly [from: number, to: number] | undefined;
  /** The positions of invocations that belong before all other events. */
  readonly #early = new Set<number>();
  #nextIndex = 0;
  /** The index of the first line, or -1. */
  startIndex = -1;
  /** The number of each position's line, as soon as it is not simply one more. */
  #lines: Int32Array | null = null;
  /** Operations whose time goes back: how many, on which line the first, and by how many ns at most. */
  readonly #back = { count: 0, line: 0, mostNs: 0 };
  #isSorted = false;
  /** Why the times can't determine the order, although they go back; empty if they can. */
  #unclear = '';
  /** The history with its own times, if they contradict the order of the lines, which was used. */
  #asTimed: HistoryColumns | null = null;
  #hasOverlaps = false;
  /** As the option; a line of the history may set it too. */
  concurrentTies: boolean;
  /** Whether process 0 stands for calls that name no client. */
  lacksClients = false;
  #hasEqualTimes = false;
  #noteOnTies: string | null = null;

  constructor({
    sparse = false,
    mayBeEdited = false,
    order = 'lines',
    concurrentTies = false,
    ignore = [],
  }: OrderOptions) {
    this.#ignoresIndices = ignore.includes('index');
    this.#ignoresTimes = ignore.includes('time');
    this.concurrentTies = concurrentTies;
    this.#sparse = sparse;
    this.#mayBeEdited = mayBeEdited;
    this.#ownIndices = mayBeEdited ? new Map() : null;
    this.#by = order;
  }

  /** The number in `lines` of the next operation's line. */
  currentLine(): number {
    return this.line === 0 ? this.positions + 1 : this.lines.numberOf(this.line);
  }

  /** Indices no longer equal the positions, because operations are added or left out. */
  allowGaps(): void {
    this.#sparse = true;
  }

  /** The invocation at this position stands for one before the first line of the history. */
  beginsBeforeAll(position: number): void {
    this.#early.add(position);
    // The excerpt gets a warning of its own.
    if (this.#gap?.index === 0) this.#gap = null;
  }

  /** The number in `lines` of the line of a position. */
  lineOf(position: number): number {
    return this.#lines?.[position] ?? position + 1;
  }

  /** Orders by time regardless of the lines, because each operation has a start and an end time. */
  isByTimes(): void {
    this.#by = 'times';
  }

  /** What is wrong with the index of the next operation, or null. */
  problem(index: number, process: number): SequenceProblem | null {
    if (index < 0 || this.#ignoresIndices) return null;
    let expected: string;
    if (this.#hasOwnIndices) {
      if (index === this.#ownIndex(process)) return null;
      expected = `index ${this.#ownIndex(process)}, as each process counts its own lines`;
    } else {
      const isSparse = this.#sparse || this.#gap !== null || this.startIndex === 1;
      if (isSparse ? index >= this.#nextIndex : index === this.positions) return null;
      if (this.#mayBeEdited && !isSparse && index > this.positions) return null;
      if (this.#ownIndices !== null && index === this.#ownIndex(process)) return null;
      expected = isSparse ? `an index of at least ${this.#nextIndex}` : `index ${this.positions}`;
    }
    return { field: 'index', expected, found: String(index) };
  }

  #ownIndex(process: number): number {
    return (this.#ownIndices?.get(process) ?? this.#firstIndex - 1) + 1;
  }

  #addIndex(index: number, process: number): void {
    if (this.#ownIndices !== null) {
      if (this.#firstIndex < 0) this.#firstIndex = Math.min(index, 1);
      if (index === this.#ownIndex(process)) this.#ownIndices.set(process, index);
      else this.#ownIndices = null;
      this.#hasOwnIndices ||= index < this.#nextIndex;
    }
    // Indices may count from 1.
    const expected = this.positions === 0 ? Math.min(index, 1) : this.positions + Math.max(0, this.startIndex);
    if (index > expected && !this.#sparse && (this.#gap?.index ?? 0) === 0)
      this.#gap = { index: this.positions === 0 ? 0 : expected, line: this.lineOf(this.positions) };
    // Indices of single processes say as little about the order of the lines as no indices.
    this.#nextIndex = this.#hasOwnIndices ? 0 : index + 1;
  }

  /** Detects the unit of another tool's time, and returns the time relative to `origin`. */
  measure(exact: Time): number {
    const time = Number(exact);
    const hasFraction = time % 1 > 0;
    const hasMoved = this.origin.fit(exact, this.latest);
    if (time > sinceStartMax || (time > 1e9 && hasFraction)) this.unitNs = unitSince1970(time);
    else if (hasMoved) this.unitNs = Number.isSafeInteger(time) && time < 1e15 ? unitSince1970(time) : 1;
    else if (hasFraction) this.#isInSeconds = true;
    return this.origin.since(exact);
  }

  /** The effective time of the next operation. */
  timeOf(time: number): number {
    return time < this.latest && this.#by === 'lines' ? this.latest : time;
  }

  /** Records that the next operation was added. */
  add(time: number, index: number, process: number, line = this.currentLine()): void {
    if (this.#lines !== null || line !== this.positions + 1) {
      this.#lines ??= Int32Array.from({ length: Math.max(1024, 2 * this.positions) }, (_, position) => position + 1);
      if (this.positions >= this.#lines.length) this.#lines = doubled(this.#lines);
      this.#lines[this.positions] = line;
    }
    if (index >= 0 && !this.#ignoresIndices) {
      this.#addIndex(index, process);
      if (this.positions === 0) this.startIndex = index;
    }
    if (this.positions++ === 0) this.#first = time;
    if (time > this.latest) this.latest = time;
    else if (time === this.latest) this.#hasEqualTimes ||= this.positions > 1;
    else if (time < this.latest) {
      const back = this.#back;
      if (back.count++ === 0) back.line = this.lineOf(this.positions - 1);
      back.mostNs = Math.max(back.mostNs, this.latest - time);
    }
  }

  /** The same columns in the order in which things happened. */
  ordered(given: HistoryColumns): HistoryColumns {
    let columns = given;
    if (this.#early.size > 0) {
      const moved = withEarlyInvocations(columns, this.#early);
      this.#lines = moved.before.map((position) => this.lineOf(position));
      ({ columns } = moved);
    }
    if (this.#by === 'times' || (this.#by === 'either' && this.#back.count > 0)) {
      const outOfOrder = this.#by === 'times' || this.#nextIndex > 0 ? null : firstRowOutOfOrder(columns);
      this.#isSorted = this.#by === 'times' || (this.#nextIndex === 0 && outOfOrder === null);
      if (this.#isSorted) {
        const sorted = inOrderOfTime(columns, this.lacksClients ? 0 : undefined);
        this.#lines = sorted.before.map((position) => this.lineOf(position));
        this.#hasOverlaps = sorted.hasOverlaps;
        ({ columns } = sorted);
      } else {
        const { invokedAt, completedAt } = columns;
        if (this.#mayBeEdited && !this.#ignoresTimes && hasAllTimes(columns))
          this.#asTimed = { ...columns, invokedAt: invokedAt.slice(), completedAt: completedAt.slice() };
        timesInOrder(columns);
      }
      if (outOfOrder !== null && !this.#ignoresTimes) {
        const where = `the operation on line ${this.lineOf(columns.invoked[outOfOrder] as number)}`;
        const hasTime = !Number.isNaN(columns.invokedAt[outOfOrder]);
        this.#unclear = hasTime
          ? `${where} begins before its client’s previous operation ended`
          : `${where} has no time`;
      }
    }
    if (this.concurrentTies && !this.#isSorted) columns = { ...columns, concurrentTies: true };
    const span = columns.isUntimed === true ? undefined : timeSpan(columns);
    this.span = span && [this.origin.asWritten(span[0]), this.origin.asWritten(span[1])];
    this.#noteOnTies = this.#describeTies(columns);
    const unit = this.unitNs > 0 || this.hasUnit ? undefined : epochUnit(columns, this.#first);
    if (unit !== undefined) {
      this.unitNs = unit.ns;
      this.#noteOnUnit = `times were read as ${unit.name} since 1970. If they are nanoseconds, count them from the start of the test.`;
    }
    return this.#inNanoseconds(columns);
  }

  #inNanoseconds(columns: HistoryColumns): HistoryColumns {
    if (this.unitNs > 0) return timesSinceStart(columns, this.unitNs);
    // Guessing seconds is good enough for display, but not for checking expiry: the times may really be milliseconds.
    return this.#isInSeconds && columns.lasting === undefined ? timesInUnits(columns, 1e9) : columns;
  }

  #describeTies(columns: HistoryColumns): string | null {
    if (this.concurrentTies && columns.invokedAt.every(Number.isNaN))
      return '--concurrent-ties has no effect, because the history has no times.';
    if (this.#isSorted || this.concurrentTies) return coarseClockWarning(columns);
    // Indices, like Jepsen's formats, show that one recorder wrote the lines.
    const mayBeMerged = this.#by === 'either' && this.#nextIndex === 0 && this.#hasEqualTimes;
    return mayBeMerged && ordersTies(columns)
      ? 'events with equal times were taken in the order of their lines. If the file was merged by time, pass --concurrent-ties.'
      : null;
  }

  /** Notes for the user on how the order was determined. */
  notes(source: string): readonly string[] {
    const { count, line, mostNs } = this.#back;
    const others = count === 1 ? '' : count === 2 ? ' and once more' : ` and ${count - 1} times more`;
    const unitNs = this.unitNs || (this.#isInSeconds ? 1e9 : 1);
    const most = `${Number(((mostNs * unitNs) / 1e6).toPrecision(2))} ms`;
    const counts = this.#isSorted ? 'the operations were sorted by their times' : 'the order of the lines was used';
    const goesBack = `${source}:${line}: time goes back here${others}, by ${most} at most; ${counts}.`;
    const overlaps = `${source}: some clients have overlapping operations; these were assigned to separate clients.`;
    return [
      ...(count === 0 || this.#by === 'times' || this.#unclear !== '' || this.#asTimed !== null ? [] : [goesBack]),
      ...(this.#hasOverlaps ? [overlaps] : []),
      ...[this.#noteOnTies, this.#noteOnUnit].flatMap((note) => (note === null ? [] : [`${source}: ${note}`])),
    ];
  }

  /** What the indices and times leave open about `columns`, which `ordered` has returned. */
  ambiguities(source: string, columns: HistoryColumns): readonly Ambiguity[] {
    const found: Ambiguity[] = [];
    const timed = this.#asTimed;
    if (this.#gap !== null) {
      found.push({
        kind: 'missing-lines',
        cause: `index ${this.#gap.index} should come before ${source}:${this.#gap.line}, so lines are missing`,
        advice: 'Check the whole history. If no operation on these keys was removed, pass --ignore index.',
        isAtStart: this.#gap.index === 0,
      });
    }
    if (this.#hasOwnIndices && Number.isNaN(this.#first)) {
      found.push({
        kind: 'order',
        cause: `the indices in ${source} count for each process, and no times order the calls of different processes`,
        advice:
          'Record times, or check a model without real time, such as --consistency sequential. If the lines are in the order of real time, pass --ignore index.',
        otherReading: withoutRealTime(columns),
      });
    }
    if (timed !== null) {
      const remedy = this.#unclear === '' ? 'pass --ignore index' : 'give each client a name of its own';
      found.push({
        kind: 'order',
        cause: `in ${source}:${this.#back.line} time goes back, ${this.#unclear === '' ? 'although the indices go on' : `and ${this.#unclear}`}`,
        advice: `If the times are right, ${remedy}. If the order of the lines is, pass --ignore time.`,
        otherReading: () => this.#inNanoseconds(inOrderOfTime(timed, this.lacksClients ? 0 : undefined).columns),
      });
    }
    if (timed === null && this.#unclear !== '') {
      found.push({
        kind: 'order',
        cause: `in ${source}:${this.#back.line} time goes back, and ${this.#unclear}`,
        advice:
          'If the times are right, give each call its times, and each client a name of its own. If the order of the lines is, pass --ignore time.',
        otherReading: withoutRealTime(columns),
      });
    }
    return found;
  }
}

const hasAllTimes = ({ invokedAt, completed, completedAt }: HistoryColumns): boolean =>
  invokedAt.every((time, row) => !Number.isNaN(time) && (completed[row] === NEVER || !Number.isNaN(completedAt[row])));
