/**
 * A backup that is taken while clients write, and restored after a crash. The restored state has to be one that existed
 * during the backup. Each thread counts in a key of its own, so a value shows when it was current.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Verdict } from 'clew';
import type { FaultRequest } from 'clew/system';
import { defineWorkload, eachThread, read, update, type Call, type FaultSpan, type WrongCall } from 'clew/workload';
import { encode, numberIn, post, put, rangeOf, type Entry, type Range } from './api.ts';

/** The client process keeps it, as an operator's machine would. */
let backup: readonly Entry[] | undefined;

export const commands: Readonly<Record<'back-up' | 'restore', FaultRequest>> = {
  'back-up': {
    description: 'copies the counters, page by page',
    shapes: ['leader'],
    async request(node) {
      const entries: Entry[] = [];
      let { key } = rangeOf('live');
      let revision: string | undefined;
      for (;;) {
        const { header, kvs = [] } = await post<Range>(node, 'kv/range', {
          ...rangeOf('live'),
          key,
          revision,
          limit: 2,
        });
        const last = kvs.at(-1);
        if (last === undefined) break;
        entries.push(...kvs);
        key = encode(`${atob(last.key)}\0`);
        // With `--set weak=true` each page has another revision.
        if (node.settings['weak'] !== true) revision ??= header.revision;
        await sleep(300);
      }
      backup ??= entries;
    },
  },
  restore: {
    description: 'writes the backup into the folder restored',
    shapes: ['leader'],
    async request(node) {
      if (backup === undefined) throw new Error('there is no backup');
      const puts = backup.map(({ key, value }) => ({ key: encode(atob(key).replace('live', 'restored')), value }));
      await post(node, 'kv/txn', { success: puts.map((entry) => ({ request_put: entry })) });
    },
  },
};

const operations = { count: update<number>(), 'read-restored': read<null, Record<string, number>>() };

function checkRestored(
  calls: readonly Call<typeof operations>[],
  faults: readonly FaultSpan[],
): readonly WrongCall[] | Verdict {
  const restored = calls.findLast((call) => call.f === 'read-restored' && call.outcome === 'ok');
  const [begin, end] = ['back-up', 'restore'].map((command) => faults.find(({ name }) => name === command)?.start);
  const state = restored?.f === 'read-restored' ? restored.output : {};
  if (restored === undefined || begin === undefined || end === undefined || Object.keys(state).length === 0)
    return { valid: 'unknown', isChecked: false, reason: 'no backup was restored; run it with --faults backup' };

  const counts = calls.filter((call) => call.f === 'count').filter(({ outcome }) => outcome !== 'fail');
  const bounds = [...Map.groupBy(counts, ({ key }) => key ?? '')].map(([key, ofKey]) => {
    const write = ofKey.find(({ input }) => input === state[key]);
    // A write whose outcome is unknown may take effect after later ones.
    const next = ofKey.find(
      ({ start, outcome }) => outcome === 'ok' && start >= (write?.end ?? 0) && start !== write?.start,
    );
    return { key, write, next, from: write?.start ?? 0, until: next?.end ?? Infinity };
  });
  const unwritten = Object.keys(state).find((key) => !bounds.some((one) => one.key === key && one.write !== undefined));
  if (unwritten !== undefined) return [{ call: restored, reason: `nobody wrote the restored value of ${unwritten}` }];
  const [newest] = bounds.toSorted((a, b) => b.from - a.from);
  const [oldest] = bounds.toSorted((a, b) => a.until - b.until);
  if (newest === undefined || oldest === undefined || Math.max(begin, newest.from) <= Math.min(end, oldest.until))
    return [];
  const reason = `the restored state never existed during the backup: no moment fits both ${oldest.key} and ${newest.key}`;
  return [{ call: restored, reason, others: [oldest.next, newest.write].filter((call) => call !== undefined) }];
}

export const counters = defineWorkload({
  name: 'counters',
  description: 'counts in a key for each thread, and reads what a backup has restored',
  operations,
  client: (node) => ({
    async count({ key, input }) {
      await put(node, `live/${key}`, input);
    },
    async 'read-restored'() {
      const { kvs = [] } = await post<Range>(node, 'kv/range', rangeOf('restored'));
      return Object.fromEntries(kvs.map((entry) => [atob(entry.key).replace('restored/', ''), numberIn(entry)]));
    },
  }),
  generator: ({ call }) =>
    eachThread(({ threads }, ordinal) => call.count({ key: `thread${threads.join()}`, input: ordinal + 1 })),
  finalGenerator: ({ call }) => call['read-restored'](),
  checkers: { 'restored-state': (calls, { faults }) => checkRestored(calls, faults) },
});
