/** Transactions as people write them down: a row for each statement, the notation of textbooks, and Elle's explanations. */

import { describe, expect, test } from 'vitest';
import type { SpectrumModel } from '../../checkers/spectrum/lattice.ts';
import { checkSpectrum, promising } from '../../checkers/spectrum/spectrum.ts';
import { outcomes } from '../../src/history/columns.ts';
import { readColumnsSync, type ReadColumnsOptions } from '../../src/history/read-columns.ts';

const lines = (...rows: readonly string[]): string => `${rows.join('\n')}\n`;

const read = (text: string, options: ReadColumnsOptions = {}) =>
  readColumnsSync(Buffer.from(text), { name: 'h', lists: true, transactions: true, ...options });

function holds(text: string, level: SpectrumModel) {
  const { columns, init = null } = read(text);
  return promising(checkSpectrum(columns, { only: [level], init, explains: false }), level).valid;
}

/** The micro-operations and the outcome of each transaction, in the order of their beginnings. */
function transactions(text: string): readonly string[] {
  const { count, input, output, outcome, values } = read(text).columns;
  return Array.from({ length: count }, (_, row) => {
    const name = Object.entries(outcomes).find(([, number]) => number === outcome[row])?.[0];
    const micros = values[(name === 'ok' ? output : input)[row] as number] as readonly (readonly unknown[])[];
    return `${name}: ${micros.map((micro) => micro.join(' ').trim()).join(', ')}`;
  });
}

describe('rows of statements', () => {
  const skew = ['init,write,a,1', 'init,write,b,1', 'p,BEGIN,,', 'q,START TRANSACTION,,', 'p,read,a,1', 'q,read,b,1'];
  const rows = [...skew, 'p,write,b,0', 'q,write,a,0', 'p,commit,,', 'q,commit,,'];
  const timed = rows.map((row, i) => `${row},${2 * i},${2 * i + 1}`);
  const fields = (row: string) => {
    const [session, op, key, value] = row.split(',');
    return { session, op, ...(key === '' ? {} : { key, value: Number(value) }) };
  };
  const events = rows.flatMap((row) => {
    const { session: process, op: f, key, value = null } = { key: undefined, value: undefined, ...fields(row) };
    return ['invoke', 'ok'].map((type) => JSON.stringify({ process, type, f, key, value }));
  });

  test.each([
    ['a table', lines('session,op,key,value,start,end', ...timed)],
    ['a table sorted by session', lines('session,op,key,value,start,end', ...timed.toSorted())],
    ['a table without times', lines('session,op,key,value', ...rows)],
    ['JSON without times', lines(...rows.map((row) => JSON.stringify(fields(row))))],
    ['invocations and completions', lines(...events)],
  ])('show a write skew in %s', (_, text) => {
    expect([holds(text, 'snapshot-isolation'), holds(text, 'serializable')]).toEqual([true, false]);
  });

  test('without times prove nothing about real time', () => {
    const text = lines('txn,op,key,value', '1,write,a,1', '2,read,a,');
    expect([holds(text, 'serializable'), holds(text, 'strict-serializable')]).toEqual([true, 'unknown']);
  });

  test.each([
    ['a rollback', ['p,begin,,,', 'p,write,a,1,', 'p,rollback,,,'], ['fail: w a 1']],
    ['a failed commit', ['p,begin,,,', 'p,write,a,1,', 'p,commit,,,aborted'], ['fail: w a 1']],
    ['a commit that timed out', ['p,begin,,,', 'p,write,a,1,', 'p,commit,,,timeout'], ['info: w a 1']],
    ['a failed statement', ['p,begin,,,', 'p,write,a,1,', 'p,write,b,2,aborted', 'p,commit,,,'], ['info: w a 1']],
    [
      'no end',
      ['p,begin,,,', 'p,write,a,1,', 'q,begin,,,', 'q,read,a,1,', 'q,commit,,,'],
      ['info: w a 1', 'ok: r a 1'],
    ],
    [
      'autocommit off',
      ['p,read,a,,', 'p,write,a,1,', 'p,commit,,,', 'p,write,a,2,'],
      ['ok: r a, w a 1', 'info: w a 2'],
    ],
    [
      'statements after a commit',
      ['p,begin,,,', 'p,write,a,1,', 'p,commit,,,', 'p,write,a,2,', 'p,read,a,2,'],
      ['ok: w a 1', 'ok: w a 2', 'ok: r a 2'],
    ],
  ])('with %s', (_, given, expected) => {
    expect(transactions(lines('session,op,key,value,status', ...given))).toEqual(expected);
  });

  test('belong together by a column, which sessions may count on their own', () => {
    const given = ['p,1,read,a,,0,1', 'q,1,write,b,5,2,3', 'p,1,write,a,1,4,5', 'p,2,read,a,1,6,7'];
    expect(transactions(lines('session,xid,op,key,value,start,end', ...given))).toEqual([
      'ok: r a, w a 1',
      'ok: w b 5',
      'ok: r a 1',
    ]);
  });

  test('take the id that their transaction gets after it has begun', () => {
    const given = ['p,,begin,,', 'p,,read,b,', 'p,7,write,a,1', 'p,,read,a,1', 'p,,commit,,'];
    expect(transactions(lines('session,txn,op,key,value', ...given))).toEqual(['ok: r b, w a 1, r a 1']);
  });

  test('are refused with their line if one is no statement', () => {
    expect(() => read(lines('session,op,key,value', 'p,begin,,', 'p,incr,a,1', 'p,commit,,'))).toThrow(
      /^h:3:1: expected a statement of a transaction .* found "incr"/,
    );
  });

  test('stay single where the user ignores begin and commit, with a warning', () => {
    const { columns, notes } = read(lines('session,op,key,value,start,end', ...timed), {
      ignore: ['begin', 'commit', 'start transaction'],
    });
    expect(columns.count).toBe(6);
    expect(notes.join()).toContain('single statements were checked');
  });

  test('in SQL are refused, with the table to write', () => {
    expect(() => read('begin; -- T1\nselect * from t; -- T1\n')).toThrow(
      /columns session, op, key and value.*found SQL/,
    );
  });
});

