/** Files from other programs and spreadsheets: each is read as its author meant it, or rejected with the reason. */

import { describe, expect, test } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { kv } from '../../checkers/models/kv.ts';
import { withInit } from '../../checkers/models/model.ts';
import type { Valid } from '../../checkers/verdict.ts';
import {
  readColumns,
  type ColumnsRead,
  type ReadColumnsOptions,
  type ReadProgress,
} from '../../src/history/read-columns.ts';

/** In small chunks where `size` is given, so that every boundary falls somewhere. */
function read(text: string, options: ReadColumnsOptions = {}, size = Infinity): Promise<ColumnsRead> {
  const bytes = Buffer.from(text);
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size));
  return readColumns(chunks, { name: 'h', ...options });
}

async function verdictOn(text: string, options: ReadColumnsOptions = {}): Promise<Valid> {
  const { columns, init = null } = await read(text, options);
  return checkLinearizable(columns, withInit(kv, init)).valid;
}

const table = (...rows: readonly string[]): string => `${rows.join('\n')}\n`;
const header = 'client,op,key,value,start,end';

describe('--ignore', () => {
  const answers = (cas: string, found: number): string =>
    table('client,op,value,result,start,end', 'a,write,1,ok,0,1', `b,cas,"[1,2]",${cas},2,3`, `a,read,,${found},4,5`);

  test.each([
    ['ok', 2, true],
    ['ok', 1, false],
    ['mismatch', 1, false],
    ['fail', 1, true],
    ['timeout', 1, true],
    ['timeout', 2, true],
  ])('is not needed for a cas that returns %s, and changes nothing: reading %i is %s', async (cas, found, valid) => {
    expect(await verdictOn(answers(cas, found))).toBe(valid);
    expect(await verdictOn(answers(cas, found), { ignore: ['result'] })).toBe(valid);
  });

  test('makes the outcome of a cas unknown if its result is unrecognised, and keeps the results of reads', async () => {
    expect(await verdictOn(answers('nope', 1))).toBe('unknown');
    const verdicts = [1, 2, 3].map((found) => verdictOn(answers('nope', found), { ignore: ['result'] }));
    expect(await Promise.all(verdicts)).toEqual([true, true, false]);
  });

  test('of a success flag that writes never set keeps it for the reads that do', async () => {
    const text = table(`${header},ok`, 'a,write,x,1,0,1,false', 'b,read,x,1,2,3,true', 'b,read,x,,4,5,false');
    expect(await verdictOn(text)).toBe('unknown');
    expect(await verdictOn(text, { ignore: ['ok'] })).toBe(true);
  });

  test('is not proposed for a column that names transactions', async () => {
    const { columns } = await read(table(`${header},txn_id`, 'a,write,x,1,0,1,t1'));
    const { reason } = checkLinearizable(columns, kv);
    expect(reason).toContain('check an isolation level, such as --consistency serializable');
    expect(reason).not.toContain('--ignore');
  });
});

