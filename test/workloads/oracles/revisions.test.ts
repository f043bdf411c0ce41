/**
 * Oracles for stores with revisions: the workload `watch`, and the requests of the model `kv`. The state of either is
 * its log of changes.
 *
 * @module-tag long
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { kv } from '../../../checkers/models/kv.ts';
import type { Request, Step } from '../../../checkers/models/requests.ts';
import { equal, fieldsOf, type Fields, type Json } from '../../../src/core/json.ts';
import type { Random } from '../../../src/core/random.ts';
import { watchKind } from '../../../src/workloads/watch/checker.ts';
import {
  agreesWithOracle,
  hasOrder,
  precedes,
  subsets,
  succeeded,
  withoutFailed,
  type Call,
  type Calls,
} from './compare.ts';

type Log = readonly (readonly [revision: number, key: string, value: Json])[];

const keys = ['a', 'b'];

function entryOf(log: Log, key: string) {
  const own = log.filter((change) => change[1] === key);
  const sinceCreation = own.slice(own.findLastIndex((change) => change[2] === null) + 1);
  const [revision = 0, , value = null] = sinceCreation.at(-1) ?? [];
  return { value, revision, version: sinceCreation.length };
}

const existing = (log: Log): readonly string[] => keys.filter((key) => entryOf(log, key).value !== null);

/** The calls that a slightly faulty store has applied before this one. */
const appliedBefore = (draw: Random, call: Call, all: Calls): Calls =>
  all
    .filter((one) => one !== call && draw.int(8) < { ok: 7, info: 3, fail: 1 }[one.type])
    .sort((a, b) => a.end - b.end);

const keyOf = ({ start }: Call): string => (start % 4 === 3 ? 'b' : 'a');

/** The revision of the key's last change, even if that was its deletion. */
const lastChangeOf = (log: Log, key: string): number => log.findLast((change) => change[1] === key)?.[0] ?? 0;

/** The next log and the response. `choices` has what the client and the node are free to choose. */
function configStep(log: Log, call: Call, choices: Fields): readonly [Log, Json] {
  const [{ f, input }, key, revision] = [call, keyOf(call), log.length];
  const { value, revision: modified } = entryOf(log, key);
  const { expected = modified, from, next } = choices;
  if (f === 'get') return [log, { value, modified, revision }];
  if (f === 'watch' && from === undefined)
    return [
      log,
      { revision, entries: existing(log).map((one) => [one, entryOf(log, one).value, entryOf(log, one).revision]) },
    ];
  if (f === 'watch') {
    const upTo = Math.min(Number(next) - 1, revision);
    return [log, { from: Number(from), next: upTo + 1, changes: log.slice(Number(from) - 1, upTo) }];
  }
  const sinceLastChange = Number(expected) >= lastChangeOf(log, key) && Number(expected) <= revision;
  const isAccepted = expected === modified || (choices['acceptsLater'] === true && sinceLastChange);
  const isDone = f === 'put' || (f === 'delete' ? value !== null : isAccepted);
  const after: Log = isDone ? [...log, [revision + 1, key, input]] : log;
  return [after, { isDone, revision: after.length, ...(f === 'replace' && { expected }) }];
}

function resumesAt(calls: Calls, watch: Call): number {
  const last = succeeded(calls, 'watch').findLast((one) => one.process === watch.process && precedes(one, watch));
  const { revision = 0, next = Number(revision) + 1 } = fieldsOf(last?.output);
  return Number(next);
}

const unseenChanges = [...keys, 'other'].map((key) => [key, 'unseen'] as const);

interface Leniency {
  /** An update without a response may also write a value that no client sees, to any key. */
  readonly hasUnseenChanges?: boolean;
}

const isConfigStore = (calls: Calls, { hasUnseenChanges = false }: Leniency = {}): boolean =>
  hasOrder<Log>(withoutFailed(calls), [], (log, call) => {
    const [after, response] = configStep(log, call, fieldsOf(call.output));
    if (hasUnseenChanges && call.type === 'info' && !['get', 'watch'].includes(call.f))
      return [after, ...unseenChanges.map((change): Log => [...log, [log.length + 1, ...change]])];
    return (call.type === 'info' ? after !== log : equal(response, call.output)) ? [after] : [];
  });
const resumes = (calls: Calls): boolean =>
  succeeded(calls, 'watch').every((one) =>
    [undefined, resumesAt(calls, one)].some((from) => from === fieldsOf(one.output)['from']),
  );

const asPutOfNull = (call: Call): Call =>
  call.f === 'delete' && fieldsOf(call.output)['isDone'] === true ? { ...call, f: 'put' } : call;

