/** Which reading of a history a user's model gets. */

import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { evidenceLines } from '../../../checkers/explanation/lines.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { models } from '../../../checkers/models/index.ts';
import { impossible, operationReader, type Model } from '../../../checkers/models/model.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { fieldsOf, listOf, type Json } from '../../../src/core/json.ts';
import { readColumnsSync, type ReadColumnsOptions } from '../../../src/history/read-columns.ts';
import { inReading } from '../../../src/history/written.ts';

type Call = readonly [f: Json | undefined, input: Json, output: Json];
type Step = Model<Json>['step'];

const lines = (...all: readonly object[]): string => all.map((one) => `${JSON.stringify(one)}\n`).join('');
const read = (text: string, options?: ReadColumnsOptions) => readColumnsSync(Buffer.from(text), options).columns;
const model = (init: Json, step: Step): Model<Json> => ({ name: 'own', init, step });
const only = (isPossible: boolean, next: Json) => (isPossible ? next : impossible);

/** The calls follow each other, and are listed backwards, so that they have to be sorted. */
const records = (...calls: readonly Call[]): string =>
  lines(...calls.map(([f, input, output], i) => ({ f, input, output, start: 2 * i, end: 2 * i + 1 })).toReversed());
const go = (input: Json, output: Json = {}): Call => [undefined, input, output];
const events = (...calls: readonly Call[]): string =>
  lines(
    ...calls.flatMap(([f, input, output]) => [
      { process: 0, type: 'invoke', f, value: input },
      { process: 0, type: 'ok', f, value: output },
    ]),
  );

function asWritten(text: string, options?: ReadColumnsOptions): readonly Json[] {
  const columns = inReading(structuredClone(read(text, options)), 'written');
  expect(columns.unread ?? []).toEqual([]);
  return Array.from(columns.f.keys(), operationReader(columns)).map(({ f, input, output, outcome }) =>
    outcome === 'ok' ? [f, input, output] : [f, input, outcome, null],
  );
}

describe('operations stay as they were written', () => {
  const calls: readonly Call[] = [
    ['tryLock', null, true],
    ['remove', 3, true],
    ['get', 3, 4],
    ['get', 0, null],
    ['incr', 1, 5],
    ['add', 3, false],
    ['compareAndSet', [1, 2], false],
    ['range', [1, 5], []],
    ['put', { value: 1, version: 0 }, { revision: 7 }],
    ['transfer', { from: 'a', to: 'b', amount: 5 }, { ok: false, error: 'overdrawn' }],
    ['batch', [['read', 'x']], [['read', 'x', 1]]],
    ['batch', [['read', 'x']], [['r', 'x', 1]]],
  ];
  const cell = (value: Json = null): string =>
    value === null ? '' : `"${JSON.stringify(value).replaceAll('"', '""')}"`;
  const rows = calls.map((call, i) => `${call.map(cell).join()},${2 * i},${2 * i + 1}\n`).join('');

  test.each([
    ['records', records(...calls)],
    ['two lines for each call', events(...calls)],
    [
      'events with other types',
      events(...calls)
        .replaceAll('"invoke"', '"call"')
        .replaceAll(':"ok"', ':"return"'),
    ],
    ['a table with inputs', `op,input,output,start,end\n${rows}`],
    ['a table with values', `op,value,result,start,end\n${rows}`],
  ])('in %s', (_, text) => {
    expect(asWritten(text)).toEqual(calls);
  });

  test.each([
    [{ Op: 1 }, '1'],
    [{ Op: 7, N: 1 }, '7'],
    [{ Op: true }, 'true'],
    [{ N: 1 }, ''],
    [5, ''],
  ])('with the input %j, which no bundled model passes', (input, f) => {
    for (const text of [
      lines({ Input: input, Call: 0, Output: { Sum: 2 }, Return: 1 }),
      lines({ Kind: false, Value: input, Id: 0 }, { Kind: true, Value: { Sum: 2 }, Id: 0 }),
      lines({ action: 'call', proc: 0, data: input }, { action: 'return', proc: 0, data: { Sum: 2 } }),
    ]) {
      expect(asWritten(text)).toEqual([[f, input, { Sum: 2 }]]);
      expect(checkLinearizable(read(text), models.kv).valid).toBe('unknown');
    }
  });

  test('if the code of a write has no value', () => {
    const text = records(go({ Op: 1 }));
    expect(asWritten(text)).toEqual([['1', { Op: 1 }, {}]]);
    expect(checkLinearizable(read(text), models.kv).valid).toBe('unknown');
  });

  test('beside rows that are left out', () => {
    const text = records(['Put', 1, null], ['Get', null, null], ['Ping', 2, 2], ['Get', null, 1]);
    expect(asWritten(text, { nil: 'wildcard', ignore: ['ping'] })).toEqual([
      ['Put', 1, null],
      ['Get', null, 1],
    ]);
  });

  test('while the fields beside them decide the outcome, or prevent a verdict', () => {
    const text = 'op,value,status,start,end\nPut,1,timeout,0,1\nPut,2,fail,2,3\nGet,,404,4,5\nPut,3,,6,\n';
    expect(asWritten(text)).toEqual([
      ['Put', 1, 'info', null],
      ['Put', 2, 'fail', null],
      ['Get', null, null],
      ['Put', 3, 'info', null],
    ]);
    const columns = read(lines({ f: 'Go', input: { a: 1 }, mode: 'x', start: 0, end: 1 }));
    expect(
      checkLinearizable(
        columns,
        model(0, (state) => state),
      ).reason,
    ).toContain('mode = "x" on line 1, which');
  });

  test('and take no room if nothing was translated, or on request', () => {
    expect(read('op,value,start,end\nwrite,1,0,1\nread,1,2,3\n').written).toBeUndefined();
    expect(read(records(...calls), { written: false }).written).toBeUndefined();
  });
});

