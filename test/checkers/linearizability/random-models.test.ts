import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { search } from '../../../checkers/linearizability/general/search.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { operationAt, type Part } from '../../../checkers/linearizability/part.ts';
import { complete, impossible, type Model, type ModelOperation } from '../../../checkers/models/model.ts';
import { nondeterministic } from '../../../checkers/models/nondeterministic.ts';
import { prepareModel } from '../../../checkers/models/own-model.ts';
import { register } from '../../../checkers/models/register.ts';
import { random, type Random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import { NEVER } from '../../../src/history/columns.ts';
import { history, type Line } from '../build.ts';
import { coarsened } from '../coarse-clock.ts';
import { randomRegisterHistory } from '../random-history.ts';
import { rounds } from '../rounds.ts';
import { partsOf, tunings } from './general/trial.ts';

const stateCount = 4;

/** A way to write the numbers below `stateCount` as states. */
const encoding = <State>(write: (n: number) => State, read: (state: State) => number, fields = {}) => ({
  write,
  read: read as (state: unknown) => number,
  fields,
});
const oneOf = (...values: unknown[]) =>
  encoding(
    (n) => values[n],
    (state) => values.findIndex((value) => Object.is(value, state)),
  );
const rotated = (n: number) => [0, 1, 2, 3].map((i) => (n + i) % stateCount);
const symbol = Symbol('n');

class Secret {
  readonly kind = 'secret';
  readonly #n: number;
  constructor(n: number) {
    this.#n = n;
  }
  get n() {
    return this.#n;
  }
}

const encodings = {
  numbers: oneOf(0, -0, NaN, Infinity),
  'empty values': oneOf(undefined, null, false, ''),
  'values that print alike': oneOf(1, 1n, '1', Symbol('1')),
  'objects that differ only by reference': oneOf({}, {}, [], []),
  'nested objects': encoding(
    (n) => ({ a: [{ n }] }),
    (state) => Number(state.a[0]?.n),
  ),
  'the members of a Set': encoding(
    (n) => new Set([n]),
    (state) => Number([...state][0]),
  ),
  'the order of a Set': encoding(
    (n) => new Set(rotated(n)),
    (state) => Number([...state][0]),
  ),
  'the order of a Map': encoding(
    (n) => new Map(rotated(n).map((i) => [i, 0])),
    (state) => Number([...state.keys()][0]),
  ),
  'the order of properties': encoding(
    (n) => Object.fromEntries(rotated(n).map((i) => [`k${i}`, i])),
    (state) => Number(Object.values(state)[0]),
  ),
  'an unordered Map of objects': encoding(
    (n) => new Map([[{ low: n % 2 }, [n >> 1]]]),
    (state) => Number(Array.from(state, ([{ low }, [high]]) => low + 2 * Number(high))[0]),
    { unordered: true },
  ),
  'private fields': encoding(
    (n) => new Secret(n),
    (state) => state.n,
  ),
  'properties named by symbols': encoding(
    (n) => ({ [symbol]: n }),
    (state) => state[symbol],
  ),
  'properties of arrays': encoding(
    (n) => Object.assign([], { n }),
    (state) => state.n,
  ),
  closures: encoding(
    (n) => () => n,
    (state) => state(),
  ),
  dates: encoding((n) => new Date(n), Number),
  bytes: encoding(
    (n) => Uint8Array.of(9, n).subarray(1),
    (state) => Number(state[0]),
  ),
  cycles: encoding(
    (n) => {
      const state = { left: {}, right: {}, n };
      return Object.assign(state, { left: state, right: state });
    },
    (state) => state.n,
  ),
  'lists with `equal`': encoding((n) => [n], Number, { equal: isDeepStrictEqual }),
  'lists with `observes`': encoding((n) => [n], Number, { observes: ({ input }: ModelOperation) => input === 0 }),
};

type Automaton = (state: number, input: number, process: number) => readonly { next: number; output: number }[];

/** The input 0 only reads. Other inputs leave some states as they are. */
function randomAutomaton(rng: Random, branches: number): Automaton {
  const move = (state: number, input: number) => ({
    next: input === 0 || rng.int(3) === 0 ? state : rng.int(stateCount),
    output: rng.int(3),
  });
  const table = new Map<string, ReturnType<Automaton>>();
  for (let state = 0; state < stateCount; state++)
    for (const input of [0, 1, 2, 3])
      for (const parity of [0, 1])
        table.set(
          `${state}${input}${parity}`,
          Array.from({ length: 1 + rng.int(branches) }, () => move(state, input)),
        );
  return (state, input, process) => table.get(`${state}${input}${process % 2}`) ?? [];
}

function randomLines(rng: Random, automaton: Automaton, readsProcess: boolean): readonly Line[] {
  const clients = Array.from({ length: 2 + rng.int(4) }, (_, process) => ({ process, input: -1, output: -1 }));
  const timeouts = rng.pick([0, 0.3]);
  const lines: Line[] = [];
  for (let state = 0; lines.length < 15;) {
    const client = rng.pick(clients);
    const { process, input, output } = client;
    if (input < 0) lines.push([process, 'invoke', 'call', (client.input = rng.int(4))]);
    else if (output < 0)
      ({ next: state, output: client.output } = rng.pick(automaton(state, input, readsProcess ? process : 0)));
    else {
      const timesOut = rng.next() < timeouts;
      lines.push([process, timesOut ? 'info' : 'ok', 'call', rng.int(4) === 0 ? rng.int(3) : output]);
      Object.assign(client, { process: timesOut ? process + 5 : process, input: -1, output: -1 });
    }
  }
  return lines;
}

function withPredecessors(rng: Random, part: Part): Part {
  const { returned } = part;
  const predecessor = returned.map((end, place) => {
    const earlier = place - 1 - rng.int(2);
    return rng.int(3) > 0 && (returned[earlier] ?? NEVER) < end ? earlier : -1;
  });
  return { ...part, predecessor };
}

type Step = (state: number, operation: ModelOperation) => readonly number[];

const mustWait = (part: Part, place: number, left: readonly number[]): boolean =>
  left.some(
    (other) => Number(part.returned[other]) < Number(part.invoked[place]) || other === part.predecessor?.[place],
  );

/** Tries every order, and compares no states. */
function hasOrder(part: Part, step: Step, state: number, left: readonly number[]): boolean {
  if (left.every((place) => part.returned[place] === NEVER)) return true;
  return left.some(
    (place, i) =>
      !mustWait(part, place, left) &&
      step(state, operationAt(part, place)).some((next) => hasOrder(part, step, next, left.toSpliced(i, 1))),
  );
}

test.each(Object.entries(encodings))(
  'random models whose states are %s agree with brute force',
  (name, { write, read, fields }) => {
    const verdicts = new Set<boolean>();
    for (let seed = 0; seed < rounds(150); seed++) {
      const rng = random(seed, name);
      const [readsProcess, branches] = [rng.int(3) === 0, rng.pick([1, 1, 2])];
      const automaton = randomAutomaton(rng, branches);
      const step: Step = (state, operation) =>
        automaton(state, Number(operation.input), readsProcess ? operation.process : 0)
          .filter(({ output }) => operation.outcome === 'info' || output === operation.output)
          .map(({ next }) => next);
      const encoded = (state: unknown, operation: ModelOperation) => step(read(state), operation).map<unknown>(write);
      const common = { name, init: write(0), ...fields };
      const written: Model<unknown> =
        branches > 1
          ? nondeterministic({ ...common, step: encoded })
          : { ...common, step: (state, operation) => [...encoded(state, operation), impossible][0] };
      const model = complete(prepareModel(written));
      for (const plain of partsOf(model, columnsOf(history(...randomLines(rng, automaton, readsProcess))))) {
        const part = rng.int(3) === 0 ? withPredecessors(rng, plain) : plain;
        const isValid = hasOrder(part, step, 0, [...part.row.keys()]);
        const way = search(model, part, { ...rng.pick(tunings), workPerStep: 128 });
        let answer = 'stopped';
        while (answer === 'stopped') answer = way.advance(() => rng.int(3) === 0);
        expect(answer, `seed ${seed}`).toBe(isValid ? 'valid' : 'invalid');
        verdicts.add(isValid);
        const order = isValid ? [...way.witness()] : [];
        expect(order.filter((place, i) => mustWait(part, place, order.slice(i)))).toEqual([]);
      }
    }
    expect(verdicts.size).toBe(2);
  },
);

test('on longer histories, a register with only init and step agrees with the bundled one', () => {
  const verdicts = new Set<string>();
  for (let seed = 0; seed < rounds(200); seed++) {
    const rng = random(seed, 'longer');
    const shape = { operations: 40, processes: 3 + rng.int(4), values: 3, unknown: rng.pick([0, 0.08]), lies: 0.06 };
    const exact = randomRegisterHistory(rng, shape);
    const columns = columnsOf(seed % 2 === 0 ? exact : coarsened(exact, 2 + rng.int(6)));
    const expected = checkLinearizable(columns, register, { evidence: false }).valid === true ? 'valid' : 'invalid';
    const model = complete<unknown>(prepareModel({ init: register.init, step: register.step }));
    const answers = partsOf(model, columns).map((part) => search(model, part, rng.pick(tunings)).advance(() => false));
    expect(answers, `seed ${seed}`).toEqual([expected]);
    verdicts.add(expected);
  }
  expect(verdicts.size).toBe(2);
});
