/**
 * Oracles for the checkers of services that coordinate clients. They cover safety; the rules about waiting too long have
 * examples in each checker's own tests.
 *
 * @module-tag long
 */

import { fieldsOf, type Json } from '../../../src/core/json.ts';
import { decision } from '../../../src/workloads/decision/checker.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import {
  agreesWithOracle,
  hasOrder,
  named,
  precedes,
  someInputs,
  subsets,
  succeeded,
  withoutFailed,
  type Call,
  type Calls,
} from './compare.ts';

const numberAt = (value: Json, field: string): number => Number(fieldsOf(value)[field]);

/** A lease of 0 may expire at any moment, and this one outlasts the history. */
const longLeaseMs = 1000;

agreesWithOracle('unique-ids', {
  checker: dataChecker('unique-ids'),
  call: () => ['generate', null],
  result: (draw) => draw.pick([draw.int(4), String(draw.int(4))]),
  holds: (calls) =>
    hasOrder<readonly Json[]>(succeeded(calls, 'generate'), [], (used, { output }) =>
      used.includes(output) ? [] : [[...used, output]],
    ),
});

const isDecided = (calls: Calls): boolean =>
  hasOrder<Json>(calls, null, (decided, { type, input, output }) =>
    type === 'info' || output === (decided ?? input) ? [decided ?? input] : [],
  );

agreesWithOracle('decision', {
  checker: decision(),
  call: (draw) => ['propose', draw.int(3)],
  result: (draw) => draw.int(3),
  holds: (calls) => isDecided(withoutFailed(calls)),
  limits: {
    // The clients of protocols record a proposal that timed out as failed.
    'a failed proposal that wins': (calls) =>
      isDecided(calls.map((call) => (call.type === 'fail' ? { ...call, type: 'info' } : call))),
  },
});

/** Whether these calls can leave in pairs, each pair at a moment after `since` at which both are waiting. */
function leaveInPairs(calls: Calls, generation: number, since: number): boolean {
  if (calls.every(({ type }) => type === 'info')) return true;
  return subsets(calls.filter(({ type, output }) => type === 'info' || output === generation)).some((group) => {
    const moment = Math.max(since, ...group.map(({ start }) => start));
    if (group.length !== 2 || group.some(({ type, end }) => type === 'ok' && end < moment)) return false;
    return leaveInPairs(
      calls.filter((call) => !group.includes(call)),
      generation + 1,
      moment,
    );
  });
}

agreesWithOracle('barrier', {
  checker: dataChecker('barrier'),
  call: () => ['enter', 2],
  result: (draw, _call, { length }) => 1 + draw.int(Math.ceil(length / 2)),
  holds: (calls) => leaveInPairs(withoutFailed(calls), 1, 0),
});

/** The last call of a process, if it has left the process with a lease. */
function leasing(earlier: Calls, process: number, ...grants: readonly string[]): Call | undefined {
  const last = earlier.findLast((call) => call.process === process);
  return last?.type === 'ok' && last.output !== null && grants.includes(last.f) ? last : undefined;
}

const isShort = ({ input }: Call): boolean => numberAt(input, 'leaseMs') === 0;

function isSemaphore(calls: Calls, most: number, mayExpire = isShort): boolean {
  const relevant = calls
    .filter(({ f, type }) => f !== 'acquire' || type === 'ok')
    // A client may lose its lease with its connection, but not while it still waits for a renewal.
    .map((call) => (call.f === 'renew' && call.type === 'info' ? { ...call, start: call.end } : call));
  return hasOrder(relevant, { holders: [] as Calls, token: -1 }, (state, call) =>
    subsets(state.holders.filter(mayExpire)).flatMap((expired) => {
      const holders = state.holders.filter((holder) => !expired.includes(holder));
      const others = holders.filter(({ process }) => process !== call.process);
      const token = Number(call.output);
      if (call.f === 'acquire')
        return holders.length < most && token > state.token ? [{ holders: [...holders, call], token }] : [];
      if (call.type === 'info') return [{ ...state, holders: others }];
      if (others.length < holders.length !== (call.type === 'ok')) return [];
      return [{ ...state, holders: call.f === 'release' ? others : holders }];
    }),
  );
}