const lock = (name: string) =>
  model(false, (isHeld, { f, output }) => (f === name ? only(output !== isHeld, true) : isHeld));
const locks = (isRight: boolean) => records(['tryLock', null, true], ['tryLock', null, !isRight]);
const counter = (name: string) =>
  model(0, (sum, { f, input, output }) => {
    const next = Number(sum) + Number(input);
    return f === name ? only(output === next, next) : f === 'incr' ? next : sum;
  });
const sums = (isRight: boolean) => records(['incr', 1, 1], ['incr', 1, isRight ? 2 : 1]);
const register = model(null, (state, { f, input, output }) => (f === 'read' ? only(output === state, state) : input));
const lowerCaseOnly: Step = (state, call) =>
  ['put', 'write', 'read'].includes(call.f) ? register.step(state, call) : state;
const accesses = (get: Json, put: Json) => (isRight: boolean) =>
  records(go({ Op: put, Value: 1 }), go({ Op: get }, { Value: 1 }), go({ Op: get }, { Value: isRight ? 1 : 2 }));
const swap = model(0, (state, { input }) => only((input as Json[])[0] === state, (input as Json[])[1] ?? null));
const swaps = (isRight: boolean) => `op,from,to,result,start,end\ncas,0,1,true,0,1\ncas,0,2,${!isRight},2,3\n`;
const transactional = (name: string) =>
  model(0, (state, { output }) =>
    only(
      listOf(output)
        .map(listOf)
        .every(([f, , value]) => f !== name || value === state),
      state,
    ),
  );
const transactions = (isRight: boolean) => events(['txn', [['read', 'x', null]], [['read', 'x', isRight ? 0 : 1]]]);
const constant = (init: Json) => model(init, (state, { output }) => only(output === state, state));
const empties = (isRight: boolean) =>
  ['""', isRight ? '""' : '"a"']
    .map(
      (value) =>
        `{:process 0 :type :invoke :f :get :key "k"}\n{:process 0 :type :ok :f :get :key "k" :value ${value}}\n`,
    )
    .join('');

const refusal = { valid: 'unknown', reason: expect.stringContaining("give it reading: 'translated'") as unknown };

