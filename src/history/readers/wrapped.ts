/**
 * Reads histories wrapped in an object with metadata: `{"meta": {…}, "operations": […]}`. The object may also give the
 * initial value, as `initial`.
 */

import { omitUndefined } from '../../core/omit-undefined.ts';
import { INVOKE } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { areIntervals } from './intervals.ts';
import { operationList, type ListScanner } from './json-objects.ts';
import { parseFields, parseJson, valueEnd } from './json-text.ts';
import { foundAt, problemAt, SyntaxProblem } from './problem.ts';
import { after, type Place, type ScanOptions, type Scanner } from './scanner.ts';
import type { SessionTable } from './session-table.ts';
import { dbcopSessions, wholeSessions } from './sessions.ts';
import { plainName, FieldReader } from './field-reader.ts';
import { callNames, processNames } from './canonical-names.ts';

/** Metadata fields of the wrapper, which don't affect the verdict. */
const aboutNames: readonly string[] = [
  ...['schema', 'meta', 'metadata', 'params', 'parameters', 'config', 'configuration', 'info', 'start', 'end', 'seed'],
  ...['name', 'test', 'version', 'description', 'created', 'generator', 'tool'],
];
const initialNames = ['initial', 'init', 'initialvalue', 'initialstate'];

/** Field names that occur in an operation, but not in a wrapper. */
const ofOperations = new Set([...callNames, ...processNames, 'type', 'value', 'input', 'event', 'action']);

/**
 * Where in `head` the list of operations begins that an object holds; -1 where `head` begins with something else. The list may be one of
 * lists.
 */
export function listWithin(head: string): number {
  if (!/^\uFEFF?\s*\{\s*"/.test(head)) return -1;
  let depth = 0;
  let name = '';
  for (const match of head.matchAll(/"(?:[^"\\]|\\.)*"(\s*:)?|[[\]{}]/g)) {
    const [token, colon] = match;
    if (token.startsWith('"')) {
      if (depth !== 1 || colon === undefined) continue;
      name = plainName(token.slice(1, token.lastIndexOf('"')));
      if (ofOperations.has(name)) return -1;
    } else if (token === '[' && depth === 1 && /^\[\s*[[{]/.test(head.slice(match.index))) return match.index;
    else depth += token === '[' || token === '{' ? 1 : -1;
    if (depth === 0) return -1;
  }
  return -1;
}

/** `listAt` is where in `head` the list begins. The operations are streamed; what is around them is kept until the end. */
export function wrapped(historyBuilder: HistoryBuilder, options: ScanOptions, head: string, listAt: number): Scanner {
  const { source } = options;
  const before = head.slice(0, listAt).replace(/^\uFEFF/, '');
  const start = after({ line: 1, column: 1 }, before);
  const list = /^\[\s*\[/.test(head.slice(listAt))
    ? sessionList(historyBuilder, options, start)
    : operationList(historyBuilder, options, start);
  let toSkip = Buffer.byteLength(before);

  const takeRest = (rest: string): void => {
    const text = `${before}null${rest}`;
    historyBuilder.order.line = 1;
    try {
      const wrapper = new FieldReader(parseFields(text));
      for (const name of aboutNames) wrapper.take(name);
      historyBuilder.init = wrapper.value(initialNames);
      historyBuilder.unread(INVOKE, wrapper.left());
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      const { at, expected, found = foundAt(text, at, 'the end of the file') } = thrown;
      const { line, column } =
        at < before.length
          ? after({ line: 1, column: 1 }, text.slice(0, at))
          : after(list.place(), text.slice(text.length - rest.length, at));
      throw problemAt(source, line, column, { expected, found });
    }
  };

  return {
    ...omitUndefined({ record: list.record }),
    scan(bytes, from, to, last) {
      const begin = Math.min(to, from + toSkip);
      toSkip -= begin - from;
      const stopped = list.isClosed() ? begin : list.scan(bytes, begin, to, last);
      if (!last) return stopped;
      takeRest(list.isClosed() ? bytes.toString('utf8', stopped, to) : '}');
      return to;
    },
    place: () => list.place(),
  };
}

/** Reads dbcop's list of sessions, in one go. */
function sessionList(historyBuilder: HistoryBuilder, { source }: ScanOptions, start: Place): ListScanner {
  let end: Place | null = null;
  return {
    record: wholeSessions,
    scan(bytes, from, to, last) {
      if (!last) return from;
      const listTo = valueEnd(bytes, from, to);
      const text = bytes.toString('utf8', from, Math.max(from, listTo));
      const found = listTo < 0 ? null : sessionsIn(text, start.line);
      if (found === null) {
        const problem =
          listTo < 0
            ? { expected: 'a list that ends', found: 'none', cut: true }
            : { expected: 'a list of operations, or of sessions as dbcop has them', found: 'other lists in it' };
        throw problemAt(source, start.line, start.column, problem);
      }
      found.addTo(historyBuilder);
      end = after(start, text);
      return listTo;
    },
    isClosed: () => end !== null,
    place: () => end ?? start,
  };
}

function sessionsIn(text: string, line: number): SessionTable | null {
  try {
    return dbcopSessions(parseJson(text), line);
  } catch (thrown) {
    if (thrown instanceof SyntaxProblem) return null;
    throw thrown;
  }
}

/** Whether the operations in a list have a beginning and an end. `text` begins with the list. */
export function holdsIntervals(text: string): boolean {
  const names = [...text.slice(0, text.indexOf('}') + 1).matchAll(/"([^"\\]+)"\s*:/g)].map(([, name = '']) => name);
  return areIntervals(names);
}
