/** Parses one operation of a Jepsen log: process, type, `f`, value, and an optional error. */

import { jsonText } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { form, skipSpace, type Cursor } from './edn-forms.ts';
import { OK, types } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { processMax } from './operation-line.ts';
import { SyntaxProblem } from './problem.ts';
import { NEMESIS } from './processes.ts';

const operation = /(\d+|:nemesis)(\s+)(:\S*)(\s+)(:\S*)\s*/y;

/** A client's operation without its process, and the offsets of its parts, relative to the end of the process. */
interface LoggedCall {
  readonly type: number;
  readonly f: string;
  readonly value: Json;
  readonly error: string | undefined;
  readonly typeAt: number;
  readonly fAt: number;
  readonly valueAt: number;
}

/** A cache keyed by the text after the process. Logs repeat a few short operations; longer ones rarely recur. */
const remembered = new Map<string, LoggedCall>();
const rememberedLength = 80;
const rememberedMax = 1000;

const tooLarge = (at: number): SyntaxProblem => new SyntaxProblem(at, `a process from 0 to ${processMax}`);

/** Copies a string, because a substring keeps its entire parent in memory. */
const ownText = (text: string): string => Buffer.from(text).toString();

/** The first offset from `at` on that is not a digit. */
function afterDigits(text: string, at: number): number {
  let end = at;
  for (let code = text.charCodeAt(end); code >= 0x30 && code <= 0x39; code = text.charCodeAt(end)) end++;
  return end;
}

/** Adds the operation at offset `at` of `text` to the history. Throws a SyntaxProblem. */
export type ReadLogged = (text: string, at: number, line: number) => void;

export function loggedOperation(historyBuilder: HistoryBuilder): ReadLogged {
  const { builder, renames, keyPairs } = historyBuilder;

  const ofClient = (call: LoggedCall, process: number, at: number, end: number, line: number): void => {
    if (process > processMax) throw tooLarge(at);
    const { type, error, typeAt, fAt } = call;
    const [key, value] = keyPairs.ofEvent({ process, type, value: call.value, at: end + call.valueAt }, undefined);
    historyBuilder.order.line = line;
    const problem = historyBuilder.client(
      process,
      type,
      builder.name(renames.of(call.f)),
      builder.key(key),
      historyBuilder.value(value, type),
      NaN,
      -1,
      error,
    );
    if (problem !== null) {
      throw new SyntaxProblem(end + (problem.field === 'f' ? fAt : typeAt), problem.expected, problem.found);
    }
  };

  return (text, at, line) => {
    const end = afterDigits(text, at);
    const rest = end > at && text.length - end <= rememberedLength ? text.slice(end) : '';
    const again = remembered.get(rest);
    if (again !== undefined) {
      ofClient(again, Number(text.slice(at, end)), at, end, line);
      return;
    }
    operation.lastIndex = at;
    const match = operation.exec(text);
    if (match === null) {
      // Find how much of the line is a valid start of an operation.
      const begun = /^(?:(?:\d+|:nemesis)(?:\s+(?::\S*\s*)?)?)?/.exec(text.slice(at))?.[0] ?? '';
      const expected = ['a process', 'a type as a keyword', 'the name of an operation as a keyword'];
      const parts = begun.trim() === '' ? 0 : begun.trim().split(/\s+/).length;
      throw new SyntaxProblem(at + begun.length, expected[parts] ?? 'an operation');
    }
    const [whole, who = '', gap = '', typed = '', gap2 = '', named = ''] = match;
    const typeAt = at + who.length + gap.length;
    const fAt = typeAt + typed.length + gap2.length;
    const type = types.findIndex((name) => typed === `:${name}`);
    if (type < 0) throw new SyntaxProblem(typeAt, ':invoke, :ok, :fail or :info');
    const process = who === ':nemesis' ? NEMESIS : Number(who);
    if (process > processMax) throw tooLarge(at);
    if (named === ':') throw new SyntaxProblem(fAt, 'the name of an operation as a keyword');
    const f = named.slice(1);
    if (process === NEMESIS) {
      historyBuilder.order.line = line;
      const did = historyBuilder.run === null ? undefined : { f, value: textIn(text.slice(at + whole.length)) };
      historyBuilder.nemesis(type, null, NaN, -1, did);
      return;
    }
    const { first, rest: others } = valueIn(text, at + whole.length);
    const isError = type > OK && others === null && first?.isKeyword === true;
    const error = isError ? first.value : others;
    const call: LoggedCall = {
      type,
      f,
      value: isError ? null : (first?.value ?? null),
      error: error === null ? undefined : typeof error === 'string' ? error : jsonText(error),
      typeAt: typeAt - end,
      fAt: fAt - end,
      valueAt: at + whole.length - end,
    };
    if (rest !== '') {
      if (remembered.size === rememberedMax) remembered.clear();
      remembered.set(ownText(rest), { ...call, f: ownText(f) });
    }
    ofClient(call, process, at, end, line);
  };
}

interface Value {
  readonly value: Json;
  readonly isKeyword: boolean;
}

/** The value in `text` from offset `from` on, and what follows it: an error, which is printed as a form or as plain text. */
function valueIn(text: string, from: number): { first: Value | null; rest: Json } {
  const bytes = Buffer.from(text.slice(from));
  const cursor: Cursor = { bytes, at: 0, end: bytes.length, last: true };
  try {
    skipSpace(cursor);
    if (cursor.at === cursor.end) return { first: null, rest: null };
    const isKeyword = bytes[cursor.at] === 0x3a;
    const first = { value: form(cursor, 'a value', 0), isKeyword };
    return { first, rest: errorIn(cursor) };
  } catch (thrown) {
    if (!(thrown instanceof SyntaxProblem)) throw thrown;
    const at = from + bytes.toString('utf8', 0, thrown.at).length;
    throw new SyntaxProblem(at, thrown.expected, thrown.found);
  }
}

/** What is printed as a form or as plain text. */
const textIn = (text: string): Json => {
  const bytes = Buffer.from(text);
  return errorIn({ bytes, at: 0, end: bytes.length, last: true });
};

function errorIn(cursor: Cursor): Json {
  const text = cursor.bytes.toString('utf8', cursor.at).trim();
  if (text === '') return null;
  try {
    const value = form(cursor, 'an error', 0);
    skipSpace(cursor);
    return cursor.at === cursor.end ? value : text;
  } catch (thrown) {
    if (thrown instanceof SyntaxProblem) return text;
    throw thrown;
  }
}
