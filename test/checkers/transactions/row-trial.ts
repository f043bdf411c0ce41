/** Random histories of transactions on rows, and the comparison of the search for sources with brute force. */

import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { levelRules, type IsolationLevel } from '../../../checkers/transactions/levels.ts';
import { decideBuilt, problemsOf } from '../../../checkers/transactions/sources/decide.ts';
import { rowHistory } from '../../../checkers/transactions/sources/row-history.ts';
import { rulesFor } from '../../../checkers/transactions/sources/rules.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import {
  definitionsFor,
  selects,
  type Case,
  type Micro,
  type Rows,
  type Transaction,
  type Value,
} from './row-definitions.ts';

export const levels = Object.keys(levelRules) as readonly IsolationLevel[];

export interface Shape {
  readonly transactions: number;
  readonly clients: number;
  readonly keys: number;
  /** How many different values are written. */
  readonly values: number;
  /** Whether there are inserts, deletes, scans and predicate reads. */
  readonly hasRows: boolean;
  /** `chaos` reads any old states and loses updates. The others are correct stores at their level. */
  readonly store: 'serial' | 'snapshot' | 'committed' | 'chaos';
}

type State = ReadonlyMap<string, Value>;

/** Runs random transactions on a simulated store. */
export function caseOf(draw: Random, shape: Shape): Case {
  const { clients, values, hasRows, store } = shape;
  const keys = Array.from({ length: shape.keys }, (_, key) => `k${String(key).padStart(3, '0')}`);
  const pick = <T>(all: readonly T[]): T => all[draw.int(all.length)] as T;
  const initial = Object.fromEntries(keys.filter(() => draw.next() < 0.4).map((key) => [key, draw.int(values)]));
  const states: State[] = [new Map(Object.entries(initial))];
  /** By key: the index of the state in which it was last written. */
  const changed = new Map<string, number>();
  const hasOutcomes = draw.next() < 0.5;
  const request = (): Micro => {
    const [key, value] = [pick(keys), draw.int(values)];
    const kind = draw.int(hasRows ? 9 : 4);
    if (kind < 4) return kind < 2 ? ['r', key, null] : ['w', key, draw.next() < 0.1 ? null : value];
    if (kind < 6) return kind === 4 ? ['insert', key, value] : ['delete', key, null];
    if (kind === 6) return ['scan', [pick([null, key]), pick([null, pick(keys)])], null];
    return ['rp', pick([true, ['=', value], ['<', value], ['>', value], ['mod', 2, value % 2]] as const), null];
  };
  const execute = (requests: readonly Micro[], snapshot: number) => {
    const writes = new Map<string, Value>();
    const chaos = store === 'chaos' ? draw.int(4) : -1;
    let at = store === 'serial' ? states.length - 1 : chaos === 0 ? draw.int(states.length) : snapshot;
    const micros = requests.map((micro): Micro => {
      if (store === 'committed' || chaos === 1) at += draw.int(states.length - at);
      const held = (key: string): Value =>
        (writes.has(key) && draw.next() > (chaos < 0 ? -1 : 0.03)
          ? writes
          : states[chaos === 2 ? draw.int(states.length) : at]
        )?.get(key) ?? null;
      if (micro[0] === 'rp' || micro[0] === 'scan') {
        const rows = keys.map((key) => [key, held(key)] as const).filter(([key, value]) => selects(micro, key, value));
        return [micro[0], micro[1], Object.fromEntries(rows)] as Micro;
      }
      const [f, key, value] = micro;
      const isThere = held(key) !== null;
      if (f === 'r') return [f, key, held(key)];
      if (f === 'delete') {
        if (isThere) writes.set(key, null);
        return [f, key, hasOutcomes ? isThere : null];
      }
      if (f === 'w' || !hasOutcomes || !isThere) writes.set(key, value);
      return f === 'insert' && hasOutcomes ? [f, key, value, !isThere] : micro;
    });
    return { micros, writes };
  };
  const transactions: Transaction[] = [];
  const open = new Map<number, { began: number; snapshot: number; requests: readonly Micro[] }>();
  for (let time = 0, left = shape.transactions; left > 0 || open.size > 0;) {
    const process = draw.int(clients);
    const running = open.get(process);
    if (running === undefined) {
      if (left === 0) continue;
      left--;
      open.set(process, {
        began: time++,
        snapshot: states.length - 1,
        requests: Array.from({ length: 1 + draw.int(3) }, request),
      });
      continue;
    }
    open.delete(process);
    const { micros, writes } = execute(running.requests, running.snapshot);
    const isAborted =
      store === 'snapshot' && [...writes.keys()].some((key) => (changed.get(key) ?? 0) > running.snapshot);
    const outcome = isAborted ? 'fail' : draw.next() < 0.92 ? 'ok' : pick(['info', 'info', 'fail'] as const);
    const isApplied =
      outcome === 'ok' ||
      ((outcome === 'info' ? !hasOutcomes || store === 'chaos' : store === 'chaos') && draw.next() < 0.5);
    if (isApplied) {
      for (const key of writes.keys()) changed.set(key, states.length);
      states.push(new Map([...(states.at(-1) as State), ...writes]));
    }
    transactions.push({
      process,
      outcome,
      began: running.began,
      ended: time++,
      micros: outcome === 'ok' ? micros : running.requests,
    });
  }
  return { keys, initial, transactions };
}

