/** Detects a history's format from its first bytes, and creates the matching scanner and history builder. */

import { UsageError } from '../../core/errors.ts';
import type { FailedCas } from '../columns.ts';
import { listBuilder } from '../list-builder.ts';
import { beginsWithLists } from '../list-columns.ts';
import type { Json } from '../operation.ts';
import { TransactionPacker } from '../packed-transactions.ts';
import { runBuilder } from '../run-columns.ts';
import { csv, headerIn } from './csv.ts';
import { edn } from './edn.ts';
import { elleExplanation } from './elle-explanation.ts';
import { detect, formats, headBytes, isSql, vectorIn, type Format } from './formats.ts';
import { createHistoryBuilder, type HistoryBuilder, type HistoryBuilderOptions } from './history-builder.ts';
import { areIntervals, beginsWith, beginsWithInterval, isPorcupineEvent } from './intervals.ts';
import { isOfPorcupine, jepsenLog } from './jepsen-log.ts';
import { jsonLines } from './json-lines.ts';
import { jsonObjects } from './json-objects.ts';
import { withLoneEnds } from './lone-ends.ts';
import type { Merge } from './merge.ts';
import { ownRecords, type ReadRecord } from './own-records.ts';
import { hasKeyedMaps } from './pairs-of-key.ts';
import { porcupineEvents } from './porcupine-events.ts';
import { EmptyFile, foundAt, problemAt } from './problem.ts';
import { redpandaLog } from './redpanda-log.ts';
import { withoutRemarks } from './remarks.ts';
import { after, type ScanOptions, type Scanner } from './scanner.ts';
import { sessions } from './sessions.ts';
import type { Autocommit } from './statement-rows.ts';
import { textbook } from './textbook.ts';
import { withTransform, type TransformOperation } from './transform.ts';
import { holdsIntervals, listWithin, wrapped } from './wrapped.ts';

/** Options for parsing a history. */
export interface FormOptions {
  /** `auto` (default) detects the format from the first bytes. */
  readonly format?: Format | 'auto';
  /**
   * What a read that returned nothing means. `absent` (default): there was no value. `wildcard`: it says nothing, as in
   * Knossos, and is left out.
   */
  readonly nil?: 'absent' | 'wildcard';
  /** Every value is a pair `[key, value]`, as with `jepsen.independent`. Formats of transactions refuse this. */
  readonly keyed?: boolean;
  /** Whether `""` means a missing key. By default true only for `porcupine-kv`. */
  readonly emptyIsAbsent?: boolean;
  /**
   * What a failed compare-and-set proves. Defaults to `evidence` if the format is given as `porcupine-log` or the log
   * is one of Porcupine's; otherwise the error decides.
   */
  readonly failedCas?: FailedCas;
  /**
   * For a file with two lines for each call that was merged by time: events of different clients that have equal times
   * are concurrent. By default the order of the lines counts, unless Clew sorts the file itself.
   */
  readonly concurrentTies?: boolean;
  /** Names of unknown fields and operations that are irrelevant to the verdict. */
  readonly ignore?: readonly string[];
  /** Translates the records of a custom format into operations. For a table, set `format` to `csv`. */
  readonly read?: ReadRecord;
  /** New names of operations, by the names in the file: `{ 'final-read': 'read' }`. */
  readonly rename?: Readonly<Record<string, string>>;
  /** Changes each invocation and completion after it was parsed, in any format. */
  readonly transform?: TransformOperation;
  /**
   * The initial value that the check will get. Formats that imply one, such as 0 in `sessions`, then don't replace it
   * with null.
   */
  readonly init?: Json;
  /** Leave out a last operation that is cut off, as a killed writer leaves it. By default it is an error. */
  readonly tolerateCut?: boolean;
  /**
   * If the history starts with list-append transactions, read them into `lists`, without keeping a list for each read.
   */
  readonly lists?: boolean;
  /** Join rows with single statements into transactions, by `begin` and `commit` or by a field that names the transaction. */
  readonly transactions?: boolean;
  /** If the history is long and has only transactions on registers, read them into `packed`. */
  readonly packed?: boolean;
  /** Also read the nodes that clients called and the nemesis operations, into `run`. */
  readonly run?: boolean;
  /**
   * Also keep operations as they were written, for a model of your own. True by default; false saves time and memory if
   * only bundled models check the history. It has no effect with `lists`, `transactions` or `packed`.
   */
  readonly written?: boolean;
  /** @internal False: equal values may get different numbers, which is much faster. Only `--checker` can work with that. */
  readonly internsValues?: boolean;
  /** @internal Also read a history that begins in the middle of a run. Its violations may then be none. */
  readonly excerpts?: boolean;
  /** @internal With `transactions`. */
  readonly autocommit?: Autocommit;
}