test.each<[string, string, Model<Json>, (isRight: boolean) => string]>([
  ['knows tryLock', 'written', lock('tryLock'), locks],
  ['knows trylock', 'translated', lock('trylock'), locks],
  ['knows incr', 'written', counter('incr'), sums],
  ['knows add-and-get too', 'translated', counter('add-and-get'), sums],
  ['knows read for Op 0', 'translated', register, accesses(0, 1)],
  ['expects plain values', 'translated', register, accesses('read', 'write')],
  [
    'calls a bundled step',
    'translated',
    model(null, (state, call) => models.register.step(state, call)),
    accesses('Get', 'Put'),
  ],
  [
    'reads input.Op',
    'written',
    model(null, (state, { input, output }) =>
      fieldsOf(input)['Op'] === 1
        ? (fieldsOf(input)['Value'] ?? null)
        : only(fieldsOf(output)['Value'] === state, state),
    ),
    accesses(0, 1),
  ],
  [
    'compares whole results',
    'written',
    model(1, (state, { output }) => only(isDeepStrictEqual(output, { value: state }), state)),
    (isRight) => records(['get', null, { value: isRight ? 1 : 2 }]),
  ],
  [
    'takes a cas as a pair',
    'translated',
    swap,
    (isRight) => records(go({ op: 'cas', from: isRight ? 0 : 5, to: 1 }, true)),
  ],
  ['expects no failed cas', 'translated', swap, (isRight) => `${swaps(isRight)}cas,7,8,false,4,5\n`],
  [
    'checks the result of a cas',
    'written',
    model(0, (state, { input, output }) => only(output === (listOf(input)[0] === state), state)),
    (isRight) => `op,from,to,result,start,end\ncas,${isRight ? 5 : 0},1,false,0,1\n`,
  ],
  [
    'uses the argument of a get',
    'written',
    model(0, (state, { input, output }) => only(output === (input === 0 ? 'a' : null), state)),
    (isRight) => lines({ f: 'get', value: 0, result: isRight ? 'a' : null, start: 0, end: 1 }),
  ],
  [
    'checks the result of an offer',
    'written',
    lock('offer'),
    (isRight) => records(['offer', 1, isRight], ['offer', 2, !isRight]),
  ],
  [
    'ignores the result of an offer',
    'translated',
    register,
    (isRight) => records(['offer', 1, false], ['read', null, isRight ? null : 2]),
  ],
  [
    'unpacks the pair of a failed cas',
    'translated',
    {
      matters: () => true,
      ...model(0, (state, { input }) => {
        const [from] = input as Json[];
        return only(from !== state, state);
      }),
    },
    (isRight) => records(go({ op: 'cas', from: isRight ? 5 : 0, to: 1 }, { ok: false })),
  ],
  ['knows read in transactions', 'written', transactional('read'), transactions],
  ['knows r in transactions', 'translated', transactional('r'), transactions],
  ['starts from ""', 'written', constant(''), empties],
  ['takes "" for null', 'translated', constant(null), empties],
])('a model that %s needs the %s operations, and gets a translation only on request', (_, reading, own, history) => {
  for (const valid of [true, false]) {
    const columns = read(history(valid));
    expect(checkLinearizable(columns, own)).toMatchObject(reading === 'written' ? { valid, reading } : refusal);
    if (reading === 'translated')
      expect(checkLinearizable(columns, { ...own, reading })).toMatchObject({ valid, reading });
  }
});

test.each(['put', 'write', 'Put'])('a %s that returned false is not optional, unless the model says so', (f) => {
  const [stale, fresh] = [1, 2].map((seen) => read(records([f, 1, true], [f, 2, false], ['read', null, seen])));
  expect(checkLinearizable(fresh ?? [], register).valid).toBe(true);
  for (const own of [register, { ...register, step: lowerCaseOnly }]) {
    const isUnknownName = f === 'Put' && own !== register;
    expect(checkLinearizable(stale ?? [], own)).toMatchObject(
      isUnknownName ? refusal : { valid: false, advice: expect.stringContaining('test the output in step') as unknown },
    );
  }
  expect(checkLinearizable(stale ?? [], { ...register, reading: 'translated' }).valid).toBe(true);
});

test.each([
  ['1', '0'],
  ['0', '1'],
])('a model that knows the code %s and no fields is refused', (put, get) => {
  const own = model(null, (state, { f, input, output }) => (f === put ? input : only(output === state, state)));
  for (const valid of [true, false]) {
    const verdict = checkLinearizable(read(accesses(get, put)(valid)), own);
    expect([verdict.valid, verdict.reason]).toEqual(['unknown', expect.stringContaining('read their field Value')]);
  }
});

test('a name counts even if it first occurs late', () => {
  const text = records(...Array.from({ length: 500 }, (): Call => ['Ping', null, null]), ['tryLock', null, false]);
  expect(checkLinearizable(read(text), lock('trylock'))).toMatchObject(refusal);
});

test('a model that shows no preference gets no verdict where the readings disagree, until it chooses', () => {
  const columns = read(records(['Del', null, 'ok']));
  const check = (more: Partial<Model<Json>>) => checkLinearizable(columns, { ...constant(null), ...more });
  expect(check({}).valid).toBe('unknown');
  expect(check({}).reason).toContain('invalid as it was written, but valid as');
  expect(check({ reading: 'written' }).valid).toBe(false);
  expect(check({ reading: 'translated' }).valid).toBe(true);
  expect(check({ reading: 'raw' as 'written' }).reason).toContain('no reading "raw"');
});

test('a model that extends a bundled one gets the translation', () => {
  expect(checkLinearizable(read(accesses(0, 1)(true)), { ...models.register, step: register.step }).valid).toBe(true);
});

test('trying a model does not hide that its step changes its state', () => {
  const seen: Model<Set<Json>> = { name: 'seen', init: new Set(), step: (set, { input }) => set.add(input) };
  expect(checkLinearizable(read(records(['Add', 1, null])), seen).reason).toContain('changed the');
});

test('evidence and the spectrum use the same reading', () => {
  const [columns, own] = [read(locks(false)), lock('tryLock')];
  expect(evidenceLines(checkLinearizable(columns, own), columns, own).join('\n')).toContain('tryLock');
  expect(checkSpectrum(columns, { model: own, only: ['linearizable'] }).models).toMatchObject([{ valid: false }]);
});