describe('times that a float would round', () => {
  const spellings: readonly (readonly [string, string, (ns: number) => string])[] = [
    ['nanoseconds since 1970', '', (ns) => `17900000000000000${ns}`],
    ['the same as text', '', (ns) => `"17900000000000000${ns}"`],
    ['nanoseconds since a boot long ago', '', (ns) => `900719925474099${ns}`],
    ['seconds with nine decimals', '', (ns) => `1790000000.0000000${ns}`],
    ['milliseconds with their unit', '_ms', (ns) => `1790000000000.0000${ns}`],
    ['dates', '', (ns) => `"2031-07-08T09:10:11.0000000${ns}Z"`],
  ];
  test.each(spellings)('keep their order: %s', async (_, unit, at) => {
    for (const [readBegins, valid] of [[12, true] as const, [13, false] as const]) {
      const rows = [
        [1, 'read', null, readBegins, 20],
        [0, 'write', 1, 11, 12],
      ] as const;
      const json = rows.map(
        ([client, op, value, start, end]) =>
          `{"client":${client},"op":"${op}","value":${value},"start${unit}":${at(start)},"end${unit}":${at(end)}}`,
      );
      const csv = rows.map(([client, op, value, start, end]) => [client, op, value, at(start), at(end)].join());
      expect(await verdictOn(table(...json))).toBe(valid);
      expect(await verdictOn(table(`client,op,value,start${unit},end${unit}`, ...csv))).toBe(valid);
    }
  });

  test('sort the concatenated logs of clients, with whole seconds among fractions', async () => {
    const event = (process: number, type: string, f: string, value: number | null, time: string): string =>
      `{"process":${process},"type":"${type}","f":"${f}","value":${value},"time":${time}}`;
    const logs = (written: string): string =>
      table(
        event(1, 'invoke', 'read', null, '1790000001.000000001'),
        event(1, 'ok', 'read', null, '1790000002'),
        event(0, 'invoke', 'write', 1, '1790000000'),
        event(0, 'ok', 'write', 1, written),
      );
    expect(await verdictOn(logs('1790000001'))).toBe(false);
    expect(await verdictOn(logs('1790000001.000000002'))).toBe(true);
  });

  test('are accepted in EDN', async () => {
    expect(await verdictOn('{:process 0 :type :invoke :f :write :value 1 :time 1790000000000000001}')).toBe(true);
  });
});

describe('the order of the keys in an EDN map', () => {
  const rotations = (fields: readonly string[]): readonly string[] =>
    fields.map((_, i) => `{${[...fields.slice(i), ...fields.slice(0, i)].join(' ')}}`);

  test('does not decide whether "" is a missing key, and a note says that it was treated as one', async () => {
    const end = '{:process 0 :type :ok :f :get :key "k" :value ""}';
    for (const first of rotations([':process 0', ':type :invoke', ':f :get', ':key "k"', ':value nil'])) {
      expect(await verdictOn(table(first, end))).toBe(true);
      expect((await read(table(first, end))).notes.join()).toContain('h:2: "" was treated as a missing key');
      expect(await verdictOn(table(first, end), { format: 'edn' })).toBe(false);
    }
  });

  test('does not decide whether values carry their key, also inside a program', async () => {
    for (const value of rotations([':key 7', ':value 1'])) {
      for (const first of rotations([':process 0', ':type :invoke', ':f :write', `:value ${value}`])) {
        expect((await read(first)).columns.keys).toEqual(['7']);
        expect((await read(`(def h [${first}])`)).columns.keys).toEqual(['7']);
      }
    }
  });
});

describe('operations in Porcupine’s in-memory format', () => {
  const call = (op: number | boolean, value: string, answer: object, at: number): string =>
    JSON.stringify({
      ClientId: 0,
      Input: { Op: op, Key: 'k', Value: value },
      Call: at,
      Output: answer,
      Return: at + 1,
    });

  test('start from "" if reads return that, and never null', async () => {
    const [empty, put] = [call(0, '', { Value: '' }, 0), call(1, 'a', {}, 2)];
    expect(await verdictOn(table(empty, put))).toBe(true);
    expect(await verdictOn(table(empty, put, call(0, '', { Value: '' }, 4)))).toBe(false);
    expect((await read(table(empty, call(0, '', { Value: null }, 2)))).init).toBeUndefined();
  });

  test('are rejected for the bundled models if their name is a boolean', async () => {
    await expect(read(call(true, 'a', {}, 0), { written: false })).rejects.toThrow(
      'a read in some programs and a write in others',
    );
  });
});

test.each([
  [
    'titles that begin with # or a bracket',
    table('#Export', '[draft] of 5" disks', header, 'a,write,x,1,0,1', '# end'),
  ],
  ['seconds with three decimals', table(header, 'a,write,x,1,0.500,1.100', 'b,read,x,1,2,2.250')],
  ['thousands separators in all times', table(header, 'a,write,x,1,1.000,1.100', 'b,read,x,1,2.000,2.250')],
  ['-1 as the index', table('{"index":-1,"process":0,"type":"invoke","f":"write","value":1}')],
  ['numbered lines of a log', table('   9\t0 :invoke :write 1', '10: 0 :ok :write 1')],
  ['one write without a value', table(header, 'a,write,x,1,0,1', 'a,write,x,,2,3', 'a,read,x,,4,5')],
])('a file with %s is valid', async (_, text) => {
  expect(await verdictOn(text)).toBe(true);
});

