/**
 * Validates the operations of a history as a sequence, in any format, and adds them as rows: indices increase, every
 * completion has an invocation, and a process has one open operation at a time. Some operations are reinterpreted,
 * usually with a note; see `order.ts`, `processes.ts` and `operation-names.ts`.
 */

import type { Ambiguity } from '../ambiguity.ts';
import { ABSENT, type FailedCas, type HistoryColumns } from '../columns.ts';
import { columnsBuilder, type ColumnsBuilder } from '../columns-builder.ts';
import { historyLimits } from '../limits.ts';
import type { ListBuilder } from '../list-builder.ts';
import type { Json, OperationType } from '../operation.ts';
import type { RunBuilder } from '../run-columns.ts';
import { count as toText } from '../format.ts';
import { abbreviated, OperationNames, TAKEN } from './operation-names.ts';
import { FAIL, INVOKE, OK, types } from './event-types.ts';
import { KeyPairs } from './pairs-of-key.ts';
import { Renames } from './renames.ts';
import { MissingValues } from './missing-values.ts';
import { Order, type OrderOptions } from './order.ts';
import type { SequenceProblem } from './problem.ts';
import { Processes } from './processes.ts';
import type { Left } from './field-reader.ts';
import { unpackedBy, type TransactionPacker } from '../packed-transactions.ts';
import { Statements, type Autocommit } from './statement-rows.ts';
import { Account, type Success } from './unread.ts';
import { EtcdGaps } from './etcd-gaps.ts';
import { WholeValues } from './whole-values.ts';
import { WrittenOperations } from './written-operations.ts';

export interface HistoryBuilderOptions extends OrderOptions {
  /**
   * `wildcard`: a read that returned null carries no information and is dropped. `absent` (default): there was no
   * value.
   */
  readonly nil?: 'wildcard' | 'absent';
  readonly failedCas?: FailedCas | undefined;
  /** Receives the values of list-append transactions. */
  readonly lists?: ListBuilder | undefined;
  /** Receives the values of transactions on registers. */
  readonly packer?: TransactionPacker | undefined;
  /** Receives nodes and nemesis operations. */
  readonly run?: RunBuilder | undefined;
  /** Names of fields and operations that are irrelevant to the verdict. */
  readonly ignore?: readonly string[] | undefined;
  /** Whether rows with single statements are joined into transactions. */
  readonly joinsStatements?: boolean | undefined;
  readonly autocommit?: Autocommit | undefined;
  /** New names of operations, by their old ones. */
  readonly rename?: Readonly<Record<string, string>> | undefined;
  /** Whether every value is a pair of a key and a value. */
  readonly keyed?: boolean | undefined;
  readonly internsValues?: boolean | undefined;
  /** Whether operations are also kept as they were written. */
  readonly keepsWritten?: boolean;
  /** Describes a position in messages. The default is `on line 1`. */
  readonly placeOf?: (position: number) => string;
}

