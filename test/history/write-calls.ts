/** Writes successful calls, one after the other, in each format that can express any value. */

import { isFields, isList, jsonText, type Json } from '../../src/core/json.ts';

/** Client `n` talks to node `n`. Without an output, the call returns nothing. */
export type Call = readonly [client: number, f: string, input: Json, output?: Json | undefined, key?: string];

export type Row = Readonly<Record<string, Json | undefined>>;
type Clock = (ms: number) => number | string;

/** The time between the starts of two calls. Each takes a second. */
const stepMs = 40_000;
const epochMs = 1_800_000_000_000;
const inNs: Clock = (ms) => ms * 1e6;

export const events = (calls: readonly Call[], clock = inNs): readonly Row[] =>
  calls.flatMap(([process, f, input, output = input, key], i) => [
    { process, type: 'invoke', f, key, value: input, time: clock(i * stepMs), node: `n${process}` },
    { process, type: 'ok', f, key, value: output, time: clock(i * stepMs + 1000), node: `n${process}` },
  ]);

const records = (calls: readonly Call[], argument: string, result: string, clock = inNs): readonly Row[] =>
  calls.map(([client, op, input, output, key], i) => ({
    client,
    node: `n${client}`,
    op,
    key,
    [argument]: input ?? undefined,
    [result]: output,
    start: clock(i * stepMs),
    end: clock(i * stepMs + 1000),
  }));

export const jsonLines = (rows: readonly Row[]): string => rows.map((row) => `${jsonText(row)}\n`).join('');

export function edn(value: Json): string {
  if (isList(value)) return `[${value.map(edn).join(' ')}]`;
  if (!isFields(value)) return value === null ? 'nil' : jsonText(value);
  return `{${Object.entries(value)
    .map(([name, one]) => `${edn(name)} ${edn(one)}`)
    .join(', ')}}`;
}

export function ednLine(row: Row): string {
  const fields = Object.entries(row).flatMap(([name, value]) =>
    value === undefined ? [] : `:${name} ${name === 'type' || name === 'f' ? `:${value as string}` : edn(value)}`,
  );
  return `{${fields.join(', ')}}\n`;
}

export function table(rows: readonly Row[], delimiter: string): string {
  const cell = (value: Json | undefined): string =>
    value === undefined
      ? ''
      : typeof value === 'string' && /^[a-z]/.test(value)
        ? value
        : `"${jsonText(value).replaceAll('"', '""')}"`;
  const lines = [Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row).map(cell))];
  return lines.map((cells) => `${cells.join(delimiter)}\n`).join('');
}

export const writers = {
  events: (calls) => jsonLines(events(calls)),
  'events in an array': (calls) => JSON.stringify(events(calls)),
  'events with Date.now()': (calls) => jsonLines(events(calls, (ms) => epochMs + ms)),
  'events in EDN': (calls) => events(calls).map(ednLine).join(''),
  'events in EDN with seconds since 1970': (calls) =>
    events(calls, (ms) => (epochMs + ms) / 1000)
      .map(ednLine)
      .join(''),
  'events in a table': (calls) => table(events(calls), ','),
  records: (calls) => jsonLines(records(calls, 'input', 'output')),
  'records with nulls': (calls) =>
    jsonLines(
      records(calls, 'input', 'output').map((row) => ({
        ...row,
        input: row['input'] ?? null,
        output: row['output'] ?? null,
      })),
    ),
  'records with value and result': (calls) => jsonLines(records(calls, 'value', 'result')),
  'records with dates': (calls) =>
    jsonLines(records(calls, 'args', 'ret', (ms) => new Date(epochMs + ms).toISOString())),
  table: (calls) => table(records(calls, 'value', 'result'), ','),
  'table with input, output and Date.now()': (calls) =>
    table(
      records(calls, 'input', 'output', (ms) => epochMs + ms),
      ';',
    ),
} satisfies Readonly<Record<string, (calls: readonly Call[]) => string>>;
