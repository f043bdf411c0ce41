/** An unknown field or operation never flips a verdict, in any format and for any model or checker. */

// @module-tag long

import { describe, expect, test } from 'vitest';
import { notKnown } from '../../checkers/data/data-checker.ts';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { models, type ModelName } from '../../checkers/models/index.ts';
import type { Model } from '../../checkers/models/model.ts';
import type { SpectrumModel } from '../../checkers/spectrum/lattice.ts';
import { checkSpectrum, promising } from '../../checkers/spectrum/spectrum.ts';
import { runChecker, type Valid } from '../../checkers/verdict.ts';
import { random, type Random } from '../../src/core/random.ts';
import { historyOf } from '../../src/history/history-of.ts';
import type { Json } from '../../src/history/operation.ts';
import { readColumns, type ReadColumnsOptions } from '../../src/history/read-columns.ts';
import { dataChecker, dataKinds, type DataKindName } from '../../src/workloads/index.ts';

/** What a client did, with what else its record says. */
interface Done {
  readonly client: number;
  readonly f: string;
  readonly input: Json;
  readonly output: Json;
  readonly more: Readonly<Record<string, Json>>;
}

const done = (client: number, f: string, input: Json, output: Json = null): Done => ({
  client,
  f,
  input,
  output,
  more: {},
});

type Question =
  | { readonly model: ModelName }
  | { readonly checker: DataKindName }
  | { readonly consistency: SpectrumModel };

/** One after the other. Without the operation `wrong`, the history has the other verdict. */
const histories: readonly { readonly ask: Question; readonly all: readonly Done[]; readonly wrong: number }[] = [
  { ask: { model: 'register' }, all: [done(0, 'write', 1), done(1, 'write', 2), done(0, 'read', null, 1)], wrong: 1 },
  { ask: { model: 'kv' }, all: [done(0, 'put', 'a'), done(1, 'delete', null), done(1, 'get', null, 'a')], wrong: 1 },
  {
    ask: { model: 'fifo-queue' },
    all: [done(0, 'enqueue', 1), done(1, 'enqueue', 2), done(0, 'dequeue', null, 2)],
    wrong: 0,
  },
  {
    ask: { model: 'append-list' },
    all: [done(0, 'append', 1), done(1, 'append', 2), done(0, 'read', null, [1])],
    wrong: 1,
  },
  {
    ask: { consistency: 'sequential' },
    all: [done(0, 'write', 1), done(0, 'write', 2), done(0, 'read', null, 1)],
    wrong: 1,
  },
  { ask: { checker: 'set' }, all: [done(0, 'add', 1), done(1, 'add', 2), done(0, 'read', null, [1])], wrong: 1 },
  { ask: { checker: 'counter' }, all: [done(0, 'add', 1), done(1, 'add', 2), done(0, 'read', null, 1)], wrong: 1 },
];

async function verdictOn(text: string, ask: Question, options: ReadColumnsOptions = {}): Promise<Valid> {
  const { columns } = await readColumns([Buffer.from(text)], options);
  if ('model' in ask) return checkLinearizable(columns, models[ask.model] as Model<unknown>).valid;
  if ('consistency' in ask)
    return promising(checkSpectrum(columns, { only: [ask.consistency] }), ask.consistency).valid;
  const history = historyOf(columns);
  const isKnown = notKnown(history, columns.unread, ask.checker, dataKinds[ask.checker]) === null;
  return isKnown ? runChecker(dataChecker(ask.checker), history).valid : 'unknown';
}

const edn = (value: Json): string =>
  value === null ? 'nil' : Array.isArray(value) ? `[${value.map(edn).join(' ')}]` : JSON.stringify(value);

/** What is beside an operation is in its completion. */
const events = (all: readonly Done[]): readonly Readonly<Record<string, Json>>[] =>
  all.flatMap(({ client, f, input, output, more }, i) => [
    { process: client, type: 'invoke', f, value: input, time: 20 * i },
    { process: client, type: 'ok', f, value: output ?? input, time: 20 * i + 10, ...more },
  ]);