agreesWithOracle('watch', {
  // This also compares the histories in which no watcher saw a change.
  checker: checkerOf('watch', { ...watchKind, tested: 'revisions' }),
  key: (call) => (call.f === 'watch' ? null : keyOf(call)),
  call: (draw, { length }) =>
    draw.pick<readonly [string, Json]>([
      ['put', length],
      ['replace', length],
      ['delete', null],
      ['get', null],
      ['watch', ''],
    ]),
  result(draw, call, all) {
    const log = appliedBefore(draw, call, all).reduce<Log>(
      (before, one) => configStep(before, one, fieldsOf(one.output))[0],
      [],
    );
    const from = resumesAt(all, call) + Number(draw.int(8) === 0);
    const poll = draw.int(4) > 0 && { from, next: from + draw.int(4) };
    // Some deletes make a revision whether or not their key exists.
    const applied = call.f === 'delete' && draw.int(4) === 0 ? { ...call, f: 'put' } : call;
    const later = { expected: log.length, acceptsLater: true };
    const condition = draw.pick<Fields>([{}, { expected: draw.int(3) }, later]);
    const [, response] = configStep(log, applied, { ...poll, ...condition });
    return call.f === 'replace' && draw.int(4) === 0 ? { ...fieldsOf(response), expected: draw.int(3) } : response;
  },
  holds: (calls) => resumes(calls) && isConfigStore(calls),
  // A history may meet several limits, so each includes those before it.
  limits: {
    'an unseen revision that no update without a response fits': (calls) =>
      resumes(calls) && isConfigStore(calls, { hasUnseenChanges: true }),
    'a delete of an absent key that makes a revision': (calls) =>
      resumes(calls) && isConfigStore(calls.map(asPutOfNull), { hasUnseenChanges: true }),
  },
});

/** The next log and the response, if the store is at `revision` afterwards. */
function requestStep(log: Log, { input }: Call, revision: number): readonly [Log, Json] {
  const request = input as unknown as Request;
  const ok = request.if.every(([key, what, expected]) => entryOf(log, key)[what] === expected);
  let after = log;
  const results = (ok ? request.then : request.else).map((step): Json => {
    if (step[0] === 'get') return entryOf(after, step[1]);
    if (step[0] === 'range') {
      const found = existing(after).filter((key) => key !== step[2]);
      return {
        count: found.length,
        entries: found.slice(0, step[3] ?? Infinity).map((key) => [key, entryOf(after, key)]),
      };
    }
    const exists = existing(after).includes(step[1]);
    if (step[0] === 'put' || exists) after = [...after, [revision, step[1], step[2] ?? null]];
    return step[0] === 'put' ? null : { deleted: Number(exists) };
  });
  return [after, { ok, revision, results }];
}

/** Odd values have a lease of their own, which may end at any time. */
const hasLease = (value: Json): boolean => Number(value) % 2 === 1;
const revisionOf = ({ output }: Call): number => Number(fieldsOf(output)['revision'] ?? 0);
const afterExpiries = (log: Log, revision: number): readonly (readonly [Log, number])[] =>
  subsets(keys.filter((key) => hasLease(entryOf(log, key).value))).map((ended) => [
    [...log, ...ended.map((key, i) => [revision + i + 1, key, null] as const)],
    revision + ended.length,
  ]);

/** Revisions may have gaps, so a request without a response may have any later one. */
function isStore(calls: Calls, variants = (log: Log): readonly Log[] => [log]): boolean {
  const revisions = Array.from({ length: Math.max(...calls.map(revisionOf)) }, (_, i) => i + 1);
  return hasOrder<readonly [Log, number]>(withoutFailed(calls), [[], 0], ([before, reached], call) =>
    variants(before)
      .flatMap((log) => afterExpiries(log, reached))
      .flatMap(([log, current]) =>
        (call.type === 'ok' ? [revisionOf(call)] : revisions).flatMap((revision) => {
          const [after, response] = requestStep(log, call, revision);
          const fits = call.type === 'ok' ? equal(response, call.output) : after !== log;
          return fits && revision >= current + Number(after !== log) ? [[after, revision] as const] : [];
        }),
      ),
  );
}

/** The logs in which the puts without a response have any revisions. A put's value is the number of its call. */
function withAnyRevisions(calls: Calls, log: Log): readonly Log[] {
  const revisions = Array.from({ length: Math.max(...calls.map(revisionOf)) + 3 }, (_, i) => i);
  return log.reduce<readonly Log[]>(
    (logs, [, key, value], i) =>
      typeof value === 'number' && calls[value]?.type === 'info' && entryOf(log, key).value === value
        ? logs.flatMap((one) => revisions.map((revision) => one.with(i, [revision, key, value])))
        : logs,
    [log],
  );
}

function drawStep(draw: Random, value: number): Step {
  const key = draw.pick(['a', ...keys]);
  const put: Step = hasLease(value) ? ['put', key, value, `lease ${value}`] : ['put', key, value];
  return draw.pick<Step>([
    put,
    put,
    ['delete', key],
    ['get', key],
    ['range', 'a', draw.pick(['b', null]), draw.pick([1, null])],
  ]);
}

agreesWithOracle('kv with revisions, ranges and leases', {
  checker: linearizable(kv, { budgetMs: 60_000 }),
  key: () => null,
  call(draw, { length }) {
    const conditions = draw.int(3) === 0 ? [['a', draw.pick(['version', 'revision', 'value']), draw.int(3)]] : [];
    const otherwise = conditions.map(() => drawStep(draw, length));
    return ['request', { if: conditions, then: [drawStep(draw, length)], else: otherwise } as Json];
  },
  result(draw, call, all) {
    const next = (log: Log): number => (log.at(-1)?.[0] ?? 0) + draw.pick([0, 1, 1, 1, 2]);
    const log = appliedBefore(draw, call, all).reduce<Log>(
      (before, one) => requestStep(before, one, revisionOf(one) || next(before))[0],
      [],
    );
    return requestStep(log, call, next(log))[1];
  },
  holds: isStore,
  limits: {
    'a wrong revision of a key whose put got no response': (calls) =>
      isStore(calls, (log) => withAnyRevisions(calls, log)),
  },
});
