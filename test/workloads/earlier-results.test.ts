/** Checkers that were written for either meaning of a completion, on correct servers and on servers that drop updates. */

import { describe, expect, it } from 'vitest';
import type { Checker, Verdict } from '../../checkers/verdict.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import { pairs } from '../../src/history/pairs.ts';
import { withExpectedCompletions } from '../../src/workloads/earlier-results.ts';

type Call = readonly [f: string, argument: Json, result: Json, key?: string];

const historyOf = (calls: readonly Call[]): History =>
  calls
    .flatMap(([f, argument, result, key = 'k']) => [
      { type: 'invoke', f, key, value: argument } as const,
      { type: 'ok', f, key, value: result } as const,
    ])
    .map((one, index) => ({ ...one, index, process: 0, time: index }));

const numbers = Array.from({ length: 30 }, (_, i) => i + 1);
const applied = (drops: boolean) => numbers.filter((n) => !drops || n % 10 !== 0);
const sum = (all: readonly number[]): number => all.reduce((a, b) => a + b, 0);

/** Each server returns what its driver would. With `drops`, every tenth update has no effect. */
const set = (result: (n: number) => Json) => (drops: boolean) =>
  historyOf([...numbers.map((n): Call => ['add', n, result(n)]), ['read', null, applied(drops)]]);
const registers = (drops: boolean) =>
  historyOf([
    ...numbers.map((n): Call => ['write', 100 + n, 'OK', `k${n}`]),
    ...numbers.map((n): Call => ['read', null, applied(drops).includes(n) ? 100 + n : null, `k${n}`]),
  ]);
const counter = (amount: (n: number) => number, result?: Json) => (drops: boolean) => {
  const total = (n: number): number => sum(applied(drops).flatMap((one) => (one <= n ? amount(one) : [])));
  return historyOf([
    ...numbers.map((n): Call => ['increment', amount(n), result ?? total(n)]),
    ['read', null, total(30)],
  ]);
};
/** The server gives each element an id, which coincides with many arguments. */
const ids = (drops: boolean) =>
  historyOf([...numbers.map((n): Call => ['add', n + 2, n]), ['read', null, applied(drops)]]);

const acknowledged = (history: History, f: string) => history.filter((one) => one.type === 'ok' && one.f === f);
const values = (operations: readonly Operation[]) => operations.map(({ value }) => value as number);
const lastRead = (history: History) => acknowledged(history, 'read').at(-1)?.value;
const failingWith = (reason: string | undefined): Verdict =>
  reason === undefined ? { valid: true } : { valid: false, reason };

/** These take an update's value from its completion. */
function noLoss(history: History): Verdict {
  const lost = values(acknowledged(history, 'add')).filter((n) => !(lastRead(history) as number[]).includes(n));
  return failingWith(lost.length === 0 ? undefined : `${lost.length} lost, first ${lost[0]}`);
}
function kept(history: History): Verdict {
  const written = new Map(acknowledged(history, 'write').map(({ key, value }) => [key, value]));
  const wrong = acknowledged(history, 'read').find(({ key, value }) => written.has(key) && written.get(key) !== value);
  return failingWith(wrong && `${wrong.key} is not ${JSON.stringify(written.get(wrong.key))}`);
}
function atLeast(history: History): Verdict {
  const least = sum(values(acknowledged(history, 'increment')));
  return failingWith(Number(lastRead(history)) < least ? `less than ${least}` : undefined);
}

/** These were written for results. */
function distinct(history: History): Verdict {
  const twice = values(acknowledged(history, 'increment')).find((n, i, all) => all.indexOf(n) < i);
  return failingWith(twice === undefined ? undefined : `${twice} was returned twice`);
}
function runningTotal(history: History): Verdict {
  let total = 0;
  for (const { invocation, completion } of pairs(history)) {
    if (invocation.f === 'increment') total += Number(invocation.value);
    if (completion?.type === 'ok' && completion.value !== total) return failingWith(`expected ${total}`);
  }
  return { valid: true };
}

const check = (own: Checker['check'], history: History, stated?: 'results') =>
  withExpectedCompletions({ name: 'own', check: own }, stated).check(history);

describe.each([
  ['a set whose adds return 1', noLoss, set(() => 1), 'arguments', '3 lost, first 10'],
  ['a set whose adds return OK', noLoss, set(() => 'OK'), 'arguments', '3 lost, first 10'],
  ['registers whose writes return OK', kept, registers, 'arguments', 'k10 is not 110'],
  ['a counter that returns its total', atLeast, counter((n) => n), 'arguments', 'less than 465'],
  ['a counter that returns 1', atLeast, counter((n) => n, 1), 'arguments', 'less than 465'],
  ['a counter that returns OK', atLeast, counter((n) => n, 'OK'), 'arguments', 'less than 465'],
  ['distinct totals of equal amounts', distinct, counter(() => 1), 'results', '9 was returned twice'],
  ['distinct totals of distinct amounts', distinct, counter((n) => n), 'results', '45 was returned twice'],
  ['exact totals', runningTotal, counter((n) => n), 'results', 'expected 55'],
  ['ids that the server gives', noLoss, ids, 'results', '3 lost, first 10'],
] as const)('a checker of %s', (_title, own, server, expected, reason) => {
  const step = expect.stringContaining('Read the argument from the invocation') as unknown;

  if (expected === 'results')
    it.each([undefined, expected])('has its verdicts if the workload states %s', (stated) => {
      expect(check(own, server(false), stated)).toEqual({ valid: true });
      expect(check(own, server(true), stated)).toEqual({ valid: false, reason });
    });
  else
    it('has the right verdict or none, and says how to read the arguments', () => {
      expect([{ valid: true }, expect.objectContaining({ valid: 'unknown', advice: step })]).toContainEqual(
        check(own, server(false)),
      );
      expect(check(own, server(true))).toMatchObject({ advice: step });
      expect(check(own, server(true)).valid).not.toBe(true);
    });
});

it('a workload that states "results" gets the verdict on those', () => {
  expect(check(kept, registers(false), 'results').valid).toBe(false);
});

it('a checker that throws at the results has no verdict, and one that throws at both ends the run', () => {
  const needs = (type: string) => (history: History) => {
    if (acknowledged(history, 'add').some(({ value }) => typeof value !== type)) throw new TypeError(`no ${type}`);
    return { valid: true };
  };
  const history = set(() => 'OK')(false);
  expect(check(needs('number'), history).valid).toBe('unknown');
  expect(check(needs('string'), history)).toEqual({ valid: true });
  expect(() => check(needs('object'), history)).toThrow('no object');
});

it('a watcher stops at the first result that is not its argument, unless the workload states what it expects', () => {
  const seenWith = (stated?: 'results'): number => {
    const seen: Operation[] = [];
    const watch = () => ({ record: (one: Operation) => void seen.push(one), violation: () => null });
    const watcher = withExpectedCompletions({ name: 'own', check: noLoss, watch }, stated).watch?.(() => 0);
    for (const operation of set(() => 1)(false)) watcher?.record(operation);
    return seen.length;
  };
  expect([seenWith(), seenWith('results')]).toEqual([3, 62]);
});