export interface HistoryBuilder {
  readonly builder: ColumnsBuilder;
  readonly lists: ListBuilder | null;
  readonly packer: TransactionPacker | undefined;
  readonly run: RunBuilder | null;
  /** The scanner sets each operation's line and the time unit here. */
  readonly order: Order;
  readonly processes: Processes;
  /** A parser applies these two before it interprets a name or a value. */
  readonly renames: Renames;
  readonly keyPairs: KeyPairs;
  /** Null unless rows with single statements are joined into transactions. */
  readonly statements: Statements | null;
  /** Null unless operations are also kept as they were written. */
  readonly written: WrittenOperations | null;
  /** Notes on what a reader took a field to mean. */
  readonly assumptions: Set<string>;
  /** As in `HistoryColumns`. */
  readonly echoingNames: Set<string>;
  readonly renamed: Map<string, string>;
  readonly wholeValues: WholeValues;
  /** The initial value, if the history states one. */
  init: Json | undefined;
  /** The number of the value of an operation, or `TAKEN`. */
  value(value: Json, type: number): number;
  /** Counts a skipped operation. `why` completes the note about all operations skipped for that reason. */
  leaveOutAs(why: string): void;
  /** Records that a read completed without a result. */
  lacksAnswer(): void;
  /** Collects writes without a value, and reads that return `""`. */
  readonly missing: MissingValues;
  readonly etcd: EtcdGaps;
  /**
   * Records unrecognised fields of the next operation, of type `type`. On a `fail` or `info` they only give the reason,
   * and don't matter. `leftAsWritten` are those of the operation as it was written; by default the same.
   */
  unread(type: number, left: readonly Left[], leftAsWritten?: readonly Left[]): void;
  /** Records the success field, if any, of the next operation, called `f`. */
  succeeded(f: string, success: Success | undefined, successAsWritten?: Success): void;
  /** Whether the user has declared fields and operations of this name irrelevant. */
  readonly ignores: (name: string) => boolean;
  /** Whether a read had a value in such a field. */
  hasIgnoredPartOfRead(): boolean;
  /** Declares that positions carry no timing: only the order within each client is known. */
  hasNoTimes(): void;
  /** The finished columns. Nothing can be added afterwards. */
  columns(): HistoryColumns;
  /** Makes room for `times` as much as there was so far. */
  reserve(times: number): void;
  /**
   * Adds a client's operation. `f`, `key` and `value` are interned numbers from the builder, and `type` is one of the
   * constants above. If absent, `process` is `NO_PROCESS`, `f` and `index` are -1, and `time` is NaN. `node` is a
   * number from `run`. Adds nothing if it returns a problem.
   */
  client(
    process: number,
    type: number,
    f: number,
    key: number,
    value: number,
    time: number,
    index: number,
    error: string | undefined,
    node?: number,
  ): SequenceProblem | null;
  /**
   * Adds a nemesis operation. `f` is null if the format does not distinguish its invocations from its completions.
   * `did` has its name and value.
   */
  nemesis(type: number, f: string | null, time: number, index: number, did?: NemesisAct): SequenceProblem | null;
  /** The name of the operation that a process has open: empty if it is ignored, and undefined if there is none. */
  openName(process: number): string | undefined;
  /** Adds a transaction that began before the history and never ends, after all other operations. */
  addEarlierTransaction(micros: Json, line: number): void;
  /** The parser has reached the end of its file. */
  endFile(): void;
  /** Undefined unless the history begins in the middle of a run. Call it after `columns`. */
  excerpt(): Excerpt | undefined;
  /** Drops the row of the last operation, which must be a client's. */
  leaveOut(): void;
  /** Notes for the user on how the operations were interpreted. Call it after `columns`. */
  notes(source: string): readonly string[];
  /** What it leaves open about `columns`, which it has built. */
  ambiguities(source: string, columns: HistoryColumns): readonly Ambiguity[];
}

/** How Clew knows that a history begins in the middle of a run, and what it has done about that. */
export interface Excerpt {
  /** The number of the first line whose call began before the history. */
  readonly line: number;
  /** Its transactions are on lists, and each element that was read has one writer, which Clew has added if necessary. */
  readonly hasUniqueWriters: boolean;
}

export interface NemesisAct {
  readonly f: string | null;
  readonly value: Json;
}

/** Stands for the nemesis among the numbers of processes. */
const NEMESIS = Infinity;

const tooManyNames: SequenceProblem = {
  field: 'f',
  expected: `at most ${historyLimits.operationNames} different names of operations`,
  found: 'more',
};

export function createHistoryBuilder(options: HistoryBuilderOptions = {}): HistoryBuilder {
  const { failedCas, lists = null, run = null, ignore, packer, joinsStatements = false } = options;
  const builder = columnsBuilder(failedCas, options.internsValues);
  const order = new Order(options);
  const processes = new Processes();
  const names = new OperationNames(builder);
  const renames = new Renames(options.rename);
  const keyPairs = new KeyPairs(options.keyed === true);
  let unansweredLine = 0;
  const account = new Account(ignore);
  const written = options.keepsWritten === true ? new WrittenOperations(builder, ignore) : null;
  let isUntimed = false;
  const leftOut = new Map<string, number>();
  const assumptions = new Set<string>();

  const placeOf = options.placeOf ?? ((position: number): string => order.lines.onLine(order.lineOf(position)));
  const ignores = (name: string): boolean => account.ignores(name);
  const statements = joinsStatements ? new Statements(ignores, placeOf, options.autocommit) : null;
  const place = (): string => (order.line === 0 ? placeOf(order.positions) : order.lines.onLine(order.currentLine()));
  const fields = fieldRecorder(account, { builder, written }, place);
  const parts = { builder, lists, packer, run, order, processes, statements, written, ...fields };

  return {
    ...parts,
    ...eventRecorder({ ...parts, account, names }, { ...options, placeOf }),
    renames,
    keyPairs,
    etcd: new EtcdGaps(),
    init: undefined,
    ignores,
    hasIgnoredPartOfRead: () => account.hasIgnoredPartOfRead,
    assumptions,
    hasNoTimes: () => void (isUntimed = true),
    value: (rawValue, type) => {
      const value = abbreviated(rawValue);
      if (value !== rawValue) written?.noteValue(rawValue, type === INVOKE);
      return lists?.take(value, type === OK) === true ? TAKEN : (packer?.take(value) ?? builder.value(value));
    },
    leaveOutAs: (why) => void leftOut.set(why, (leftOut.get(why) ?? 0) + 1),
    lacksAnswer: () => void (unansweredLine ||= order.currentLine()),
    columns: () => finished(parts, account, statements, isUntimed),
    reserve(times) {
      builder.reserve(Math.ceil(builder.rows() * times));
      lists?.reserve(times);
    },
    endFile: () => undefined,
    excerpt: () => undefined,
    notes: (source) => [
      ...renames.notes(source),
      ...keyPairs.notes(source),
      ...order.notes(source),
      ...(statements?.notes(source) ?? []),
      ...notesOf(source, { order, processes, leftOut, unansweredLine, lacksF: names.lacksF }),
      ...[...assumptions, ...similarKeys(builder.keys)].map((note) => `${source}: ${note}`),
    ],
    ambiguities: (source, columns) => order.ambiguities(source, columns),
  };
}