export interface Chosen {
  readonly format: Format;
  readonly taken: HistoryBuilder;
  readonly scanner: Scanner;
  /** How many bytes to skip before the history. */
  readonly before: number;
  /** Whether its times, if it has any, can be compared with those of another file. */
  readonly hasClock: boolean;
}

export type Reading = FormOptions & ScanOptions & { readonly isOfRun: boolean; readonly merge: Merge | undefined };

/** Detects the format of the history that starts with `head`. Throws a UsageError if it is unknown. */
export function chooseReader(head: string, options: Reading): Chosen {
  const { source, tolerateCut, note } = options;
  if (head === '') throw new EmptyFile(`${source}:1:1: expected an operation, found an empty file`);
  const container = describeContainer(head, source);
  if (container !== null) throw new UsageError(`${source} is ${container}`);
  // Trailing NUL bytes may be the remains of a truncated last line.
  if (head.includes('\0') && /^\0|\0[^\0]/.test(head))
    throw problemAt(source, 1, 1, { expected: 'text', found: 'binary data' });
  const before = head.startsWith('\uFEFF') ? 3 : 0;
  if (options.read !== undefined) {
    const isTable = options.format === 'csv' || /\.(?:csv|tsv)(?:\.\w+)?$/.test(source);
    // The text says nothing about what the function makes of it.
    const format = isTable ? 'csv' : 'json';
    const taken = historyBuilders(format, '', options)({ order: 'either' });
    const scanner = ownRecords(taken, options.read, { source, tolerateCut, note }, { head, isTable });
    return { format, taken, scanner, before, hasClock: true };
  }
  const format = options.format === undefined || options.format === 'auto' ? detect(head) : options.format;
  if (format === null) {
    const start = head.trimStart();
    const expected = `a history in a known format (${formats.join(', ')})`;
    const found = start === '' ? 'nothing but white space' : foundAt(start, 0);
    const { line, column } = after({ line: 1, column: 1 }, head.slice(0, head.length - start.length));
    if (isSql(head)) throw problemAt(source, line, column, { ...sqlProblem, isUnknownForm: true });
    throw problemAt(source, line, column, { expected, found, isUnknownForm: true });
  }
  if (options.keyed === true && formatsWithKeys.includes(format))
    throw new UsageError(
      `${source}: --key splits values that are [key, value] pairs, and the format ${format} has none`,
    );
  const hasClock = !formatsWithoutClock.includes(format) && !(format === 'json' && beginsWith(head, isPorcupineEvent));
  if (options.merge !== undefined && !hasClock) {
    const what = format === 'json' ? "Porcupine's list of events" : `the format ${format}`;
    throw new UsageError(`${source}: --merge orders the files by the times of one clock, and ${what} has none`);
  }
  return { before, hasClock, ...readerOf(format, head, options) };
}

const keepsWritten = ({ written = true, lists, transactions, packed, transform }: FormOptions): boolean =>
  written && transform === undefined && lists !== true && transactions !== true && packed !== true;

/** For a binary file that holds a history: what it is, and how to get the history. */
function describeContainer(head: string, source: string): string | null {
  if (head.startsWith('JEPSEN') || source.endsWith('.fressian'))
    return "Jepsen's binary form of a whole test: its history is in history.edn, in the same folder";
  if (head.startsWith('PK\u0003\u0004'))
    return 'a zip archive: unpack it, or give "clew check" or readColumns its path, which has to end in .zip';
  return head.slice(0, tarHeaderBytes).includes('\0ustar')
    ? 'a tar archive: unpack it with "tar -xf", and name the history in it'
    : null;
}

const tarHeaderBytes = 512;

const sqlProblem = {
  expected:
    'a table with the columns session, op, key and value, and a row for each begin, read, write and commit (docs/guides/transactions.md)',
  found: 'SQL, which Clew does not interpret',
};

const formatsWithKeys: readonly Format[] = ['redpanda-log', 'sessions', 'schedule', 'elle-explanation'];
const formatsWithoutClock: readonly Format[] = [...formatsWithKeys, 'porcupine-log'];

/**
 * Returns a factory of history builders for that format. A parser's operations pass through up to three steps before
 * they become rows: the user's function, the merging of files, and the adding of missing invocations.
 */
