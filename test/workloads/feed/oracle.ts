/** Decides small histories of a feed by trying every order and position of their operations. It shares no code with the checker. */

import type { Guarantees } from '../../../checkers/feed/feed.ts';

export type Write = readonly [key: string, value: number | null];
export type Change = readonly [position: number, ...Write];
export type Message = { changes: Change[] } | { upTo: number } | { compacted: number };

export type Call = { start: number; end: number; type: 'ok' | 'info' | 'fail' } & (
  | { f: 'change'; writes: Write[]; reported: Change[] | null }
  | { f: 'read'; key: string; value: number | null; position?: number; upTo?: number }
  | { f: 'watch'; after: number; prefix: string; messages: Message[]; mustReach?: number }
  | { f: 'compact'; before: number }
);
export type CallOf<Name> = Extract<Call, { f: Name }>;

export const named = <Name extends Call['f']>(calls: readonly Call[], f: Name): CallOf<Name>[] =>
  calls.filter((call): call is CallOf<Name> => call.f === f);

export const deliveredBy = ({ messages }: CallOf<'watch'>): Change[] =>
  messages.flatMap((message) => ('changes' in message ? message.changes : []));

/** Known positions are multiples of this, which leaves room for all updates between any two. */
export const spacing = 10;

type Log = readonly Change[];
const has = (log: Log, [position, key, value]: Change): boolean =>
  log.some((one) => one[0] === position && one[1] === key && one[2] === value);
const lastOf = (log: Log, key: string): Change | undefined => log.findLast((change) => change[1] === key);
export const endOf = (log: Log): number => log.at(-1)?.[0] ?? 0;

/** The changes that an update can make at a position. Deleting a missing key need not be a change. */
const effectsOf = (writes: readonly Write[], position: number, log: Log): readonly Log[] =>
  writes.reduce<readonly Log[]>(
    (all, [key, value]) => [
      ...all.map((some): Log => [...some, [position, key, value]]),
      ...(value === null && (lastOf(log, key)?.[2] ?? null) === null ? all : []),
    ],
    [[]],
  );

function isStateOf(log: Log, { key, value, position }: CallOf<'read'>): boolean {
  const [at, , current = null] = lastOf(log, key) ?? [];
  return current === value && (position ?? at) === at;
}

/** Whether the stream is the part of the log that it asked for. It may leave out trimmed and coalesced changes. */
function isSliceOf(
  log: Log,
  watch: CallOf<'watch'>,
  atLeastOnce: boolean,
  { isTrimmed, isCoalesced }: Record<'isTrimmed' | 'isCoalesced', (change: Change) => boolean>,
): boolean {
  const own = log.filter(([position, key]) => position > watch.after && key.startsWith(watch.prefix));
  const received: Change[] = [];
  let covered = watch.after;
  for (const message of watch.messages) {
    const before = covered;
    if ('upTo' in message) {
      if (message.upTo < covered && !atLeastOnce) return false;
      covered = Math.max(covered, message.upTo);
    } else if ('changes' in message)
      for (const change of message.changes) {
        const [position, key] = change;
        const isRepeat = position <= watch.after || has(received, change);
        if (!key.startsWith(watch.prefix) || (isRepeat ? !atLeastOnce : position <= before || position < covered))
          return false;
        received.push(change);
        covered = Math.max(covered, position);
      }
    else if (message.compacted <= Math.max(watch.after, ...received.map(([position]) => position))) return false;
  }
  // A stream that has skipped a change for a later one has also got past it.
  return own.every(
    (change) =>
      isTrimmed(change) ||
      (change[0] > covered ? change[0] > (watch.mustReach ?? 0) : has(received, change) || isCoalesced(change)),
  );
}

export function isValid(calls: readonly Call[], guarantees: Guarantees): boolean {
  const watches = named(calls, 'watch');
  const possible = calls.filter(({ type }) => type !== 'fail');
  const known = [
    ...watches.flatMap(deliveredBy),
    ...named(calls, 'change').flatMap(({ reported }) => reported ?? []),
    ...named(calls, 'read').flatMap(({ position, key, value }): Log =>
      position === undefined ? [] : [[position, key, value]],
    ),
  ];
  const limit = spacing * (named(calls, 'change').length + 2);
  const requestedAt = new Map<number, number>();

  const streamFits = (log: Log, watch: CallOf<'watch'>): boolean => {
    const isDiscarded = ([position]: Change): boolean =>
      named(possible, 'compact').some(({ start, before }) => start < watch.end && position < before);
    const isCoalesced = ([position, key]: Change): boolean =>
      guarantees.coalesces &&
      log.some(([at, other]) => other === key && at > position && (requestedAt.get(at) ?? 0) < watch.end);
    const gone = log.filter(([at]) => watch.messages.some((one) => 'compacted' in one && at <= one.compacted));
    const isTrimmed = (change: Change): boolean => guarantees.trimsSilently && isDiscarded(change);
    return (
      (guarantees.autoCompacts || gone.every(isDiscarded)) &&
      isSliceOf(log, watch, guarantees.atLeastOnce, { isTrimmed, isCoalesced })
    );
  };

  /** The logs and store positions that the call can leave. */
  function* steps(call: Call, log: Log, now: number): Generator<readonly [Log, number]> {
    if (call.f === 'watch' && deliveredBy(call).every((change) => has(log, change))) yield [log, now];
    if (call.f === 'read') {
      const { upTo } = call;
      const times = upTo === undefined ? [now, 0, ...log.map(([at]) => at)] : [upTo];
      const fits = (time: number): boolean =>
        (time >= now || guarantees.staleReads) &&
        isStateOf(
          log.filter(([at]) => at <= time),
          call,
        );
      if (times.some(fits)) yield [log, Math.max(now, upTo ?? 0)];
    }
    if (call.f !== 'change') return;
    const { writes, reported, start } = call;
    // Only the order of positions matters, so the first free one stands for all up to the next multiple.
    for (let position = now + 1; position <= Math.max(limit, now + 1); position++) {
      if (position > now + 1 && position % spacing > 1) continue;
      if (known.some((change) => change[0] < position && !has(log, change))) return;
      for (const effect of effectsOf(writes, position, log)) {
        if (reported && (reported.length !== effect.length || !effect.every((one) => has(reported, one)))) continue;
        requestedAt.set(position, start);
        if (effect.length > 0) yield [[...log, ...effect], position];
        else if (position === now + 1) yield [log, now];
      }
    }
  }

  const search = (left: readonly Call[], log: Log, now: number): boolean =>
    (left.every(({ type }) => type === 'info') && watches.every((watch) => streamFits(log, watch))) ||
    left.some((call, i) => {
      if (left.some(({ type, end }) => type === 'ok' && end < call.start)) return false;
      for (const next of steps(call, log, now)) if (search(left.toSpliced(i, 1), ...next)) return true;
      return false;
    });
  return search(
    possible.filter(({ f }) => f !== 'compact'),
    [],
    0,
  );
}
