/** Small code confirms both verdicts. A model that claims the wrong family stands for a fast method with a bug. */

import { describe, expect, test } from 'vitest';
import { generalSearch, methods } from '../../../checkers/linearizability/decision.ts';
import { explainedFailure } from '../../../checkers/linearizability/evidence/failure.ts';
import { failingPrefix } from '../../../checkers/linearizability/evidence/prefix.ts';
import type { Method } from '../../../checkers/linearizability/method.ts';
import { stack } from '../../../checkers/models/queue-and-stack.ts';
import { NEVER } from '../../../src/history/columns.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { splitIntoParts, subPart, type Part } from '../../../checkers/linearizability/part.ts';
import { streaming } from '../../../checkers/linearizability/streaming.ts';
import { wgl } from '../../../checkers/linearizability/wgl.ts';
import { bundled, complete, impossible, type Model } from '../../../checkers/models/model.ts';
import { register } from '../../../checkers/models/register.ts';
import { random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import { checkOperations } from '../../../src/public/check.ts';
import { history, type Line } from '../build.ts';
import { randomRegisterHistory } from '../random-history.ts';
import { partsOf } from './general/trial.ts';

const call = (f: string, input: Json, output: Json): Line[] => [
  [0, 'invoke', f, input],
  [0, 'ok', f, output],
];
/** Writes of 1 to `writes`, and then a read. */
const readAfter = (writes: number, seen: number): History =>
  history(...Array.from({ length: writes }, (_, i) => call('write', i + 1, i + 1)).flat(), ...call('read', null, seen));

const withReads = (isPossible: boolean): Model<Json> =>
  bundled<Json>({
    ...register,
    step: (state, { f, input }) => (f === 'write' ? input : isPossible ? state : impossible),
  });
const bug = expect.stringContaining('a bug in Clew: register-zones') as string;

describe('the plain search', () => {
  const model = { ...register, equal: Object.is };
  function partOf(lines: History): Part | undefined {
    const split = splitIntoParts(complete(register), columnsOf(lines));
    return split.kind === 'parts' ? split.parts.at(0) : undefined;
  }

  test('agrees with the fast methods on random histories', () => {
    const verdicts = new Set<unknown>();
    for (let seed = 0; seed < 200; seed++) {
      const shape = { operations: 10, processes: 4, values: 3, unknown: 0.15, lies: 0.2 };
      const lines = randomRegisterHistory(random(seed), shape);
      const part = partOf(lines);
      const { valid } = checkLinearizable(lines, register, { evidence: false, replayWitnesses: false });
      expect(part === undefined || wgl(model, part, Infinity), `seed ${seed}`).toBe(valid);
      verdicts.add(valid);
    }
    expect(verdicts).toEqual(new Set([true, false]));
  });

  test('gives up after its number of calls', () => {
    const part = partOf(readAfter(5, 1)) as Part;
    expect([5, 6].map((callsMax) => wgl(model, part, callsMax))).toEqual([null, false]);
  });

  test("keeps the order of a client's calls that touch", () => {
    const calls = [0, 1].flatMap((client) => [
      { client, f: 'write', input: client, start: 0, end: 0 },
      { client, f: 'read', output: client === 0 ? null : 1, start: 0, end: 0 },
    ]);
    expect(checkOperations(calls, register)).toMatchObject({ valid: false, confirmed: true });
  });
});

describe('a verdict says that it was confirmed', () => {
  test('by the replay of its order', () => {
    expect(checkLinearizable(readAfter(3, 3), register)).toMatchObject({ valid: true, confirmed: true });
  });

  test.each([
    [3, false, 'history'],
    [100, true, 'history'],
    [600, true, 'shrunk'],
    [100, false, undefined],
  ])('after %i writes, with evidence: %s, on %s', (writes, evidence, on) => {
    const { valid, confirmed, failures } = checkLinearizable(readAfter(writes, 1), register, {
      evidence,
      now: () => 0,
    });
    expect([valid, confirmed, failures[0]?.confirmedOn]).toEqual([false, on !== undefined, on]);
  });

  test.each([1, 3])('only if the option is on (a read of %i)', (seen) => {
    expect(checkLinearizable(readAfter(3, seen), register, { replayWitnesses: false }).confirmed).toBe(false);
  });

  test('only if the replay ends within the time budget', () => {
    let time = 0;
    const slow = bundled<Json>({
      ...register,
      step(state, operation) {
        time++;
        return register.step(state, operation);
      },
    });
    const verdict = checkLinearizable(readAfter(2000, 2000), slow, { now: () => time, timeBudgetMs: 100 });
    expect(verdict).toMatchObject({ valid: true, confirmed: false });
  });
});

describe('a wrong answer of a fast method is unknown, and reported as a bug', () => {
  const unknown = { valid: 'unknown', reason: bug, failures: [], parts: { valid: 0, invalid: 0, unknown: 1 } };

  test('if it is valid', () => {
    expect(checkLinearizable(readAfter(3, 3), withReads(false))).toMatchObject(unknown);
  });

  test.each([3, 100, 600])('if it is invalid after %i writes', (writes) => {
    expect(checkLinearizable(readAfter(writes, 1), withReads(true), { now: () => 0 })).toMatchObject(unknown);
  });

  test('and ends no run', () => {
    const violations = [register, withReads(true)].map((model) => {
      let time = 0;
      const growing = streaming(model, { now: () => time });
      for (const line of readAfter(3, 1)) growing.record(line);
      time = 1e6;
      return growing.check()?.confirmedOn;
    });
    expect(violations).toEqual(['history', undefined]);
  });
});

describe('a counterexample whose excuse was left out', () => {
  const timeouts = (count: number): Line[] =>
    Array.from({ length: count }, (_, i): Line[] => [
      [1 + i, 'invoke', 'pop', null],
      [1 + i, 'info', 'pop', null],
    ]).flat();
  const pushes = (count: number): Line[] => Array.from({ length: count }, (_, i) => call('push', i, i)).flat();
  /** Too long for the plain search. The last pop is right if the timed-out ones took all values above it. */
  const popOfBottom = (above: number, timedOut: number): History =>
    history(
      ...Array.from({ length: 100 }, (_, i) => [...call('push', `a${i}`, null), ...call('pop', null, `a${i}`)]).flat(),
      ...pushes(1 + above),
      ...timeouts(timedOut),
      ...call('pop', null, 0),
    );

  /** Runs `check` while the method of stacks has a bug. */
  function ignoringTimeouts<Result>(check: () => Result): Result {
    const all = methods.stack as Method[];
    const right = all[0] as Method;
    all[0] = {
      name: right.name,
      decide(model, part) {
        const isKept = (place: number): boolean =>
          part.returned[place] !== NEVER || part.columns.names[part.f[place] as number] === 'push';
        const answer = right.decide(model, subPart(part, [...part.row.keys()].filter(isKept)));
        return answer.kind === 'invalid' ? { kind: 'invalid' } : right.decide(model, part);
      },
    };
    try {
      return check();
    } finally {
      all[0] = right;
    }
  }

  test.each([1, 30])('is not confirmed by the method that missed the excuse (%i timeouts)', (count) => {
    const check = () => checkLinearizable(popOfBottom(1, count), stack, { now: () => 0 });
    expect(check().valid).toBe(true);
    expect(ignoringTimeouts(check)).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('a bug in Clew: stack-from-bottom') as string,
    });
  });

  test.each([1, 14])('is confirmed if its %i timeouts are too few', (count) => {
    expect(checkLinearizable(popOfBottom(count + 1, count), stack, { now: () => 0 })).toMatchObject({
      valid: false,
      failures: [{ confirmedOn: 'shrunk' }],
    });
  });
});

describe('a violation that is too long for the plain search, and does not shrink', () => {
  /** What becomes of the claim of the general search that the last read has no order. */
  function claimedFailure(seen: Json) {
    const model = complete(register as Model<unknown>);
    const lines = history(
      ...Array.from({ length: 600 }, (_, i) => call('write', i, i)).flat(),
      [1, 'invoke', 'write', 'a'],
      [2, 'invoke', 'write', 'b'],
      [1, 'ok', 'write', 'a'],
      [2, 'ok', 'write', 'b'],
      ...call('read', null, seen),
    );
    const [part = expect.unreachable()] = partsOf(model, columnsOf(lines));
    const prefix = failingPrefix(model, part, { explained: part.count - 1, core: null }, () => false);
    return explainedFailure(model, generalSearch, prefix, { now: () => 0, deadline: 1 });
  }

  test.each(['a', 'b'])('is refuted if an order of the last writes ends with %s', (seen) => {
    expect(claimedFailure(seen).problem).toContain('the plain search found an order');
  });

  test('stands if no order does', () => {
    expect(claimedFailure(599).problem).toBeUndefined();
  });
});