type EventParts = Pick<
  HistoryBuilder,
  'builder' | 'lists' | 'run' | 'order' | 'processes' | 'statements' | 'written' | 'unread'
> & { readonly account: Account; readonly names: OperationNames };

/** Adds invocations and completions as rows. */
function eventRecorder(
  { builder, lists, run, order, processes, statements, written, unread, account, names }: EventParts,
  { nil = 'absent', ignore, mayBeEdited = false, placeOf }: HistoryBuilderOptions & { readonly placeOf: PlaceOf },
): Pick<HistoryBuilder, 'client' | 'nemesis' | 'openName' | 'addEarlierTransaction' | 'leaveOut'> {
  const problems = sequenceProblems({ builder, processes }, names, placeOf);
  let lastRow = -1;
  let isNemesisPaired = true;
  let unusedProcess = -1;

  return {
    client(named, type, rawF, key, rawValue, time, index, error, node = -1) {
      const isInvocation = type === INVOKE;
      const problem = order.problem(index, named) ?? processes.unclear(named, isInvocation);
      if (problem !== null) return problem;
      if (rawF >= historyLimits.operationNames) return tooManyNames;
      const process = processes.numberOf(named, isInvocation);
      if (ignore !== undefined && account.leavesOut(process, isInvocation, rawF, names)) {
        if (rawValue === TAKEN) lists?.leave();
        account.transaction = undefined;
        account.assignFields(false);
        written?.assign(-1);
        builder.skip();
        order.add(time, index, named);
        return null;
      }
      if (error !== undefined && type === OK) unread(OK, [['error', error]]);
      const open = builder.open(process);
      const f = rawF < 0 ? names.missing(open, rawValue) : isInvocation ? names.byShape(rawF, rawValue) : rawF;
      const value = rawValue === TAKEN ? ABSENT : rawValue;
      if (f < 0) return { field: 'f', expected: 'f, which only transactions may lack', found: 'none' };
      const misfit = problems.ofClient(process, open, type, f, key);
      if (misfit !== null) return misfit;
      const at = order.timeOf(time);
      if (isInvocation) lastRow = builder.invoke(process, f, key, value, at);
      else lastRow = builder.complete(process, type === OK ? 'ok' : type === FAIL ? 'fail' : 'info', value, at, error);
      if (f !== rawF && rawF >= 0) written?.note({ f: names.text(rawF) });
      written?.assign(lastRow);
      if (ignore !== undefined) account.assignFields(names.isRead(f));
      if (account.lastsNs !== undefined) builder.lasts(lastRow, account.takeLasting());
      statements?.add(builder.invokedOf(lastRow), account);
      if (lists !== null) handOver(lists, lastRow, type, rawValue);
      run?.at(order.positions, node);
      if (nil === 'wildcard' && type === OK && value === ABSENT && names.isRead(f)) builder.drop(lastRow);
      order.add(time, index, named);
      return null;
    },
    nemesis(type, f, time, index, did = { f, value: null }) {
      const problem = order.problem(index, NEMESIS);
      if (problem !== null) return problem;
      const misfit = f === null || !isNemesisPaired ? null : problems.ofNemesis(type, f, order.positions);
      // Only Clew's own nemesis is known to pair its lines. Jepsen's writes two of type `info`.
      if (misfit !== null && !mayBeEdited) return misfit;
      isNemesisPaired &&= misfit === null;
      builder.skip();
      const pairedType = f === null || !isNemesisPaired ? null : (types[type] as OperationType);
      run?.nemesis(order.positions, pairedType, did, order.timeOf(time));
      order.add(time, index, NEMESIS);
      return null;
    },
    openName(named) {
      const process = processes.peek(named);
      if (process < 0) return undefined;
      const open = builder.open(process);
      return open >= 0 ? names.text(builder.fOf(open)) : account.isIdle(process) ? '' : undefined;
    },
    addEarlierTransaction(micros, line) {
      if (unusedProcess < 0)
        unusedProcess = builder.growing().process.reduce((a, b) => Math.max(a, b), processes.names.length);
      do unusedProcess++;
      while (builder.open(unusedProcess) >= 0);
      const isTaken = lists?.take(micros, false) === true;
      const row = builder.invoke(unusedProcess, builder.name('txn'), -1, isTaken ? ABSENT : builder.value(micros), NaN);
      if (isTaken) lists.assign(row);
      order.beginsBeforeAll(order.positions);
      order.add(NaN, -1, unusedProcess, line);
    },
    leaveOut: () => builder.drop(lastRow),
  };
}

