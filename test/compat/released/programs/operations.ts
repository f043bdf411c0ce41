/** `clew/check`: records calls, and checks them against bundled models and one's own. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  byKey,
  checkEvents,
  checkLinearizable,
  checkOperations,
  models,
  nondeterministic,
  recorder,
  withInit,
  type CheckResult,
  type HistoryEvent,
  type OperationRecord,
} from 'clew/check';
import { model as guests } from './guests.ts';

const { record, operations } = recorder<string, boolean>({
  onError: (thrown) => (thrown === 'taken' ? { output: false } : 'fail'),
});
const invitation = { client: 0, f: 'invite', key: 'party', input: 'ann' };
await assert.rejects(record(invitation, () => Promise.reject('closed')));
assert.equal(await record(invitation, async () => true), true);
await assert.rejects(record(invitation, () => Promise.reject('taken')));
const valid: CheckResult = checkOperations(operations(), guests, { linearization: true, timeBudgetMs: 10_000 });
assert.deepEqual([valid.valid, valid.linearizations?.length], [true, 1]);

await record({ ...invitation, client: 1 }, () => true);
const invalid = checkOperations(operations(), guests);
assert.equal(invalid.valid, false);
assert.deepEqual(invalid.failures.map(({ invocation }) => invalid.indexOf(invocation)), [3]);
await invalid.writePage('guests.html', { title: 'Invited twice', timeUnit: 'ns' });
for (const page of [readFileSync('guests.html', 'utf8'), await invalid.page({ title: 'Invited twice' })])
  assert.match(page, /Invited twice/);

const read: OperationRecord[] = [{ f: 'read', output: 7, start: 1n, end: 2n }];
assert.equal(checkOperations(read, models.register).valid, false);
assert.equal(checkOperations(read, withInit(models.register, 7)).valid, true);
const history = [
  { index: 0, time: 1, process: 0, type: 'invoke', f: 'read', value: null },
  { index: 1, time: 2, process: 0, type: 'ok', f: 'read', value: 7 },
] as const;
assert.equal(checkLinearizable(history, models.register).valid, false);

const cache = nondeterministic<bigint | null, bigint, bigint | null>({
  init: null,
  partition: byKey,
  step: (value, { f, input, output }) => (f === 'set' ? [input] : [value, null].filter((left) => left === output)),
});
const events = (value: bigint | null): HistoryEvent<bigint, bigint | null>[] => [
  { kind: 'call', id: 1, f: 'set', value: 5n },
  { kind: 'return', id: 1 },
  { kind: 'call', id: 2, f: 'get' },
  { kind: 'return', id: 2, value },
];
assert.deepEqual([5n, null, 6n].map((value) => checkEvents(events(value), cache).valid), [true, true, false]);
