/** Generates many small histories, many of them invalid, and checks each with the checker and by brute force. */

import { random as randomOf } from '../../../src/core/random.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import { pairs } from '../../../src/history/pairs.ts';
import { modelChecker } from '../../../src/workloads/service/checker.ts';
import type { AnyPromises } from '../../../src/definitions/operations/promises.ts';
import { busyHistory, promisesOf } from './busy-clients.ts';
import { hasOrder as hasOrderWith, idsIn, type Heard, type SeenCall } from './every-order.ts';
import { services, type Service } from './services.ts';

export type Strength = NonNullable<AnyPromises['holds']> | 'may happen again';
export const strengths: readonly Strength[] = ['one at a time', 'own changes', 'in the end', 'may happen again'];

export interface Trial {
  readonly name: string;
  readonly strength: Strength;
  readonly seed: number;
  readonly history: History;
  readonly hasOrder: boolean;
  readonly valid: unknown;
}

export function trial(seed: number): Trial {
  const random = randomOf(seed, 'small histories');
  const name = random.pick(Object.keys(services)) as keyof typeof services;
  const service: Service = services[name];
  const strength = random.next() < 0.6 ? 'one at a time' : random.pick(strengths);
  const history = smallHistory(service, strength, seed);
  const again = random.pick(Object.keys(service.calls));
  const promises = promisesOf(service, strength === 'may happen again' ? { again } : { holds: strength });
  const { valid, isChecked } = modelChecker(promises, 20_000).check(history);
  return {
    name,
    strength,
    seed,
    history,
    hasOrder: isRight(service, strength, history, again),
    valid: isChecked === false || valid,
  };
}

/** Few enough calls to try every order of them. */
export function smallHistory(service: Service, strength: Strength, seed: number): History {
  const random = randomOf(seed, 'small history');
  const operations =
    { 'one at a time': 3 + random.int(4), 'may happen again': 2 + random.int(2) }[strength as string] ??
    3 + random.int(3);
  const lost = random.pick([0, 0, 0.2]);
  const wrong = random.pick([0, 0.3, 0.5, 0.7]);
  const history = withWrongAnswers(busyHistory(service, { clients: 3, operations, lost, seed }), wrong, seed);
  return strength === 'in the end' ? healed(history, random.int(history.length)) : history;
}

/** Some get the answer that another call of the same operation got, or are refused. */
function withWrongAnswers(history: History, share: number, seed: number): History {
  const random = randomOf(seed, 'wrong answers');
  const answers = history.filter(({ type }) => type === 'ok');
  return history.map((operation) => {
    if (operation.type !== 'ok' || random.next() >= share) return operation;
    const alike = answers.filter(({ f }) => f === operation.f);
    return { ...operation, value: random.next() < 0.9 ? random.pick(alike).value : { refused: 409 } };
  });
}

function healed(history: History, at: number): History {
  const heal = { process: 'nemesis', type: 'info', f: 'heal', value: null, time: 0 } as const;
  return history.toSpliced(at, 0, { index: at, ...heal }).map((operation, index) => ({ ...operation, index }));
}

/** By the definition of each promise. */
function isRight({ Class, reads }: Service, strength: Strength, history: History, again: string): boolean {
  const calls = pairs(history).map(({ invocation: { index, f, value }, completion }) => {
    const { args, user } = value as { readonly args: readonly Json[]; readonly user: string };
    const heard = completion?.type === 'ok' ? (completion.value as Heard) : null;
    return { f, args, user, heard, from: index, to: heard === null ? Infinity : (completion?.index ?? 0) };
  });
  const told = [...new Set(calls.flatMap(({ heard }) => idsIn(heard?.answer)))];
  const hasOrder = (some: readonly SeenCall[]): boolean => hasOrderWith(Class, some, told);
  const unknown = <One extends SeenCall>(call: One) => ({ ...call, heard: null, to: Infinity });
  switch (strength) {
    case 'one at a time':
      return hasOrder(calls);
    case 'own changes':
      return [...new Set(calls.map(({ user }) => user))].every((user) =>
        hasOrder(calls.map((call) => (call.user === user ? call : { ...unknown(call), ids: call.heard?.answer }))),
      );
    case 'in the end': {
      const end = history.findIndex(({ f }) => f === 'heal');
      return hasOrder(calls.filter(({ f, from }) => from > end || !reads.includes(f)));
    }
    case 'may happen again':
      return hasOrder(calls.flatMap((call) => (call.f === again ? [call, unknown(call)] : [call])));
  }
}
