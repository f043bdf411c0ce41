/**
 * Oracles for the checkers of stored data. Those for `counter`, `pn-counter`, `queue`, `set-full` and `long-fork` are in
 * test/checkers/data/definitions.test.ts.
 *
 * @module-tag long
 */

import { isDeepStrictEqual } from 'node:util';
import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { equal, fieldsOf, listOf, type Json } from '../../../src/core/json.ts';
import { settledCounter } from '../../../src/workloads/counter/checker.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { levels } from '../../../src/workloads/levels/checker.ts';
import { syncedReads } from '../../../src/workloads/local-reads/checker.ts';
import { leveledReads } from '../../../src/workloads/read-levels/checker.ts';
import { siblings } from '../../../src/workloads/siblings/checker.ts';
import {
  agreesWithOracle,
  hasOrder,
  mayHaveReached,
  named,
  precedes,
  someInputs,
  subsets,
  succeeded,
  withoutFailed,
} from './compare.ts';
import type { Call, Calls, Oracle } from './compare.ts';

const readOr =
  (update: string, read = 'read'): Oracle['call'] =>
  (draw, { length }) =>
    draw.int(2) === 0 ? [read, null] : [update, length];
const sameElements = (a: readonly Json[], b: readonly Json[]): boolean =>
  equal(
    a.map(Number).sort((x, y) => x - y),
    b.map(Number).sort((x, y) => x - y),
  );

/** The sets of updates that a read may have seen, if it must have seen those that are `required`. */
const views = (updates: Calls, read: Call, required: (update: Call) => boolean): readonly Calls[] =>
  subsets(updates.filter((update) => mayHaveReached(update, read))).filter((view) =>
    updates.every((update) => update.type !== 'ok' || !required(update) || view.includes(update)),
  );

/** Each node's last read after all adds, or else the very last read. */
function lastReads(calls: Calls): Calls {
  const late = succeeded(calls, 'read').filter((read) => named(calls, 'add').every(({ end }) => end < read.start));
  return late.length === 0
    ? succeeded(calls, 'read').slice(-1)
    : [...new Map(late.map((read) => [read.node, read])).values()];
}

agreesWithOracle('set', {
  checker: dataChecker('set'),
  call: readOr('add'),
  result: (draw, { f, input }, all) => (f === 'add' ? input : [...new Set(someInputs(draw, all, 'add'))]),
  holds: (calls) =>
    lastReads(calls).every((read) =>
      views(named(calls, 'add'), read, (add) => precedes(add, read)).some((view) =>
        sameElements(
          view.map(({ input }) => input),
          listOf(read.output),
        ),
      ),
    ),
});

for (const once of [true, false])
  agreesWithOracle(`total-queue with once=${once}`, {
    checker: dataChecker('total-queue', { once }),
    call: readOr('enqueue', 'dequeue'),
    result: (draw, { f, input }, all) =>
      f === 'enqueue' ? input : draw.pick([null, ...someInputs(draw, all, 'enqueue')]),
    holds(calls) {
      // A queue may seem empty for a while, but not in the end.
      const isFinal = (empty: Call): boolean =>
        succeeded(calls, 'enqueue').every((one) => precedes(one, empty)) &&
        succeeded(calls, 'dequeue').every((one) => one.output === null || !precedes(empty, one));
      const first = { waiting: [] as readonly Json[], taken: [] as readonly Json[] };
      return hasOrder(withoutFailed(calls), first, ({ waiting, taken }, call) => {
        const take = (element: Json) => ({
          waiting: waiting.filter((one) => one !== element),
          taken: [...taken, element],
        });
        if (call.f === 'enqueue') return [{ waiting: [...waiting, call.input], taken }];
        if (call.type === 'info') return waiting.map(take);
        if (call.output === null) return waiting.length > 0 && isFinal(call) ? [] : [{ waiting, taken }];
        return [...waiting, ...(once ? [] : taken)].includes(call.output) ? [take(call.output)] : [];
      });
    },
  });

agreesWithOracle('bank', {
  checker: dataChecker('bank', { total: 2, accounts: ['a', 'b'] }),
  call(draw) {
    const [from = '', to = ''] = draw.shuffle(['a', 'b']);
    return draw.int(2) === 0 ? ['read', null] : ['transfer', { from, to, amount: 1 }];
  },
  result(draw, { f, input }) {
    const a = draw.int(4);
    return f === 'read' ? { a, b: draw.pick([2, 2, 2, 1, 3]) - a } : input;
  },
  holds: (calls) =>
    hasOrder(withoutFailed(calls), 1, (a, { f, input, output }) => {
      if (f === 'read') return equal(output, { a, b: 2 - a }) ? [a] : [];
      return [fieldsOf(input)['to'] === 'a' ? a + 1 : a - 1].filter((next) => next >= 0 && next <= 2);
    }),
  limits: {
    'a transfer that is lost, repeated or made up as a whole': (calls) =>
      succeeded(calls, 'read').every(({ output }) => [0, 1, 2].some((a) => equal(output, { a, b: 2 - a }))),
  },
});