/** Rows are separated by ` | `. */
const table = (rows: string, header = 'session,op,key,value,result'): string => lines(header, ...rows.split(' | '));

describe('the result of a statement', () => {
  test.each([
    ['insert,a,3,true', 'COMMIT', 'ok: insert a 3 true'],
    ['insert,a,3,false', 'ok', 'ok: insert a 3 false'],
    ['insert,a,3,INSERT 0 1', '', 'ok: insert a 3 true'],
    ['delete,a,,0', '', 'ok: delete a false'],
    ['delete,a,,1', '', 'ok: delete a true'],
    ['update,a,3,0 | p,update,b,0,0 | p,update,c,1,1', '', 'ok: w c 1'],
    ['update,a,3,3 | p,update,b,0,0', '', 'ok: w a 3, w b 0'],
    ['write,a,3', 'aborted', 'fail: w a 3'],
    ['write,a,3', 'ROLLBACK', 'fail: w a 3'],
    ['write,a,3', 'ERROR 40001', 'fail: w a 3'],
    ['write,a,3', 'ERROR: connection lost', 'info: w a 3'],
    ['write,a,3 | p,write,b,4,error', '', 'info: w a 3'],
    ['write,a,3 | p,read,b,,ERROR 57014', '', 'info: w a 3'],
  ])('%s, with the commit %j, gives %s', (statement, commit, expected) => {
    expect(transactions(table(`p,begin | p,${statement} | p,commit,,,${commit}`))).toEqual([expected]);
  });

  test('shows that two inserts of one key conflict', () => {
    const text = (second: boolean) => table(`1,insert,a,3,true | 2,insert,a,4,${second}`, 'txn,op,key,value,result');
    expect([holds(text(true), 'serializable'), holds(text(false), 'serializable')]).toEqual([false, true]);
  });

  test('leaves open whether a write with an error happened', () => {
    for (const seen of ['', '4']) {
      const rows = `p,begin | p,write,a,3 | p,write,b,4,timeout | p,commit | q,begin | q,read,a,3 | q,read,b,${seen} | q,commit`;
      expect(holds(table(rows), 'serializable')).toBe(true);
    }
  });

  test('blocks the verdict if it is not understood, until it is ignored', () => {
    const text = table('p,begin | p,write,a,3,queued | p,commit');
    expect(holds(text, 'serializable')).toBe('unknown');
    expect(read(text).columns.unread).toMatchObject([{ name: 'result', value: 'queued', place: 'on line 3' }]);
    expect(read(text, { ignore: ['result'] }).columns.unread).toBeUndefined();
  });
});

