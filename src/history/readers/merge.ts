/**
 * `--merge`: lets the parsers of several files fill one history, which is then sorted by time. What a reader infers from
 * the whole history, such as the unit of its times or its transactions, is thus inferred from all files together.
 */

import { UsageError } from '../../core/errors.ts';
import { withoutRealTime, type Ambiguity } from '../ambiguity.ts';
import type { HistoryColumns } from '../columns.ts';
import { mixesUnits } from '../epoch-unit.ts';
import { count } from '../format.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { MergedClients } from './merged-clients.ts';
import type { SequenceProblem } from './problem.ts';
import { NO_PROCESS, Processes } from './processes.ts';

/** The first and the last time of a file, as it has written them. */
interface FileSpan {
  readonly file: string;
  from: number;
  to: number;
}

const noTime: SequenceProblem = {
  field: 'type',
  expected: 'an operation with a time, by which --merge orders the files',
  found: 'one without',
};

/** Files that are this many times further apart than they are long probably have different clocks. */
const gapRatioMax = 1000;

export class Merge {
  #whole: HistoryBuilder | undefined;
  readonly #clients = new MergedClients();
  readonly #spans: FileSpan[] = [];

  /** The builder for the parser of the next file. `create` makes the one that all files share. */
  beginFile(file: string, create: () => HistoryBuilder): HistoryBuilder {
    const whole = (this.#whole ??= create());
    const { order } = whole;
    order.lines.beginFile(file);
    order.isByTimes();
    const span = { file, from: Infinity, to: -Infinity };
    this.#spans.push(span);
    const processes = new Processes();
    const known = new Map<number, number>();
    const processOf = (own: number): number => {
      let process = known.get(own);
      if (process === undefined) {
        const client = own === NO_PROCESS || (own === 0 && order.lacksClients) ? undefined : processes.asWritten(own);
        known.set(own, (process = this.#clients.add(whole.processes, file, client)));
      }
      return process;
    };
    // Indices count within one file, and say nothing about the others.
    return {
      ...whole,
      processes,
      reserve: () => undefined,
      openName: (own) => whole.openName(processOf(own)),
      nemesis: (type, _f, time, _index, did) => whole.nemesis(type, null, time, -1, did),
      client(own, type, f, key, value, time, _index, error, node) {
        if (Number.isNaN(time)) return noTime;
        if (time < Infinity) {
          span.from = Math.min(span.from, order.origin.asWritten(time));
          span.to = Math.max(span.to, order.origin.asWritten(time));
        }
        return whole.client(processOf(own), type, f, key, value, time, -1, error, node);
      },
      endFile() {
        order.lacksClients = false;
      },
    };
  }

  /** The number of invocations and completions so far. */
  positions(): number {
    return this.#whole?.order.positions ?? 0;
  }

  /** The builder with the operations of all files. Throws a UsageError if their times have different units. */
  finish(): HistoryBuilder {
    const whole = this.#whole;
    if (whole === undefined) throw new RangeError('no file was read');
    const gap = this.#longGap();
    if (gap !== null && mixesUnits(gap.before.to, gap.after.from)) {
      throw new UsageError(
        `${gap.before.file} and ${gap.after.file} have times in different units: convert those of one with --transform`,
      );
    }
    const clientNotes = this.#clients.unite(whole);
    const clock = `${count(this.#spans.length, 'file')} were merged by their times, which have to come from one clock.`;
    const apart = (before: FileSpan, after: FileSpan, columns: HistoryColumns): Ambiguity => ({
      kind: 'order',
      cause: `${after.file} begins long after ${before.file} has ended, as if they had different clocks`,
      advice: 'If they had, correct the times of one with --transform. Otherwise join them into one file.',
      otherReading: withoutRealTime(columns),
    });
    return {
      ...whole,
      notes: (source) => [...[clock, ...clientNotes].map((note) => `${source}: ${note}`), ...whole.notes(source)],
      ambiguities: (source, columns) => [
        ...(gap === null ? [] : [apart(gap.before, gap.after, columns)]),
        ...whole.ambiguities(source, columns),
      ],
    };
  }

  /** The first two files with a suspiciously long time between them in which nothing happened. */
  #longGap(): { readonly before: FileSpan; readonly after: FileSpan } | null {
    const [first, ...later] = this.#spans.filter(({ from, to }) => from <= to).toSorted((a, b) => a.from - b.from);
    if (first === undefined) return null;
    const length = later.reduce((sum, { from, to }) => sum + to - from, first.to - first.from);
    let before = first;
    for (const after of later) {
      if (after.from - before.to > gapRatioMax * Math.max(1, length)) return { before, after };
      if (after.to > before.to) before = after;
    }
    return null;
  }
}
