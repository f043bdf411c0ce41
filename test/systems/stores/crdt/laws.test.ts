/**
 * The laws of replicated data types, on random histories: replicas update and merge at random, and all states that they were in are
 * compared. Operations are applied once more in other orders that causality allows.
 */

import { describe, expect, it } from 'vitest';
import { canonical } from '../../../../src/core/json.ts';
import { random as randomOf, type Random } from '../../../../src/core/random.ts';
import { definitions, disordered, type MadeUpdate } from '../../../../checkers/eventual/data-types.ts';
import type { Json } from '../../../../src/definitions/protocol.ts';
import {
  mergedByAdding,
  mergedByPosition,
  tiesWithoutNode,
  withoutTombstones,
} from '../../../../systems/stores/crdt/mutants.ts';
import { Refusal, type DataType, type Update } from '../../../../systems/stores/crdt/types/data-type.ts';
import { dataTypes } from '../../../../systems/stores/crdt/types/index.ts';

const letter = (random: Random): string => 'abc'[random.int(3)] ?? 'a';

/** Updates of each type that get in each other's way. */
const updates: Readonly<Record<string, (random: Random, id: number) => readonly [f: string, value: Update['value']]>> =
  {
    'g-counter': (random) => ['increment', { by: random.int(5) }],
    'pn-counter': (random) => ['increment', { by: random.int(9) - 4 }],
    'g-set': (random) => ['add', { element: letter(random) }],
    '2p-set': (random) => [random.next() < 0.7 ? 'add' : 'remove', { element: letter(random) }],
    'or-set': (random) => [random.next() < 0.6 ? 'add' : 'remove', { element: letter(random) }],
    'lww-register': (_random, id) => ['write', { value: id }],
    'mv-register': (_random, id) => ['write', { value: id }],
    map: (random, id) => [random.next() < 0.7 ? 'put' : 'remove', { field: letter(random), value: id }],
    text: (random, id) => [random.next() < 0.7 ? 'insert' : 'delete', { at: random.int(6), text: `${id}` }],
  };

interface Copy {
  readonly state: Json;
  readonly seen: ReadonlySet<string>;
  readonly time: number;
}

interface Done extends MadeUpdate {
  readonly at: number;
  readonly operation: Json;
  readonly knew: ReadonlySet<string>;
}

/** All copies that there were, the deltas, and all updates in an order that causality allows. */
function played(name: string, type: DataType, random: Random) {
  const begun: Copy = { state: type.empty, seen: new Set(), time: 0 };
  const replicas = [begun, begun, begun];
  const copies: Copy[] = [begun];
  const deltas: Json[] = [];
  const done = new Map<string, Done>();
  for (let id = 1; id <= 14; id++) {
    const [mine, other] = [random.int(3), random.int(3)];
    const { state, seen, time } = replicas[mine] ?? begun;
    const theirs = replicas[other] ?? begun;
    if (random.next() < 0.4) {
      const merged = type.merge(state, theirs.state);
      replicas[mine] = { state: merged, seen: new Set([...seen, ...theirs.seen]), time: Math.max(time, theirs.time) };
    } else {
      const [f, value] = updates[name]?.(random, id) ?? ['', {}];
      const operation = type.prepare(state, { f, value });
      if (operation instanceof Refusal) continue;
      const at = (time + 1) * 1000 + mine + 1;
      const delta = type.delta(state, operation, at);
      const after = type.merge(state, delta);
      deltas.push(delta);
      done.set(`${id}`, { f, fields: value, knew: seen, state: type.value(after), at, operation });
      replicas[mine] = { state: after, seen: new Set([...seen, `${id}`]), time: time + 1 };
    }
    copies.push(replicas[mine] ?? begun);
  }
  return { copies, deltas, done };
}

/** Applies the updates in a random order in which each comes after all that its replica knew. */
function inAnotherOrder(
  type: DataType,
  done: ReadonlyMap<string, Done>,
  seen: ReadonlySet<string>,
  random: Random,
): Json {
  let { empty: state } = type;
  const left = new Set(seen);
  while (left.size > 0) {
    const next = random.pick(
      [...left].filter((id) => ![...(done.get(id)?.knew ?? [])].some((known) => left.has(known))),
    );
    const { operation = null, at = 0 } = done.get(next) ?? {};
    state = type.merge(state, type.delta(state, operation, at));
    left.delete(next);
  }
  return state;
}

type Law = 'repeats' | 'commutes' | 'associates' | 'order' | 'definition';

/** The laws that do not hold in one of so many random histories. */
function broken(name: string, type: DataType): ReadonlySet<Law> {
  const found = new Set<Law>();
  const judge = (law: Law, one: Json, other: Json): void => {
    if (canonical(one) !== canonical(other)) found.add(law);
  };
  for (let seed = 0; seed < 50; seed++) {
    const random = randomOf(seed, name);
    const { copies, deltas, done } = played(name, type, random);
    const states = [...copies.map(({ state }) => state), ...deltas];
    for (const { state: a, seen } of copies) {
      const [b, c] = [random.pick(states), random.pick(states)];
      judge('repeats', type.merge(a, a), a);
      judge('commutes', type.merge(a, b), type.merge(b, a));
      judge('associates', type.merge(type.merge(a, b), c), type.merge(a, type.merge(b, c)));
      judge('order', inAnotherOrder(type, done, seen, random), a);
      const known = new Map([...done].filter(([id]) => seen.has(id)));
      if (definitions[name]?.(known, type.value(a)) !== true) found.add('definition');
    }
    if (name === 'text' && disordered(copies.map(({ state }) => type.value(state))) >= 0) found.add('definition');
  }
  return found;
}

describe.each(Object.entries(dataTypes))('%s', (name, type) => {
  it('obeys all laws and matches its specification, in every order that causality allows', { tags: ['long'] }, () => {
    expect([...broken(name, type)]).toEqual([]);
  });
});

it.each([
  ['g-counter', 'repeats', mergedByAdding],
  ['g-counter', 'commutes', mergedByPosition],
  ['lww-register', 'commutes', tiesWithoutNode],
  ['or-set', 'associates', withoutTombstones],
] as const)('a %s whose merge no longer %s is found', (name, law, type) => {
  expect(broken(name, type as unknown as DataType)).toContain(law);
});