describe('a table of statements', () => {
  test.each([
    'w,put,a,1 | w,put,a,2 | r,begin | r,get,a,1 | r,commit',
    'w,put,a,1 | w,put,b,1 | r,begin | r,get,a,1 | r,get,b | r,commit',
    'w,put,a,1 | r,START TRANSACTION READ WRITE | r,SELECT FOR SHARE,a,1 | r,END',
  ])('is serializable: %s', (rows) => {
    expect(holds(table(rows, 'conn,op,key,value'), 'serializable')).toBe(true);
  });

  test.each([
    ['savepoint,s', 'rollback,s'],
    ['SAVEPOINT s', 'ROLLBACK TO SAVEPOINT s'],
    ['savepoint,s', 'savepoint,s | p,release,s | p,rollback to,s'],
  ])('undoes the writes between %s and %s', (set, undo) => {
    const text = table(`p,begin | p,put,a,1 | p,${set} | p,put,a,2 | p,get,a,2 | p,get,b | p,${undo} | p,commit`);
    expect(transactions(text)).toEqual(['ok: w a 1, r b']);
  });

  test('is refused if it returns to a savepoint that is ignored', () => {
    const text = table('p,begin | p,put,a,1 | p,savepoint,s | p,rollback,s | p,commit');
    expect(() => read(text, { ignore: ['savepoint'] })).toThrow('h:5:1: expected a savepoint');
  });

  test.each([
    [{ value: [] }, false],
    [{ from: 'k', to: 'l', result: {} }, false],
    [{ from: 'l', result: [] }, true],
    [{ value: ['k', 'l'], result: [] }, false],
    [{ key: 'k..l', value: [] }, false],
    [{ key: ['a', 'b'], result: [] }, true],
    [{ prefix: 'k', result: [] }, false],
    [{ key: 'j*', result: [] }, true],
  ])('with two scans %j that miss the keys k1 and k2 is serializable: %s', (scan, expected) => {
    const rows = [1, 2].flatMap((txn) => [
      { txn, op: 'scan', ...scan },
      { txn, op: 'put', key: `k${txn}`, value: 1 },
    ]);
    expect(
      holds(lines('```json', '# two scans', ...rows.map((row) => JSON.stringify(row)), '```'), 'serializable'),
    ).toBe(expected);
  });

  const staleRead = (first: string, second: string): string =>
    table(`"${second}",2,get,a,,stale | "${first}",1,put,a,1 | \`\`\``, '```\ntime,txn,op,key,value,Remarks');

  test.each([
    ['2026-03-02 09:00:00 UTC', '2026-03-02 08:30:00-01', false],
    ['2026/03/02 09:00:02', '2026/03/02 09:00:01', true],
    ['31.03.2026 23:59:59', '01.04.2026 00:00:00', false],
    ['3/2/2026 12:59:59 PM', '3/2/2026 1:00:00 PM', false],
    ['03/12/2026 23:59:59', '03/13/2026 00:00:00', false],
    ['31 Mar 2026 09:00:00', 'Apr 1, 2026 08:00:00', false],
    // Equal times of two sessions make the reader drop all times.
    ['7', '7', 'unknown'],
  ])('with a write at %s that a read at %s misses is strictly serializable: %s', (first, second, expected) => {
    expect(holds(staleRead(first, second), 'strict-serializable')).toBe(expected);
  });

  test('is refused if the order of its days is ambiguous', () => {
    expect(() => read(staleRead('02/03/2026 09:00:00', '03/02/2026 09:00:00'))).toThrow('dates with the year first');
  });

  test('gets a note on keys that look alike', () => {
    expect(read(table('p,put,Door,1 | p,get,door,1')).notes.join()).toContain('only in letter case');
    expect(read(table('p,put,\u00e9,1 | p,get,e\u0301,1')).notes.join()).toContain('only in the Unicode form');
  });
});

test("Porcupine's events are paired by their ids, and a call may lack its return", () => {
  const events = (last: readonly object[]): string =>
    JSON.stringify([
      { Kind: false, Id: 4, Value: { Op: 'put', Value: 1 } },
      ...last,
      { Kind: false, Id: 5, Value: { Op: 'get' } },
      { Kind: true, Id: 5, Value: { Value: null } },
    ]);
  expect(read(events([])).columns.count).toBe(2);
  expect(holds(events([]), 'linearizable')).toBe(true);
  expect(holds(events([{ Kind: true, Id: 4, Value: {} }]), 'linearizable')).toBe(false);
  expect(() => read(events([{ Kind: true, Id: 9, Value: {} }]))).toThrow('the Id of an open call');
});

test('a column of revisions belongs to the responses, with a note', () => {
  const { columns, notes } = read(table('1,put,a,1,8,0,1', 'client,op,key,value,revision,start,end'));
  expect(columns.values[columns.output[0] as number]).toMatchObject({ revision: 8 });
  expect(notes.join()).toContain('--ignore revision');
});

