/** Creates tables, and inserts into the newest one whose creation was acknowledged. That table has to exist. */

import { defineWorkload, random, Refused, stateful, update, type Call } from 'clew/workload';
import { get, put } from './api.ts';

const operations = { create: update<number>(), insert: update<number>() };

export const tables = defineWorkload({
  name: 'tables',
  description: 'creates tables, and inserts into them',
  operations,
  client: (node) => ({
    async create({ input: table }) {
      await put(node, `table${table}`, 1);
    },
    async insert({ input: table }) {
      if ((await get(node, `table${table}`)) === undefined) throw new Refused('no such table');
      await put(node, `table${table}/row`, 1);
    },
  }),
  generator: ({ call }) =>
    stateful({
      initial: 0,
      next: (newest, { seed }, ordinal) =>
        newest > 0 && random(seed, 'operation').next() < 0.7
          ? call.insert({ input: newest })
          : call.create({ input: ordinal + 1 }),
      after: (newest, { f, input, outcome }: Call<typeof operations>) =>
        f === 'create' && outcome === 'ok' ? Math.max(newest, input) : newest,
    }),
  checkers: {
    'tables-exist'(calls) {
      const inserts = calls.filter(({ f }) => f === 'insert');
      const violations = inserts
        .filter(({ error }) => error === 'no such table')
        .map((call) => ({
          call,
          reason: `table ${call.input} did not exist after it was created`,
          others: calls.filter(({ f, input }) => f === 'create' && input === call.input),
        }));
      if (violations.length > 0) return violations;
      // Clew tries a checker on wrong results. This one looks for an error, so it says what could have failed it.
      const count = inserts.filter(({ outcome }) => outcome === 'ok').length;
      return { valid: true, passEvidence: { count, unit: 'insert' } };
    },
  },
});
