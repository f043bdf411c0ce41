/** What `clew check --model kv` makes of deletes, compactions and revisions in the histories of etcd's robustness tests. */

import { expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { kv } from '../../checkers/models/kv.ts';
import { requireCoverage } from '../../src/cli/check/coverage.ts';
import type { Fields } from '../../src/core/json.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';
import { answerOn } from './answer-on.ts';

type Request = readonly [input: Fields, output: Fields];

const txn = (step: Fields, output: Fields): Request => [{ Type: 'txn', Txn: { OperationsOnSuccess: [step] } }, output];
const put = (output: Fields, LeaseID = 0) =>
  txn({ Type: 'put-operation', Put: { Key: 'k', Value: { Value: 'v' }, LeaseID } }, output);
const remove = (Deleted: number, Revision: number) =>
  txn({ Type: 'delete-operation', Delete: { Key: 'k' } }, { Revision, Txn: { Results: [{ Deleted }] } });
const compact = (Revision: number, output: Fields = {}): Request => [
  { Type: 'compact', Compact: { Revision } },
  output,
];
const readAt = (Revision: number, output: Fields = {}): Request => [
  { Type: 'range', Range: { Start: 'k', Revision } },
  output,
];
const timeout = { Error: 'deadline exceeded' };
const compacted = { ClientError: 'mvcc: required revision has been compacted' };

it.each<[string, boolean | 'unknown', readonly Request[], string?]>([
  ['a second delete finds nothing', true, [remove(1, 6), remove(0, 6)]],
  ['a second delete finds the key', false, [remove(1, 6), remove(1, 7)]],
  ['a put of unknown outcome explains that', true, [remove(1, 6), put(timeout), remove(1, 8)]],
  ['a delete misses the key', false, [remove(0, 5)]],
  ['a revision is skipped', 'unknown', [put({ Revision: 7 })]],
  ['the user expects that', true, [put({ Revision: 7 })], 'revision-gaps'],
  ['a lease may have expired', true, [put({ Revision: 6 }, 9), put({ Revision: 8 })]],
  ['compactions explain the refusals', true, [compact(4), compact(4, compacted), readAt(3, compacted), readAt(4)]],
  ['one of unknown outcome explains anything', true, [compact(4, timeout), readAt(3), readAt(3, compacted)]],
  ['nothing explains a refusal', 'unknown', [compact(3), compact(4, compacted)]],
  ['a compacted revision is read', 'unknown', [compact(4), readAt(3)]],
  ['a step has an unknown type', 'unknown', [txn({ Type: 'swap-operation' }, { Revision: 5 })]],
  ['a read has no recorded result', true, [readAt(0)]],
])('%s: %s', (_, expected, requests, ignored = '') => {
  const records = [put({ Revision: 5 }), ...requests].map(([Input, Output], i) =>
    JSON.stringify({ ClientId: i, Input, Output, Call: 2 * i, Return: 2 * i + 1 }),
  );
  const read = readColumnsSync(Buffer.from(records.join('\n')), { ignore: [ignored] });
  expect(requireCoverage(checkLinearizable(read.columns, kv), read).valid).toBe(expected);
});

const get = (Value: string, ModRevision: number, Revision: number): Request => [
  { Type: 'range', Range: { Start: 'k' } },
  { Revision, Range: { KVs: [{ Key: 'k', Value: { Value }, ModRevision }] } },
];

it.each<[string, boolean | 'unknown', readonly Request[]]>([
  ['a value that nobody wrote', 'unknown', [put({ Revision: 5 }), get('w', 8, 8)]],
  ['a revision that goes back', false, [put({ Revision: 5 }), put({ Revision: 9 }), get('v', 5, 5)]],
])('where revisions show that writes are missing, %s is %s', async (_, expected, requests) => {
  const records = requests.map(([Input, Output], i) =>
    JSON.stringify({ ClientId: i, Input, Output, Call: 2 * i, Return: 2 * i + 1 }),
  );
  expect((await answerOn(records.join('\n'), '--model kv')).valid).toBe(expected);
});
