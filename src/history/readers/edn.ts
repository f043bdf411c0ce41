/**
 * Reads Jepsen's EDN histories: operations as maps, in sequence or in one vector or list, with or without tags
 * (`#jepsen.history.Op{…}`).
 *
 * With `jepsen.independent`, the key is the first element of a pair `[key value]`. Jepsen prints such a pair like any
 * vector, so it needs the option `keyed`, unless its tag ends in `tuple`. Jepsen's nemesis invokes with `:info`, so its
 * operations are counted but not validated.
 */

import { ABSENT } from '../columns.ts';
import { nodeIn } from './canonical-names.ts';
import { isList } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import {
  CLOSE_LIST,
  CLOSE_VECTOR,
  OPEN_LIST,
  OPEN_MAP,
  OPEN_VECTOR,
  TAG,
  form,
  needMore,
  skipSpace,
  tag,
  toNext,
  type Cursor,
} from './edn-forms.ts';
import { lateNames, operationReader, type EdnOperation, type LateNames } from './edn-operation.ts';
import { INVOKE } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { TAKEN } from './operation-names.ts';
import { NEMESIS } from './processes.ts';
import { placeKeeper, type ScanOptions, type Scanner } from './scanner.ts';
import { SyntaxProblem, foundAt, problemAt } from './problem.ts';

export interface EdnOptions extends ScanOptions {
  /** Whether every value of a client is a pair `[key value]`, or every invocation has a map with its key. */
  readonly keyed: boolean | 'maps';
  /** Whether `""` means a missing key, so that appending it is a no-op. */
  readonly emptyIsAbsent: boolean;
  /** Whether the history is a vector inside a Clojure program, whose remaining text is ignored. */
  readonly isInProgram: boolean;
  /** Gets the maps instead of the history builder. */
  readonly hand?: (map: Json) => void;
}

const orBracket = (closing: number): string => (closing > 0 ? ` or "${String.fromCharCode(closing)}"` : '');

