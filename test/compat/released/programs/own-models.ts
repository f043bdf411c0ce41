/** Models that were written for 0.8.0, on histories from files. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { checkLinearizable, impossible, readColumns, type Json, type Model } from 'clew';

async function check<State>(rows: readonly object[], model: Model<State>) {
  writeFileSync('own-models.jsonl', rows.map((row) => JSON.stringify(row)).join('\n'));
  return checkLinearizable((await readColumns('own-models.jsonl')).columns, model);
}

// A model that takes `Value` for the whole input or output fails no correct history, and has its verdicts after the upgrade step.
for (const [write, read] of ['10', '01']) {
  const register: Model<Json> = {
    name: 'register',
    init: null,
    step: (state, { f, input, output }) => (f === write ? input : output === state ? state : impossible),
  };
  for (const seen of [5, 6]) {
    const rows = [
      { ClientId: 0, Input: { Op: write, Key: 'x', Value: 5 }, Output: {}, Call: 0, Return: 5 },
      { ClientId: 0, Input: { Op: read, Key: 'x' }, Output: { Value: seen }, Call: 10, Return: 15 },
    ];
    const { valid, reason = '' } = await check(rows, register);
    assert.equal(valid, seen === 5 ? 'unknown' : false);
    if (seen === 5) assert.match(reason, /read their field Value in step/);
    const plain = (whole: Json): Json => (whole as { Value?: Json }).Value ?? null;
    const upgraded: Model<Json> = {
      ...register,
      reading: 'written',
      step: (state, call) => register.step(state, { ...call, input: plain(call.input), output: plain(call.output) }),
    };
    assert.equal((await check(rows, upgraded)).valid, seen === 5);
  }
}

// A failure after many operations has a smallest history.
const account: Model<number> = {
  name: 'account',
  init: 0,
  step: (sum, { f, input, output }) => (f === 'deposit' ? sum + Number(input) : output === sum ? sum : impossible),
};
const deposits = Array.from({ length: 70 }, (_, i) => ({ op: 'deposit', input: 1, start: 2 * i, end: 2 * i + 1 }));
const { failures } = await check([...deposits, { op: 'balance', output: 3, start: 200, end: 201 }], account);
assert.ok((failures[0]?.shrunk?.operations.length ?? Infinity) <= 2 * 71);

// A step may list the properties of a state that concurrent calls have built.
const users: Model<Readonly<Record<string, true>>> = {
  name: 'users',
  init: {},
  step: (all, { f, input, output }) =>
    f === 'register' ? { ...all, [String(input)]: true } : output === Object.keys(all).length ? all : impossible,
};
const registrations = Array.from({ length: 50 }, (_, i) => {
  const start = 10 * (i >> 1) + (i % 2);
  return { client: i % 2, op: 'register', input: `u${i}`, output: true, start, end: start + 5 };
});
const count = { client: 0, op: 'users', output: 49, start: 1000, end: 1001 };
assert.equal((await check([...registrations, count], users)).valid, false);