/** Writers of the forms in which a record may say more. */
const forms: Readonly<Record<string, (all: readonly Done[]) => string>> = {
  'lines of JSON': (all) =>
    events(all)
      .map((event) => `${JSON.stringify(event)}\n`)
      .join(''),
  'an array of JSON': (all) => JSON.stringify(events(all), null, 1),
  EDN: (all) =>
    events(all)
      .map((event) => {
        const fields = Object.entries(event).map(([name, value]) => {
          const isKeyword = name === 'type' || name === 'f';
          return `:${name} ${isKeyword ? `:${typeof value === 'string' ? value : ''}` : edn(value)}`;
        });
        return `{${fields.join(', ')}}\n`;
      })
      .join(''),
  'intervals of JSON': (all) =>
    all
      .map(
        ({ client, f: op, input: value, output, more }, i) =>
          `${JSON.stringify({ client, op, value, output, start: 20 * i, end: 20 * i + 10, ...more })}\n`,
      )
      .join(''),
  'input and output': (all) =>
    JSON.stringify(
      all.map(({ client, f, input, output, more }, i) => ({
        ClientId: client,
        Input: { Op: f, Value: input, ...(i % 2 === 0 ? more : {}) },
        Call: 20 * i,
        Output: { Value: output, ...(i % 2 === 0 ? {} : more) },
        Return: 20 * i + 10,
      })),
    ),
  'a table': (all) => {
    const names = [...new Set(all.flatMap(({ more }) => Object.keys(more)))];
    const cell = (value: Json | undefined): string =>
      value === undefined || value === null ? '' : `"${JSON.stringify(value).replaceAll('"', '""')}"`;
    const rows = all.map(({ client, f, input, output, more }, i) =>
      [client, f, cell(input), cell(output), 20 * i, 20 * i + 10, ...names.map((name) => cell(more[name]))].join(','),
    );
    return `${[['client', 'op', 'value', 'output', 'start', 'end', ...names].join(','), ...rows].join('\n')}\n`;
  },
};

const letters = 'bcdfghjklmnpqrstvwxz';
const inventedName = (draw: Random): string =>
  Array.from({ length: 4 + draw.int(8) }, () => letters[draw.int(letters.length)]).join('');
const inventedValues: readonly Json[] = [false, true, 0, 7, -1, 'no', 'later', [3], ['x', null], { left: 2 }];

describe.each(Object.entries(forms))('in %s', (_, write) => {
  test.each(histories)('$ask', async ({ ask, all, wrong }) => {
    const draw = random(7, JSON.stringify(ask));
    const truth = await verdictOn(write(all), ask);
    const without = await verdictOn(write(all.filter((__, i) => i !== wrong)), ask);
    expect([truth, without].toSorted()).toEqual([false, true]);
    for (let round = 0; round < 40; round++) {
      const name = inventedName(draw);
      const value = inventedValues[draw.int(inventedValues.length)] as Json;
      // That field may say that the operation did not happen, or anything else: nobody knows.
      const at = round % 2 === 0 ? wrong : draw.int(all.length);
      const withField = write(all.map((one, i) => (i === at ? { ...one, more: { [name]: value } } : one)));
      expect(await verdictOn(withField, ask), withField).toBe('unknown');
      expect(await verdictOn(withField, ask, { ignore: [name] }), withField).toBe(truth);
      const withOperation = write(all.toSpliced(draw.int(all.length + 1), 0, done(2, name, value)));
      expect(await verdictOn(withOperation, ask), withOperation).toBe('unknown');
      expect(await verdictOn(withOperation, ask, { ignore: [name] }), withOperation).toBe(truth);
    }
  });

  test('a result in a field with an unknown name is not treated as null', async () => {
    const draw = random(8, 'answers');
    for (let round = 0; round < 40; round++) {
      const read = { ...done(1, 'read', null), more: { [inventedName(draw)]: 1 + draw.int(2) } };
      const text = write([done(0, 'write', 1), read]);
      expect(await verdictOn(text, { model: 'register' }), text).toBe('unknown');
    }
  });
});

test('a sequence number field is ignored, but one that only resembles it is not', async () => {
  const all = [done(0, 'write', 1), done(1, 'write', 2), done(0, 'read', null, 2)];
  for (const write of Object.values(forms)) {
    const numbered = (from: number, step: number): string =>
      write(all.map((one, i) => ({ ...one, more: { id: from + step * i } })));
    // Events have theirs in the completion only, so that it can't be the number of each.
    expect(['unknown', true]).toContain(await verdictOn(numbered(1, 1), { model: 'register' }));
    expect(await verdictOn(numbered(1, 2), { model: 'register' })).toBe('unknown');
  }
  const intervals = forms['intervals of JSON'] as (given: readonly Done[]) => string;
  const text = intervals(all.map((one, i) => ({ ...one, more: { id: i } })));
  expect(await verdictOn(text, { model: 'register' })).toBe(true);
});

test('a success field that no write ever set does not mark the writes as failed', async () => {
  const records = (answers: readonly object[]): string =>
    answers
      .map(
        (more, i) =>
          `${JSON.stringify({ client: i, op: i === 2 ? 'read' : 'write', start: 10 * i, end: 10 * i + 5, ...more })}\n`,
      )
      .join('');
  const ask: Question = { model: 'register' };
  const never = records([{ value: 1, ok: false }, { value: 2, ok: false }, { value: 1 }]);
  expect(await verdictOn(never, ask)).toBe('unknown');
  expect(await verdictOn(never, ask, { ignore: ['ok'] })).toBe(false);
  const once = records([{ value: 1, ok: true }, { value: 2, ok: false }, { value: 1 }]);
  expect(await verdictOn(once, ask)).toBe(true);
});