export function edn(historyBuilder: HistoryBuilder, options: EdnOptions): Scanner {
  const { source, tolerateCut, note, keyed, emptyIsAbsent, isInProgram } = options;
  const { builder, run, order, renames, keyPairs } = historyBuilder;
  const cursor: Cursor = { bytes: Buffer.alloc(0), at: 0, end: 0, last: false };
  const places = placeKeeper();
  const names = lateNames((name) => builder.name(renames.of(name)));
  const keys = lateNames(builder.key);
  const readOperation = operationReader(cursor, names, keys, historyBuilder.lists);
  /** The bracket that closes the whole history: 0 before it is known whether there is one, -1 where there is none. */
  let closing = 0;
  let isClosed = false;
  /** The current block has been consumed up to this offset. */
  let done = 0;

  const noteEmpty = emptyNoter(options, historyBuilder);
  const how = { keyed, builder, keys, keyPairs };

  const take = (operation: EdnOperation): void => {
    const { type, index, error, at, client, left } = operation;
    // In one file the order of the lines counts, so rounding a time changes no verdict.
    const time = order.lines.areOfFiles ? order.measure(operation.time) : Number(operation.time);
    const process = client === undefined ? operation.process : historyBuilder.processes.named(client);
    let problem;
    if (process === NEMESIS) {
      const { f, value } = operation;
      const did = historyBuilder.run === null || f < 0 ? undefined : { f: names.name(f), value };
      problem = historyBuilder.nemesis(type, null, time, index, did);
    } else {
      if (left.length > 0) historyBuilder.unread(type, left);
      const f = operation.f < 0 ? -1 : names.number(operation.f);
      const [key, value] = heldBy(operation, process, how);
      const empty = emptyIsAbsent && value === '';
      if (empty) noteEmpty(type);
      const number = operation.isTaken ? TAKEN : empty ? ABSENT : historyBuilder.value(value, type);
      problem = historyBuilder.client(process, type, f, key, number, time, index, error, run?.number(nodeIn(left)));
      if (problem === null && empty && type === INVOKE && builder.names[f] === 'append') historyBuilder.leaveOut();
    }
    if (problem !== null) throw new SyntaxProblem(at[problem.field], problem.expected, problem.found);
  };

  /** Reads all complete operations. */
  const readAll = (): void => {
    for (;;) {
      if (isClosed && isInProgram) {
        done = cursor.at = cursor.end;
        return;
      }
      skipSpace(cursor);
      done = cursor.at;
      if (cursor.at === cursor.end) return;
      const first = cursor.bytes[cursor.at];
      if (isClosed) throw new SyntaxProblem(cursor.at, 'nothing after the history');
      if (closing === 0 && (first === OPEN_VECTOR || first === OPEN_LIST)) {
        closing = first === OPEN_VECTOR ? CLOSE_VECTOR : CLOSE_LIST;
        cursor.at++;
      } else if (first === closing) {
        isClosed = true;
        cursor.at++;
      } else {
        if (closing === 0) closing = -1;
        if (first === TAG) {
          tag(cursor);
          toNext(cursor, 'an operation as a map');
        }
        if (cursor.bytes[cursor.at] !== OPEN_MAP)
          throw new SyntaxProblem(done, `an operation as a map${orBracket(closing)}`);
        order.line = places.line(cursor.bytes, done);
        if (options.hand === undefined) take(readOperation());
        else options.hand(form(cursor, 'an operation', 0));
        done = cursor.at;
      }
    }
  };

  /** Throws the error, or notes that a truncated end was skipped. */
  const refuse = ({ at, expected, found }: SyntaxProblem): void => {
    const { bytes, end, last } = cursor;
    // A token that touches the end of the file may be valid but truncated.
    const isCut = last && found === undefined && (at >= end || (at > done && reachesEnd(bytes, at, end)));
    if (isCut && tolerateCut) {
      const what = done < end ? 'the last operation is cut off and was left out' : 'the history is not closed';
      note(`${source}:${places.line(bytes, done)}: ${what}.`);
      done = end;
      return;
    }
    const { line, column } = places.at(bytes, at);
    throw problemAt(source, line, column, { expected, found: found ?? foundIn(cursor, at), cut: isCut });
  };

  return {
    scan(bytes, from, to, last) {
      Object.assign(cursor, { bytes, at: from, end: to, last });
      places.begin(from);
      done = from;
      try {
        readAll();
        if (last && closing > 0 && !isClosed) throw new SyntaxProblem(to, `an operation${orBracket(closing)}`);
      } catch (thrown) {
        if (thrown instanceof SyntaxProblem) refuse(thrown);
        else if (thrown !== needMore) throw thrown;
      }
      places.end(bytes, done);
      return done;
    },
    place: places.next,
  };
}

function foundIn({ bytes, end }: Cursor, at: number): string {
  const rest = bytes.toString('utf8', at, Math.min(end, at + 200));
  return foundAt(rest, 0, at >= end ? 'the end of the file' : 'the end of the line');
}

/** Notes once that `""` was treated as a missing key. */
function emptyNoter({ source, note }: ScanOptions, { order, written }: HistoryBuilder): (type: number) => void {
  let isNoted = false;
  return (type) => {
    written?.noteValue('', type === INVOKE);
    if (isNoted) return;
    isNoted = true;
    const assumed = '"" was treated as a missing key, as in Porcupine';
    note(`${source}:${order.line}: ${assumed}; --format edn treats it as a value.`);
  };
}

/** Whether the history ends at `at` or within the token there. */
const reachesEnd = (bytes: Buffer, at: number, end: number): boolean =>
  at >= end || /^[^\s,()[\]{}";]*$/.test(bytes.toString('latin1', at, Math.min(end, at + 1000)));

/** Key and value of an operation of that process. */
function heldBy(
  operation: EdnOperation,
  process: number,
  {
    keyed,
    builder,
    keys,
    keyPairs,
  }: Pick<EdnOptions, 'keyed'> & Pick<HistoryBuilder, 'builder' | 'keyPairs'> & { readonly keys: LateNames },
): readonly [key: number, value: Json] {
  const { type, at, rebalanced } = operation;
  let key = operation.key < 0 ? -1 : keys.number(operation.key);
  let { value } = operation;
  if (keyed !== false || operation.isTuple) {
    const pair = keyPairs.split({ process, type, value, at: at.value, isBare: keyed === 'maps' });
    [key, value] = [builder.key(pair[0]), pair[1]];
  }
  return [key, rebalanced.length > 0 && isList(value) ? [...value, ['rebalance', rebalanced]] : value];
}
