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

it.each<[boolean | 'unknown', string, ...(readonly [f: string, value: unknown, result: unknown])[]]>([
  [true, '--model set', ['add', 3, true], ['remove', 3, true], ['contains', 3, false]],
  [true, '--model set', ['add', 0, 1], ['add', 0, 0], ['remove', 0, 1], ['contains', 0, 0]],
  [false, '--model set', ['add', 3, true], ['add', 3, true]],
  [false, '--model set', ['add', 3, false]],
  [false, '--model set', ['add', 3, true], ['remove', 3, false]],
  [true, '--model fifo-queue', ['offer', 1, false], ['poll', null, null]],
  [false, '--model fifo-queue', ['offer', 1, false], ['poll', null, 1]],
  [false, '--model stack', ['push', 1, false], ['pop', null, 1]],
  [true, '--model cas-register', ['write', 5, 'ok'], ['cas', [6, 7], 0], ['cas', [5, 7], 1], ['read', null, 7]],
  [false, '--model cas-register', ['write', 5, 'ok'], ['cas', [5, 7], false]],
  ['unknown', '--model register', ['write', 5, false], ['read', null, 5]],
  ['unknown', '--model kv', ['put', 5, true], ['delete', null, false]],
  ['unknown', '--model kv', ['put', 5, true], ['del', null, 1]],
  [false, '--model mutex', ['lock', null, true], ['unlock', null, false], ['lock', null, true]],
  [
    true,
    '--checker total-queue',
    ['enqueue', 1, false],
    ['enqueue', 2, true],
    ['dequeue', null, 2],
    ['dequeue', null, null],
  ],
])('results give %s for %s, with one record or two lines for each call: %j %j', async (valid, options, ...calls) => {
  const times = (i: number) => ({ start: 2 * i, end: 2 * i + 1 });
  for (const records of [
    calls.flatMap(([f, value, result]) => [
      { process: 0, type: 'invoke', f, value },
      { process: 0, type: 'ok', f, value: result },
    ]),
    calls.map(([op, value, result], i) => ({ op, value, result, ...times(i) })),
    calls.map(([f, input, output], i) => ({ f, input, output, ...times(i) })),
    calls.map(([op, value, result], i) => ({ input: { op, value }, output: { result }, ...times(i) })),
  ]) {
    const text = JSON.stringify(records);
    expect([text, await verdictOn([Buffer.from(text)], options.split(' '))]).toEqual([text, valid]);
  }
});

it.each([
  [true, 'set', { Op: 'contains', Value: 3 }, { Found: false }],
  [false, 'set', { Op: 'contains', Value: 3 }, { Found: true }],
  [true, 'fifo-queue', { Op: 'dequeue' }, { Value: 0, Found: false }],
  [false, 'fifo-queue', { Op: 'dequeue' }, { Value: 0, Found: true }],
])('a field "found" is a result: %s for an empty %s', async (valid, model, Input, Output) => {
  const text = JSON.stringify({ Input, Output, Call: 0, Return: 1 });
  expect(await verdictOn([Buffer.from(text)], ['--model', model])).toBe(valid);
});

corpusTest('feeds', 'histories of feeds, logs and object stores get their verdicts', async (folder) => {
  for (const line of readFileSync(join(folder, 'cases.tsv'), 'utf8').trim().split('\n')) {
    const [file = '', options = '', code] = line.split('\t');
    expect([file, await verdictOn(join(folder, file), options.split(' '))]).toEqual([file, code === '0']);
  }
});