describe('a schedule', () => {
  test.each([
    ['r1[x] r2[x] w1[x] c1 w2[x] c2', 'read-committed', 'snapshot-isolation'],
    ['H5: r1[x=50] r1[y=50] r2[x=50] r2[y=50] w1[y=-40] w2[x=-40] c1 c2', 'snapshot-isolation', 'serializable'],
    ['r1[x] r2[x] d1[x] w2[x] c1 c2', 'read-committed', 'snapshot-isolation'],
    ['S = R1(A); W2(A); W2(B); R1(B)', 'read-committed', 'serializable'],
    ['w₁[x] → r₂[x] → a₁ → c₂', null, 'read-committed'],
    ['# read skew\nr1(x0, 5) w2(x2, 1) w2(y2, 9) c2 r1(y2, 9) c1', 'read-committed', 'snapshot-isolation'],
    ['w1(x1) c1 r2(x0) c2', 'serializable', 'strict-serializable'],
    ['w1[x] a1 r2[x] w2[x] w2[x] c2 r3[x] c3', 'strict-serializable', null],
  ] as const)('%s is %s, and not %s', (text, weaker, stronger) => {
    if (weaker !== null) expect(holds(text, weaker)).toBe(true);
    if (stronger !== null) expect(holds(text, stronger)).toBe(false);
  });

  test('is refused at a step that makes no sense', () => {
    expect(() => read('r1[x] c1\nw1[x]')).toThrow('h:2:1: expected no step of transaction 1 after its end');
    expect(() => read('r1[x] lock1[y]')).toThrow('h:1:7: expected a step such as');
  });
});

describe("Elle's explanation", () => {
  const transaction = (name: string, process: number, micros: string): string =>
    `>   ${name} = {:index ${process}, :time ${process}000, :type :ok, :process ${process}, :f :txn,\n>     :value [${micros}]}`;
  const pasted = (first: string, second: string, ...reasons: readonly string[]): string =>
    lines('G2 #0', '> Let:', transaction('T1', 1, first), transaction('T2', 2, second), '> Then:', ...reasons);

  test('does not blame reads of what transactions outside it wrote', () => {
    const text = pasted('[:r 1 [4 5]] [:append 2 8]', '[:r 2 [7]] [:append 1 6]');
    expect([holds(text, 'snapshot-isolation'), holds(text, 'serializable')]).toEqual([true, false]);
  });

  test('keeps the order of appends that it states', () => {
    const [first, second] = ['[:append 1 4] [:r 2 [9]]', '[:append 1 5] [:append 2 9]'] as const;
    expect(holds(pasted(first, second), 'read-committed')).toBe(true);
    const reason = '  - T1 < T2, because T2 appended 5 after T1 appended 4 to 1.';
    expect(holds(pasted(first, second, reason), 'read-committed')).toBe(false);
  });

  test('knows of real time only what it states', () => {
    const [first, second] = ['[:append 1 4]', '[:r 1 []]'] as const;
    expect(holds(pasted(first, second), 'strict-serializable')).toBe(true);
    const reason =
      '  - T1 < T2, because T1 completed at index 1, 0.001 seconds before the invocation of T2, at index 2.';
    expect(holds(pasted(first, second, reason), 'strict-serializable')).toBe(false);
  });

  test('may be an anomaly of results.edn', () => {
    const first = '{:type :ok, :f :txn, :value [[:append 1 4] [:append 2 4]], :process 1, :index 3}';
    const second = '{:type :ok, :f :txn, :value [[:r 1 [4]] [:r 2 nil]], :process 2, :index 5}';
    const text = `{:G-single [{:cycle [${first} ${second} ${first}], :steps ({:type :wr, :key 1, :value 4})}]}`;
    expect([read(text).columns.count, holds(text, 'snapshot-isolation')]).toEqual([2, false]);
  });

  test('is refused if its lists were shortened', () => {
    expect(() => read(pasted('[:r 1 [1 ... 5]]', '[:append 1 6]'))).toThrow(/^h:3:\d+: expected the whole transaction/);
  });
});

test("fields of Jepsen's transactions block a verdict only if they may weaken the guarantee", () => {
  const withField = (field: string): string =>
    lines(...['invoke', 'ok'].map((type) => `{:type :${type}, :f :txn, :value [[:append 1 1]], :process 0, ${field}}`));
  expect(holds(withField(':shard-map {:a 1}, :txn-id 17'), 'serializable')).toBe(true);
  expect(read(withField(':shard-map {:a 1}')).notes.join()).toContain('ignored :shard-map');
  expect(holds(withField(':isolation :read-committed'), 'serializable')).toBe('unknown');
});