/** Whether clients can tell by themselves: too many have a long lease at one moment, or one of them is refused. */
function isEvident(calls: Calls, most: number): boolean {
  const held = succeeded(calls, 'acquire')
    .filter((call) => !isShort(call))
    .map(({ process, end }) => {
      const last = calls.find(
        (call) => call.process === process && call.start > end && (call.f === 'release' || call.type !== 'ok'),
      );
      return {
        from: end,
        until: last?.f === 'release' ? last.start : (last?.end ?? Infinity),
        isRefused: last?.type === 'fail',
      };
    });
  return held.some(
    (one) => one.isRefused || held.filter(({ from, until }) => from <= one.from && one.from < until).length > most,
  );
}

for (const [most, leases] of [
  [1, [0]],
  [1, [longLeaseMs]],
  [2, [longLeaseMs]],
  [1, [0, longLeaseMs]],
] as const)
  agreesWithOracle(`holders with ${most} permits and leases of ${leases.join(' or ')} ms`, {
    checker: dataChecker('holders', { most }),
    error: 'not held',
    call(draw, earlier, process) {
      const held = leasing(earlier, process, 'acquire', 'renew');
      return held === undefined
        ? ['acquire', { leaseMs: draw.pick<number>(leases) }]
        : [draw.pick(['renew', 'release', 'release']), held.output];
    },
    result: (draw, { f, input }, all) => (f === 'acquire' ? all.length + draw.int(4) : input),
    holds: (calls) => isSemaphore(calls, most),
    ...(leases.some((ms) => ms > 0) && {
      limits: {
        'too many holders that are never all sure of their lease at one moment': (calls) =>
          !isEvident(calls, most) && isSemaphore(calls, most === 1 ? 1 : Infinity, () => true),
      },
    }),
  });

/** The state has the waiting tasks, each with its latest delivery. A queue may seem empty to `take`. */
const isTaskQueue = (calls: Calls): boolean =>
  hasOrder<ReadonlyMap<Json, Call | null>>(withoutFailed(calls), new Map(), (tasks, call) => {
    const { f, input, output } = call;
    if (f === 'enqueue') return [new Map(tasks).set(input, null)];
    if (f === 'count') return output === tasks.size ? [tasks] : [];
    if (f === 'take' && (output === null || call.type === 'info')) return [tasks];
    const task = f === 'take' ? output : input;
    const id = numberAt(task, 'id');
    const delivery = tasks.get(id);
    if (delivery === undefined) return [];
    const lease = delivery === null ? -1 : numberAt(delivery.output, 'lease');
    if (f === 'done')
      return lease === numberAt(task, 'lease') ? [new Map([...tasks].filter(([other]) => other !== id))] : [];
    return (delivery === null || isShort(delivery)) && numberAt(task, 'lease') > lease
      ? [new Map(tasks).set(id, call)]
      : [];
  });

agreesWithOracle('tasks', {
  checker: dataChecker('tasks'),
  call(draw, earlier, process) {
    const held = leasing(earlier, process, 'take');
    if (held !== undefined && draw.int(5) > 0) return ['done', held.output];
    if (earlier.length === 0 || draw.int(8) === 0) return ['enqueue', earlier.length];
    return draw.int(4) === 0 ? ['count', null] : ['take', { leaseMs: draw.pick([0, 0, longLeaseMs]) }];
  },
  result(draw, { f, input, start, end }, all) {
    if (f !== 'take') return f === 'count' ? draw.int(2) : input;
    const [id] = draw.shuffle(someInputs(draw, all, 'enqueue'));
    return id === undefined ? null : { id, value: id, lease: draw.pick([start, end]) };
  },
  holds: isTaskQueue,
  limits: {
    'a wrong count, unless it is 0 and nobody completes an earlier task'(calls) {
      const dones = withoutFailed(named(calls, 'done'));
      const open = succeeded(calls, 'enqueue').filter(
        ({ input }) => !dones.some((done) => numberAt(done.input, 'id') === input),
      );
      const showsLoss = succeeded(calls, 'count').some(
        (count) => count.output === 0 && open.some((one) => precedes(one, count)),
      );
      return !showsLoss && isTaskQueue(calls.filter(({ f }) => f !== 'count'));
    },
  },
});