test.each(['en-US', 'de-DE', 'fr-FR', 'de-CH', 'en-IN'])(
  'times may have the thousands separators of %s',
  async (locale) => {
    for (const delimiter of [',', ';']) {
      for (const times of [
        [990, 1100, 5, 7],
        [950, 990, 1100, 1200],
        [12_000, 999_000, 1_200_000, 12_345_678],
      ]) {
        const cells = times.map((time) => `"${time.toLocaleString(locale)}"`);
        const rows = [
          ['op', 'start', 'end'],
          ['read', ...cells.slice(0, 2)],
          ['read', ...cells.slice(2)],
        ];
        const { columns } = await read(table(...rows.map((row) => row.join(delimiter))), {}, 7);
        expect(new Set([...columns.invokedAt, ...columns.completedAt])).toEqual(new Set(times));
      }
    }
  },
);

test('a note says so if only the order of the rows shows a thousands separator', async () => {
  const { notes } = await read(table(header, 'a,write,x,1,950,990', 'b,read,x,1,1.100,1.200'));
  expect(notes).toContain('h:3: the time 1.100 was read as 1100. If it is a decimal, write 1.1000.');
});

test('codes, times and indices may be in quotes', async () => {
  const write = '{"Input":{"Op":"1","Value":"a"},"Call":"1,200","Return":"-1"}';
  const readAt = (time: string) => `{"Input":{"Op":"0"},"Output":{"Value":"a"},"Call":"5","Return":"${time}"}`;
  expect(await verdictOn(table(write, readAt('1,000,000')))).toBe(true);
  expect(await verdictOn(table(write, readAt('999')))).toBe(false);
  expect((await read(table('{"index":"0","process":0,"type":"invoke","f":"read"}'))).columns.count).toBe(1);
});

const noValues = 'expected a field or column "value" with what was written, found no write that has a value';

test.each([
  ['no column of values', table('client,op,key,start,end', 'a,write,x,0,1', 'b,read,x,2,3'), `h:2:1: ${noValues}`],
  ['an empty column of values', table(header, 'a,put,x,,0,1'), `h:2:1: ${noValues}`],
  ['events without values', table('client,type,op,key', 'a,invoke,put,x', 'a,ok,put,x'), `h:2:1: ${noValues}`],
  ['1.100 before 990 as times', table(header, 'b,read,x,1,1.100,1.200', 'a,write,x,1,950,990'), /^h:2:1: .* "1.100"/],
  ['3 before 1.500 as times', table(header, 'a,write,x,1,2,3', 'b,read,x,1,1.500,2.500'), 'thousands separators'],
  ['text as a time', table(header, 'a,write,x,1,0,soon'), /^h:2:1: .* ends in "end".* found "soon"$/],
  [
    'a comma after the list of operations',
    '{"operations": [\n{"op":"write","value":1,"start":0,"end":1}\n],\n}',
    'h:3:2: expected no comma before "}"',
  ],
])('a file with %s is rejected', async (_, text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});

test('operations inside an object are streamed, and what follows them is read', async () => {
  const operations = Array.from({ length: 2000 }, (_, i) => ({ op: 'write', value: i, start: 2 * i, end: 2 * i + 1 }));
  const text = JSON.stringify({ name: 'é', operations, initial: 4 }, null, 1);
  let largest = 0;
  const onChunk = ({ bytes, record }: ReadProgress): void => {
    if (bytes > 70_000) largest = Math.max(largest, record.length);
  };
  const { columns, init } = await read(text, { onChunk }, 337);
  expect([columns.count, init]).toEqual([2000, 4]);
  expect(largest).toBeGreaterThan(0);
  expect(largest).toBeLessThan(300);
});
