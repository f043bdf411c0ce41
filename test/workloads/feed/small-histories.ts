/** Small random histories of a correct feed, and mutations that may break them. */

import type { Guarantees } from '../../../checkers/feed/feed.ts';
import type { Json } from '../../../src/core/json.ts';
import type { Random } from '../../../src/core/random.ts';
import type { History } from '../../../src/history/operation.ts';
import { history, type Line } from '../../checkers/build.ts';
import { endOf, named, spacing, type Call, type CallOf, type Change, type Message, type Write } from './oracle.ts';

/** The probabilities that an update returns its position and that it times out, and that a change is a delete. */
export type Shape = Readonly<Record<'positions' | 'timeouts' | 'deletes', number>>;

const keys = ['a', 'b'];

/** Call `i` takes effect at time `i`. */
export function correctCalls(prng: Random, shape: Shape, { singleKey }: Guarantees): Call[] {
  const has = (probability: number): boolean => prng.next() < probability;
  const log: Change[] = [];
  const lastOf = (key: string): Change | undefined => log.findLast((change) => change[1] === key);
  const anyPosition = (): number => spacing * prng.int(endOf(log) / spacing + 1);
  let oldest = 0;
  const length = 5 + prng.int(4);
  return Array.from({ length }, (_, i): Call => {
    const spread = (): number => prng.next() * prng.pick([0.4, 2]);
    const call = { start: i - spread(), end: i + spread(), type: 'ok' } as const;
    const f = i === length - 1 ? 'watch' : has(0.05) ? 'compact' : has(0.55) ? 'change' : has(0.7) ? 'read' : 'watch';
    if (f === 'compact') {
      const before = anyPosition();
      oldest = Math.max(oldest, before - spacing);
      return { ...call, f, before };
    }
    if (f === 'read') {
      const key = prng.pick(keys);
      const [position, , value = null] = lastOf(key) ?? [];
      return {
        ...call,
        f,
        key,
        value,
        ...(position !== undefined && has(0.2) && { position }),
        ...(has(0.2) && { upTo: endOf(log) }),
      };
    }
    if (f === 'change') {
      const writes = (!singleKey && has(0.2) ? keys : [prng.pick(keys)]).map((key): Write => [
        key,
        has(shape.deletes) ? null : i + 1,
      ]);
      const type = has(shape.timeouts) ? 'info' : 'ok';
      const changes = writes
        .filter(([key, value]) => (value ?? lastOf(key)?.[2] ?? null) !== null || has(0.5))
        .map((write): Change => [endOf(log) + spacing, ...write]);
      if (type === 'ok' || has(0.7)) log.push(...changes);
      return { ...call, f, type, writes, reported: type === 'ok' && has(shape.positions) ? changes : null };
    }
    const watch = { ...call, f, after: has(0.7) ? 0 : anyPosition(), prefix: has(0.8) ? '' : 'a' } as const;
    if (watch.after < oldest && has(0.5)) return { ...watch, messages: [{ compacted: oldest }] };
    const end = has(0.8) ? endOf(log) : anyPosition();
    const messages: Message[] = [];
    for (let upTo = watch.after + spacing; upTo <= end; upTo += spacing) {
      const changes = log.filter(([position, key]) => position === upTo && key.startsWith(watch.prefix));
      if (changes.length > 0) messages.push({ changes });
      if (has(0.15)) messages.push({ upTo });
    }
    return { ...watch, messages, ...(has(0.2) && { mustReach: end }) };
  });
}

export function mutate(prng: Random, calls: readonly Call[]): void {
  const [watches, updates] = [named(calls, 'watch'), named(calls, 'change')];
  const watch = prng.pick(watches);
  const { messages } = watch;
  const [read] = prng.shuffle(named(calls, 'read'));
  const [update] = prng.shuffle(updates);
  const [at, key] = [spacing * (1 + prng.int(Math.max(1, updates.length))), prng.pick(keys)];
  const index = (): number => prng.int(Math.max(1, messages.length));
  const rewrite = (streams: readonly CallOf<'watch'>[], edit: (changes: Change[]) => Change[][]): void => {
    for (const stream of streams)
      stream.messages = stream.messages.flatMap((one): Message[] =>
        'changes' in one ? edit(one.changes).flatMap((changes) => (changes.length > 0 ? { changes } : [])) : [one],
      );
  };
  const swap = (changes: Change[]): Change[] =>
    changes.map(([old, ...write]) => [old === at ? at + spacing : old === at + spacing ? at : old, ...write]);
  const positionOf = (one: Message): number =>
    'changes' in one ? endOf(one.changes) : 'upTo' in one ? one.upTo + 1 : Infinity;
  const mutations: readonly (() => unknown)[] = [
    () => messages.splice(index(), 1),
    () => messages.push(...messages.slice(index()).slice(0, 1)),
    () => messages.push(...messages.splice(index(), 1)),
    () => messages.splice(index(), 0, { upTo: at }),
    () => messages.splice(index(), Infinity, { compacted: at }),
    () => Object.assign(watch, prng.pick([{ after: at }, { after: 0 }, { prefix: key }, { prefix: '' }])),
    () => rewrite([watch], (changes) => changes.map((change) => [change])),
    () => rewrite(watches, (changes) => [changes.filter(([position]) => position !== at)]),
    () => rewrite(watches, (changes) => [changes.filter((change) => change[0] !== at || change[1] !== key)]),
    () => rewrite(watches, (changes) => [changes.map((one) => (one[0] === at ? [at, one[1], null] : one))]),
    () => {
      rewrite(watches, (changes) => [swap(changes)]);
      for (const stream of watches) stream.messages.sort((a, b) => positionOf(a) - positionOf(b));
      for (const one of updates) one.reported &&= swap(one.reported);
    },
    () => update && Object.assign(update, { type: 'fail', reported: null }),
    () => read && Object.assign(read, { upTo: at }),
    () => read && Object.assign(read, { value: null }),
    () => read && Object.assign(read, { value: update?.writes[0]?.[1] ?? null }),
    () => {
      const start = calls.length * prng.next();
      Object.assign(prng.pick(calls), { start, end: start + prng.next() });
    },
  ];
  prng.pick(mutations)();
}

function valuesOf(call: Call, stream: number): readonly [input: Json, output: Json] {
  switch (call.f) {
    case 'change':
      return [{ changes: call.writes }, call.reported];
    case 'read':
      return [null, { value: call.value, position: call.position ?? null, upTo: call.upTo ?? null }];
    case 'compact':
      return [{ before: call.before }, null];
    case 'watch': {
      const { after, prefix, messages, mustReach = null } = call;
      return [null, [{ stream, after: after === 0 ? null : after, prefix, messages, mustReach }]];
    }
  }
}

export function historyOf(calls: readonly Call[]): History {
  const events = calls.flatMap((call, process): (readonly [number, Line])[] => {
    const [input, output] = valuesOf(call, process);
    const key = call.f === 'read' ? call.key : null;
    return [
      [call.start, [process, 'invoke', call.f, input, { key }]],
      [call.end, [process, call.type, call.f, output, { key }]],
    ];
  });
  return history(...events.sort(([a], [b]) => a - b).map(([, line]) => line));
}