/** The writes that a write replaces: those that its client had read last, and whatever they had replaced. */
function replacedBy(write: Call, calls: Calls): Calls {
  const read = succeeded(calls, 'read').findLast((one) => one.process === write.process && precedes(one, write));
  const seen = named(calls, 'write').filter(
    (one) => one.start < write.start && listOf(read?.output).includes(one.input),
  );
  return seen.flatMap((one) => [one, ...replacedBy(one, calls)]);
}

agreesWithOracle('siblings', {
  checker: siblings(),
  call: readOr('write'),
  result: (draw, { f, input }, all) => (f === 'write' ? input : someInputs(draw, all, 'write')),
  holds: (calls) =>
    succeeded(calls, 'read').every((read) =>
      views(named(calls, 'write'), read, (write) => write.node === read.node && precedes(write, read)).some((view) => {
        const replaced = view.flatMap((write) => replacedBy(write, calls));
        return sameElements(
          view.flatMap((write) => (replaced.includes(write) ? [] : [write.input])),
          listOf(read.output),
        );
      }),
    ),
});

const isRegister = (calls: Calls, valueOf: (value: Json) => Json): boolean =>
  hasOrder<Json>(withoutFailed(calls), null, (state, { f, input, output }) => {
    if (f === 'write') return [valueOf(input)];
    return valueOf(output) === state ? [state] : [];
  });

/** Below the time in which the checkers also name the models of each level. */
const budgetMs = 9000;

agreesWithOracle('synced-reads', {
  checker: syncedReads(budgetMs),
  call: (draw, { length }) => (draw.int(2) === 0 ? ['read', draw.pick(['local', null])] : ['write', length]),
  result: (draw, { f, input }, all) => (f === 'write' ? input : draw.pick([null, ...someInputs(draw, all, 'write')])),
  holds: (calls) =>
    isRegister(
      calls.filter(({ input }) => input !== 'local'),
      (value) => value,
    ),
});

const withoutLevel = (value: Json): Json => listOf(value)[0] ?? null;

for (const [checker, weak, readLevels, writeLevels] of [
  [levels(budgetMs), 'one', ['one', 'quorum', 'all'], ['one', 'quorum', 'quorum', 'all']],
  [leveledReads(budgetMs), 'stale', ['stale', 'lease', 'follower', 'linearizable'], ['quorum']],
] as const)
  agreesWithOracle(checker.name, {
    checker,
    call: (draw, { length }) =>
      draw.int(2) === 0 ? ['read', draw.pick<string>(readLevels)] : ['write', [length, draw.pick<string>(writeLevels)]],
    result: (draw, { f, input }, all) =>
      f === 'write'
        ? input
        : [draw.pick([null, draw.int(8), ...someInputs(draw, all, 'write').map(withoutLevel)]), input],
    holds(calls) {
      const wasWritten = (read: Call): boolean =>
        named(calls, 'write').some(
          (write) => mayHaveReached(write, read) && withoutLevel(write.input) === withoutLevel(read.output),
        );
      if (!succeeded(calls, 'read').every((read) => withoutLevel(read.output) === null || wasWritten(read)))
        return false;
      const hasWeakWrite = succeeded(calls, 'write').some(({ input }) => listOf(input)[1] === weak);
      return (
        hasWeakWrite ||
        isRegister(
          calls.filter(({ input }) => input !== weak),
          withoutLevel,
        )
      );
    },
  });

const sum = (amounts: readonly Json[]): number => amounts.reduce<number>((total, one) => total + Number(one), 0);
const isSum = (calls: Calls, read: Call, isComplete: boolean): boolean =>
  views(named(calls, 'add'), read, () => isComplete).some(
    (view) => sum(view.map(({ input }) => input)) === read.output,
  );

for (const mayLose of [false, true]) {
  /** Additions get 1.5 s to reach some node. */
  const endsRight = (calls: Calls): boolean => {
    const possible = withoutFailed(calls);
    const late = lastReads(possible).filter(({ start }) =>
      named(possible, 'add').every(({ end }) => end + 1.5 <= start),
    );
    return late.length === 0 || late.some((read) => isSum(calls, read, !mayLose));
  };
  agreesWithOracle(`a counter with stale reads and mayLose=${mayLose}`, {
    checker: checkerOf('pn-counter', settledCounter({ mayLose })),
    stepMs: 1000,
    call: (draw, { length }) => (draw.int(4) < length ? ['read', null] : ['add', draw.pick([-2, 1, 1, 4])]),
    result: (draw, { f, input }, all) => (f === 'add' ? input : sum(someInputs(draw, all, 'add')) + draw.int(2)),
    holds: (calls) => endsRight(calls) && succeeded(calls, 'read').every((read) => isSum(calls, read, false)),
    limits: { 'an impossible value, if the last read of some node is right': endsRight },
  });
}

const similarValues: readonly Json[] = [null, 0, '0', [0, 1], [1, 0], { a: 0, b: 1 }, { b: 1, a: 0 }, { a: null }, {}];

agreesWithOracle('echo', {
  checker: dataChecker('echo'),
  call: (draw) => ['echo', draw.pick(similarValues)],
  result: (draw, { input }) => draw.pick([input, draw.pick(similarValues)]),
  holds: (calls) => succeeded(calls, 'echo').every(({ input, output }) => isDeepStrictEqual(input, output)),
});
