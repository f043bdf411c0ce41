/** Writes calls with their times in each layout that `clew check` reads. */

import { jsonText, type Json } from '../../src/core/json.ts';
import { edn, ednLine, jsonLines, table, type Row } from './write-calls.ts';

export interface TimedCall {
  readonly process: number | string;
  readonly f: string;
  readonly key?: string | undefined;
  readonly input: Json;
  readonly output: Json;
  readonly start: number;
  readonly end: number;
  readonly type?: 'ok' | 'fail' | 'info';
  /** Further fields, where the layout has room for them. */
  readonly more?: Row;
  /** A layout with two lines for each call then has only its completion. */
  readonly lacksInvocation?: boolean;
}

export interface Layout {
  /** `events` have two lines for each call, and `records` one. The others have only transactions. */
  readonly kind: 'events' | 'records' | 'transactions';
  readonly extension: string;
  readonly hasTimes: boolean;
  /** Whether an operation can have a key, and fields that Clew does not know. */
  readonly hasFields: boolean;
  readonly write: (calls: readonly TimedCall[]) => string;
}

function events(calls: readonly TimedCall[]): readonly Row[] {
  const all = calls.flatMap(({ process, f, key, input, output, start, end, type = 'ok', more, lacksInvocation }) => {
    const isNemesis = process === 'nemesis';
    const invocation = { process, type: isNemesis ? 'info' : 'invoke', f, key, value: input, time: start, ...more };
    const completion = { ...invocation, type: isNemesis ? 'info' : type, value: output, time: end };
    return lacksInvocation === true ? [completion] : [invocation, completion];
  });
  return all.toSorted((a, b) => a.time - b.time);
}

const records = (calls: readonly TimedCall[]): readonly Row[] =>
  calls.map(({ process, f, key, input, output, start, end, type = 'ok', more }) => {
    return {
      client: process,
      op: f,
      key,
      value: f === 'read' ? output : (input ?? output),
      start,
      end,
      status: type,
      ...more,
    };
  });

const ofPorcupine = (calls: readonly TimedCall[]): readonly Row[] =>
  calls.map(({ process, f, key, input, output, start, end, type = 'ok', more }) => ({
    ClientId: process,
    Input: { Op: f, ...(key !== undefined && { Key: key }), Value: input },
    Call: start,
    Output: { Value: f === 'read' || input === null ? output : null, Status: type },
    Return: end,
    ...more,
  }));

/** All rows get the same columns. */
function wholeTable(rows: readonly Row[]): string {
  const empty = Object.fromEntries(rows.flatMap((row) => Object.keys(row)).map((name) => [name, undefined]));
  return table(
    rows.map((row) => ({ ...empty, ...row })),
    ',',
  );
}

const array = (rows: readonly Row[]): string => `[\n${rows.map(jsonText).join(',\n')}\n]\n`;

const logLine = ({ process, type, f, value = null }: Row): string =>
  `${process === 'nemesis' ? ':nemesis' : jsonText(process)}\t:${type as string}\t:${f as string}\t${edn(value)}\n`;

/** A transaction for each call. */
const eachCall = (
  calls: readonly TimedCall[],
  write: (letter: string, value: string, call: TimedCall) => string,
): string =>
  calls.map((call) => write(call.input === null ? 'r' : 'w', jsonText(call.input ?? call.output), call)).join('');

const bySession = (calls: readonly TimedCall[], end: string, write: Parameters<typeof eachCall>[1]): string =>
  [...Map.groupBy(calls, ({ process }) => process).values()].map((own) => eachCall(own, write) + end).join('');

const timed = (kind: Layout['kind'], extension: string, write: Layout['write']): Layout => {
  return { kind, extension, hasTimes: true, hasFields: true, write };
};

const untimed = (kind: Layout['kind'], write: Layout['write']): Layout => {
  return { kind, extension: 'txt', hasTimes: false, hasFields: false, write };
};

export const layouts = {
  'JSON lines': timed('events', 'jsonl', (calls) => jsonLines(events(calls))),
  'JSON array': timed('events', 'json', (calls) => array(events(calls))),
  'wrapped JSON': timed('events', 'json', (calls) => `{"operations": ${array(events(calls))}}\n`),
  'EDN lines': timed('events', 'edn', (calls) => events(calls).map(ednLine).join('')),
  'EDN vector': timed('events', 'edn', (calls) => `[${events(calls).map(ednLine).join('')}]\n`),
  'table of events': timed('events', 'csv', (calls) => wholeTable(events(calls))),
  'JSON records': timed('records', 'jsonl', (calls) => jsonLines(records(calls))),
  "Porcupine's records": timed('records', 'json', (calls) => array(ofPorcupine(calls))),
  'table of records': timed('records', 'csv', (calls) => wholeTable(records(calls))),
  'table with a title': timed('records', 'csv', (calls) => `One run\n${wholeTable(records(calls))}`),
  "Jepsen's log": untimed('events', (calls) => events(calls).map(logLine).join('')),
  Plume: untimed('transactions', (calls) =>
    eachCall(calls, (letter, value, { process, start }) => `${letter}(1,${value},${process},${start})\n`),
  ),
  AWDIT: untimed('transactions', (calls) =>
    bySession(calls, '=====\n', (letter, value) => `${letter} 1 ${value}\n-----\n`),
  ),
  dbcop: untimed('transactions', (calls) =>
    bySession(calls, '---\n', (letter, value) => `[x${letter === 'w' ? ':=' : '=='}${value}]\n`),
  ),
  schedule: untimed('transactions', (calls) =>
    eachCall(calls, (letter, value, { start }) => `${letter}${start}[x=${value}] c${start}\n`),
  ),
} satisfies Readonly<Record<string, Layout>>;

export type LayoutName = keyof typeof layouts;

export const layoutNames = Object.keys(layouts) as readonly LayoutName[];

export type Step = Omit<TimedCall, 'start' | 'end'>;

export const write = (process: number, value: Json): Step => ({ process, f: 'write', input: value, output: value });
export const read = (process: number, value: Json): Step => ({ process, f: 'read', input: null, output: value });

/** One call after the other. */
export const inTurn = (steps: readonly Step[]): readonly TimedCall[] =>
  steps.map((step, i) => ({ ...step, start: 10 * i + 1, end: 10 * i + 5 }));