/** Lets some reads return a write of another transaction, whenever that happened and whatever its outcome. */
function corrupted(draw: Random, one: Case): Case {
  const written = one.transactions.flatMap(({ micros }) => micros.filter(([f]) => f === 'w' || f === 'insert'));
  const changed = (micro: Micro): Micro => {
    const [, key, value] = (written[draw.int(written.length + 1)] ?? []) as [string?, string?, Value?];
    if (key === undefined || value === undefined) return micro;
    if (micro[0] === 'r') return ['r', key, value];
    if (micro[0] !== 'rp' && micro[0] !== 'scan') return micro;
    const others = Object.entries(micro[2] ?? {}).filter(([other]) => other !== key);
    const rows = Object.fromEntries(selects(micro, key, value) ? [...others, [key, value]] : others) as Rows;
    return [micro[0], micro[1], rows] as Micro;
  };
  const transactions = one.transactions.map((each) =>
    each.outcome === 'ok'
      ? { ...each, micros: each.micros.map((micro) => (draw.next() < 0.5 ? changed(micro) : micro)) }
      : each,
  );
  return { ...one, transactions };
}

export function historyOf({ transactions }: Case): History {
  const invoked = (micro: Micro): Json =>
    (micro[0] === 'w' || micro[0] === 'insert' ? micro.slice(0, 3) : [micro[0], micro[1], null]) as Json;
  return transactions
    .flatMap(({ process, outcome, began, ended, micros }) => [
      { index: began, time: began, process, type: 'invoke' as const, f: 'txn', value: micros.map(invoked) },
      { index: ended, time: ended, process, type: outcome, f: 'txn', value: micros as Json },
    ])
    .sort((a, b) => a.index - b.index);
}

export type Statistics = Record<IsolationLevel, { valid: number; invalid: number }>;

/**
 * Compares the search for each level with brute force. Every `spectrumEvery`-th history also goes through the spectrum,
 * and a fifth of those is explained: its minimal histories have to fail by themselves. Throws at the first difference.
 */
export function judgeRows(count: number, name: string, spectrumEvery: number): Statistics {
  const statistics = Object.fromEntries(levels.map((level) => [level, { valid: 0, invalid: 0 }])) as Statistics;
  for (let seed = 0; seed < count; seed++) {
    const draw = random(seed, name);
    const store = (['chaos', 'chaos', 'chaos', 'snapshot', 'committed'] as const)[draw.int(5)] ?? 'chaos';
    const sizes = {
      transactions: draw.next() < 0.15 ? 5 : 3 + draw.int(2),
      clients: 2 + draw.int(3),
      keys: 1 + draw.int(3),
      values: 2 + draw.int(4),
    };
    const run = caseOf(draw, { ...sizes, store, hasRows: draw.next() < 0.7 });
    const one = draw.next() < 0.5 ? corrupted(draw, run) : run;
    const history = historyOf(one);
    const fail = (what: string): never => {
      const lines = one.transactions.map((transaction) => JSON.stringify(transaction));
      throw new Error([`seed ${seed}: ${what}`, JSON.stringify(one.initial), ...lines].join('\n'));
    };
    const columns = columnsOf(history);
    const rows = rowHistory(columns, new Map(Object.entries(one.initial)));
    if ('kind' in rows && rows.objection.includes('replaced its own write')) continue;
    if ('kind' in rows) return fail(rows.objection);
    const options = { init: one.initial, now: () => 0 };
    const explains = seed % (5 * spectrumEvery) === 0;
    const models =
      seed % spectrumEvery === 0 ? checkSpectrum(columns, { ...options, only: levels, explains }).models : [];
    const holds = definitionsFor(one);
    const problemOf = problemsOf(rows);
    for (const level of levels) {
      const expected = holds(level);
      const rules = rulesFor(level);
      const alone = decideBuilt(problemOf(rules), rules, { now: () => 0, deadline: 1, bytesMax: Infinity }, false);
      if (alone.valid !== expected) fail(`${level} is ${expected}, but the search says ${alone.valid}`);
      statistics[level][expected ? 'valid' : 'invalid']++;
    }
    for (const { model, valid, explanations = [] } of models) {
      if (valid !== holds(model as IsolationLevel)) fail(`the spectrum says ${valid} for ${model}`);
      for (const { smallest } of explanations) {
        if (smallest === null) return fail(`${model} has no minimal history`);
        const again = checkSpectrum(columnsOf(smallest.operations), { ...options, only: [model], explains: false });
        if (again.models[0]?.valid !== false) fail(`the minimal history for ${model} does not fail`);
      }
    }
  }
  return statistics;
}
