import { describe, expect, test } from 'vitest';
import { evidenceLines } from '../../../checkers/explanation/lines.ts';
import { confirmViolation } from '../../../checkers/linearizability/confirm.ts';
import { search } from '../../../checkers/linearizability/general/search.ts';
import { checkLinearizable, type CheckOptions } from '../../../checkers/linearizability/linearizable.ts';
import { beyondBounds, withBounds } from '../../../checkers/linearizability/timeout-bounds.ts';
import type { TimeoutBounds } from '../../../checkers/linearizability/verdict.ts';
import { operationAt, type Part } from '../../../checkers/linearizability/part.ts';
import { counter } from '../../../checkers/models/counter.ts';
import { complete, impossible, type Model } from '../../../checkers/models/model.ts';
import { register } from '../../../checkers/models/register.ts';
import { checkOperations } from '../../../src/check/check.ts';
import { random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { Json } from '../../../src/history/operation.ts';
import { history, type Line } from '../build.ts';
import { coarsened } from '../coarse-clock.ts';
import type { Shape } from '../random-history.ts';
import { rounds } from '../rounds.ts';
import { kinds, type Kind } from './general/kinds.ts';
import { hasty, partsOf, tunings } from './general/trial.ts';
import { subsetSum } from './hard.ts';

/** Tries every order of the part's operations. It takes the bounds from their definition, and counts calls itself. */
function hasOrder(
  { outcomes, init }: Kind,
  part: Part,
  { effects = Infinity, delay = Infinity }: TimeoutBounds,
): boolean {
  const operations = Array.from({ length: part.count }, (_, place) => operationAt(part, place));
  const mustPrecede = (earlier: number, later: number): boolean => {
    const { outcome, completed } = operations[earlier] ?? expect.unreachable();
    const { invoked } = operations[later] ?? expect.unreachable();
    if (outcome !== 'info') return completed < invoked;
    const row = part.row[earlier] as number;
    const recorded = part.columns.completed[row] as number;
    const timeout = Number.isNaN(part.columns.completedAt[row]) ? (part.columns.invoked[row] as number) : recorded;
    return operations.filter((other) => other.invoked > timeout && other.invoked <= invoked).length > delay;
  };
  const extend = (order: readonly number[], value: Json, spent: number): boolean =>
    operations.every(({ outcome }, place) => outcome === 'info' || order.includes(place)) ||
    operations.some((operation, place) => {
      const cost = Number(operation.outcome === 'info');
      if (order.includes(place) || spent + cost > effects || order.some((done) => mustPrecede(place, done)))
        return false;
      return outcomes(value, operation).some((next) => extend([...order, place], next, spent + cost));
    });
  return extend([], init, 0);
}

const shapes: readonly Shape[] = [
  { operations: 7, processes: 1, values: 3, unknown: 0.4, lies: 0.5 },
  { operations: 7, processes: 2, values: 2, unknown: 0.4, lies: 0.3 },
  { operations: 7, processes: 4, values: 3, unknown: 0.5, lies: 0.3 },
];

function sample(kind: Kind, seed: number) {
  const rng = random(seed, 'timeout bounds');
  const operations = kind.make(rng, shapes[seed % shapes.length] as Shape);
  const model = complete(kind.model);
  const [part] = partsOf(model, columnsOf(operations));
  const bounds = rng.pick([
    { effects: rng.int(3) },
    { delay: rng.int(3) },
    { effects: 1 + rng.int(2), delay: rng.int(3) },
  ]);
  return { operations, model, part, bounds };
}

// The random histories of the lock have three operations, which is too few for a bound to matter.
describe.each(Object.entries(kinds).filter(([name]) => name !== 'lock'))('%s', (_name, kind) => {
  test(
    'under stated bounds, the check, the search and the plain search agree with brute force',
    { tags: ['long'] },
    () => {
      let decidedByBounds = 0;
      for (let seed = 0; seed < Math.max(400, rounds(2000)); seed++) {
        const { operations, model, part, bounds } = sample(kind, seed);
        if (part === undefined) continue;
        const isValid = hasOrder(kind, part, bounds);
        if (isValid !== hasOrder(kind, part, {})) decidedByBounds++;
        const verdict = checkLinearizable(operations, kind.model, { timeoutBounds: bounds });
        expect([verdict.valid, verdict.confirmed], `seed ${seed}`).toEqual([isValid, true]);
        const bounded = withBounds(part, bounds);
        const found = search(model, bounded, tunings[seed % tunings.length]).advance(() => false);
        expect(found, `seed ${seed}`).toBe(isValid ? 'valid' : 'invalid');
        expect(confirmViolation(model, bounded).kind, `seed ${seed}`).toBe(isValid ? 'refuted' : 'confirmed');
      }
      expect(decidedByBounds).toBeGreaterThan(5);
    },
  );

  test('each bounded answer that the search has on its way is true', { tags: ['long'] }, () => {
    let answers = 0;
    for (let seed = 0; seed < Math.max(400, rounds(2000)); seed++) {
      const { model, part } = sample(kind, seed);
      if (part === undefined) continue;
      const running = search(model, part, { ...hasty, boundedShare: 100 });
      const claimed = new Map<string, TimeoutBounds>();
      const found = running.advance(() => {
        const { bounds } = running.bounded() ?? {};
        if (bounds !== undefined) claimed.set(JSON.stringify(bounds), bounds);
        return false;
      });
      expect(found, `seed ${seed}`).toBe(hasOrder(kind, part, {}) ? 'valid' : 'invalid');
      for (const bounds of claimed.values()) expect(hasOrder(kind, part, bounds), `seed ${seed}`).toBe(false);
      answers += claimed.size;
    }
    expect(answers).toBeGreaterThan(5);
  });

  test(
    'a coarse clock does not make a history invalid that is within the bounds on effects',
    { tags: ['long'] },
    () => {
      for (let seed = 0; seed < rounds(600); seed++) {
        const { operations } = sample(kind, seed);
        const options = { timeoutBounds: { effects: seed % 3 } };
        if (checkLinearizable(operations, kind.model, options).valid !== true) continue;
        const coarse = { ...columnsOf(coarsened(operations, 2 + (seed % 4))), concurrentTies: true } as const;
        expect(checkLinearizable(coarse, kind.model, options).valid, `seed ${seed}`).toBe(true);
      }
    },
  );
});

/** `append` returns the new length, and `length` the current one. */
const log: Model<readonly Json[]> = {
  name: 'log',
  init: [],
  step(entries, { f, input, output, outcome }) {
    const next = f === 'append' ? [...entries, input] : entries;
    return outcome !== 'ok' || output === next.length ? next : impossible;
  },
};

const call = (f: string, input: Json, output: Json, process = 0): Line[] => [
  [process, 'invoke', f, input],
  [process, 'ok', f, output],
];
const times = (count: number, lines: (i: number) => readonly Line[]): Line[] =>
  Array.from({ length: count }, (_, i) => lines(i + 1)).flat();
const oneByOne = (count: number): Line[] =>
  times(count, (i) => [
    [i, 'invoke', 'append', i],
    [i, 'info', 'append', i],
  ]);
const together = (count: number): Line[] => [
  ...times(count, (i) => [[i, 'invoke', 'append', i]]),
  ...times(count, (i) => [[i, 'info', 'append', i]]),
];
const shrinking = [...call('append', 'last', 1), ...call('length', null, 0)];

/** The clock counts the model's steps, so that the result does not depend on the machine. */
function checkWithin(steps: number, lines: readonly Line[], options: CheckOptions = {}) {
  let time = 0;
  const counting: typeof log = { ...log, step: (state, operation) => (time++, log.step(state, operation)) };
  return checkLinearizable(history(...lines), counting, { timeBudgetMs: steps, now: () => time, ...options });
}

test('twelve timeouts and a stale read are unknown, with a bounded answer that names the read', () => {
  const lines = [...oneByOne(12), ...shrinking];
  const verdict = checkWithin(60_000, lines);
  const [{ bounds = {}, operation, finding } = expect.unreachable()] = verdict.undecided;
  expect(verdict).toMatchObject({ valid: 'unknown', findings: [], failures: [] });
  expect(operation).toBe(26);
  expect(bounds.effects).toBeGreaterThanOrEqual(2);
  expect(verdict.reason).toContain(
    `process 0 x.length() -> 0, but no order allows that, unless ${beyondBounds(bounds)};`,
  );
  expect(finding?.window?.order.steps.map(({ text }) => text)).toEqual(['x.append("last") -> 1']);
  expect(evidenceLines(verdict, history(...lines), log).slice(0, 2)).toEqual([
    'The operation that has no place in any order within these bounds:',
    '  process 0 x.length() -> 0 (26 to 27)',
  ]);
  expect(checkWithin(60_000, lines, { timeoutBounds: bounds })).toMatchObject({
    valid: false,
    failures: [{ invocation: 26, bounds, shrunk: null }],
  });
});

test('calls that time out together get a bound on their effects', () => {
  const { undecided } = checkWithin(100_000, [...together(16), ...shrinking]);
  expect(undecided).toMatchObject([{ operation: 34, bounds: { effects: expect.any(Number) as number } }]);
});

test('the answer names an update with a wrong result, and not the read that saw its effect first', () => {
  const lines: Line[] = [
    ...oneByOne(12),
    ...times(40, () => call('length', null, 0)),
    [20, 'invoke', 'append', 'a'],
    ...call('length', null, 1),
    [20, 'ok', 'append', 0],
  ];
  expect(checkWithin(300_000, lines).undecided).toMatchObject([{ operation: 104, bounds: {} }]);
});

test('a very late effect is valid, unless the stated bounds rule it out', () => {
  const lines = [...oneByOne(1), ...times(600, () => call('length', null, 0)), ...call('length', null, 1)];
  const within = (timeoutBounds: TimeoutBounds) => checkLinearizable(history(...lines), log, { timeoutBounds });
  expect([{}, { delay: 600 }, { effects: 1 }].map((bounds) => within(bounds).valid)).toEqual([true, true, true]);
  expect(within({ effects: 0 }).valid).toBe(false);
  expect(within({ delay: 599 }).reason).toContain(
    'unless a timed-out call took effect over 599 calls late, which the stated bounds rule out',
  );
});

test('a violation that a near-linear method finds does not mention the stated bounds', () => {
  const lines: Line[] = [[1, 'invoke', 'write', 1], [1, 'info', 'write', 1], ...call('read', null, 2)];
  const [failure] = checkLinearizable(history(...lines), register, { timeoutBounds: { effects: 0 } }).failures;
  expect(failure).not.toHaveProperty('bounds');
  expect(failure?.shrunk?.operations).toHaveLength(2);
});

test('an unknown verdict without timeouts names the operation at which the search got stuck', () => {
  let time = 0;
  const verdict = checkLinearizable(history(...subsetSum('x')), counter, { timeBudgetMs: 50, now: () => time++ });
  expect(verdict.undecided).toMatchObject([{ operation: 42, explained: 1 }]);
  expect(verdict.undecided[0]).not.toHaveProperty('bounds');
  expect(verdict.reason).toContain(`the search got stuck where process 0 read x = ${2 ** 40 + 1};`);
});

test.each([{ delay: -1 }, { effects: 1.5 }, { efects: 1 }])('the bounds %o are refused', (timeoutBounds) => {
  expect(() => checkOperations([], register, { timeoutBounds })).toThrow(TypeError);
});

test.each([
  [{ delay: 0 }, 'a timed-out call took effect after its timeout'],
  [{ effects: 0, delay: 8 }, 'a timed-out call took effect'],
  [{ effects: 3, delay: 32 }, 'more than 3 timed-out calls took effect, or one came over 32 calls late'],
])('%o are broken if %s', (bounds, clause) => {
  expect(beyondBounds(bounds)).toBe(clause);
});