function historyBuilders(
  format: Format,
  head: string,
  options: Reading,
): (more?: HistoryBuilderOptions) => HistoryBuilder {
  const { nil, ignore, keyed = false, source, transform, merge, isOfRun } = options;
  const isOfEvidence = format === 'porcupine-log' && (options.format === format || isOfPorcupine(head));
  const isWhole = format !== 'elle-explanation' && !/[:"](?:begin|commit)\b(?![-_])/.test(head);
  // The builders of lists and of packed transactions take their values straight from the text.
  const keepsValues = !keyed && transform === undefined;
  const hasLists = options.lists === true && keepsValues && isWhole && beginsWithLists(head);
  const isPacked = options.packed === true && transform === undefined && !hasLists && head.length >= headBytes / 2;
  const create = (more: HistoryBuilderOptions): HistoryBuilder => {
    const rows = createHistoryBuilder({
      ...(nil === undefined ? {} : { nil }),
      failedCas: options.failedCas ?? (isOfEvidence ? 'evidence' : undefined),
      lists: hasLists ? listBuilder() : undefined,
      packer: isPacked ? new TransactionPacker() : undefined,
      run: options.run === true ? runBuilder() : undefined,
      ignore,
      keyed,
      rename: options.rename,
      internsValues: options.internsValues,
      joinsStatements: options.transactions,
      autocommit: options.autocommit,
      concurrentTies: options.concurrentTies,
      keepsWritten: keepsWritten(options),
      mayBeEdited: !isOfRun,
      ...more,
      sparse: more.sparse !== false,
    });
    if (isOfRun) return rows;
    return withLoneEnds(rows, {
      takesExcerpts: options.excerpts === true,
      hasInit: options.init !== undefined,
      isLog: format === 'porcupine-log',
    });
  };
  return (more = {}) => {
    const taken = merge === undefined ? create(more) : merge.beginFile(source, () => create(more));
    return transform === undefined ? taken : withTransform(taken, transform, source);
  };
}

type Reader = Pick<Chosen, 'format' | 'taken' | 'scanner'> & Partial<Pick<Chosen, 'before'>>;

function readerOf(format: Format, head: string, options: Reading): Reader {
  const { source, tolerateCut, note, keyed = false } = options;
  const takenAs = historyBuilders(format, head, options);
  const scanOptions = { source, tolerateCut, note };
  const by = (taken: HistoryBuilder, reader: (taken: HistoryBuilder, how: ScanOptions) => Scanner): Reader => {
    return { format, taken, scanner: reader(taken, scanOptions) };
  };
  switch (format) {
    case 'clew': {
      const isArray = /^\uFEFF?\s*\[/.test(withoutRemarks(head));
      const taken = takenAs({ sparse: isArray, order: 'either' });
      const hasNoTypes = taken.statements !== null && !/"(?:type|action|phase)"\s*:/i.test(head);
      return by(taken, isArray || hasNoTypes ? jsonObjects : jsonLines);
    }
    case 'json': {
      if (beginsWith(head, isPorcupineEvent)) return by(takenAs({ order: 'times' }), porcupineEvents);
      const list = listWithin(head);
      if (list >= 0) {
        const taken = takenAs({ order: holdsIntervals(head.slice(list)) ? 'times' : 'either' });
        return by(taken, (operations, how) => wrapped(operations, how, head, list));
      }
      const taken = takenAs({ order: beginsWithInterval(head) ? 'times' : 'either' });
      return by(taken, jsonObjects);
    }
    case 'csv': {
      const header = headerIn(head) ?? headerIn(head, options.transactions);
      if (header === null) {
        const expected =
          'a row with the names of columns, such as client, op and value, with start and end, or with a type such as invoke and ok';
        throw problemAt(source, 1, 1, { expected, found: 'none', isUnknownForm: true });
      }
      const taken = takenAs({ order: areIntervals(header.names) ? 'times' : 'either' });
      return by(taken, (rows, how) => csv(rows, header, how));
    }
    case 'sessions':
      return by(takenAs(), (taken, how) => sessions(taken, how, options.init));
    case 'schedule':
      return by(takenAs(), (taken, how) => textbook(taken, how, options.init));
    case 'elle-explanation':
      return by(takenAs({ order: 'times' }), elleExplanation);
    case 'redpanda-log':
      return by(takenAs(), redpandaLog);
    case 'porcupine-log':
      return by(takenAs(), jepsenLog);
    case 'edn':
    case 'porcupine-kv': {
      const emptyIsAbsent = options.emptyIsAbsent ?? (format === 'porcupine-kv' && options.init !== '');
      const isInProgram = /^\uFEFF?(?:\s|;[^\n]*\n)*\((?!\s*[#{])/.test(head) && vectorIn(head) >= 0;
      const program = isInProgram ? head.slice(0, vectorIn(head)) : '';
      if (isInProgram) {
        const { line } = after({ line: 1, column: 1 }, program);
        note(`${source}:${line}: only the vector that begins here was read; the rest was ignored.`);
      }
      const values = keyed || (hasKeyedMaps(head) ? 'maps' : false);
      const read = by(takenAs(), (taken, how) => edn(taken, { ...how, keyed: values, emptyIsAbsent, isInProgram }));
      return isInProgram ? { ...read, before: Buffer.byteLength(program) } : read;
    }
  }
}
