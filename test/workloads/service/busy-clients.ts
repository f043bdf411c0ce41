/** Valid histories of clients that constantly call one object; the model itself generates the responses. */

import type { AnyPromises } from '../../../src/definitions/operations/promises.ts';
import { whileChoosing } from '../../../src/definitions/operations/helpers.ts';
import { random as randomOf, type Random } from '../../../src/core/random.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';
import type { Service } from './services.ts';

export interface Business {
  readonly clients: number;
  readonly operations: number;
  /** The share of calls of which nobody hears. */
  readonly lost: number;
  readonly seed: number;
}

interface Planned {
  readonly n: number;
  readonly client: number;
  readonly process: number;
  readonly f: string;
  readonly from: number;
  /** When the service does it. */
  readonly at: number;
  readonly to: number;
  readonly isLost: boolean;
  args: readonly Json[];
  heard: Json;
}

export function busyHistory(service: Service, { clients, operations, lost, seed }: Business): History {
  const random = randomOf(seed, 'busy clients');
  const names = Object.keys(service.calls);
  const free = Array.from({ length: clients }, (_, client) => ({ client, process: client, at: random.next() }));
  const calls = Array.from({ length: operations }, (_, n): Planned => {
    const who = free.reduce((first, other) => (other.at < first.at ? other : first));
    const { client, process, at: from } = who;
    const at = from + random.next();
    const to = at + random.next();
    const isLost = random.next() < lost;
    who.at = to + random.next() * 0.2;
    if (isLost) who.process += clients;
    return { n, client, process, f: random.pick(names), from, at, to, isLost, args: [], heard: null };
  });
  answer(service, calls, random);
  const events = calls.flatMap(({ n, client, process, f, from, to, isLost, args, heard }) => [
    { at: from, process, f, type: 'invoke', value: { n, args, user: `user-${client}` } } as const,
    { at: to, process, f, type: isLost ? 'info' : 'ok', value: isLost ? null : heard } as const,
  ]);
  return events
    .sort((a, b) => a.at - b.at)
    .map(({ at, ...event }, index): Operation => ({ index, ...event, key: 'main', time: Math.round(at * 1e6) }));
}

function answer(service: Service, calls: readonly Planned[], random: Random): void {
  const object = new service.Class() as Readonly<Record<string, (...given: readonly Json[]) => unknown>>;
  const ids: { readonly id: Json; readonly to: number }[] = [];
  let made: Json[] = [];
  const isNumber = random.next() < 0.3;
  const choosing = {
    newId: () => {
      const id = isNumber ? 1000 + ids.length + made.length : `#${random.next().toString(36).slice(2, 8)}`;
      made.push(id);
      return id;
    },
    oneOf: (choices: readonly unknown[]) => (choices.length === 0 ? undefined : random.pick(choices)),
  };
  for (const call of calls.toSorted((a, b) => a.at - b.at)) {
    made = [];
    const known = ids.filter(({ to }) => to < call.from).map(({ id }) => id);
    call.args = service.calls[call.f]?.(random, known) ?? [];
    try {
      const given = whileChoosing(choosing, () => object[call.f]?.(...call.args));
      call.heard = { answer: JSON.parse(JSON.stringify(given instanceof Set ? [...given] : (given ?? null))) as Json };
    } catch (thrown) {
      const { status = 409, message } = thrown as { readonly status?: number; readonly message: string };
      call.heard = { refused: status, why: message };
    }
    ids.push(...made.map((id) => ({ id, to: call.isLost ? Infinity : call.to })));
  }
}

/** Calls the class once for each call of a history, one after the other. */
export function answeredAgain(service: Service, history: History): void {
  const object = new service.Class() as Readonly<Record<string, (...given: readonly Json[]) => unknown>>;
  for (const { type, f, value } of history) {
    if (type !== 'invoke') continue;
    try {
      object[f]?.(...(value as { readonly args: readonly Json[] }).args);
    } catch {
      // A refusal.
    }
  }
}

/** `again`: the operation that may happen again. */
export const promisesOf = (
  service: Service,
  { again, holds }: { readonly again?: string; readonly holds?: NonNullable<AnyPromises['holds']> } = {},
): AnyPromises => ({
  operations: Object.fromEntries(
    Object.keys(service.calls).map((f) => [f, { call: () => null, mayHappenAgain: f === again }]),
  ),
  promise: service.Class,
  ...(holds === undefined ? {} : { holds }),
});
