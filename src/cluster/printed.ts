/** What a program has printed, as far as an error quotes it. */

import { attempt } from '../core/errors.ts';

export interface Printed {
  readonly last: readonly string[];
  /** The first of the most severe lines. Later ones often follow from it. */
  readonly error: string | null;
  /** What `error` was before the last line. */
  readonly before: string | null;
  /** The last line says already where in the program it comes from. */
  readonly isPlaced: boolean;
  /** Go prints the stacks of a panic: the line before, which names a function. */
  readonly goStack?: string;
}

export const nothingPrinted: Printed = { last: [], error: null, before: null, isPlaced: false };

const lastLines = 4;
/** Programs complain of others that have not started yet, too. */
const levels = [/fail|cannot|can't|could not|unable|refused|denied|exception/i, /\berror\b/i, /\bfatal\b|\bpanic\b/i];

const levelOf = (line: string): number => levels.findLastIndex((level) => level.test(line));

/** The message in a JSON log line, as pino and winston write it. */
function messageIn(line: string): string {
  if (!line.startsWith('{')) return line;
  const said = attempt(() => JSON.parse(line) as Readonly<Record<string, unknown>> | null, null);
  const text = said?.['msg'] ?? said?.['message'];
  return typeof text === 'string' && text !== '' ? text : line;
}

/** Go prints a function, and its file on the next line. The first that is not Go's own says where the panic comes from. */
function withGoStack(printed: Printed, line: string): Printed {
  const { goStack = '', ...plain } = printed;
  const [, place] = /^\t(\S+:\d+)(?: |$)/.exec(line) ?? [];
  const isOfStack = place !== undefined || /^(?:$|goroutine |created by |\.\.\.|\S+\(.*\)$)/.test(line);
  if (!isOfStack) return withLine(plain, line);
  const name = goStack.replace(/\([^()]*\)$/, '').replaceAll(/[(*)]/g, '');
  const { last, error, isPlaced } = printed;
  if (place === undefined || isPlaced || /^(?:panic$|(?:runtime|internal|sync)[./])/.test(name))
    return { ...printed, goStack: line };
  const said = last.findLastIndex((one) => /^(?:panic|fatal error): /.test(one));
  if (said < 0) return { ...printed, isPlaced: true };
  const placed = `${last[said] ?? ''} at ${name} (${place})`;
  return {
    ...printed,
    last: [...last.slice(0, said), placed],
    error: error === last[said] ? placed : error,
    isPlaced: true,
  };
}

export function withLine(printed: Printed, text: string): Printed {
  const line = messageIn(text);
  const { last, error, before } = printed;
  if (printed.goStack !== undefined || /^goroutine \d+ .*\]:$/.test(line)) return withGoStack(printed, line);
  const spoken = last.at(-1);
  if (spoken !== undefined) {
    // Of a stack, the first place that is neither in Node itself nor in the language says all.
    const [, place] = /^\s+at (.+)$/.exec(line) ?? [];
    if (place !== undefined) {
      if (printed.isPlaced || place.includes('node:') || place.endsWith('(<anonymous>)')) return printed;
      const placed = `${spoken} at ${place}`;
      return { last: last.with(-1, placed), error: error === spoken ? placed : error, before, isPlaced: true };
    }
    // The line above was one of the program's source, and the one above that said where.
    if (/^\s*\^+$/.test(line)) {
      const kept = /:\d+$/.test(last.at(-2) ?? '') ? -2 : -1;
      return { last: last.slice(0, kept), error: before, before, isPlaced: false };
    }
  }
  if (line.trim() === '') return printed;
  const isWorse = levelOf(line) > levelOf(error ?? '');
  return { last: [...last, line].slice(-lastLines), error: isWorse ? line : error, before: error, isPlaced: false };
}

/** Passes the lines of a program on, and keeps all of them. */
export function keptLines(onLine: (text: string) => void) {
  const lines: string[] = [];
  return {
    line(text: string): void {
      lines.push(text);
      onLine(text);
    },
    text: (): string => lines.join('\n'),
  };
}

/** For the end of a sentence about the program. */
export function quoted({ last, error }: Printed): string {
  if (last.length === 0) return 'it has printed nothing';
  const first = error === null || last.includes(error) ? '' : `its first error: ${error}; `;
  return `${first}its last words: ${last.join(' | ')}`;
}

const words = /^(?<how>[^]*?): (?:its first error: (?<first>[^]*?); )?its last words: (?<last>[^]*)$/;
const named = /[a-z](?:Error|Exception)\b/;
/** Where an error was thrown, as `withLine` puts it behind the error: in a function with a name, or at a line of a file. */
export const placeAtEnd =
  / at (?:async )?(?:(?<name>[^\s()]+)(?: \[as [^\]]+\])? \((?:[^()]*:[\d#]+|<anonymous>)\)|(?<file>[^\s()]+:[\d#]+):[\d#]+)$/;

/**
 * Of a sentence that ends with `quoted`, how the program ended, and the line that says why: the error that nobody caught, or else the first
 * of the most severe. `isError` is false where none complains of anything, and this is only the last. Null where the program has said nothing.
 */
export function whyEnded(sentence: string) {
  const { how, first, last } = words.exec(sentence)?.groups ?? {};
  if (how === undefined || last === undefined) return null;
  const lines = last.split(' | ');
  const thrown = lines.findLastIndex((line) => placeAtEnd.test(line));
  if (thrown >= 0) {
    // An error of several lines has its place behind the last of them.
    const begin = lines.findLastIndex((line, i) => i <= thrown && named.test(line));
    const place = begin < 0 || begin === thrown ? '' : (placeAtEnd.exec(lines[thrown] ?? '')?.[0] ?? '');
    return { how, line: `${lines[begin < 0 ? thrown : begin] ?? ''}${place}`, isError: true };
  }
  const severity = (line: string): number => (named.test(line) ? levels.length : levelOf(line));
  const worst = Math.max(...lines.map(severity));
  if (worst < 0) return { how, line: first ?? lines.at(-1) ?? '', isError: first !== undefined };
  return { how, line: lines.find((line) => severity(line) === worst) ?? '', isError: true };
}