type PlaceOf = (position: number) => string;

type Collected = 'echoingNames' | 'renamed' | 'wholeValues' | 'missing';

/** Passes what a reader did not understand on to the account of each reading. */
function fieldRecorder(
  account: Account,
  { builder, written }: Pick<HistoryBuilder, 'builder' | 'written'>,
  place: () => string,
): Pick<HistoryBuilder, 'unread' | 'succeeded' | Collected> {
  return {
    echoingNames: new Set(),
    renamed: new Map(),
    wholeValues: new WholeValues(),
    missing: new MissingValues(),
    unread(type, left, leftAsWritten = left) {
      const matters = type === INVOKE || type === OK;
      for (const [name, value] of left) account.add(name, value, matters, place);
      if (written !== null) for (const [name, value] of leftAsWritten) written.account.add(name, value, matters, place);
    },
    succeeded(f, success, successAsWritten) {
      if (account.ignores(f)) return;
      account.succeeded(f, success, builder.rows(), place);
      written?.account.succeeded(f, successAsWritten, builder.rows(), place);
    },
  };
}

function finished(
  {
    builder,
    lists,
    packer,
    run,
    order,
    written,
    echoingNames,
    renamed,
    wholeValues,
    missing,
  }: Pick<HistoryBuilder, 'builder' | 'lists' | 'packer' | 'run' | 'order' | 'written' | Collected>,
  account: Account,
  statements: Statements | null,
  isUntimed: boolean,
): HistoryColumns {
  for (const row of account.unsuccessful()) builder.forgetOutcome(row);
  const ofWritten = written?.finish(!wholeValues.isEmpty());
  const given = withPacked(builder, packer, statements?.hasIds() === true);
  const whole = {
    rows: { ...given, ...(isUntimed && { isUntimed }) },
    left: [...account.all(order.positions), ...wholeValues.unread(given), ...missing.unread()],
  };
  const { rows, left } = statements?.joined(whole, builder, lists !== null) ?? whole;
  return order.ordered({
    ...rows,
    ...ofWritten,
    ...(echoingNames.size > 0 && { echoingNames }),
    ...(renamed.size > 0 && { renamed }),
    ...(account.ignores('update-results') && { ignoresUpdateResults: true }),
    ...(left.length === 0 ? {} : { unread: left }),
    ...(lists === null ? {} : { lists: lists.columns(rows.count) }),
    ...(run === null ? {} : { run: run.columns(order.positions) }),
  });
}

/** The rows so far. Their transactions stay packed only if the history has nothing else, and no rows to be joined. */
function withPacked(builder: ColumnsBuilder, packer: TransactionPacker | undefined, hasIds: boolean): HistoryColumns {
  const rows = builder.columns();
  const packed = packer?.packed();
  if (packed === undefined) return rows;
  const isPure = !hasIds && rows.values.length === 1 && rows.f.every((f) => rows.names[f] === 'txn');
  return isPure ? { ...rows, packed } : unpackedBy({ ...rows, packed }, builder.value);
}

