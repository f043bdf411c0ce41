/** The options that change operations after parsing: `rename`, `transform`, `keyed` and `init`. */

import { describe, expect, test } from 'vitest';
import { checkSpectrum, promising } from '../../checkers/spectrum/spectrum.ts';
import { historyOf, historyWithNodes } from '../../src/history/history-of.ts';
import {
  readColumnsSync,
  type ParsedOperation,
  type ReadColumnsOptions,
  type TransformOperation,
} from '../../src/history/read-columns.ts';
import { readColumns } from '../../src/public/index.ts';
import { answerOn } from './answer-on.ts';
import { inTurn, layouts, read, write } from './layouts.ts';

const readText = (text: string, options: ReadColumnsOptions) =>
  readColumnsSync(Buffer.from(text), { name: 'h', ...options });

/** `f value` of each line. */
const linesOf = (text: string, options: ReadColumnsOptions): readonly string[] =>
  historyOf(readText(text, options).columns).map(({ f, key = '', value }) => `${f}${key} ${JSON.stringify(value)}`);

describe('rename', () => {
  test('a record is interpreted under its new name, also if that is a code or a cas in a table', () => {
    const table = 'client,op,value,start,end\n0,Swap_It,1->2,1,2\n0,7,2,3,4\n';
    expect(linesOf(table, { rename: { 'swap-it': 'cas', 7: 'read' } })).toEqual([
      'cas [1,2]',
      'cas [1,2]',
      'read null',
      'read 2',
    ]);
    const flag = '{"ClientId":0,"Input":{"Op":true,"Value":4},"Call":1,"Output":{},"Return":2}';
    expect(linesOf(flag, { rename: { true: 'write' } })).toEqual(['write 4', 'write null']);
  });

  test('two names can be swapped, and a name that never occurs gets a note', () => {
    const text = layouts['JSON lines'].write(inTurn([write(0, 1), read(0, 1)]));
    const { columns, notes } = readText(text, { rename: { read: 'write', write: 'read', raed: 'read' } });
    expect(columns.names).toEqual(['read', 'write']);
    expect(notes).toEqual(['h: --rename raed=read has no effect: no operation has that name.']);
  });

  test('the value of a remove is what a stack has returned', async () => {
    const text = 'client,op,value,start,end\n0,add,a,1,2\n0,add,b,3,4\n0,remove,b,5,6\n';
    expect((await answerOn(text, '--model stack')).valid).toBe(true);
    expect((await answerOn(text.replace('remove,b', 'remove,a'), '--model stack')).valid).toBe(false);
  });

  test.each([0, 1, 5])(
    'the element %i that a set removes without a result says nothing about the set',
    async (element) => {
      const text = `client,op,value,start,end\n0,remove,${element},1,2\n0,add,${element},3,4\n0,remove,${element},5,6\n0,read,[],7,8\n`;
      expect((await answerOn(text, '--model set')).valid).toBe(true);
    },
  );
});

