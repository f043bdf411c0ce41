/** Outcomes as clients of object stores and of Redis record them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { corpusTest } from '../corpus.ts';
import { verdictOn } from './verdict-on.ts';

const verdictOf = (...lines: readonly string[]) => verdictOn([Buffer.from(`${lines.join('\n')}\n`)], ['--model', 'kv']);

/** Rows follow each other in time. */
const table = (columns: string, rows: readonly string[]) =>
  verdictOf(`client,key,start,end,${columns}`, ...rows.map((row, i) => `${i},k,${10 * i},${10 * i + 5},${row}`));

it.each([
  [true, ['get,,404', 'put,a,201', 'get,a,200 OK', 'delete,,204', 'get,NoSuchKey,404 Not Found']],
  [false, ['put,a,200', 'get,,404']],
  [false, ['put,a,200', 'delete,,404']],
  [true, ['put,a,503', 'get,,404', 'get,a,200', 'get,,500']],
  [true, ['put,a,202', 'get,,404', 'get,a,200']],
  [false, ['put,a,429', 'get,a,200']],
  [false, ['put,a,404', 'get,a,200']],
  [false, ['put,a,412', 'get,a,200']],
  [true, ['put-if-absent,a,200', 'put-if-absent,b,412', 'get,a,200']],
  [true, ['put-if-absent,a,409', 'get,,404']],
  [false, ['put-if-absent,a,412']],
  [false, ['put-if-absent,a,200', 'put-if-absent,a,200']],
  [true, ['put-if-absent,a,ok', 'put-if-absent,b,fail', 'get,a,ok']],
  [false, ['put,1,200', 'cas,"[1,2]",412']],
  [true, ['put,1,200', 'cas,"[1,2]",429', 'get,1,200']],
  ['unknown', ['put,a,200', 'get,,304']],
  ['unknown', ['put,a,200', 'exists,,200']],
])('a table with statuses is %s: %j', async (valid, rows) => {
  expect(await table('op,value,status', rows)).toBe(valid);
});

it.each([
  [true, ['exists,,0', 'setnx,a,1', 'setnx,b,0', 'exists,,1', 'get,,a']],
  [false, ['setnx,1,1', 'setnx,2,1']],
  [true, ['putIfAbsent,a,OK', 'putIfAbsent,b,a']],
  [true, ['getset,a,', 'getset,b,a']],
  [false, ['getset,a,', 'getset,b,b']],
])('a table with results is %s: %j', async (valid, rows) => {
  expect(await table('op,value,result', rows)).toBe(valid);
});

it('a completion of put-if-absent may repeat its value, and a status must agree with its type', async () => {
  const create = (value: number, status = 201): readonly string[] => [
    `{:process 0, :type :invoke, :f :put-if-absent, :value ${value}}`,
    `{:process 0, :type :ok, :f :put-if-absent, :value ${value}, :status ${status}}`,
  ];
  expect(await verdictOf(...create(5))).toBe(true);
  expect(await verdictOf(...create(5), ...create(6))).toBe(false);
  expect(await verdictOf(...create(5, 500))).toBe('unknown');
});

corpusTest('feeds', 'histories of feeds, logs and object stores get their verdicts', async (folder) => {
  for (const line of readFileSync(join(folder, 'cases.tsv'), 'utf8').trim().split('\n')) {
    const [file = '', options = '', code] = line.split('\t');
    expect([file, await verdictOn(join(folder, file), options.split(' '))]).toEqual([file, code === '0']);
  }
});