/** Passes an invocation or completion of `row` on to `lists`. */
function handOver(lists: ListBuilder, row: number, type: number, value: number): void {
  if (value !== TAKEN) {
    if (type === INVOKE || value !== ABSENT) lists.refuse(row);
  } else if (type === INVOKE || type === OK) lists.assign(row);
  else lists.leave();
}

/** A history with more keys was written by a program, which spells each key in one way. */
const typedKeysMax = 1000;

/** A note on two keys that are probably meant to be one. */
function similarKeys(keys: readonly string[]): readonly string[] {
  const groups = Map.groupBy(keys.length > typedKeysMax ? [] : keys, (key) => key.normalize().toLowerCase().trim());
  const [one, other] = [...groups.values()].find(({ length }) => length > 1) ?? [];
  if (one === undefined || other === undefined) return [];
  const how = one.normalize() === other.normalize() ? 'the Unicode form of an accent' : 'letter case or spaces';
  return [
    `${JSON.stringify(one)} and ${JSON.stringify(other)} count as two keys, although they differ only in ${how}.`,
  ];
}

/** The notes that do not concern order. */
function notesOf(
  source: string,
  taken: {
    readonly order: Order;
    readonly processes: Processes;
    readonly leftOut: ReadonlyMap<string, number>;
    /** 0 if every read has a result. */
    readonly unansweredLine: number;
    readonly lacksF: boolean;
  },
): readonly string[] {
  const { named, nameless } = taken.processes.notes();
  const missing = 'a read that ended without a value was treated as a read of null.';
  const { unansweredLine, order } = taken;
  return [
    ...named.map((note) => `${source}: ${note}`),
    ...[...taken.leftOut].map(([why, times]) => `${source}: left out ${toText(times, 'operation')}, as ${why}.`),
    ...(unansweredLine === 0 ? [] : [`${order.lines.inSource(source, unansweredLine)}: ${missing}`]),
    ...nameless.map((note) => `${source}: ${note}`),
    ...(taken.lacksF ? [`${source}: operations without f were treated as transactions (txn).`] : []),
  ];
}

/** Checks that an operation is consistent with the earlier ones. `placeOf` describes where an earlier one is. */
function sequenceProblems(
  { builder, processes }: Pick<HistoryBuilder, 'builder' | 'processes'>,
  names: OperationNames,
  placeOf: PlaceOf,
) {
  const clientName = (process: number): string => processes.names[process] ?? `process ${process}`;
  let nemesisOpen: { readonly f: string; readonly position: number } | null = null;
  const keyName = (key: number): string => (key < 0 ? 'no key' : `key ${JSON.stringify(builder.keys[key])}`);
  const busy = (who: string, f: string, position: number, next: string): SequenceProblem => ({
    field: 'type',
    expected: `a completion of "${f}", which ${who} began ${placeOf(position)}`,
    found: `another invocation ("${next}")`,
  });
  const nothingOpen = (who: string, type: number, f: string): SequenceProblem => ({
    field: 'type',
    expected: `an invocation, as ${who} has no open operation`,
    found: `"${types[type] ?? ''}" of "${f}"`,
  });
  const another = (position: number, field: 'f' | 'key', expected: string, found: string): SequenceProblem => ({
    field,
    expected: `${expected} as in the invocation ${placeOf(position)}`,
    found,
  });

  return {
    /** `open` is the row that the process has open, or -1. */
    ofClient(process: number, open: number, type: number, f: number, key: number): SequenceProblem | null {
      if (open < 0) return type === INVOKE ? null : nothingOpen(clientName(process), type, names.text(f));
      const invokedF = builder.fOf(open);
      const invokedKey = builder.keyOf(open);
      const position = builder.invokedOf(open);
      if (type === INVOKE) return busy(clientName(process), names.text(invokedF), position, names.text(f));
      if (!names.completes(f, invokedF)) {
        return another(position, 'f', `f "${names.text(invokedF)}"`, `"${names.text(f)}"`);
      }
      return key === invokedKey ? null : another(position, 'key', keyName(invokedKey), keyName(key));
    },
    ofNemesis(type: number, f: string, position: number): SequenceProblem | null {
      const open = nemesisOpen;
      if (type === INVOKE) {
        if (open !== null) return busy('the nemesis', open.f, open.position, f);
        nemesisOpen = { f, position };
        return null;
      }
      if (open === null) return nothingOpen('the nemesis', type, f);
      if (f !== open.f) return another(open.position, 'f', `f "${open.f}"`, `"${f}"`);
      nemesisOpen = null;
      return null;
    },
  };
}