describe('transform', () => {
  const calls = inTurn([{ ...write(0, 1), process: 'anna', key: 'x', more: { node: 'n1', shard: 3 } }]);

  test.each(['JSON lines', 'EDN vector', 'table of events', 'table of records', 'JSON records'] as const)(
    'the function gets the same operations from %s',
    (name) => {
      const got: ParsedOperation[] = [];
      const transform: TransformOperation = (operation) => (got.push(operation), operation);
      const { columns, clients } = readText(layouts[name].write(calls), { transform, run: true });
      const common = { process: 'anna', f: 'write', key: 'x', value: 1, node: 'n1', shard: 3 };
      expect(got).toEqual([
        { ...common, type: 'invoke', time: 1 },
        { ...common, type: 'ok', time: 5 },
      ]);
      expect([clients, columns.unread?.[0]?.name, historyWithNodes(columns)[1]?.node]).toEqual([
        ['anna'],
        'shard',
        'n1',
      ]);
    },
  );

  const indexed = [write(0, 1), write(0, 2), read(0, 1)]
    .flatMap((step, i) =>
      ['invoke', 'ok'].map(
        (type, j) => `${JSON.stringify({ index: 2 * i + j, process: 0, type, f: step.f, value: step.output })}\n`,
      ),
    )
    .join('');

  test.each(['invoke', 'ok'])('null for the line of type %s leaves out the whole call, and a note says so', (type) => {
    const transform: TransformOperation = (operation) =>
      operation.type === type && operation.value === 2 ? null : operation;
    const { columns, notes, doubts, lineOf } = readText(indexed, { transform });
    expect(Array.from(columns.invoked, lineOf)).toEqual([1, 5]);
    expect([notes, doubts]).toEqual([['h: left out 1 operation, as the function of --transform returned null.'], []]);
  });

  test('what the function has replaced is gone, so a transaction can become a plain operation', async () => {
    const text = layouts['EDN lines'].write(inTurn([{ ...write(0, [['w', 'x', 1]]), f: 'txn' }]));
    const transform: TransformOperation = (operation) => {
      const [[, key, value]] = operation.value as [[string, string, number]];
      return { client: 4, type: operation.type, f: 'write', key, value };
    };
    const { columns } = await readColumns([Buffer.from(text)], { transform, lists: true });
    expect([columns.names, columns.values, [...columns.process], [...columns.completedAt]]).toEqual([
      ['write'],
      [null, 1],
      [4],
      [5],
    ]);
  });

  test('a result that the function has unwrapped no longer counts as unknown', async () => {
    const text = '{"client":0,"op":"read","output":{"got":null},"start":1,"end":2}';
    const transform: TransformOperation = (operation) => ({
      ...operation,
      value: (operation.value as { got: null } | null)?.got,
    });
    expect((await answerOn(text, '--model register')).valid).toBe('unknown');
    expect((await answerOn(text, '--model register', { transform })).valid).toBe(true);
  });

  test('a record that never returned has only an invocation', () => {
    const types: string[] = [];
    const transform: TransformOperation = (operation) => (
      types.push(operation.type),
      { ...operation, f: 'put', key: 'k' }
    );
    expect(linesOf('client,op,value,start,end\n0,write,1,1,\n', { transform })).toEqual(['putk 1']);
    expect(types).toEqual(['invoke']);
  });

  test('the fields around the operations stay unknown', () => {
    const text = `{"mode": "weak", "operations": [${layouts['JSON records'].write(inTurn([read(0, null)]))}]}`;
    expect(readText(text, { transform: (operation) => operation }).columns.unread).toMatchObject([{ name: 'mode' }]);
  });

  test.each<[(operation: ParsedOperation) => unknown, string]>([
    [
      () => undefined,
      'h:1: in the result of --transform: expected an operation as an object, or null to leave it out, found undefined',
    ],
    [(operation) => Promise.resolve(operation), 'found a promise'],
    [(operation) => [operation], 'found a list'],
    [(operation) => ({ ...operation, type: 'begin' }), 'expected type to be "invoke"'],
    [(operation) => ({ ...operation, value: new Set([1]) }), 'expected a value that JSON can hold'],
    [(operation) => ({ ...operation, time: NaN }), 'expected time to be a number, found NaN'],
    [
      (operation) => ({ ...operation, key: operation.type }),
      'h:2: in the result of --transform: expected key "invoke"',
    ],
    [() => JSON.parse('{') as unknown, 'h:1: the function of --transform failed: '],
  ])('a wrong result is refused with its line: %#', (transform, message) => {
    expect(() => readText(indexed, { transform: transform as TransformOperation })).toThrow(message);
  });
});

describe('a function of --read keeps getting', () => {
  const recordsOf = (text: string, options: ReadColumnsOptions = {}): readonly unknown[] => {
    const got: unknown[] = [];
    readText(text, { ...options, read: (record) => (got.push(record), { f: 'read', start: 1, end: 2 }) });
    return got;
  };

  test.each<[string, string, readonly unknown[], ReadColumnsOptions?]>([
    ['lines of EDN', '{:type :ok}\n', ['{:type :ok}']],
    ['the object around the operations', '{"operations": [{"a": 1}]}', [{ operations: [{ a: 1 }] }]],
    ['the lines of a table that is not named as one', 'op,start,end\nread,1,2\n', ['op,start,end', 'read,1,2']],
    ['rows by the names in the first line', 'a;b\n1;[1,2,3]\n', [{ a: 1, b: [1, 2, 3] }], { format: 'csv' }],
    ['rows below a title', 'One run\na,b\n1,2\n', [{ a: 1, b: 2 }], { format: 'csv' }],
  ])('%s', (_, text, expected, options) => {
    expect(recordsOf(text, options)).toEqual(expected);
  });
});

describe('the initial value', () => {
  test.each([
    ['r(1,0,0,1)\nr(2,5,0,1)\n', { 2: 5 }],
    ['r 1 -5\n', -5],
    ['r1[x] w1[x=3] c1', 7],
    ['r1(x0) w1(x1) c1', 7],
  ])('of %j is that of --init', (text, init) => {
    const { columns } = readText(text, { init });
    expect(promising(checkSpectrum(columns, { only: ['serializable'], init }), 'serializable').valid).toBe(true);
  });

  test('"" stays a value in Porcupine\'s store if the keys start with it', () => {
    const text = layouts['EDN lines'].write(inTurn([{ ...read(0, ''), f: 'get', key: 'k' }]));
    expect([linesOf(text, {})[1], linesOf(text, { init: '' })[1]]).toEqual(['getk null', 'getk ""']);
  });
});

describe('statements without begin and commit', () => {
  const table = (insert: string, update: string, select: string) =>
    `session,op,key,value,time\n1,${insert},7,old,1\n2,${update},7,new,2\n1,${select},7,old,3\n`;

  test.each([table('insert', 'update', 'select'), table('write', 'write', 'read')])(
    'commit by themselves: %#',
    async (text) => {
      expect((await answerOn(text, '--consistency serializable')).valid).toBe(true);
      expect((await answerOn(text, '--consistency strict-serializable')).valid).toBe(false);
    },
  );

  test('the reads of another data type are no statements', async () => {
    const text = layouts['JSON lines'].write(
      inTurn([write(0, 1), read(0, [1])].map((step) => ({ ...step, key: 'x' }))),
    );
    expect((await answerOn(text, '--consistency serializable')).reason).toContain('has no model serializable');
  });
});
