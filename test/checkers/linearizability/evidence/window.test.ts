import { describe, expect, it } from 'vitest';
import type { FailureWindow } from '../../../../checkers/explanation/linearization.ts';
import { evidenceLines } from '../../../../checkers/explanation/lines.ts';
import { windowHeading } from '../../../../checkers/finding.ts';
import { checkLinearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { counter } from '../../../../checkers/models/counter.ts';
import { impossible, type Model } from '../../../../checkers/models/model.ts';
import type { History, Json } from '../../../../src/history/operation.ts';
import { pairs, type Pair } from '../../../../src/history/pairs.ts';
import { apply, ownStack, stackHistory } from '../own-stack.ts';
import { checkOperations } from '../../../../src/public/check.ts';

const untimed = { now: () => 0 };

/** Its states are objects, which have to be compared by content. */
const boxedStack: Model<{ readonly digits: string }> = {
  name: 'boxed-stack',
  init: { digits: '' },
  describe: ({ digits }) => JSON.stringify(digits),
  step(state, operation) {
    const digits = ownStack.step(state.digits, operation);
    return digits === impossible ? digits : { digits };
  },
};

/** The calls that had begun at the completion `end`. Those that had not returned before it have no result. */
function callsBefore(history: History, end: number): readonly Pair[] {
  const time = history[end]?.time ?? Infinity;
  return pairs(history)
    .filter(({ invocation }) => invocation.time <= time)
    .map((call) =>
      call.completion?.type === 'ok' && call.completion.index < end ? call : { ...call, completion: null },
    );
}

const precedes = ({ completion }: Pair, { invocation }: Pair): boolean =>
  completion !== null &&
  (completion.time < invocation.time ||
    (completion.process === invocation.process && completion.index < invocation.index));

/** Tries all orders. Returns the states that `anchor` leaves in the valid ones; it is empty if there is none. */
function bruteForce(
  calls: readonly Pair[],
  anchor: number | null,
  results?: ReadonlyMap<number, unknown>,
): ReadonlySet<string> {
  const found = new Set<string>();
  const tried = new Set<string>();
  const visit = (rest: readonly Pair[], state: string, left: string): void => {
    const here = `${rest.map(({ invocation }) => invocation.index).join()} ${state} ${left}`;
    if (tried.has(here)) return;
    tried.add(here);
    if (rest.every(({ completion }) => completion === null)) found.add(JSON.stringify(left));
    for (const call of rest.filter((one) => !rest.some((other) => precedes(other, one)))) {
      const [next, result] = apply(state, call.invocation.f, call.invocation.value);
      if (call.completion !== null && call.completion.value !== result) continue;
      if (results !== undefined && results.get(call.invocation.index) !== result) continue;
      visit(
        rest.filter((other) => other !== call),
        next,
        call.invocation.index === anchor ? next : left,
      );
    }
  };
  visit(calls, '', '');
  return found;
}

/** A window has four of the possible states at most, and says whether those are all. */
function expectStates({ states, statesComplete }: FailureWindow, expected: ReadonlySet<string>, seed: number): void {
  const wrong = states.filter((state) => !expected.has(state));
  expect({ wrong, count: new Set(states).size, statesComplete }, `seed ${seed}`).toEqual({
    wrong: [],
    count: Math.min(4, expected.size),
    statesComplete: expected.size <= 4,
  });
}

const sequential = (calls: readonly (readonly [f: string, input: Json, output: Json])[]): History =>
  calls.flatMap(([f, input, output], i) => [
    { index: 2 * i, time: 2 * i, process: 0, type: 'invoke', f, value: input },
    { index: 2 * i + 1, time: 2 * i + 1, process: 0, type: 'ok', f, value: output },
  ]);

describe("the window of a failure under a user's model", () => {
  it.each([
    ['concurrent calls', { clients: 5 }],
    ['timeouts', { clients: 5, timeouts: 0.1 }],
    ['a coarse clock', { clients: 4, tick: 4 }],
  ])('has the states that brute force finds, with %s', { tags: ['long'] }, (_, options) => {
    const seen = { known: 0, several: 0 };
    for (let seed = 0; seed < 50; seed++) {
      const history = stackHistory(seed, { count: 15, staleAfter: 7, readsLate: true, ...options });
      const [failure] = checkLinearizable(history, boxedStack, untimed).failures;
      if (failure === undefined) continue;
      const window = failure.window as FailureWindow;
      const { after, states, order } = window;
      expectStates(window, bruteForce(callsBefore(history, failure.completion), after?.operation ?? null), seed);
      expect(order).toMatchObject({ start: states[0], failed: { operation: failure.invocation } });
      expect(bruteForce(callsBefore(failure.shrunk?.operations ?? [], Infinity), null).size, `seed ${seed}`).toBe(0);
      if (after !== null) seen[states.length === 1 ? 'known' : 'several']++;
    }
    expect(seen.known).toBeGreaterThan(5);
    expect(seen.several).toBeGreaterThan(0);
  });

  it.each([
    ['rejects', (): typeof impossible => impossible],
    ['ignores', (state: string) => state],
    [
      'throws for',
      (): never => {
        throw new TypeError('no output');
      },
    ],
  ])('uses the recorded results if the model %s a call without one', { tags: ['long'] }, (_, otherwise) => {
    const model: Model<string> = {
      ...ownStack,
      step: (state, call) => (call.output === null ? otherwise(state) : ownStack.step(state, call)),
    };
    let failures = 0;
    for (let seed = 0; seed < 25; seed++) {
      const history = stackHistory(seed, { count: 15, staleAfter: 7, readsLate: true, clients: 5 });
      const [failure] = checkLinearizable(history, model, { ...untimed, linearization: true }).failures;
      if (failure === undefined) continue;
      failures++;
      const window = failure.window as FailureWindow;
      const results = new Map(
        pairs(history).map(({ invocation, completion }) => [invocation.index, completion?.value]),
      );
      const expected = bruteForce(callsBefore(history, failure.completion), window.after?.operation ?? null, results);
      expectStates(window, expected, seed);
      if (failure.shrunk !== null)
        expect(bruteForce(callsBefore(failure.shrunk.operations, Infinity), null).size).toBe(0);
    }
    expect(failures).toBeGreaterThan(3);
  });

  it('has a few operations of a long history, and replaces the failing history', () => {
    const history = stackHistory(1, { count: 1000, staleAfter: 700 });
    const { failures, findings } = checkLinearizable(history, ownStack, untimed);
    const [failure] = failures;
    expect(findings).toMatchObject([{ smallest: null, window: { statesComplete: true } }]);
    expect(failure?.window?.order.skipped).toBeGreaterThan(680);
    expect(failure?.window?.order.steps.length).toBeLessThan(20);
  });

  it('leaves the shrinking of a long history until `shrunk` is read', () => {
    let steps = 0;
    const counting: Model<number> = {
      name: 'counting',
      init: 0,
      step(count, { f, output }) {
        steps++;
        return f === 'add' ? count + 1 : output === count ? count : impossible;
      },
    };
    const adds = Array.from({ length: 70 }, (_, i) => ({ f: 'add', start: 2 * i, end: 2 * i + 1 }));
    const [failure] = checkOperations([...adds, { output: 3, start: 200, end: 201 }], counting, untimed).failures;
    const before = steps;
    expect(failure?.shrunk?.operations).toHaveLength(2 * 5);
    expect(steps).toBeGreaterThan(before);
  });

  const sum: Model<number> = {
    name: 'register',
    init: 0,
    step: (state, { f, input, output, outcome }) =>
      f === 'write' ? state + Number(input) : outcome !== 'ok' || output === state ? state : impossible,
  };
  const ones = (f: string, length: number) => Array.from({ length }, () => [f, 1, null] as const);

  it('is printed with the state that a stale read saw', () => {
    const history = sequential([...ones('write', 100), ['read', null, 50]]);
    expect(evidenceLines(checkLinearizable(history, sum, untimed), history, sum).slice(2)).toEqual([
      'Known state after process 0 write(1) -> absent (198 to 199):',
      '  100',
      'One order of the operations after it; the other orders fail too:',
      '  process 0 read() -> 50 (200 to 201) => impossible',
      'In this order, its result was last possible after:',
      '  process 0 write(1) -> absent (98 to 99) => 50',
      'Possible states just before it: 100',
    ]);
  });

  it('shows a state in full that is too long for a sentence', () => {
    const ids: Model<ReadonlySet<Json>> = {
      name: 'ids',
      init: new Set(),
      step: (used, { output }) => (used.has(output) ? impossible : new Set(used).add(output)),
    };
    const all = Array.from({ length: 70 }, (_, id) => id);
    const history = sequential([...all, 35].map((id) => ['next', null, id]));
    expect(checkLinearizable(history, ids, untimed).failures[0]?.window?.states).toEqual([`Set{${all.join()}}`]);
  });

  it('does not call a state known if the proof ran out of time', () => {
    const history = sequential([...ones('write', 100), ['read', null, 50]]);
    let time = 0;
    const slow = { ...sum, describe: (state: number) => ((time += 800), String(state)) };
    const window = checkLinearizable(history, slow, { now: () => time }).failures[0]?.window as FailureWindow;
    expect(windowHeading(window)).toBe('A possible state (there may be others)');
  });

  it.each([
    ['its name', sum],
    ['its family', { ...sum, family: 'register' } as const],
  ])('does not take a model for a register because of %s', (_, model) => {
    // For a register, the first write would be overwritten, and left out.
    const history = sequential([
      ['write', 1, 1],
      ['write', 2, 2],
      ['write', 4, 4],
      ['read', null, 6],
    ]);
    const [failure] = checkLinearizable(history, model, { ...untimed, methods: 'search' }).failures;
    expect(failure?.shrunk?.positions).toContain(0);
    expect(failure?.window?.order.steps.map(({ state }) => state)).toEqual(['1', '3', '7']);
  });

  it('is given for a bundled model only if its failing history is long', () => {
    const windowOf = (length: number) =>
      checkLinearizable(sequential([...ones('add', length), ['read', null, length - 1]]), counter, untimed).failures[0]
        ?.window;
    expect(windowOf(3)).toBeUndefined();
    expect(windowOf(25)).toMatchObject({ states: ['25'], statesComplete: true });
  });
});
